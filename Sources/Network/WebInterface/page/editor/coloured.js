import { h } from "../frame/elements.js";
import { aggregations, keywords } from "../promql/functions.js";
import { tokens } from "../promql/tokens.js";

/**
 * The expression with syntax highlighting.
 * @param {string} text
 * @param {number | undefined} errorAt A character to underline.
 * @returns {Node[]}
 */
export function coloured(text, errorAt) {
  const all = tokens(text);
  let depth = 0;
  const nodes = all.map((token, index) => {
    if (token.text === "{") depth += 1;
    if (token.text === "}") depth -= 1;
    const next = all.slice(index + 1).find(({ kind }) => kind !== "space")?.text ?? "";
    const span = h("span", { className: style(token, next, depth > 0) }, "");
    span.textContent = token.text;
    if (errorAt !== undefined && token.from <= errorAt && errorAt < token.to) span.classList.add("error");
    return span;
  });
  if (errorAt !== undefined && errorAt >= text.length) nodes.push(h("span.error", {}, " "));
  // A line break at the end has no height of its own.
  return [...nodes, document.createTextNode("\n")];
}

/**
 * @param {import("../promql/tokens.js").Token} token
 * @param {string} next
 * @param {boolean} isInBraces
 */
function style({ kind, text }, next, isInBraces) {
  if (kind !== "name") return kind;
  const lower = text.toLowerCase();
  if (isInBraces) return /^[=!]/.test(next) ? "label" : "name";
  if (keywords.has(lower) || lower in aggregations || next === "(") return "function";
  return next === "," || next === ")" ? "label" : "name";
}
