/** @typedef {import("../../promql/matchers.js").Matcher} Matcher */
/** @typedef {Record<string, string>} Labels */

/**
 * One end of a request.
 * @typedef {object} Party
 * @property {"workload" | "service" | "passthrough" | "unknown"} type A `service` is a host without a known workload;
 *   `passthrough` stands for all hosts that the mesh does not know, and `unknown` for all such callers.
 * @property {string} name
 * @property {string} namespace
 * @property {string} cluster Empty if it is not known.
 * @property {string} [app] What versions of a workload have in common.
 */

/**
 * The metrics of a histogram that exist.
 * @typedef {{native?: string, classic?: string, unit: import("../../text/numbers.js").Unit}} Histogram
 */

/**
 * One kind of metrics about requests. The functions that take matchers and a window return PromQL for rates that have
 * all their labels and count each request once.
 * @typedef {object} Source
 * @property {string} id For addresses.
 * @property {string} title
 * @property {string} note What a reader of its numbers has to know; may be empty.
 * @property {string[]} labels Those that the functions below read.
 * @property {(metric: string, matchers: Matcher[], window: string) => string} rates
 * @property {(matchers: Matcher[], window: string) => string} requests
 * @property {(matchers: Matcher[], window: string) => string} failures
 * @property {Matcher[]} scope What all of its series match.
 * @property {Matcher[]} failing Each of them finds failed requests among the durations.
 * @property {Histogram} [durations]
 * @property {{title: string, histogram: Histogram}[]} sizes
 * @property {{title: string, metric: string}[]} bytes Counters of TCP.
 * @property {string} [connections] The counter of TCP connections.
 * @property {(labels: Labels) => Party} callee
 * @property {(labels: Labels) => Party} [caller] Absent if the metrics do not say who calls.
 * @property {(party: Party, side: "caller" | "callee") => Labels} select The labels of the requests of a party.
 * @property {string[]} versionLabels The first one that has a value counts.
 * @property {string} [hostLabel] The host that a request was sent to.
 * @property {string} [operationLabel] One of `labels`, which is only read for a single workload; not with `caller`.
 * @property {(labels: Labels) => import("./responses.js").Response} response
 * @property {string[]} responseLabels
 * @property {(party: Party) => string} traceService The name that the spans of a workload have.
 */

/**
 * A histogram by the first of its possible names that exists; undefined if none does.
 * @param {Set<string>} names All metrics.
 * @param {[string, Histogram["unit"]][]} candidates
 * @returns {Histogram | undefined}
 */
export function findHistogram(names, candidates) {
  for (const [name, unit] of candidates) {
    const [native, classic] = [name, `${name}_bucket`].map((one) => names.has(one) ? one : undefined);
    if (native || classic) return { native, classic, unit };
  }
}
