import { lineKey } from "./queries.js";

/** @typedef {import("./sources/source.js").Source} Source */
/** @typedef {import("./sources/source.js").Party} Party */
/** @typedef {import("../data/instant.js").Reading} Reading */

/**
 * A party with what it receives and sends. Its `cluster` is empty unless it has a namesake in another one.
 * @typedef {Party & {key: string, incoming: Call[], outgoing: Call[]}} Node
 */

/**
 * Requests with the same ends and the same response, or a TCP connection; the numbers are per second.
 * @typedef {object} Call
 * @property {Node | undefined} from
 * @property {Node} to
 * @property {Record<string, string>} labels
 * @property {import("./sources/responses.js").Response} response
 * @property {number} requests
 * @property {number} failures
 * @property {number} bytes
 * @property {number} connections Of TCP.
 * @property {number} refusals Connections that failed.
 * @property {boolean} hasEnded Whether its series have samples only earlier in the range.
 */

/**
 * The sum of some calls, per second.
 * @typedef {object} Traffic
 * @property {number} requests
 * @property {number} failures
 * @property {number} failed The share of failures; without requests that of failed connections, or else NaN.
 * @property {number} connections
 * @property {number} refusals
 * @property {number} clientErrors They count as successes.
 * @property {number} bytes
 */

/** @typedef {{nodes: Map<string, Node>, calls: Call[]}} Mesh */

/** The shares of failures from which something is marked red, and amber; `IstioRequestsFail` fires above the first. */
const [failingShare, warningShare] = [0.01, 0.001];

/** @param {Party} party */
export const keyOf = ({ type, name, namespace, cluster }) => JSON.stringify([name, namespace, cluster, type]);

/**
 * Who calls whom, from sums by the labels of a source.
 * @param {Source} source
 * @param {Partial<Record<"requests" | "failures" | "bytes" | "connections" | "ended", Reading[]>>} readings
 * @returns {Mesh}
 */
export function meshOf(source, { requests = [], failures = [], bytes = [], connections = [], ended = [] }) {
  const none = { requests: 0, failures: 0, bytes: 0, connections: 0, refusals: 0, hasEnded: false };
  const failed = new Map(failures.map(({ labels, value }) => [lineKey(labels, source.labels), value]));
  const found = [
    ...requests.map(({ labels, value }) => {
      // The two sums are read one after the other.
      const failures = Math.min(value, failed.get(lineKey(labels, source.labels)) ?? 0);
      return { ...none, labels, requests: value, failures };
    }),
    ...bytes.map(({ labels, value }) => ({ ...none, labels, bytes: value })),
    ...connections.map(({ labels, value }) => {
      return { ...none, labels, connections: value, refusals: source.response(labels).neverArrived ? value : 0 };
    }),
    ...ended.map(({ labels }) => ({ ...none, labels, hasEnded: true })),
  ].map((one) => ({ ...one, caller: source.caller?.(one.labels), callee: source.callee(one.labels) }))
    // An idle workload is still there, but a host without traffic only leaves its counters behind.
    .filter((one) =>
      one.requests + one.bytes + one.refusals > 0 || (one.requests === 0 && one.callee.type === "workload")
    );
  const nodeOf = nodeFinder(found.flatMap(({ caller, callee }) => caller ? [caller, callee] : [callee]));
  const calls = found.map(({ caller, callee, ...numbers }) => {
    const call = {
      ...numbers,
      from: caller && nodeOf(caller),
      to: nodeOf(callee),
      response: source.response(numbers.labels),
    };
    call.from?.outgoing.push(call);
    call.to.incoming.push(call);
    return call;
  });
  return {
    nodes: new Map(calls.flatMap(({ from, to }) => from ? [from, to] : [to]).map((one) => [one.key, one])),
    calls,
  };
}

/**
 * Gives parties their nodes; one whose cluster is not known joins a sole namesake.
 * @param {Party[]} parties
 * @returns {(party: Party) => Node}
 */
function nodeFinder(parties) {
  const withoutCluster = (/** @type {Party} */ party) => keyOf({ ...party, cluster: "" });
  const namesakes = new Set(
    [...Map.groupBy(parties.filter(({ cluster }) => cluster), withoutCluster)]
      .filter(([, all]) => all.some(({ cluster }) => cluster !== all[0].cluster)).map(([key]) => key),
  );
  /** @type {Map<string, Node>} */
  const nodes = new Map();
  return (party) => {
    const own = { ...party, cluster: namesakes.has(withoutCluster(party)) ? party.cluster || "unknown" : "" };
    const key = keyOf(own);
    const node = nodes.get(key) ?? { ...own, key, incoming: [], outgoing: [] };
    node.app ||= party.app;
    nodes.set(key, node);
    return node;
  };
}

/**
 * @param {Call[]} calls
 * @returns {Traffic}
 */
export function trafficOf(calls) {
  const sum = { requests: 0, failures: 0, clientErrors: 0, bytes: 0, connections: 0, refusals: 0 };
  for (const { requests, failures, bytes, connections, refusals, response } of calls) {
    sum.requests += requests;
    sum.failures += failures;
    sum.bytes += bytes;
    sum.connections += connections;
    sum.refusals += refusals;
    if (response.isClientError) sum.clientErrors += requests - failures;
  }
  return { ...sum, failed: sum.requests > 0 ? sum.failures / sum.requests : sum.refusals / sum.connections || NaN };
}

/**
 * A node is judged by what it receives; one that receives nothing, such as a gateway, by what it sends.
 * @param {Node} node
 */
export function isSender({ incoming, outgoing }) {
  if (outgoing.length === 0 || incoming.some(({ from }) => from?.type !== "unknown")) return false;
  // A gateway may report a few probes of its own.
  return incoming.length === 0 || trafficOf(incoming).requests < 0.01 * trafficOf(outgoing).requests;
}

/** @param {Call} call */
export const isBusy = ({ requests, bytes, refusals }) => requests + bytes + refusals > 0;

/** @param {Call[]} calls */
export const haveEnded = (calls) => calls.length > 0 && calls.every(({ hasEnded }) => hasEnded);

/**
 * Whether client errors are so many that they may be a fault of the mesh, such as a wrong policy or a missing route.
 * @param {Traffic} traffic
 */
export const isMostlyRefused = ({ clientErrors, requests }) => clientErrors > requests / 2;

/** @param {Node} node */
export const ownCalls = (node) => isSender(node) ? node.outgoing : node.incoming;

/**
 * The labels of the requests by which a node is judged.
 * @param {Source} source
 * @param {Node} node
 */
export const ownLabels = (source, node) => source.select(node, isSender(node) ? "caller" : "callee");

/**
 * @param {Traffic} traffic
 * @returns {"failing" | "warning" | ""}
 */
export const healthOf = ({ failed }) => failed >= failingShare ? "failing" : failed >= warningShare ? "warning" : "";

/**
 * Orders by the share of failures as far as it is marked; 0 for two that are healthy.
 * @param {Traffic} a
 * @param {Traffic} b
 */
export const worseFirst = (a, b) => (healthOf(b) ? b.failed : 0) - (healthOf(a) ? a.failed : 0);

/**
 * The calls with the most frequent response among those that count.
 * @param {Call[]} calls
 * @param {(traffic: Traffic) => number} [amount] By default, the failures.
 */
export function mainFailure(calls, amount = ({ failures, refusals }) => failures + refusals) {
  const groups = [...Map.groupBy(calls, ({ response }) => response.code).values()].filter((own) =>
    amount(trafficOf(own)) > 0
  );
  return groups.sort((a, b) => amount(trafficOf(b)) - amount(trafficOf(a)))[0] ?? [];
}

/**
 * The requests of workloads by the host that they were sent to.
 * @param {Source} source
 * @param {Mesh} mesh
 */
export const servedHosts = ({ hostLabel = "" }, { calls }) =>
  Map.groupBy(calls.filter(({ to }) => to.type === "workload"), ({ labels }) => labels[hostLabel]);

/**
 * Whether a node only passes on connections whose requests a waypoint reports, and none of them fails.
 * @param {Node} node
 */
export function isWaypoint({ incoming, outgoing }) {
  if ([...incoming, ...outgoing].some(({ requests, refusals }) => requests + refusals > 0)) return false;
  const callers = new Set(incoming.map(({ from }) => from));
  return outgoing.some(({ to }) =>
    to.incoming.some(({ from, labels }) => labels.reporter === "waypoint" && callers.has(from))
  );
}
