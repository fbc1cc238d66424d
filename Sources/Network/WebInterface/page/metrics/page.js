import { metadata, metricNames, metricUses, seriesCounts } from "../data/catalog.js";
import { fill, h } from "../frame/elements.js";
import { longTable } from "../frame/long-table.js";
import { addressOf, go } from "../frame/router.js";
import { isRecordedBuckets, suggestedQuery, typeOf } from "../promql/suggested.js";
import { count } from "../text/numbers.js";
import { grouped } from "../promql/grouped.js";
import { lastUse } from "./last-use.js";
import { sparkline } from "./sparkline.js";

/**
 * A metric of the list.
 * @typedef {object} Metric
 * @property {string} name
 * @property {string} type
 * @property {string} help
 * @property {number | undefined} series
 * @property {string} use When a query last asked for it.
 * @property {string} query
 */

const types = ["all types", "counter", "gauge", "histogram", "summary", "info"];

/** What the small graph of a type shows. */
/** @type {Record<string, string>} */
const meanings = { counter: "per second", histogram: "p95", summary: "highest", info: "series" };

/**
 * The query for the one line of the small graph.
 * @param {Metric} metric
 */
function lineOf({ name, type, query }) {
  return isRecordedBuckets(name) ? `histogram_quantile(0.95, ${query})` : type === "summary" ? `max(${query})` : query;
}

/** Browses what is there. */
export function metricsPage() {
  /** @type {Metric[]} */
  let metrics = [];
  const find = h("input", {
    type: "search",
    placeholder: "Find a metric",
    "aria-label": "Find a metric",
    input: choose,
  });
  const type = h("select", { "aria-label": "Type", change: choose }, types.map((name) => h("option", {}, name)));
  const amount = h("span.grey", { role: "status" });
  const table = longTable({
    name: "Metrics",
    height: 61,
    head: () => [
      h("th", { scope: "col" }, "Metric"),
      h("th.number", { scope: "col" }, "Series"),
      h("th.wide-only", { scope: "col" }, "Last query"),
      h("th.wide-only.spark", { scope: "col" }, "Last hour"),
    ],
    row: (/** @type {Metric} */ metric) =>
      h(
        "tr",
        {},
        h(
          "td.metric",
          {},
          h("a", { href: addressOf("explore", { q: metric.query, range: "1h" }) }, metric.name),
          h("small", {}, [metric.type, metric.help].filter(Boolean).join(" · ")),
        ),
        h("td.number", {}, metric.series === undefined ? "" : count(metric.series)),
        h("td.wide-only.grey", {}, metric.use),
        h("td.wide-only.spark", {}, sparkline(lineOf(metric)), h("small", {}, meanings[metric.type] ?? "mean")),
      ),
  });
  const element = h("div", {}, h("div.filters", {}, find, type, amount), table.element);

  function filter() {
    const words = find.value.toLowerCase().split(/\s+/).filter(Boolean);
    const found = metrics.filter((metric) => {
      const text = `${metric.name} ${metric.help}`.toLowerCase();
      return words.every((word) => text.includes(word)) && (type.selectedIndex === 0 || metric.type === type.value);
    });
    fill(amount, found.length === 1 ? "1 metric" : `${count(found.length)} metrics`);
    table.show(found);
  }

  function choose() {
    filter();
    go("metrics", { find: find.value, type: type.selectedIndex > 0 ? type.value : "" }, { isSameStep: true });
  }

  async function load() {
    const [names, help, counts] = await Promise.all([metricNames(), metadata(), seriesCounts()]);
    // Older servers do not tell.
    const uses = await metricUses(names).catch(() => undefined);
    const now = Date.now() / 1000;
    const series = new Map(counts.seriesCountByMetricName.map(({ name, value }) => [name, value]));
    metrics = grouped(names).map(({ name, members }) => {
      const known = help[name]?.[0] ?? help[members[0]]?.[0];
      const type = members.length > 1 ? "histogram" : typeOf(name, known);
      const own = members.map((member) => series.get(member)).filter((value) => value !== undefined);
      return {
        name,
        type,
        help: known?.help ?? "",
        use: lastUse(uses, members, now),
        series: own.length > 0 ? own.reduce((sum, value) => sum + value, 0) : undefined,
        query: suggestedQuery(members[0], type),
      };
    });
  }

  let isLoaded = false;
  return {
    title: "Metrics",
    element,
    /** @param {URLSearchParams} parameters */
    show(parameters) {
      if (isLoaded) return;
      isLoaded = true;
      find.value = parameters.get("find") ?? "";
      type.value = parameters.get("type") || types[0];
      load().then(filter, (error) => {
        isLoaded = false;
        fill(amount, error.message);
      });
    },
    leave() {
      isLoaded = false;
    },
  };
}
