import { readState, writeState } from "../explore/state.js";
import { addressOf } from "../frame/router.js";

/** @typedef {import("./report.js").Party} Party */

/**
 * What Services shows; all of it is in the address.
 * @typedef {object} State
 * @property {import("../explore/state.js").State} time Only the range, `before` and `isLive` are used.
 * @property {string} source The kind of metrics; empty for the first kind that exists.
 * @property {boolean} isMap
 * @property {string} find
 * @property {string} sort A column of the table; empty for the worst first.
 * @property {string | undefined} open The namespace that a large map shows in detail.
 * @property {Party | undefined} party Whose page is shown, or who is selected on the map.
 * @property {{graph: string, start: number, end: number} | undefined} change The range of *What changed?*
 */

/** @type {Party["type"][]} */
const types = ["workload", "service", "passthrough", "unknown"];

/**
 * @param {URLSearchParams} parameters
 * @returns {State}
 */
export function stateOf(parameters) {
  const get = (/** @type {string} */ name) => parameters.get(name) ?? "";
  const time = readState(parameters);
  const type = types.find((type) => get(type) && (type !== "unknown" || get("view") === "map"));
  const [graph, start, end] = get("changed").split(",");
  return {
    time: { ...time, queries: [], view: "", before: parameters.has("before") ? time.before : "7d" },
    source: get("source"),
    isMap: get("view") === "map",
    find: get("find"),
    sort: get("sort"),
    open: parameters.has("open") ? get("open").slice(1) : undefined,
    party: type && { type, name: get(type), namespace: get("namespace"), cluster: get("cluster") },
    change: Number(end) > Number(start) ? { graph, start: Number(start), end: Number(end) } : undefined,
  };
}

/**
 * The parameters of an address.
 * @param {State} state
 */
export function parametersOf({ time, source, isMap, find, sort, open, party, change }) {
  return {
    ...(party ? { [party.type]: party.name, namespace: party.namespace, cluster: party.cluster } : {}),
    ...writeState(time),
    before: time.before === "7d" ? "" : time.before || "none",
    source,
    view: isMap ? "map" : "",
    find,
    sort,
    // The slash keeps an empty namespace in the address.
    open: open === undefined ? "" : `/${open}`,
    changed: change ? [change.graph, Math.round(change.start), Math.round(change.end)].join() : "",
  };
}

/**
 * The address of a view with the same times.
 * @param {State} state
 * @param {Partial<State>} view
 */
export function viewAddress({ time, source }, view) {
  return addressOf("services", parametersOf({ ...stateOf(new URLSearchParams()), time, source, ...view }));
}

/**
 * The address of queries in Explore, with the same times.
 * @param {State} state
 * @param {string[]} queries
 */
export const queryAddress = ({ time }, queries) => addressOf("explore", writeState({ ...time, queries, before: "" }));

/**
 * A fixed range around some time, with enough before and after it to see the difference.
 * @param {State} state
 * @param {number} start
 * @param {number} end
 */
export function zoomed({ time }, start, end) {
  const margin = Math.max(300, Math.round((end - start) / 4));
  return { ...time, range: "", start: start - margin, end: end + margin, isLive: false };
}
