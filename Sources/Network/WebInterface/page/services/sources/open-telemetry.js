import { selectorText } from "../../promql/selector.js";
import { responseOf } from "./responses.js";
import { findHistogram } from "./source.js";

/** @typedef {import("./source.js").Source} Source */
/** @typedef {import("./source.js").Party} Party */
/** @typedef {import("./source.js").Matcher} Matcher */

/** @typedef {(metric: string) => Promise<string[]>} LabelNames */

/** Most metrics with a name like `calls_total` whose labels are looked at. */
const maximumCounters = 6;

const fromSpans =
  "From spans: if they are sampled, the rates are too low, and with tail sampling the failures too high.";

/**
 * The metrics of OpenTelemetry about requests, as far as they exist. Their names depend on how they were translated.
 * @param {Set<string>} names All metrics.
 * @param {LabelNames} labelNames
 * @returns {Promise<Source[]>}
 */
export async function openTelemetrySources(names, labelNames) {
  // The name that collectors have today is the longest.
  const counters = [...names].filter((name) => /(^|[_.])calls(_total)?$/.test(name))
    .sort((a, b) =>
      Number(b.includes("span")) - Number(a.includes("span")) || Number(/^calls/.test(b)) - Number(/^calls/.test(a)) ||
      b.length - a.length
    )
    .slice(0, maximumCounters);
  const found = await Promise.all([
    ...counters.map((calls) => spans(calls, names, labelNames)),
    servers(names, labelNames),
    serviceGraph(names),
  ]);
  return found.filter((source) => source !== undefined);
}

/** @type {Source["rates"]} */
const rates = (metric, matchers, window) => `rate(${selectorText(metric, matchers)}[${window}])`;

/**
 * @param {string} name
 * @param {string} [namespace]
 * @returns {Party}
 */
const workload = (name = "unknown", namespace = "") => ({ type: "workload", name, namespace, cluster: "" });

const common = {
  rates,
  scope: [],
  responseLabels: [],
  sizes: [],
  bytes: [],
  versionLabels: [],
  traceService: (/** @type {Party} */ { name }) => name,
};

/**
 * The name with dots if a series has it, and else the name with underscores.
 * @param {string[]} labels
 * @param {string} dotted
 */
const spelled = (labels, dotted) => labels.includes(dotted) ? dotted : dotted.replaceAll(".", "_");

/**
 * @param {Source["requests"]} requests
 * @param {Matcher[]} failing
 * @returns {Source["failures"]}
 */
const failuresOf = (requests, failing) => (matchers, window) =>
  failing.map((matcher) => requests([...matchers, matcher], window)).join("\n  or ");

/**
 * @param {string} calls A metric that may count spans.
 * @param {Set<string>} names
 * @param {LabelNames} labelNames
 * @returns {Promise<Source | undefined>}
 */
async function spans(calls, names, labelNames) {
  const labels = await labelNames(calls);
  const [kind, code, named, space, version, operation] = [
    "span.kind",
    "status.code",
    "service.name",
    "service.namespace",
    "service.version",
    "span.name",
  ].map((name) => spelled(labels, name));
  if (!labels.includes(kind)) return undefined;
  const status = [code, spelled(labels, "otel.status_code")].find((name) => labels.includes(name)) ?? code;
  // Tempo calls it `service`.
  const service = labels.includes(named) ? named : "service";
  const prefix = calls.replace(/calls(_total)?$/, "");
  const served = { name: kind, operator: "=~", value: "SPAN_KIND_(SERVER|CONSUMER)" };
  const failing = [{ name: status, operator: "=~", value: "(STATUS_CODE_)?ERROR" }];
  /** @type {Source["rates"]} */
  const own = (metric, matchers, window) => rates(metric, [served, ...matchers], window);
  /** @type {Source["requests"]} */
  const requests = (matchers, window) => own(calls, matchers, window);
  return {
    ...common,
    id: calls,
    title: `Spans: ${calls}`,
    note: `${fromSpans} Only server and consumer spans count.` +
      (labels.includes(status) ? "" : " The series have no status, so no failure can be seen."),
    labels: [service, space, status, version, operation],
    operationLabel: operation,
    rates: own,
    scope: [served],
    responseLabels: [status],
    requests,
    failures: failuresOf(requests, failing),
    failing,
    durations: findHistogram(names, [
      [`${prefix}duration_milliseconds`, "milliseconds"],
      [`${prefix}duration_seconds`, "seconds"],
      [`${prefix}duration`, "milliseconds"],
      [`${prefix}latency`, "seconds"],
    ]),
    callee: (labels) => workload(labels[service], labels[space]),
    select: ({ name, namespace }) => ({ [service]: name, ...(labels.includes(space) ? { [space]: namespace } : {}) }),
    versionLabels: [version],
    response(labels) {
      const code = (labels[status] ?? "").replace("STATUS_CODE_", "").toLowerCase() || "unset";
      return { code, words: code === "error" ? "the span failed" : "success", isClientError: false };
    },
  };
}

/**
 * @param {Set<string>} names
 * @param {LabelNames} labelNames
 * @returns {Promise<Source | undefined>}
 */
async function servers(names, labelNames) {
  const spellings = ["http_server_request_duration", "http.server.request.duration"];
  const durations = findHistogram(
    names,
    spellings.flatMap((name) => [[`${name}_seconds`, "seconds"], [name, "seconds"]]),
  );
  if (!durations) return undefined;
  const { native, classic } = durations;
  const labels = await labelNames(native ?? classic ?? "");
  const [code, error] = ["http.response.status_code", "error.type"].map((name) => spelled(labels, name));
  const failing = [{ name: error, operator: "!=", value: "" }, { name: code, operator: "=~", value: "5.." }];
  /** @type {Source["requests"]} */
  const requests = (matchers, window) =>
    [
      native && `histogram_count(${rates(native, matchers, window)})`,
      classic && rates(classic.replace(/_bucket$/, "_count"), matchers, window),
    ].filter(Boolean).join("\n  or ");
  return {
    ...common,
    id: "http",
    title: "HTTP servers",
    note: "",
    labels: ["job", code, error],
    responseLabels: [code, error],
    requests,
    failures: failuresOf(requests, failing),
    failing,
    durations,
    callee: ({ job = "" }) => workload(job.slice(job.indexOf("/") + 1), job.slice(0, Math.max(0, job.indexOf("/")))),
    select: ({ name, namespace }) => ({ job: namespace ? `${namespace}/${name}` : name }),
    response(labels) {
      const response = responseOf(labels[code]);
      const type = labels[error] === labels[code] ? "" : labels[error] ?? "";
      return { ...response, code: `${response.code} ${type}`.trim() };
    },
  };
}

/**
 * @param {Set<string>} names
 * @returns {Source | undefined}
 */
function serviceGraph(names) {
  const prefix = "traces_service_graph_request";
  if (!names.has(`${prefix}_total`)) return undefined;
  return {
    ...common,
    id: "graph",
    title: "Service graph",
    note: fromSpans,
    labels: ["client", "server"],
    requests: (matchers, window) => rates(`${prefix}_total`, matchers, window),
    failures: (matchers, window) => rates(`${prefix}_failed_total`, matchers, window),
    failing: [],
    durations: findHistogram(names, [[`${prefix}_server_seconds`, "seconds"], [`${prefix}_server`, "seconds"]]),
    callee: ({ server }) => workload(server),
    caller: ({ client }) => ({ ...workload(client), type: client === "user" ? "unknown" : "workload" }),
    select: ({ name }, side) => ({ [side === "caller" ? "client" : "server"]: name }),
    response: () => responseOf(),
  };
}
