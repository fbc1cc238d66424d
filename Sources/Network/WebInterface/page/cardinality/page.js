import { metricUses, seriesCounts } from "../data/catalog.js";
import { data } from "../data/client.js";
import { fill, h } from "../frame/elements.js";
import { longTable } from "../frame/long-table.js";
import { go } from "../frame/router.js";
import { lastUse } from "../metrics/last-use.js";
import { count } from "../text/numbers.js";
import { labelPanel } from "./labels.js";

/** @typedef {{name: string, value: number}} Metric */

/** @typedef {{key: string, seconds: number, name: string}} Period */

/** All numbers of the page count the series that have a sample in one of these. */
/** @type {Period[]} */
const periods = [
  { key: "20m", seconds: 1200, name: "last 20 minutes" },
  { key: "1d", seconds: 86400, name: "last 24 hours" },
];

/** What costs, and what could be left out. */
export function cardinalityPage() {
  /** @type {Metric[]} */
  let metrics = [];
  /** @type {import("../metrics/last-use.js").Uses | undefined} */
  let uses;
  let chosen = "";
  /** The period that the address names; empty if it names none. */
  let wanted = "";
  const choices = h("div.choices", { role: "group", "aria-label": "Period" });
  const title = h("h1");
  const growth = h("span.grey");
  const find = h("input", {
    type: "search",
    placeholder: "Find a metric",
    "aria-label": "Find a metric",
    input: filter,
  });
  const panel = labelPanel();
  const table = longTable({
    name: "Metrics by series",
    head: () => [
      h("th", { scope: "col" }, "Metric"),
      h("th.number", { scope: "col" }, "Series"),
      h("th.wide-only", { scope: "col" }, "Last query"),
      h("th.wide-only.share", { "aria-hidden": "true" }),
    ],
    row: (/** @type {Metric} */ { name, value }) =>
      h(
        "tr",
        { "aria-selected": String(name === chosen) },
        h(
          "td",
          {},
          h("button.series", { type: "button", title: name, click: () => choose(name) }, h("span", {}, name)),
        ),
        h("td.number", {}, count(value)),
        h("td.wide-only.grey", {}, lastUse(uses, [name], Date.now() / 1000)),
        h(
          "td.wide-only",
          { "aria-hidden": "true" },
          h("meter", { value, max: metrics[0].value, "aria-label": "Share" }),
        ),
      ),
  });
  const element = h(
    "div",
    {},
    h("div.title", {}, h("div", {}, title, growth), choices, find),
    h("div.columns", {}, table.element, panel.element),
  );

  function filter() {
    const words = find.value.toLowerCase().split(/\s+/).filter(Boolean);
    table.show(metrics.filter(({ name }) => words.every((word) => name.toLowerCase().includes(word))));
  }

  /** @param {string} name */
  function choose(name) {
    go("cardinality", { metric: name, period: wanted });
  }

  /**
   * The period in the address; without one, the shortest that has series to show.
   * @param {string | null} metric
   */
  async function periodFor(metric) {
    const named = periods.find(({ key }) => key === wanted);
    if (named) return named;
    const active = (await seriesCounts(periods[0].seconds)).seriesCountByMetricName;
    return active.some(({ name }) => !metric || name === metric) ? periods[0] : periods[1];
  }

  /** @param {Period} period */
  async function load(period) {
    const { headStats, seriesCountByMetricName } = await seriesCounts(period.seconds);
    metrics = seriesCountByMetricName;
    title.textContent = `${count(headStats.numSeries)} series`;
    const text = `of ${count(metrics.length)} metrics in the ${period.name}`;
    growth.textContent = text;
    fill(
      choices,
      periods.map(({ key, name }) =>
        h("button", {
          type: "button",
          "aria-pressed": String(key === period.key),
          click: () => go("cardinality", { metric: chosen, period: key }),
        }, name)
      ),
    );
    uses = await metricUses(metrics.map(({ name }) => name)).catch(() => undefined);
    // The past is counted by days.
    if (period === periods[1]) growth.textContent = text + await weekAgo(headStats.numSeries).catch(() => "");
  }

  /** @type {Period | undefined} */
  let loaded;
  /** Counts changes of the address, so that only the last one is shown. */
  let turns = 0;
  return {
    title: "Cardinality",
    element,
    /** @param {URLSearchParams} parameters */
    async show(parameters) {
      const turn = ++turns;
      wanted = parameters.get("period") ?? "";
      let period;
      try {
        period = await periodFor(parameters.get("metric"));
        if (turn === turns && period !== loaded) await load(period);
      } catch (error) {
        return fill(title, /** @type {Error} */ (error).message);
      }
      loaded = turn === turns ? period : undefined;
      if (!loaded) return;
      // Where the panel would hide the list, it waits for a choice.
      const first = matchMedia("(max-width: 900px)").matches ? "" : metrics[0]?.name ?? "";
      chosen = parameters.get("metric") ?? first;
      filter();
      const metric = metrics.find(({ name }) => name === chosen);
      if (metric) panel.show(metric, period, uses);
      else panel.element.hidden = true;
    },
    leave() {
      loaded = undefined;
    },
  };
}

/**
 * The change since a week ago; nothing if there was no data then.
 * @param {number} now
 */
async function weekAgo(now) {
  const day = Math.floor(Date.now() / 1000) - 7 * 86400;
  const [then] = await data("cardinality/days", { start: day, end: day, limit: 1 });
  const before = then?.series.at_least ?? 0;
  if (before === 0) return "";
  const percent = Math.round((now / before - 1) * 1000) / 10;
  const size = Math.abs(percent).toLocaleString();
  const most = then.series.exact ? "" : "at most ";
  return percent === 0
    ? ", as many as a week ago"
    : `, ${percent > 0 ? most : ""}${size} % ${percent > 0 ? "more" : "fewer"} than a week ago`;
}
