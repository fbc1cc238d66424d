import { metadata, metricNames, metricUses } from "../data/catalog.js";
import { fill, h } from "../frame/elements.js";
import { longTable } from "../frame/long-table.js";
import { addressOf, go } from "../frame/router.js";
import { zone } from "../frame/settings.js";
import { labelName, restrict, selectors } from "../promql/selector.js";
import { isRecordedBuckets } from "../promql/suggested.js";
import { quoted } from "../promql/tokens.js";
import { count } from "../text/numbers.js";
import { families } from "./families.js";
import { filteredCounts, filterSelector, labelFilter, mostRanked } from "./label-filter.js";
import { lastUse } from "./last-use.js";
import { sparkline } from "./sparkline.js";

/**
 * A metric of the list; `use` says when a query last asked for it.
 * @typedef {import("./families.js").Family & {series: number | undefined, use: string}} Metric
 */

/** The maximum number of matchers suggested for a search. */
const mostOffered = 6;

const types = ["all types", "counter", "gauge", "histogram", "summary", "info"];

/** What the small graph of a type shows. */
/** @type {Record<string, string>} */
const meanings = { counter: "per second", histogram: "p95", summary: "highest", info: "series" };

/** @param {Metric} metric */
const meaningOf = ({ name, type, members }) => (type !== "summary" || members[0] === name) && meanings[type] || "mean";

/**
 * The query for the one line of the small graph.
 * @param {Metric} metric
 */
function lineOf({ name, type, query }) {
  return isRecordedBuckets(name) ? `histogram_quantile(0.95, ${query})` : type === "summary" ? `max(${query})` : query;
}

/** The page for browsing metrics. */
export function metricsPage() {
  /** @type {Metric[]} */
  let metrics = [];
  /** @type {import("./label-filter.js").Ranking} */
  let pairs = [];
  let isCut = false;
  const labels = labelFilter(choose);
  const offers = h("p.choices");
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
      h("th.wide-only", { scope: "col" }, "Last queried"),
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
        h("td.wide-only.spark", {}, sparkline(lineOf(metric)), h("small", {}, meaningOf(metric))),
      ),
  });
  const element = h("div", {}, h("div.filters", {}, find, labels, type, amount), offers, table.element);

  function filter() {
    const words = find.value.toLowerCase().split(/\s+/).filter(Boolean);
    const found = metrics.filter((metric) => {
      const text = `${metric.name} ${metric.help}`.toLowerCase();
      return words.every((word) => text.includes(word)) && (type.selectedIndex === 0 || metric.type === type.value);
    });
    fill(
      amount,
      found.length === 1 ? "1 metric" : `${count(found.length)} metrics`,
      isCut && `; only ${count(mostRanked)} names are searched, so filter by labels`,
    );
    // People look for their own metrics, so those of the server come last.
    const isOfServer = (/** @type {{name: string}} */ { name }) => Number(/^(engram[_:]|process_)/.test(name));
    table.show(found.sort((a, b) => isOfServer(a) - isOfServer(b)));
    offer(words);
  }

  /** @param {string[]} words Labels that have all of them in their value are offered as a filter. */
  function offer(words) {
    const matchers = words.length === 0 ? [] : pairs.flatMap(({ name: pair }) => {
      const [name, value] = pair.split(/=(.*)/s);
      const isFound = name !== "__name__" && words.every((word) => value.toLowerCase().includes(word));
      return isFound ? `${labelName(name)}=${quoted(value)}` : [];
    });
    offers.hidden = matchers.length === 0;
    fill(
      offers,
      matchers.slice(0, mostOffered).map((matcher) =>
        h("button.mono", {
          type: "button",
          title: "Show the metrics with this label",
          click: () =>
            go("metrics", { labels: [filterSelector(loaded ?? "").slice(1, -1), matcher].filter(Boolean).join(", ") }),
        }, matcher)
      ),
    );
  }

  function choose() {
    const chosen = type.selectedIndex > 0 ? type.value : "";
    go("metrics", { find: find.value, labels: labels.value, type: chosen }, { isSameStep: true });
  }

  /** @param {string} text The filter of labels. */
  async function load(text) {
    const [stored, help, counts] = await Promise.all([
      text ? undefined : metricNames(),
      metadata(),
      filteredCounts(text),
    ]);
    const series = new Map(counts.seriesCountByMetricName.map(({ name, value }) => [name, value]));
    const names = stored ?? [...series.keys()].sort();
    // Older servers lack this endpoint.
    const uses = await metricUses(names).catch(() => undefined);
    if (text !== loaded) return;
    const now = Date.now() / 1000;
    const matchers = selectors(filterSelector(text))[0]?.matchers.filter(({ name }) => name !== "__name__") ?? [];
    pairs = counts.seriesCountByLabelValuePair;
    isCut = names.length >= mostRanked;
    metrics = families(names, help).map((family) => {
      const own = family.members.flatMap((member) => series.get(member) ?? []);
      return {
        ...family,
        use: lastUse(uses, family.members, now, zone()),
        series: own.length > 0 ? own.reduce((sum, value) => sum + value, 0) : undefined,
        query: matchers.reduce(restrict, family.query),
      };
    });
  }

  /** The filter of labels that the list is for. */
  /** @type {string | undefined} */
  let loaded;
  let loading = Promise.resolve();
  return {
    title: "Metrics",
    element,
    /** @param {URLSearchParams} parameters */
    show(parameters) {
      find.value = parameters.get("find") ?? "";
      type.value = types.find((name) => name === parameters.get("type")) ?? types[0];
      const text = labels.value = parameters.get("labels") ?? "";
      if (text !== loaded) loading = load(loaded = text);
      loading.then(() => text === loaded && filter(), (error) => {
        if (text !== loaded) return;
        loaded = undefined;
        table.show([]);
        fill(amount, h("span.red", {}, error.message));
      });
    },
    leave() {
      loaded = undefined;
    },
  };
}
