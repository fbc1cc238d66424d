import { currentTenant } from "./tenant.js";

/**
 * The state of a page is in its address, behind the `#`: there it reaches no log and no proxy.
 * @typedef {{page: string, parameters: URLSearchParams}} Place
 */

/** @returns {Place} */
export function place() {
  const page = location.pathname.split("/").pop() || "explore";
  return { page, parameters: new URLSearchParams(location.hash.slice(1)) };
}

/**
 * The address of a page, relative to the others.
 * @param {string} page
 * @param {Record<string, string | string[] | undefined> | URLSearchParams} [parameters]
 */
export function addressOf(page, parameters = {}) {
  const entries = parameters instanceof URLSearchParams ? [...parameters] : Object.entries(parameters);
  const result = new URLSearchParams();
  for (const [name, value] of entries) {
    for (const one of Array.isArray(value) ? value : [value]) if (one) result.append(name, one);
  }
  if (currentTenant()) result.set("tenant", currentTenant());
  const text = result.toString().replaceAll("+", "%20");
  return page + (text ? `#${text}` : "");
}

/**
 * Navigates to a page and adds a browser history entry.
 * @param {string} page
 * @param {Parameters<typeof addressOf>[1]} [parameters]
 * @param {{isSameStep?: boolean}} [options] `isSameStep` replaces the current history entry.
 */
export function go(page, parameters, { isSameStep = false } = {}) {
  const address = new URL(addressOf(page, parameters), document.baseURI).href;
  if (address !== location.href) {
    if (isSameStep) history.replaceState(null, "", address);
    else history.pushState(null, "", address);
  }
  dispatchEvent(new Event("place"));
}
