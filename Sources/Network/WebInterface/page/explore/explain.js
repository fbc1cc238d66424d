import { data } from "../data/client.js";
import { fill, h } from "../frame/elements.js";
import { number, rough } from "../text/numbers.js";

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
 * @param {(query: string) => void} graph Shows a part alone.
 */
export function explainView(graph) {
  const element = h("section", { "aria-label": "Explanation" });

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
    const canGraph = part.type === "vector" || part.type === "scalar";
    return h(
      "li",
      {},
      h(
        "div.part",
        {},
        canGraph
          ? h(
            "button.plain",
            { type: "button", title: "Show this part alone", click: () => graph(part.text) },
            h("code", {}, part.text),
          )
          : h("code", {}, part.text),
        h("span.grey", {}, facts.join(", ")),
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
     */
    async load(query, { start, step, count }, signal) {
      const end = start + step * (count - 1);
      const answer = await data("query_range", { query, start, end, step, trace: "1", limit: 1 }, {
        method: "POST",
        signal,
      });
      const { plan, fetches } = answer.trace;
      fill(
        element,
        h("p.grey", {}, "Each part with what it gave and how long it took; a click shows a part alone."),
        h("ul.plan", {}, item(plan, fetches)),
      );
    },
  };
}
