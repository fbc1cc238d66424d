import { labelWords, metricNames } from "../data/catalog.js";
import { data } from "../data/client.js";
import { similar } from "../editor/ranking.js";
import { fill, h } from "../frame/elements.js";
import { selectors, selectorText } from "../promql/selector.js";

/** @typedef {import("../promql/selector.js").Selector} Selector */

/** Names or values that are offered instead. */
const maximum = 6;

/**
 * Explains an answer without series: which selector finds nothing, and what would.
 * @param {(edit: (query: string) => string) => void} change
 */
export function nothingFound(change) {
  const element = h("section.nothing", { role: "status" });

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
            click: () => change(() => query.slice(0, selector.from) + replace(word) + query.slice(selector.to)),
          }, word)
        ),
      ),
    );
  }

  /**
   * @param {string} query
   * @param {{start: number, end: number}} span
   * @param {number} lastStep The last time at which the query was evaluated.
   * @param {AbortSignal} signal
   */
  async function explain(query, span, lastStep, signal) {
    fill(element, h("p", {}, "No series in this time range."));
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
        const names = await metricNames();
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
        const values = await labelWords(matcher.name, selectorText(name, rest) || '{__name__=~".+"}', span, signal);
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
  }

  return { element, explain };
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
