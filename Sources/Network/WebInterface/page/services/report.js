/** @typedef {Record<string, string>} Labels */
/** @typedef {{type: "workload" | "service" | "passthrough" | "unknown", name: string, namespace: string, cluster: string}} Party */
/** @typedef {(string | {party?: Party, code?: string, time?: number})[]} Sentence */

/**
 * Counts of the whole range, and the share that has failed.
 * @typedef {{requests: number, bytes: number, connections: number, failed: number | null, health: string}} Traffic
 */

/**
 * @typedef {Traffic & {name: string, note: string, party?: Party, labels: Labels, client_errors: number,
 *   failed_connections: number, p50: number | null, p99: number | null, mean: number | null, is_beyond_buckets: boolean,
 *   incident_kinds: string[], has_ended: boolean, is_waypoint?: boolean, strip: string,
 *   lines: Record<"requests" | "failed" | "seconds", (number | null)[]>}} Row
 */

/**
 * @typedef {{party: Party, kind: string, start: number, end: number, is_ongoing: boolean, count: number, share: number,
 *   code?: string, seconds?: number}} Incident
 */

/** @typedef {"rows" | "pods" | "nodes" | "callers" | "callees" | "versions" | "operations" | "hosts"} TableName */

/**
 * The server's report; see `docs/guides/mesh.md`. Only the report of all workloads has `detail` and `edges`,
 * and only the report of one workload has the fields listed after them.
 * @typedef {Record<TableName, Row[]> & {kinds: {id: string, title: string}[], kind: string, has_callers: boolean,
 *   remarks: string[], start: number, end: number, interval: number, cells: number[], headline: Sentence,
 *   incidents: Incident[], incident_count: number, detail: Sentence, edges: (Traffic & {from: number, to: number})[],
 *   responses: {code: string, words: string, count: number, is_failure: boolean}[], pod_count: number,
 *   rollouts: {name: string, time: number}[], traces: {service?: string, failed_service?: string,
 *   exemplars: {labels: Labels, time: number, seconds: number, code: string, is_failure: boolean}[]}}} Report
 */

/**
 * Everything that a view is drawn from.
 * @typedef {object} View
 * @property {import("./state.js").State} state
 * @property {Report} report
 * @property {{start: number, end: number}} span
 * @property {AbortSignal} signal
 * @property {Set<string>} warnings
 * @property {(work: Promise<unknown>) => void} awaits Counts the view as loading meanwhile, and shows an error.
 * @property {(party: Party) => HTMLElement} budgetLinks The error budgets of a workload.
 * @property {number} back Seconds to the time to compare with; 0 if there is none.
 * @property {() => Promise<Report | undefined>} earlier The report of that time.
 */

/**
 * The same traffic per second.
 * @param {Traffic} traffic
 * @param {Report} report
 * @returns {Traffic}
 */
export function perSecond({ requests, bytes, connections, failed, health }, { start, end }) {
  const seconds = end - start;
  return { requests: requests / seconds, bytes: bytes / seconds, connections: connections / seconds, failed, health };
}

/** @param {Party} party */
export const keyOf = ({ type, name, namespace, cluster }) => JSON.stringify([name, namespace, cluster, type]);
