/**
 * The settings that the server embeds in the HTML.
 * @typedef {object} Facts
 * @property {string} version
 * @property {"none" | "header" | "token"} authentication
 * @property {string} traceLink With `{trace_id}` in the place of the ID; empty if there is none.
 * @property {boolean} takesWrites Whether samples can be sent to this process.
 * @property {number} replicationFactor Copies of each series in the statistics of all tenants.
 * @property {string[]} ignoredTenants Tenants that requests have named although all data belong to one.
 * @property {string} [notice] A line for the top of every page.
 * @property {string} [traceSearch] See `ui.traceSearch`.
 */

const element = document.querySelector('meta[name="engram"]');

/** @type {Facts} */
export const facts = JSON.parse(element?.getAttribute("content") ?? "{}");

/** The address of the server, which a proxy may have moved below a path. */
export const root = new URL("../", document.baseURI).href;
