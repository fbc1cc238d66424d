import { fill, h } from "../frame/elements.js";
import { number, rough } from "../text/numbers.js";
import { costOf, costText, planOf } from "./cost.js";

/**
 * @typedef {object} Part
 * @property {string} text
 * @property {string} type
 * @property {Part[]} [children]
 * @property {{fetch: number}} [selector]
 * @property {{elements: number, samplesRead: number, time: number}} [actual]
 */

/**
 * How a query was evaluated, part by part.
 * @param {(query: string, part: string) => void} graph Shows a part alone.
 */
export function explainView(graph) {
  const element = h("section", { "aria-label": "Explanation" });

  let shownQuery = "";

  /**
   * @param {Part} part
   * @param {any[]} fetches
   * @returns {HTMLElement}
   */
  function item(part, fetches) {
    const fetch = part.selector && fetches[part.selector.fetch];
    const facts = [];
    if (fetch?.actual) {
      facts.push(`${rough(fetch.actual.series)} series`, `${rough(fetch.actual.samplesRead)} samples`);
      facts.push(number(fetch.actual.gatherTime, "seconds"));
    } else if (part.actual) {
      facts.push(`${rough(part.actual.elements)} series`, number(part.actual.time, "seconds"));
    }
    // The server cuts long texts.
    const canGraph = (part.type === "vector" || part.type === "scalar") && !part.text.endsWith("…");
    return h(
      "li",
      {},
      h(
        "div.part",
        {},
        canGraph
          ? h(
            "button.plain",
            { type: "button", title: "Show this part alone", click: () => graph(shownQuery, part.text) },
            h("code", {}, part.text),
          )
          : h("code", {}, part.text),
        h("span.grey", {}, facts.join(", "), fetch && h("small", {}, `estimated: ${costText(costOf([fetch]))}`)),
      ),
      part.children && part.children.length > 0 && h("ul", {}, part.children.map((child) => item(child, fetches))),
    );
  }

  return {
    element,
    /**
     * @param {string} query
     * @param {{start: number, step: number, count: number}} grid
     * @param {AbortSignal} signal
     * @param {boolean} isRun Otherwise there are only estimates.
     */
    async load(query, grid, signal, isRun) {
      const { plan, fetches } = await planOf(query, grid, signal, isRun);
      shownQuery = query;
      const shown = isRun ? "what it gave and how long it took" : "what it will read";
      fill(
        element,
        h("p.grey", {}, `Each part with ${shown}; a click shows a part alone.`),
        h("ul.plan", {}, item(plan, fetches)),
      );
    },
  };
}
