import { h } from "../frame/elements.js";

/**
 * The colour of a line, beside its name.
 * @param {number} colour
 */
export function swatch(colour) {
  return h("i", { className: `swatch line-${colour + 1}`, "aria-hidden": "true" });
}
