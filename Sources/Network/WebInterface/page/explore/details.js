import { copyButton } from "../frame/copy.js";
import { h } from "../frame/elements.js";
import { restrict, seriesText } from "../promql/selector.js";

/**
 * All labels of a series, each with buttons that keep only such series, or leave them out.
 * @param {Record<string, string>} labels
 * @param {(edit: (query: string) => string) => void} change
 */
export function seriesDetails(labels, change) {
  const rows = Object.entries(labels).map(([name, value]) => {
    /** @param {string} operator */
    const keep = (operator) => () => change((query) => restrict(query, { name, operator, value }));
    return h(
      "div",
      {},
      h("dt", {}, name),
      h(
        "dd",
        {},
        h("code", {}, value),
        name !== "__name__" && h("button.plain", { type: "button", click: keep("=") }, "Only these"),
        name !== "__name__" && h("button.plain", { type: "button", click: keep("!=") }, "Without these"),
      ),
    );
  });
  return h(
    "div",
    {},
    rows.length > 0 ? h("dl.labels", {}, rows) : h("p.grey", {}, "This series has no labels."),
    copyButton("Copy as a selector", () => seriesText(labels)),
  );
}
