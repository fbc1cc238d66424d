#include "web_interface.h"

// #embed is older than the standard that has it.
#pragma clang diagnostic ignored "-Wc23-extensions"

/// Every file in `page`; a test compares the list with the folder.
static const engram_web_file files[] = {
    {"alerts/address.js", (const unsigned char[]){
#embed "page/alerts/address.js" suffix(, 0)
    }},
    {"alerts/choice.js", (const unsigned char[]){
#embed "page/alerts/choice.js" suffix(, 0)
    }},
    {"alerts/clock.js", (const unsigned char[]){
#embed "page/alerts/clock.js" suffix(, 0)
    }},
    {"alerts/condition.js", (const unsigned char[]){
#embed "page/alerts/condition.js" suffix(, 0)
    }},
    {"alerts/delivery.js", (const unsigned char[]){
#embed "page/alerts/delivery.js" suffix(, 0)
    }},
    {"alerts/details.js", (const unsigned char[]){
#embed "page/alerts/details.js" suffix(, 0)
    }},
    {"alerts/fired.js", (const unsigned char[]){
#embed "page/alerts/fired.js" suffix(, 0)
    }},
    {"alerts/first-rule.js", (const unsigned char[]){
#embed "page/alerts/first-rule.js" suffix(, 0)
    }},
    {"alerts/graph.js", (const unsigned char[]){
#embed "page/alerts/graph.js" suffix(, 0)
    }},
    {"alerts/history.js", (const unsigned char[]){
#embed "page/alerts/history.js" suffix(, 0)
    }},
    {"alerts/latest.js", (const unsigned char[]){
#embed "page/alerts/latest.js" suffix(, 0)
    }},
    {"alerts/list.js", (const unsigned char[]){
#embed "page/alerts/list.js" suffix(, 0)
    }},
    {"alerts/markdown.js", (const unsigned char[]){
#embed "page/alerts/markdown.js" suffix(, 0)
    }},
    {"alerts/page.js", (const unsigned char[]){
#embed "page/alerts/page.js" suffix(, 0)
    }},
    {"alerts/prose.js", (const unsigned char[]){
#embed "page/alerts/prose.js" suffix(, 0)
    }},
    {"alerts/recordings.js", (const unsigned char[]){
#embed "page/alerts/recordings.js" suffix(, 0)
    }},
    {"alerts/replay.js", (const unsigned char[]){
#embed "page/alerts/replay.js" suffix(, 0)
    }},
    {"alerts/rows.js", (const unsigned char[]){
#embed "page/alerts/rows.js" suffix(, 0)
    }},
    {"alerts/runbook.js", (const unsigned char[]){
#embed "page/alerts/runbook.js" suffix(, 0)
    }},
    {"alerts/severity.js", (const unsigned char[]){
#embed "page/alerts/severity.js" suffix(, 0)
    }},
    {"alerts/spans.js", (const unsigned char[]){
#embed "page/alerts/spans.js" suffix(, 0)
    }},
    {"alerts/timeline.js", (const unsigned char[]){
#embed "page/alerts/timeline.js" suffix(, 0)
    }},
    {"alerts/trial.js", (const unsigned char[]){
#embed "page/alerts/trial.js" suffix(, 0)
    }},
    {"cardinality/bytes.js", (const unsigned char[]){
#embed "page/cardinality/bytes.js" suffix(, 0)
    }},
    {"cardinality/days.js", (const unsigned char[]){
#embed "page/cardinality/days.js" suffix(, 0)
    }},
    {"cardinality/labels.js", (const unsigned char[]){
#embed "page/cardinality/labels.js" suffix(, 0)
    }},
    {"cardinality/page.js", (const unsigned char[]){
#embed "page/cardinality/page.js" suffix(, 0)
    }},
    {"cardinality/period.js", (const unsigned char[]){
#embed "page/cardinality/period.js" suffix(, 0)
    }},
    {"cardinality/rule-view.js", (const unsigned char[]){
#embed "page/cardinality/rule-view.js" suffix(, 0)
    }},
    {"cardinality/rules.js", (const unsigned char[]){
#embed "page/cardinality/rules.js" suffix(, 0)
    }},
    {"cardinality/shorter.js", (const unsigned char[]){
#embed "page/cardinality/shorter.js" suffix(, 0)
    }},
    {"cardinality/users.js", (const unsigned char[]){
#embed "page/cardinality/users.js" suffix(, 0)
    }},
    {"changes/causes.js", (const unsigned char[]){
#embed "page/changes/causes.js" suffix(, 0)
    }},
    {"changes/comparison.js", (const unsigned char[]){
#embed "page/changes/comparison.js" suffix(, 0)
    }},
    {"changes/form.js", (const unsigned char[]){
#embed "page/changes/form.js" suffix(, 0)
    }},
    {"changes/panel.js", (const unsigned char[]){
#embed "page/changes/panel.js" suffix(, 0)
    }},
    {"chart/chart.js", (const unsigned char[]){
#embed "page/chart/chart.js" suffix(, 0)
    }},
    {"chart/colours.js", (const unsigned char[]){
#embed "page/chart/colours.js" suffix(, 0)
    }},
    {"chart/heatmap.js", (const unsigned char[]){
#embed "page/chart/heatmap.js" suffix(, 0)
    }},
    {"chart/lines.js", (const unsigned char[]){
#embed "page/chart/lines.js" suffix(, 0)
    }},
    {"chart/pointer.js", (const unsigned char[]){
#embed "page/chart/pointer.js" suffix(, 0)
    }},
    {"chart/points.js", (const unsigned char[]){
#embed "page/chart/points.js" suffix(, 0)
    }},
    {"chart/scale.js", (const unsigned char[]){
#embed "page/chart/scale.js" suffix(, 0)
    }},
    {"chart/surface.js", (const unsigned char[]){
#embed "page/chart/surface.js" suffix(, 0)
    }},
    {"chart/swatch.js", (const unsigned char[]){
#embed "page/chart/swatch.js" suffix(, 0)
    }},
    {"chart/tooltip.js", (const unsigned char[]){
#embed "page/chart/tooltip.js" suffix(, 0)
    }},
    {"cluster/findings.js", (const unsigned char[]){
#embed "page/cluster/findings.js" suffix(, 0)
    }},
    {"cluster/ha.js", (const unsigned char[]){
#embed "page/cluster/ha.js" suffix(, 0)
    }},
    {"cluster/page.js", (const unsigned char[]){
#embed "page/cluster/page.js" suffix(, 0)
    }},
    {"cluster/problems.js", (const unsigned char[]){
#embed "page/cluster/problems.js" suffix(, 0)
    }},
    {"cluster/state.js", (const unsigned char[]){
#embed "page/cluster/state.js" suffix(, 0)
    }},
    {"cluster/troubles.js", (const unsigned char[]){
#embed "page/cluster/troubles.js" suffix(, 0)
    }},
    {"cluster/watch.js", (const unsigned char[]){
#embed "page/cluster/watch.js" suffix(, 0)
    }},
    {"data/buckets.js", (const unsigned char[]){
#embed "page/data/buckets.js" suffix(, 0)
    }},
    {"data/catalog.js", (const unsigned char[]){
#embed "page/data/catalog.js" suffix(, 0)
    }},
    {"data/client.js", (const unsigned char[]){
#embed "page/data/client.js" suffix(, 0)
    }},
    {"data/connection.js", (const unsigned char[]){
#embed "page/data/connection.js" suffix(, 0)
    }},
    {"data/exemplars.js", (const unsigned char[]){
#embed "page/data/exemplars.js" suffix(, 0)
    }},
    {"data/exposition.js", (const unsigned char[]){
#embed "page/data/exposition.js" suffix(, 0)
    }},
    {"data/instant.js", (const unsigned char[]){
#embed "page/data/instant.js" suffix(, 0)
    }},
    {"data/json.js", (const unsigned char[]){
#embed "page/data/json.js" suffix(, 0)
    }},
    {"data/query.js", (const unsigned char[]){
#embed "page/data/query.js" suffix(, 0)
    }},
    {"data/range.js", (const unsigned char[]){
#embed "page/data/range.js" suffix(, 0)
    }},
    {"data/scrapes.js", (const unsigned char[]){
#embed "page/data/scrapes.js" suffix(, 0)
    }},
    {"data/stack.js", (const unsigned char[]){
#embed "page/data/stack.js" suffix(, 0)
    }},
    {"data/worker.js", (const unsigned char[]){
#embed "page/data/worker.js" suffix(, 0)
    }},
    {"editor/coloured.js", (const unsigned char[]){
#embed "page/editor/coloured.js" suffix(, 0)
    }},
    {"editor/completion.js", (const unsigned char[]){
#embed "page/editor/completion.js" suffix(, 0)
    }},
    {"editor/editor.js", (const unsigned char[]){
#embed "page/editor/editor.js" suffix(, 0)
    }},
    {"editor/ranking.js", (const unsigned char[]){
#embed "page/editor/ranking.js" suffix(, 0)
    }},
    {"editor/suggestions.js", (const unsigned char[]){
#embed "page/editor/suggestions.js" suffix(, 0)
    }},
    {"explore/buckets-view.js", (const unsigned char[]){
#embed "page/explore/buckets-view.js" suffix(, 0)
    }},
    {"explore/changes-view.js", (const unsigned char[]){
#embed "page/explore/changes-view.js" suffix(, 0)
    }},
    {"explore/cost.js", (const unsigned char[]){
#embed "page/explore/cost.js" suffix(, 0)
    }},
    {"explore/details.js", (const unsigned char[]){
#embed "page/explore/details.js" suffix(, 0)
    }},
    {"explore/explain.js", (const unsigned char[]){
#embed "page/explore/explain.js" suffix(, 0)
    }},
    {"explore/first-steps.js", (const unsigned char[]){
#embed "page/explore/first-steps.js" suffix(, 0)
    }},
    {"explore/graphs.js", (const unsigned char[]){
#embed "page/explore/graphs.js" suffix(, 0)
    }},
    {"explore/hints.js", (const unsigned char[]){
#embed "page/explore/hints.js" suffix(, 0)
    }},
    {"explore/histogram-buttons.js", (const unsigned char[]){
#embed "page/explore/histogram-buttons.js" suffix(, 0)
    }},
    {"explore/history.js", (const unsigned char[]){
#embed "page/explore/history.js" suffix(, 0)
    }},
    {"explore/legend.js", (const unsigned char[]){
#embed "page/explore/legend.js" suffix(, 0)
    }},
    {"explore/line-colours.js", (const unsigned char[]){
#embed "page/explore/line-colours.js" suffix(, 0)
    }},
    {"explore/names.js", (const unsigned char[]){
#embed "page/explore/names.js" suffix(, 0)
    }},
    {"explore/nothing.js", (const unsigned char[]){
#embed "page/explore/nothing.js" suffix(, 0)
    }},
    {"explore/own-graph.js", (const unsigned char[]){
#embed "page/explore/own-graph.js" suffix(, 0)
    }},
    {"explore/page.js", (const unsigned char[]){
#embed "page/explore/page.js" suffix(, 0)
    }},
    {"explore/pinned.js", (const unsigned char[]){
#embed "page/explore/pinned.js" suffix(, 0)
    }},
    {"explore/progress.js", (const unsigned char[]){
#embed "page/explore/progress.js" suffix(, 0)
    }},
    {"explore/queries.js", (const unsigned char[]){
#embed "page/explore/queries.js" suffix(, 0)
    }},
    {"explore/range-menu.js", (const unsigned char[]){
#embed "page/explore/range-menu.js" suffix(, 0)
    }},
    {"explore/result.js", (const unsigned char[]){
#embed "page/explore/result.js" suffix(, 0)
    }},
    {"explore/start.js", (const unsigned char[]){
#embed "page/explore/start.js" suffix(, 0)
    }},
    {"explore/state.js", (const unsigned char[]){
#embed "page/explore/state.js" suffix(, 0)
    }},
    {"explore/switches.js", (const unsigned char[]){
#embed "page/explore/switches.js" suffix(, 0)
    }},
    {"explore/table-rows.js", (const unsigned char[]){
#embed "page/explore/table-rows.js" suffix(, 0)
    }},
    {"explore/table.js", (const unsigned char[]){
#embed "page/explore/table.js" suffix(, 0)
    }},
    {"explore/trace-link.js", (const unsigned char[]){
#embed "page/explore/trace-link.js" suffix(, 0)
    }},
    {"frame/copy.js", (const unsigned char[]){
#embed "page/frame/copy.js" suffix(, 0)
    }},
    {"frame/elements.js", (const unsigned char[]){
#embed "page/frame/elements.js" suffix(, 0)
    }},
    {"frame/facts.js", (const unsigned char[]){
#embed "page/frame/facts.js" suffix(, 0)
    }},
    {"frame/header.js", (const unsigned char[]){
#embed "page/frame/header.js" suffix(, 0)
    }},
    {"frame/keys.js", (const unsigned char[]){
#embed "page/frame/keys.js" suffix(, 0)
    }},
    {"frame/long-table.js", (const unsigned char[]){
#embed "page/frame/long-table.js" suffix(, 0)
    }},
    {"frame/marks.js", (const unsigned char[]){
#embed "page/frame/marks.js" suffix(, 0)
    }},
    {"frame/menu.js", (const unsigned char[]){
#embed "page/frame/menu.js" suffix(, 0)
    }},
    {"frame/notices.js", (const unsigned char[]){
#embed "page/frame/notices.js" suffix(, 0)
    }},
    {"frame/refreshed.js", (const unsigned char[]){
#embed "page/frame/refreshed.js" suffix(, 0)
    }},
    {"frame/router.js", (const unsigned char[]){
#embed "page/frame/router.js" suffix(, 0)
    }},
    {"frame/save.js", (const unsigned char[]){
#embed "page/frame/save.js" suffix(, 0)
    }},
    {"frame/settings-menu.js", (const unsigned char[]){
#embed "page/frame/settings-menu.js" suffix(, 0)
    }},
    {"frame/settings.js", (const unsigned char[]){
#embed "page/frame/settings.js" suffix(, 0)
    }},
    {"frame/sign-in.js", (const unsigned char[]){
#embed "page/frame/sign-in.js" suffix(, 0)
    }},
    {"frame/tenant-menu.js", (const unsigned char[]){
#embed "page/frame/tenant-menu.js" suffix(, 0)
    }},
    {"frame/tenant.js", (const unsigned char[]){
#embed "page/frame/tenant.js" suffix(, 0)
    }},
    {"frame/toggle.js", (const unsigned char[]){
#embed "page/frame/toggle.js" suffix(, 0)
    }},
    {"frame/token.js", (const unsigned char[]){
#embed "page/frame/token.js" suffix(, 0)
    }},
    {"icon.svg", (const unsigned char[]){
#embed "page/icon.svg" suffix(, 0)
    }},
    {"index.html", (const unsigned char[]){
#embed "page/index.html" suffix(, 0)
    }},
    {"main.js", (const unsigned char[]){
#embed "page/main.js" suffix(, 0)
    }},
    {"metrics/families.js", (const unsigned char[]){
#embed "page/metrics/families.js" suffix(, 0)
    }},
    {"metrics/label-filter.js", (const unsigned char[]){
#embed "page/metrics/label-filter.js" suffix(, 0)
    }},
    {"metrics/last-use.js", (const unsigned char[]){
#embed "page/metrics/last-use.js" suffix(, 0)
    }},
    {"metrics/page.js", (const unsigned char[]){
#embed "page/metrics/page.js" suffix(, 0)
    }},
    {"metrics/sparkline.js", (const unsigned char[]){
#embed "page/metrics/sparkline.js" suffix(, 0)
    }},
    {"promql/advice.js", (const unsigned char[]){
#embed "page/promql/advice.js" suffix(, 0)
    }},
    {"promql/context.js", (const unsigned char[]){
#embed "page/promql/context.js" suffix(, 0)
    }},
    {"promql/errors.js", (const unsigned char[]){
#embed "page/promql/errors.js" suffix(, 0)
    }},
    {"promql/functions.js", (const unsigned char[]){
#embed "page/promql/functions.js" suffix(, 0)
    }},
    {"promql/grouped.js", (const unsigned char[]){
#embed "page/promql/grouped.js" suffix(, 0)
    }},
    {"promql/grouping.js", (const unsigned char[]){
#embed "page/promql/grouping.js" suffix(, 0)
    }},
    {"promql/histogram.js", (const unsigned char[]){
#embed "page/promql/histogram.js" suffix(, 0)
    }},
    {"promql/label-order.js", (const unsigned char[]){
#embed "page/promql/label-order.js" suffix(, 0)
    }},
    {"promql/matchers.js", (const unsigned char[]){
#embed "page/promql/matchers.js" suffix(, 0)
    }},
    {"promql/matching.js", (const unsigned char[]){
#embed "page/promql/matching.js" suffix(, 0)
    }},
    {"promql/operations.js", (const unsigned char[]){
#embed "page/promql/operations.js" suffix(, 0)
    }},
    {"promql/selector.js", (const unsigned char[]){
#embed "page/promql/selector.js" suffix(, 0)
    }},
    {"promql/suggested.js", (const unsigned char[]){
#embed "page/promql/suggested.js" suffix(, 0)
    }},
    {"promql/tokens.js", (const unsigned char[]){
#embed "page/promql/tokens.js" suffix(, 0)
    }},
    {"promql/unit.js", (const unsigned char[]){
#embed "page/promql/unit.js" suffix(, 0)
    }},
    {"promql/windows.js", (const unsigned char[]){
#embed "page/promql/windows.js" suffix(, 0)
    }},
    {"queries/page.js", (const unsigned char[]){
#embed "page/queries/page.js" suffix(, 0)
    }},
    {"runbook.md", (const unsigned char[]){
#embed "page/runbook.md" suffix(, 0)
    }},
    {"services/columns.js", (const unsigned char[]){
#embed "page/services/columns.js" suffix(, 0)
    }},
    {"services/incidents.js", (const unsigned char[]){
#embed "page/services/incidents.js" suffix(, 0)
    }},
    {"services/map/drawing.js", (const unsigned char[]){
#embed "page/services/map/drawing.js" suffix(, 0)
    }},
    {"services/map/graph.js", (const unsigned char[]){
#embed "page/services/map/graph.js" suffix(, 0)
    }},
    {"services/map/layout.js", (const unsigned char[]){
#embed "page/services/map/layout.js" suffix(, 0)
    }},
    {"services/map/mesh.js", (const unsigned char[]){
#embed "page/services/map/mesh.js" suffix(, 0)
    }},
    {"services/map/view.js", (const unsigned char[]){
#embed "page/services/map/view.js" suffix(, 0)
    }},
    {"services/overview.js", (const unsigned char[]){
#embed "page/services/overview.js" suffix(, 0)
    }},
    {"services/page.js", (const unsigned char[]){
#embed "page/services/page.js" suffix(, 0)
    }},
    {"services/queries.js", (const unsigned char[]){
#embed "page/services/queries.js" suffix(, 0)
    }},
    {"services/report.js", (const unsigned char[]){
#embed "page/services/report.js" suffix(, 0)
    }},
    {"services/sentence.js", (const unsigned char[]){
#embed "page/services/sentence.js" suffix(, 0)
    }},
    {"services/small-graphs.js", (const unsigned char[]){
#embed "page/services/small-graphs.js" suffix(, 0)
    }},
    {"services/state.js", (const unsigned char[]){
#embed "page/services/state.js" suffix(, 0)
    }},
    {"services/strip.js", (const unsigned char[]){
#embed "page/services/strip.js" suffix(, 0)
    }},
    {"services/svg.js", (const unsigned char[]){
#embed "page/services/svg.js" suffix(, 0)
    }},
    {"services/table.js", (const unsigned char[]){
#embed "page/services/table.js" suffix(, 0)
    }},
    {"services/words.js", (const unsigned char[]){
#embed "page/services/words.js" suffix(, 0)
    }},
    {"services/workload/alerts.js", (const unsigned char[]){
#embed "page/services/workload/alerts.js" suffix(, 0)
    }},
    {"services/workload/graphs.js", (const unsigned char[]){
#embed "page/services/workload/graphs.js" suffix(, 0)
    }},
    {"services/workload/pods.js", (const unsigned char[]){
#embed "page/services/workload/pods.js" suffix(, 0)
    }},
    {"services/workload/responses.js", (const unsigned char[]){
#embed "page/services/workload/responses.js" suffix(, 0)
    }},
    {"services/workload/trace-search.js", (const unsigned char[]){
#embed "page/services/workload/trace-search.js" suffix(, 0)
    }},
    {"services/workload/traces.js", (const unsigned char[]){
#embed "page/services/workload/traces.js" suffix(, 0)
    }},
    {"services/workload/view.js", (const unsigned char[]){
#embed "page/services/workload/view.js" suffix(, 0)
    }},
    {"style/base.css", (const unsigned char[]){
#embed "page/style/base.css" suffix(, 0)
    }},
    {"style/chart.css", (const unsigned char[]){
#embed "page/style/chart.css" suffix(, 0)
    }},
    {"style/editor.css", (const unsigned char[]){
#embed "page/style/editor.css" suffix(, 0)
    }},
    {"style/explore.css", (const unsigned char[]){
#embed "page/style/explore.css" suffix(, 0)
    }},
    {"style/frame.css", (const unsigned char[]){
#embed "page/style/frame.css" suffix(, 0)
    }},
    {"style/pages.css", (const unsigned char[]){
#embed "page/style/pages.css" suffix(, 0)
    }},
    {"style/services.css", (const unsigned char[]){
#embed "page/style/services.css" suffix(, 0)
    }},
    {"style/tables.css", (const unsigned char[]){
#embed "page/style/tables.css" suffix(, 0)
    }},
    {"tenants/advice.js", (const unsigned char[]){
#embed "page/tenants/advice.js" suffix(, 0)
    }},
    {"tenants/command.js", (const unsigned char[]){
#embed "page/tenants/command.js" suffix(, 0)
    }},
    {"tenants/deletions.js", (const unsigned char[]){
#embed "page/tenants/deletions.js" suffix(, 0)
    }},
    {"tenants/limit-form.js", (const unsigned char[]){
#embed "page/tenants/limit-form.js" suffix(, 0)
    }},
    {"tenants/limits.js", (const unsigned char[]){
#embed "page/tenants/limits.js" suffix(, 0)
    }},
    {"tenants/memory.js", (const unsigned char[]){
#embed "page/tenants/memory.js" suffix(, 0)
    }},
    {"tenants/page.js", (const unsigned char[]){
#embed "page/tenants/page.js" suffix(, 0)
    }},
    {"tenants/refusal-groups.js", (const unsigned char[]){
#embed "page/tenants/refusal-groups.js" suffix(, 0)
    }},
    {"tenants/refusals.js", (const unsigned char[]){
#embed "page/tenants/refusals.js" suffix(, 0)
    }},
    {"tenants/retention.js", (const unsigned char[]){
#embed "page/tenants/retention.js" suffix(, 0)
    }},
    {"tenants/usage.js", (const unsigned char[]){
#embed "page/tenants/usage.js" suffix(, 0)
    }},
    {"text/csv.js", (const unsigned char[]){
#embed "page/text/csv.js" suffix(, 0)
    }},
    {"text/numbers.js", (const unsigned char[]){
#embed "page/text/numbers.js" suffix(, 0)
    }},
    {"text/times.js", (const unsigned char[]){
#embed "page/text/times.js" suffix(, 0)
    }},
    {"text/visible.js", (const unsigned char[]){
#embed "page/text/visible.js" suffix(, 0)
    }},
};

engram_web_file engram_web_file_at(size_t index) {
    engram_web_file none = {0};
    return index < sizeof files / sizeof *files ? files[index] : none;
}
