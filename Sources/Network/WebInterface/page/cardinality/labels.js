import { metadata } from "../data/catalog.js";
import { api, ask, data } from "../data/client.js";
import { fill, h } from "../frame/elements.js";
import { addressOf } from "../frame/router.js";
import { zone } from "../frame/settings.js";
import { labelName, selectorText } from "../promql/selector.js";
import { suggestedQuery, typeOf } from "../promql/suggested.js";
import { count } from "../text/numbers.js";
import { timeText } from "../text/times.js";
import { dayByDay } from "./days.js";
import { rangeOf } from "./period.js";
import { ruleView } from "./rule-view.js";
import { addition, dropRule, ruleWithout } from "./rules.js";
import { shorterView } from "./shorter.js";
import { userList, usersOf, warningAbout } from "./users.js";

/** @typedef {import("./period.js").Period} Period */
/** @typedef {import("../metrics/last-use.js").Uses} Uses */
/** @typedef {(changes: Record<string, string | string[]>, isSameStep?: boolean) => void} Change */

/**
 * The labels of one metric, to try what it would cost without them.
 * @param {Change} change Changes the address.
 */
export function labelPanel(change) {
  const element = h("section.card", { hidden: true, "aria-label": "Labels of the metric" });
  /** @type {{key: string, asking: AbortController, weigh: ReturnType<typeof opened>} | undefined} */
  let shown;

  function hide() {
    shown?.asking.abort();
    shown = undefined;
    element.hidden = true;
  }

  /**
   * @param {string} metric
   * @param {Period} period
   * @param {string[]} ticked
   * @param {Uses} [uses]
   */
  async function show(metric, period, ticked, uses) {
    const key = `${period.key} ${metric}`;
    if (shown?.key !== key) {
      shown?.asking.abort();
      const asking = new AbortController();
      shown = { key, asking, weigh: opened(element, metric, period, uses, change, asking.signal) };
    }
    const { weigh, asking } = shown;
    try {
      await (await weigh)(ticked);
    } catch (error) {
      if (asking.signal.aborted) return;
      hide();
      element.hidden = false;
      fill(element, h("h2.mono", {}, metric), h("p.red", {}, /** @type {Error} */ (error).message));
    }
  }

  return { element, show, hide };
}

/**
 * The series of a metric that are left if labels are not stored.
 * @param {string} metric
 * @param {Period} period
 * @param {string[]} labels
 * @param {AbortSignal} signal
 */
async function seriesLeft(metric, { seconds, end }, labels, signal) {
  const series = `last_over_time(${selectorText(metric)}[${seconds}s])`;
  const query = `count(count without (${labels.map(labelName).join(", ")}) (${series}))`;
  const answer = await data("query", { query, time: end }, { method: "POST", signal, isOverview: true });
  return Number(answer.result[0]?.value[1] ?? 0);
}

/**
 * Fills the panel, and returns a function that shows the effect of dropping labels.
 * @param {HTMLElement} element
 * @param {string} metric
 * @param {Period} period
 * @param {Uses | undefined} uses
 * @param {Change} change
 * @param {AbortSignal} signal
 */
async function opened(element, metric, period, uses, change, signal) {
  const left = (/** @type {string[]} */ labels) => seriesLeft(metric, period, labels, signal);
  const isUnused = uses && !uses.times.has(metric);
  const users = usersOf(metric, !isUnused, signal).catch((/** @type {Error} */ error) => error);
  /** @type {[{cardinality: {label_name: string, label_values_count: number}[]}, any, number]} */
  const [{ cardinality }, help, now] = await Promise.all([
    ask(`${api}cardinality/label_names`, { selector: selectorText(metric), ...rangeOf(period), limit: 100 }, {
      signal,
    }),
    metadata(),
    left([]),
  ]);
  signal.throwIfAborted();
  const adding = addition(metric, cardinality.map((one) => one.label_name), help);
  const tick = () => change({ metric, drop: ticked() }, true);
  const labels = cardinality
    // Without its buckets a histogram has no meaning, and neither has a summary without its quantiles.
    .filter((one) => !["__name__", "le", "quantile"].includes(one.label_name) && one.label_values_count > 1)
    .map(({ label_name: name, label_values_count: values }) => {
      return { name, values, box: h("input", { type: "checkbox", change: tick }), cell: h("td.number", {}, "…") };
    });
  const ticked = () => labels.filter(({ box }) => box.checked).map(({ name }) => name);
  const outcome = h("div.outcome", { role: "status" });
  const details = h("div");
  const days = h("div");

  /** @param {import("../frame/elements.js").Child[]} children */
  function detail(children) {
    fill(details, children);
    details.scrollIntoView({ block: "nearest" });
  }

  /** @param {import("./rules.js").Rule} rule */
  const showRule = async (rule) => detail(await ruleView(rule, signal));

  async function showShorter() {
    const failure = (/** @type {Error} */ error) => [h("p.red", {}, error.message)];
    detail(await shorterView(metric, ticked(), adding, signal).catch(failure));
  }

  async function showUsers() {
    const found = await users;
    detail(found instanceof Error ? [h("p.red", {}, found.message)] : userList(found));
  }

  element.hidden = false;
  fill(
    element,
    h("h2.mono", {}, metric),
    // A rule is for the whole metric, so the filter of the list does not apply here.
    h("p.grey", {}, `${count(now)} series ${period.name}, in all.`),
    labels.length > 0 && [labelTable(labels), outcome],
    isUnused && h("p", {}, `Not queried since ${timeText(uses.since, zone())}.`),
    h(
      "p.tools",
      {},
      h("a", { href: graphOf(metric, typeOf(metric, help[metric]?.[0]), period) }, "See its graph"),
      h("button.plain", { type: "button", click: showUsers }, "See what uses it"),
      h("button.plain", { type: "button", click: showShorter }, "Keep it for two weeks"),
      h("button.plain", { type: "button", click: () => showRule(dropRule(metric)) }, "Drop the metric"),
    ),
    details,
    days,
  );
  dayByDay(metric, period, (day) => change({ metric, period: day }), signal).then(
    (table) => fill(days, table),
    () => {},
  );
  countEach();

  async function countEach() {
    for (const { name, cell } of labels) {
      const rest = await left([name]).catch(() => undefined);
      if (signal.aborted) return;
      cell.textContent = rest === undefined ? "unknown" : count(rest);
      cell.classList.toggle("grey", rest === now);
    }
  }

  /** The labels that the outcome is for, as JSON. */
  let weighed = "";
  return async (/** @type {string[]} */ wanted) => {
    for (const { name, box } of labels) box.checked = wanted.includes(name);
    const chosen = ticked();
    const key = JSON.stringify(chosen);
    if (key === weighed) return;
    weighed = key;
    fill(details);
    if (chosen.length === 0) return fill(outcome, h("p.grey", {}, "Tick labels to see what would be left."));
    const [rest, found] = await Promise.all([left(chosen), users]);
    if (key !== weighed) return;
    const offered = ruleWithout(metric, chosen, adding, rest === now);
    const less = Math.round((1 - rest / (now || 1)) * 100);
    fill(
      outcome,
      h(
        "p",
        {},
        h("strong.large", {}, count(rest)),
        " series would be left ",
        less > 0 && h("span.gain", {}, `−${less} %`),
      ),
      h("p.grey", {}, adviceOn(chosen, rest === now, adding)),
      found instanceof Error ? h("p.amber", {}, "What uses these labels is not known.") : warningAbout(found, chosen),
      offered && h("button.primary", { type: "button", click: () => showRule(offered) }, "Show the rule"),
    );
  };
}

/**
 * The labels in a box that scrolls, so that the outcome below it stays in sight.
 * @param {{name: string, values: number, box: HTMLElement, cell: HTMLElement}[]} labels
 */
function labelTable(labels) {
  const titles = ["Values", "Series left"].map((title) => h("th.number", { scope: "col" }, title));
  const rows = labels.map(({ name, values, box, cell }) =>
    h("tr", {}, h("td", {}, h("label.toggle", {}, box, name)), h("td.number", {}, count(values)), cell)
  );
  const head = h("thead", {}, h("tr", {}, h("th", { scope: "col" }, "Drop"), titles));
  return h("div.scrolled", {}, h("table", {}, head, h("tbody", {}, rows)));
}

/**
 * @param {string} metric
 * @param {string} type
 * @param {Period} period
 */
function graphOf(metric, type, { seconds, end }) {
  const range = end ? { start: String(Math.ceil(end) - seconds), end: String(Math.ceil(end)) } : {};
  return addressOf("explore", { q: suggestedQuery(metric, type), ...range });
}

/**
 * @param {string[]} chosen
 * @param {boolean} isSame Whether all series stay distinct.
 * @param {ReturnType<typeof addition>} adding
 */
function adviceOn(chosen, isSame, adding) {
  if (isSame) {
    return chosen.length === 1
      ? "Alone, this saves nothing: other labels say the same."
      : "In this period, these repeat what other labels say, so nothing is saved.";
  }
  if (!adding) {
    return "Series that differ only in these labels would have to be added up. That is wrong for quantiles, shares, " +
      "times and many other gauges, so no rule is offered.";
  }
  return adding === "values"
    ? "Series that differ only in these labels are added up."
    : "Series that differ only in these labels are added up, so totals and rates stay right.";
}
