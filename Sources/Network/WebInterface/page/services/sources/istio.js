import { anyOf } from "../../promql/matchers.js";
import { selectorText } from "../../promql/selector.js";
import { responseOf } from "./responses.js";
import { findHistogram } from "./source.js";

/** @typedef {import("./source.js").Source} Source */
/** @typedef {import("./source.js").Party} Party */
/** @typedef {import("./source.js").Labels} Labels */
/** @typedef {import("./source.js").Matcher} Matcher */

/** The labels that all proxies give the same values for one request. */
const edge = [
  "source_cluster",
  "source_workload_namespace",
  "source_workload",
  "destination_workload_namespace",
  "destination_workload",
];

/** The source comes first: it sees requests that never arrive, and only the last result of a retried one. */
const reporters = [["source"], ["waypoint"], ["destination", ""]].map((values) => anyOf("reporter", values));

/** Code 0 is no response; the statuses of gRPC are the server errors of OpenTelemetry. */
const failing = [
  { name: "response_code", operator: "=~", value: "0|5.." },
  { name: "grpc_response_status", operator: "=~", value: "2|4|1[2-5]" },
];

const responseLabels = ["response_code", "grpc_response_status", "response_flags"];
const versionLabels = ["destination_canonical_revision", "destination_version"];

/**
 * The standard metrics of Istio, and the recordings of `deploy/rules/istio.yml`, as far as they exist.
 * @param {Set<string>} names All metrics.
 * @param {string} servicePattern See `ui.traceService`.
 * @returns {Source[]}
 */
export function istioSources(names, servicePattern) {
  /** @param {(direction: string) => string} name */
  const counters = (name) =>
    [["TCP sent", "sent"], ["TCP received", "received"]]
      .map(([title, direction]) => ({ title, metric: name(direction) })).filter(({ metric }) => names.has(metric));
  // Istio's own recipe for federation records the metrics under this prefix.
  const prefix = !names.has("istio_requests_total") && names.has("workload:istio_requests_total") ? "workload:" : "";
  const opened = `${prefix}istio_tcp_connections_opened_total`;
  const sizes = [["Request size", "istio_request_bytes"], ["Response size", "istio_response_bytes"]];
  const buckets = "workload:istio_request_duration_milliseconds_bucket:rate5m";
  const raw = {
    ...common(`${prefix}istio_requests_total`, (selector, window) => `rate(${selector}[${window}])`, servicePattern),
    id: "istio",
    title: "Istio",
    note: "",
    durations: findHistogram(names, [[`${prefix}istio_request_duration_milliseconds`, "milliseconds"]]),
    sizes: sizes.flatMap(([title, name]) => {
      const histogram = findHistogram(names, [[prefix + name, "bytes"]]);
      return histogram ? [{ title, histogram }] : [];
    }),
    bytes: counters((direction) => `${prefix}istio_tcp_${direction}_bytes_total`),
    connections: names.has(opened) ? opened : undefined,
  };
  const recordings = common("workload:istio_requests:rate5m", recordedRate, servicePattern);
  /** @type {Source} */
  const recorded = {
    ...recordings,
    // The recorded buckets have no reporter.
    rates: (metric, matchers, window) =>
      metric === buckets
        ? recordedRate(selectorText(metric, matchers), window)
        : recordings.rates(metric, matchers, window),
    id: "recorded",
    title: "Recordings of Istio",
    note: "From recording rules, whose durations have no caller and no cluster.",
    durations: names.has(buckets) ? { classic: buckets, unit: "milliseconds" } : undefined,
    sizes: [],
    bytes: counters((direction) => `workload:istio_tcp_${direction}_bytes:rate5m`),
  };
  return [
    ...(names.has(`${prefix}istio_requests_total`) || raw.bytes.length > 0 ? [raw] : []),
    ...(names.has("workload:istio_requests:rate5m") || recorded.bytes.length > 0 ? [recorded] : []),
  ];
}

/**
 * @param {string} selector
 * @param {string} window
 */
const recordedRate = (selector, window) => window === "5m" ? selector : `avg_over_time(${selector}[${window}])`;

/**
 * What metrics and recordings have in common.
 * @param {string} requests The metric that counts them.
 * @param {(selector: string, window: string) => string} rate
 * @param {string} servicePattern
 * @returns {Omit<Source, "id" | "title" | "note" | "sizes" | "bytes">}
 */
function common(requests, rate, servicePattern) {
  /** @type {Source["rates"]} */
  function rates(metric, matchers, window) {
    // Any other matcher could hide the first reporter, and let in what the next one saw of the same requests.
    const ofEdge = matchers.filter(({ name }) => edge.includes(name));
    const once = reporters.map((reporter) => rate(selectorText(metric, [reporter, ...ofEdge]), window))
      .join(`\n  or on (${edge.join(", ")})\n  `);
    if (ofEdge.length === matchers.length) return once;
    return `(${once})\n  and ${rate(selectorText(metric, matchers), window)}`;
  }
  return {
    labels: [
      ...edge,
      ...versionLabels,
      ...responseLabels,
      ...("reporter source_app source_canonical_service destination_cluster destination_app " +
        "destination_canonical_service destination_service destination_service_name").split(" "),
    ],
    rates,
    requests: (matchers, window) => rates(requests, matchers, window),
    failures(matchers, window) {
      const failed = failing.map((matcher) => rate(selectorText(requests, [...matchers, matcher]), window));
      return `(${rates(requests, matchers, window)})\n  and (${failed.join("\n  or ")})`;
    },
    scope: [],
    failing,
    callee,
    caller: (labels) => workload(labels, "source") ?? other("unknown", "unknown callers"),
    select,
    versionLabels,
    hostLabel: "destination_service",
    response: (labels) => responseOf(labels.response_code, labels.grpc_response_status, labels.response_flags),
    responseLabels,
    traceService: ({ name, namespace, app }) =>
      servicePattern.replace(/\{(app|namespace|workload)\}/g, (_, key) => {
        return key === "namespace" ? namespace : key === "app" && app || name;
      }),
  };
}

/** @param {string | undefined} value */
const known = (value) => value === "unknown" ? "" : value ?? "";

/**
 * @param {Party["type"]} type
 * @param {string} name
 */
const other = (type, name) => ({ type, name, namespace: "", cluster: "" });

/**
 * @param {Labels} labels
 * @param {"source" | "destination"} side
 * @returns {Party | undefined}
 */
function workload(labels, side) {
  const name = known(labels[`${side}_workload`]);
  if (!name) return undefined;
  return {
    type: "workload",
    name,
    namespace: labels[`${side}_workload_namespace`] ?? "",
    cluster: known(labels[`${side}_cluster`]),
    app: known(labels[`${side}_app`]) || known(labels[`${side}_canonical_service`]),
  };
}

/** @param {Labels} labels */
function callee(labels) {
  const { destination_service: host = "unknown", destination_service_name: name = "" } = labels;
  return workload(labels, "destination") ??
    (/^(Passthrough|BlackHole)Cluster$/.test(name) ? other("passthrough", name) : other("service", host));
}

/**
 * @type {Source["select"]}
 * @returns {Labels}
 */
function select({ type, name, namespace, cluster }, side) {
  if (type === "unknown") return { source_workload: "unknown" };
  if (type === "service") return { destination_workload: "unknown", destination_service: name };
  if (type === "passthrough") return { destination_workload: "unknown", destination_service_name: name };
  const prefix = side === "caller" ? "source" : "destination";
  return {
    [`${prefix}_workload_namespace`]: namespace,
    [`${prefix}_workload`]: name,
    ...(cluster ? { [`${prefix}_cluster`]: cluster } : {}),
  };
}
