import { keyOf, perSecond } from "../report.js";

/** @typedef {import("../report.js").Traffic} Traffic */
/** @typedef {Traffic & {from: Node, to: Node}} Call */

/**
 * @typedef {import("../report.js").Party & {key: string, traffic: Traffic, hasEnded: boolean, isWaypoint: boolean,
 *   incoming: Call[], outgoing: Call[]}} Node
 */

/** @typedef {{nodes: Map<string, Node>, calls: Call[]}} Mesh */

const healths = ["", "warning", "slow", "failing"];

/**
 * Links the rows and edges of a report; the traffic is per second.
 * @param {import("../report.js").Report} report
 * @returns {Mesh}
 */
export function meshOf(report) {
  /** @type {Node[]} */
  const nodes = report.rows.map((row) => {
    const party = /** @type {import("../report.js").Party} */ (row.party);
    const flags = { hasEnded: row.has_ended, isWaypoint: row.is_waypoint === true };
    return { ...party, ...flags, key: keyOf(party), traffic: perSecond(row, report), incoming: [], outgoing: [] };
  });
  const calls = report.edges.map((edge) => {
    const call = { ...perSecond(edge, report), from: nodes[edge.from], to: nodes[edge.to] };
    call.from.outgoing.push(call);
    call.to.incoming.push(call);
    return call;
  });
  return { nodes: new Map(nodes.map((node) => [node.key, node])), calls };
}

/**
 * The sum of some calls with the health of the worst one, so that healthy calls do not hide it.
 * @param {Traffic[]} calls
 * @returns {Traffic}
 */
export function trafficOf(calls) {
  const { failed = null, health = "" } = calls.toSorted(worseFirst)[0] ?? {};
  const sum = (/** @type {"requests" | "bytes" | "connections"} */ name) =>
    calls.reduce((sum, call) => sum + call[name], 0);
  return { requests: sum("requests"), bytes: sum("bytes"), connections: sum("connections"), failed, health };
}

/** @param {Traffic} call */
export const isBusy = ({ requests, bytes, connections, health }) => requests + bytes + connections > 0 || health !== "";

/**
 * Orders by health, and then by the share of failures; 0 for two that are healthy.
 * @param {Traffic} a
 * @param {Traffic} b
 */
export const worseFirst = (a, b) =>
  healths.indexOf(b.health) - healths.indexOf(a.health) || (a.health ? (b.failed ?? 0) - (a.failed ?? 0) : 0);
