import { visible } from "../text/visible.js";

/** @typedef {Node | string | number | null | undefined | false} Child */

/**
 * Makes an element. Text always stays text: there is no way to pass markup.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag | `${Tag}.${string}`} name The tag, and classes after dots.
 * @param {Record<string, unknown>} [properties] Functions are listeners, `aria-…` and the like are attributes, and the
 *   rest are properties.
 * @param {...(Child | Child[])} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function h(name, properties = {}, ...children) {
  const [tag, ...classes] = name.split(".");
  const element = /** @type {HTMLElementTagNameMap[Tag]} */ (document.createElement(tag));
  if (classes.length > 0) element.className = classes.join(" ");
  for (const [key, value] of Object.entries(properties)) {
    if (typeof value === "function") {
      element.addEventListener(key, /** @type {EventListener} */ (value));
    } else if (key in element && Reflect.set(element, key, value)) {
      continue;
    } else if (value !== false && value !== undefined) {
      element.setAttribute(key, String(value));
    }
  }
  if (children.length > 0) fill(element, ...children);
  return element;
}

/**
 * Replaces what an element contains.
 * @param {Element} element
 * @param {...(Child | Child[])} children
 */
export function fill(element, ...children) {
  const nodes = children.flat().filter((child) => child !== null && child !== undefined && child !== false);
  element.replaceChildren(
    ...nodes.map((child) => child instanceof Node ? child : visible(String(child))),
  );
}

/**
 * Replaces what an element contains unless it would look the same, so that focus and selection outlive a refresh.
 * @param {Element} element
 * @param {...(Child | Child[])} children Without listeners, as the old ones may stay.
 */
export function renew(element, ...children) {
  const next = /** @type {Element} */ (element.cloneNode());
  fill(next, ...children);
  if (!next.isEqualNode(element)) element.replaceChildren(...next.childNodes);
}
