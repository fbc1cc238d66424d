import { metadata } from "../data/catalog.js";
import { ask, data } from "../data/client.js";
import { copyButton } from "../frame/copy.js";
import { fill, h } from "../frame/elements.js";
import { addressOf } from "../frame/router.js";
import { zone } from "../frame/settings.js";
import { labelName, selectorText } from "../promql/selector.js";
import { suggestedQuery, typeOf } from "../promql/suggested.js";
import { count } from "../text/numbers.js";
import { timeText } from "../text/times.js";
import { dayByDay } from "./days.js";
import { addition, dropRule, ruleWithout } from "./rules.js";

/**
 * @typedef {object} Label
 * @property {string} name
 * @property {number} values
 * @property {boolean} isChosen
 * @property {number | undefined} left Series that are left without this label alone.
 */

/** The labels of one metric, to try what it would cost without them. */
export function labelPanel() {
  const element = h("section.card", { hidden: true, "aria-label": "Labels of the metric" });
  /** @type {AbortController | undefined} */
  let asking;

  /**
   * The series that are left if labels are not stored.
   * @param {string} series An expression with all series of the metric.
   * @param {string[]} labels
   * @param {AbortSignal} signal
   * @returns {Promise<number>}
   */
  async function left(series, labels, signal) {
    const query = `count(count without (${labels.map(labelName).join(", ")}) (${series}))`;
    const answer = await data("query", { query }, { method: "POST", signal, isOverview: true });
    return Number(answer.result[0]?.value[1] ?? 0);
  }

  /**
   * @param {{name: string, value: number}} metric
   * @param {import("./page.js").Period} period
   * @param {import("../metrics/last-use.js").Uses} [uses]
   */
  async function show(metric, period, uses) {
    asking?.abort();
    asking = new AbortController();
    const { signal } = asking;
    const selector = selectorText(metric.name);
    const [answer, help] = await Promise.all([
      ask("prometheus/api/v1/cardinality/label_names", {
        selector,
        start: Math.floor(Date.now() / 1000) - period.seconds,
        limit: 100,
      }, { signal }),
      metadata(),
    ]);
    const type = typeOf(metric.name, help[metric.name]?.[0]);
    const adding = addition(metric.name, answer.cardinality.map((/** @type {any} */ one) => one.label_name), help);
    /** @type {Label[]} */
    const labels = answer.cardinality
      // Without its buckets a histogram has no meaning, and neither has a summary without its quantiles.
      .filter((/** @type {any} */ { label_name: name }) => !["__name__", "le", "quantile"].includes(name))
      .filter((/** @type {any} */ label) => label.label_values_count > 1)
      .map((/** @type {any} */ label) => ({
        name: label.label_name,
        values: label.label_values_count,
        isChosen: false,
        left: undefined,
      }));
    const rows = h("tbody");
    const outcome = h("div.outcome", { role: "status" });
    const rule = h("div");
    const days = h("div");
    const series = `last_over_time(${selector}[${period.seconds}s])`;
    const now = await left(series, [], signal);

    function paint() {
      fill(
        rows,
        labels.map((label) => {
          const box = h("input", {
            type: "checkbox",
            checked: label.isChosen,
            change: () => {
              label.isChosen = box.checked;
              weigh();
            },
          });
          return h(
            "tr",
            {},
            h("td", {}, h("label.toggle", {}, box, label.name)),
            h("td.number", {}, count(label.values)),
            h(
              "td.number",
              { className: `number ${label.left === now ? "grey" : ""}` },
              label.left === undefined ? "…" : count(label.left),
            ),
          );
        }),
      );
    }

    async function weigh() {
      const chosen = labels.filter(({ isChosen }) => isChosen).map(({ name }) => name);
      fill(rule);
      if (chosen.length === 0) return fill(outcome, h("p.grey", {}, "Tick labels to see what would be left."));
      const rest = await left(series, chosen, signal);
      if (signal.aborted) return;
      const offered = ruleWithout(metric.name, chosen, adding, rest === now);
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
        offered && h("button.primary", { type: "button", click: () => showRule(offered) }, "Show the rule"),
      );
    }

    /** @param {import("./rules.js").Rule} shown */
    function showRule(shown) {
      fill(
        rule,
        h("p", {}, shown.where),
        h("div.code", {}, h("pre", { textContent: shown.text }), copyButton("Copy", () => shown.text)),
      );
    }

    element.hidden = false;
    fill(
      element,
      h("h2.mono", {}, metric.name),
      h("p.grey", {}, `${count(now)} series in the ${period.name}. Which labels are worth them?`),
      h(
        "table",
        {},
        h(
          "thead",
          {},
          h(
            "tr",
            {},
            h("th", { scope: "col" }, "Leave out"),
            h("th.number", { scope: "col" }, "Values"),
            h("th.number", { scope: "col" }, "Series left"),
          ),
        ),
        rows,
      ),
      outcome,
      rule,
      days,
      uses && !uses.times.has(metric.name) &&
        h("p", {}, `No query has asked for this metric since ${timeText(uses.since, zone())}.`),
      h(
        "p.tools",
        {},
        h("a", { href: addressOf("explore", { q: suggestedQuery(metric.name, type) }) }, "See its graph"),
        h(
          "button.plain",
          { type: "button", click: () => showRule(dropRule(metric.name)) },
          "Leave out the whole metric",
        ),
      ),
    );
    paint();
    weigh();
    dayByDay(metric.name, signal).then((table) => fill(days, table), () => {});
    for (const label of labels) {
      label.left = await left(series, [label.name], signal).catch(() => undefined);
      if (signal.aborted) return;
      paint();
    }
  }

  return {
    element,
    /** @type {(...parts: Parameters<typeof show>) => void} */
    show(...parts) {
      show(...parts).catch((error) => {
        if (error.name === "AbortError") return;
        element.hidden = false;
        fill(element, h("h2.mono", {}, parts[0].name), h("p.red", {}, error.message));
      });
    },
  };
}

/**
 * @param {string[]} chosen
 * @param {boolean} isSame Whether no two series become one.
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
