import { metricUses } from "../data/catalog.js";
import { data } from "../data/client.js";
import { fill, h } from "../frame/elements.js";
import { longTable } from "../frame/long-table.js";
import { addressOf, go, place } from "../frame/router.js";
import { zone } from "../frame/settings.js";
import { filteredCounts, labelFilter, mostRanked } from "../metrics/label-filter.js";
import { lastUse } from "../metrics/last-use.js";
import { count } from "../text/numbers.js";
import { bytesView } from "./bytes.js";
import { labelPanel } from "./labels.js";
import { periodOf, rangeOf, recentPeriods } from "./period.js";

/** @typedef {{name: string, value: number}} Metric */
/** @typedef {import("./period.js").Period} Period */

/**
 * Changes a part of the address.
 * @param {Record<string, string | string[]>} changes
 * @param {boolean} [isSameStep]
 */
function change(changes, isSameStep) {
  const { parameters } = place();
  go("cardinality", { ...Object.fromEntries(parameters), drop: parameters.getAll("drop"), ...changes }, { isSameStep });
}

/** The page that shows which metrics cost most and what could be dropped. */
export function cardinalityPage() {
  /** @type {Metric[]} */
  let metrics = [];
  /** @type {import("../metrics/last-use.js").Uses | undefined} */
  let uses;
  let chosen = "";
  const buttons = recentPeriods.map(({ key, name }) =>
    h("button", { type: "button", value: key, click: () => change({ period: key }) }, name.replace("in the l", "L"))
  );
  const day = h("input", {
    type: "date",
    min: "2000-01-01",
    "aria-label": "Day (UTC)",
    // A partly typed year is below `min`, and is ignored.
    change: () => day.validity.valid && change({ period: day.value }),
  });
  const labels = labelFilter(() => change({ labels: labels.value, metric: "", drop: [] }));
  const widest = h("p.grey");
  const title = h("h1");
  const growth = h("span.grey");
  const find = h("input", {
    type: "search",
    placeholder: "Find a metric",
    "aria-label": "Find a metric",
    input: () => change({ find: find.value }, true),
  });
  const panel = labelPanel(change);
  const table = longTable({
    name: "Metrics by series",
    head: () => [
      h("th", { scope: "col" }, "Metric"),
      h("th.number", { scope: "col" }, "Series"),
      h("th.wide-only.use", { scope: "col" }, "Last queried"),
      h("th.wide-only.share", { "aria-hidden": "true" }),
    ],
    row: (/** @type {Metric} */ { name, value }) =>
      h(
        "tr",
        { "aria-selected": String(name === chosen) },
        h(
          "td",
          {},
          h("button.series", {
            type: "button",
            title: name,
            click: () => change({ metric: name, drop: [] }),
          }, h("span", {}, name)),
        ),
        h("td.number", {}, count(value)),
        h("td.wide-only.grey", {}, lastUse(uses, [name], Date.now() / 1000, zone())),
        h(
          "td.wide-only.share",
          { "aria-hidden": "true" },
          h("meter", { value, max: metrics[0].value, "aria-label": "Share" }),
        ),
      ),
  });
  const bytes = bytesView();
  const toBytes = h("a", { href: addressOf("cardinality", { view: "bytes" }) }, "Bytes");
  const series = h(
    "div",
    {},
    h(
      "div.title",
      {},
      h("div", {}, title, growth),
      h("div.choices", { role: "group", "aria-label": "Period" }, toBytes, buttons, day),
    ),
    h("div.columns", {}, h("div", {}, h("div.filters", {}, find, labels), widest, table.element), panel.element),
  );
  const element = h("div", {}, series);

  function filter() {
    const words = find.value.toLowerCase().split(/\s+/).filter(Boolean);
    table.show(metrics.filter(({ name }) => words.every((word) => name.toLowerCase().includes(word))));
  }

  /**
   * Counts the period in the address; without one, the shortest that has series to show.
   * @param {URLSearchParams} parameters
   */
  async function counted(parameters) {
    const [text, metric] = [parameters.get("labels") ?? "", parameters.get("metric")];
    const named = periodOf(parameters.get("period") ?? "");
    const first = await once(named ?? recentPeriods[0], text);
    const isEnough = named || first.counts.seriesCountByMetricName.some(({ name }) => !metric || name === metric);
    return isEnough ? first : once(recentPeriods[1], text);
  }

  /** What was counted since the page was opened. */
  /** @type {Map<string, ReturnType<typeof load>>} */
  const answers = new Map();

  /** @type {typeof load} */
  function once(period, text) {
    const key = `${period.key} ${text}`;
    const answer = answers.get(key) ?? load(period, text);
    answers.set(key, answer);
    answer.catch(() => answers.delete(key));
    return answer;
  }

  /** @param {Awaited<ReturnType<typeof load>>} answer */
  function describe({ period, counts, trend }) {
    title.textContent = `${count(counts.headStats.numSeries)} series`;
    const amount = metrics.length === 1 ? "1 metric" : `${count(metrics.length)} metrics`;
    growth.textContent = `of ${metrics.length < mostRanked ? "" : "at least "}${amount} ${period.name}${trend}`;
    for (const button of buttons) button.ariaPressed = String(button.value === period.key);
    const key = period.end ? period.key : "";
    if (day.value !== key) day.value = key;
    const most = counts.labelValueCountByLabelName.filter(({ name }) => name !== "__name__").slice(0, 4);
    fill(
      widest,
      most.length > 0 && "Labels with the most values: ",
      most.map(({ name, value }) => `${name} (${count(value)})`).join(", "),
    );
  }

  /** Counts changes of the address, so that only the last one is shown. */
  let turns = 0;
  return {
    title: "Cardinality",
    element,
    /** @param {URLSearchParams} parameters */
    async show(parameters) {
      const turn = ++turns;
      const view = parameters.get("view") === "bytes" ? bytes.element : series;
      if (element.firstChild !== view) fill(element, view);
      if (view !== series) {
        panel.hide();
        return bytes.show(parameters.get("month") ?? "");
      }
      bytes.leave();
      find.value = parameters.get("find") ?? "";
      labels.value = parameters.get("labels") ?? "";
      const answer = await counted(parameters).catch((/** @type {Error} */ error) => error);
      if (turn !== turns) return;
      if (answer instanceof Error) {
        fill(title);
        fill(growth, h("span.red", { role: "alert" }, answer.message));
        fill(widest);
        table.show([]);
        return panel.hide();
      }
      metrics = answer.counts.seriesCountByMetricName;
      uses = answer.uses;
      describe(answer);
      // On narrow screens the panel would hide the list, so no metric is preselected.
      const first = matchMedia("(max-width: 900px)").matches ? "" : metrics[0]?.name ?? "";
      chosen = parameters.get("metric") ?? first;
      filter();
      if (!metrics.some(({ name }) => name === chosen)) return panel.hide();
      panel.show(chosen, answer.period, parameters.getAll("drop"), uses);
    },
    leave() {
      turns += 1;
      answers.clear();
      bytes.leave();
      panel.hide();
    },
  };
}

/**
 * @param {Period} period
 * @param {string} labels The text of the filter.
 */
async function load(period, labels) {
  const counts = await filteredCounts(labels, rangeOf(period));
  const [uses, trend] = await Promise.all([
    metricUses(counts.seriesCountByMetricName.map(({ name }) => name)).catch(() => undefined),
    // Past counts exist only for whole days and without a label filter.
    period.seconds === 86400 && !labels ? weekBefore(counts.headStats.numSeries, period).catch(() => "") : "",
  ]);
  return { period, counts, uses, trend };
}

/**
 * The change since a week before; nothing if there was no data then.
 * @param {number} now
 * @param {Period} period
 */
async function weekBefore(now, { end = Date.now() / 1000 }) {
  const day = Math.floor(end) - 7 * 86400;
  const [then] = await data("cardinality/days", { start: day, end: day, limit: 1 });
  const before = then?.series.at_least ?? 0;
  if (before === 0) return "";
  const percent = Math.round((now / before - 1) * 1000) / 10;
  const size = Math.abs(percent).toLocaleString();
  const most = then.series.exact ? "" : "at most ";
  return percent === 0
    ? ", as many as a week before"
    : `, ${percent > 0 ? most : ""}${size} % ${percent > 0 ? "more" : "fewer"} than a week before`;
}
