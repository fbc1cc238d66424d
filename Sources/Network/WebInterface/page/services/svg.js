import { fill } from "../frame/elements.js";

/** @typedef {import("../frame/elements.js").Child} Child */

/**
 * Makes an element of SVG; as with `h`, text stays text.
 * @param {string} name
 * @param {Record<string, string | number>} [attributes]
 * @param {...(Child | Child[])} children
 */
export function svg(name, attributes = {}, ...children) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", name);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, String(value));
  fill(element, ...children);
  return element;
}
