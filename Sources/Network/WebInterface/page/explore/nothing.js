import { labelWords, metricNamesFor } from "../data/catalog.js";
import { data } from "../data/client.js";
import { maximumSeries, queryRange } from "../data/query.js";
import { tooShortWindow } from "../data/scrapes.js";
import { similar } from "../editor/ranking.js";
import { fill, h } from "../frame/elements.js";
import { mismatch } from "../promql/matching.js";
import { operations } from "../promql/operations.js";
import { selectors, selectorText } from "../promql/selector.js";
import { widened } from "../promql/windows.js";
import { durationText, spokenDuration } from "../text/times.js";
import { planOf } from "./cost.js";

/** @typedef {import("../promql/selector.js").Selector} Selector */
/** @typedef {{start: number, step: number, count: number}} Grid */

/** The maximum number of suggested names or values. */
const maximum = 6;

/** The maximum number of operators checked for mismatched sides. */
const maximumOperators = 4;

/**
 * Explains an answer without series: a selector that finds nothing, a window that is too short, or sides that
 * do not match.
 * @param {(edit: (query: string) => string) => void} change
 */
export function nothingFound(change) {
  const element = h("section.nothing", { role: "status" });

  /** @type {(query: string, next: string) => void} */
  const put = (query, next) => change((one) => one === query ? next : one);

  /**
   * @param {string} message
   * @param {string} query
   * @param {Selector} selector
   * @param {string[]} words
   * @param {(word: string) => string} replace What takes the selector's place.
   */
  function offer(message, query, selector, words, replace) {
    fill(
      element,
      h("p", {}, message),
      words.length > 0 && h("p.grey", {}, "There is:"),
      h(
        "p.offers",
        {},
        words.slice(0, maximum).map((word) =>
          h("button.plain", {
            type: "button",
            click: () => put(query, query.slice(0, selector.from) + replace(word) + query.slice(selector.to)),
          }, word)
        ),
      ),
    );
  }

  /**
   * @param {string} query
   * @param {{start: number, end: number}} span
   * @param {Grid} grid The times at which the query was evaluated.
   * @param {AbortSignal} signal
   * @param {string} [fact] What is said if no reason is found.
   */
  async function explain(query, span, grid, signal, fact = "No series in this time range.") {
    const lastStep = grid.start + grid.step * (grid.count - 1);
    fill(element, h("p", {}, fact));
    for (const selector of selectors(query)) {
      const { name, matchers: others } = selector;
      if (await exists(selectorText(name, others), { ...span, end: lastStep }, signal)) continue;
      if (await exists(selectorText(name, others), span, signal)) {
        return fill(
          element,
          h("p", {}, "The samples are newer than the last step of this graph: choose a shorter range."),
        );
      }
      if (name && !(await exists(selectorText(name), span, signal))) {
        const names = await metricNamesFor(name, signal);
        const isKnown = names.includes(name);
        const message = isKnown ? `${name} has no samples in this time range.` : `There is no metric ${name}.`;
        return offer(
          message,
          query,
          selector,
          isKnown ? [] : similar(names, name),
          (word) => selectorText(word, others),
        );
      }
      for (const matcher of others) {
        const rest = others.filter((other) => other !== matcher);
        const wider = selectorText(name, rest) || '{__name__=~".+"}';
        const values = await labelWords(matcher.name, wider, span, signal);
        const labels = values.length === 0 && matcher.value ? await labelWords(undefined, wider, span, signal) : [];
        if (labels.length > 0 && matcher.operator[0] === "=") {
          return offer(
            `No series has the label ${matcher.name} here.`,
            query,
            selector,
            similar(labels.filter((label) => label !== "__name__"), matcher.name),
            (label) => selectorText(name, others.map((other) => other === matcher ? { ...other, name: label } : other)),
          );
        }
        if (matcher.operator !== "=" || values.includes(matcher.value)) continue;
        return offer(
          `No series has ${matcher.name}="${matcher.value}" here.`,
          query,
          selector,
          similar(values, matcher.value),
          (value) => selectorText(name, others.map((other) => other === matcher ? { ...other, value } : other)),
        );
      }
      return fill(element, h("p", {}, `${selectorText(name, others)} finds no series in this time range.`));
    }
    const short = await tooShortWindow(query, span, signal);
    if (short) return explainWindow(query, short);
    const reason = await unmatched(query, grid, signal);
    if (reason) fill(element, h("p", {}, reason));
  }

  /**
   * @param {string} query
   * @param {{call: string, seconds: number, interval: number | undefined}} short
   */
  function explainWindow(query, { call, seconds, interval }) {
    const fact = `The window of ${spokenDuration(seconds)} holds one sample at most, and ${call} needs two`;
    if (!interval) return fill(element, h("p", {}, `${fact}: the series has only one.`));
    const wider = widened(query, 4 * interval);
    fill(
      element,
      h("p", {}, `${fact}: samples come every ${spokenDuration(interval)}.`),
      wider !== query &&
        h("button.plain", { type: "button", click: () => put(query, wider) }, `Use [${durationText(4 * interval)}]`),
    );
  }

  return { element, explain };
}

/**
 * Explains which operator's sides do not match, and why; undefined if there is none.
 * @param {string} query
 * @param {Grid} grid
 * @param {AbortSignal} signal
 */
async function unmatched(query, grid, signal) {
  const found = operations(query).filter(({ left, right }) => selectors(left).length * selectors(right).length > 0);
  for (const { left, operator, right } of found.slice(0, maximumOperators)) {
    const plans = await Promise.all([left, right].map((side) => planOf(side, grid, signal)));
    if (plans.some(({ plan }) => plan.type !== "vector")) continue;
    const [one, other] = await Promise.all([left, right].map((side) => queryRange(side, grid, signal)));
    // A truncated side may have matching series that were not returned.
    if ([one, other].some(({ labels }) => labels.length >= maximumSeries)) continue;
    const reason = mismatch(operator, one.labels, other.labels);
    if (reason) return `The two sides of ${operator} do not match: ${reason}.`;
  }
  return undefined;
}

/**
 * @param {string} selector
 * @param {{start: number, end: number}} span
 * @param {AbortSignal} signal
 */
async function exists(selector, { start, end }, signal) {
  const found = await data("series", { "match[]": selector, start, end, limit: 1 }, { method: "POST", signal });
  return found.length > 0;
}
