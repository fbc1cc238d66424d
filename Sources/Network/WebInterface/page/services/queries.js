import { matchersOf } from "../promql/matchers.js";
import { selectorText } from "../promql/selector.js";
import { durationText } from "../text/times.js";

/**
 * The queries of a row's graphs. They use the metrics `engram:…`, which count as the report does.
 * @param {import("./report.js").Row} row
 * @param {import("./report.js").Report} report
 * @param {number} [step] Seconds; the windows leave no time out, and hold whole scrape intervals.
 */
export function queriesOf({ labels, requests, failed_connections: refusals }, { kind, interval }, step = 0) {
  const window = durationText(Math.ceil(Math.max(300, step) / (interval || 1)) * (interval || 1));
  /** @type {(measure: string, more?: Record<string, string>, by?: string) => string} */
  const sum = (measure, more, by) => {
    const matchers = matchersOf({ ...labels, ...more, ...(kind === "istio" ? {} : { kind }) });
    return `sum${by ? ` by (${by}) ` : ""}(rate(${selectorText(`engram:${measure}`, matchers)}[${window}]))`;
  };
  /** Without failures there may be no series of them. @type {(part: string, whole: string) => string} */
  const share = (part, whole) => `(${part} or vector(0))\n/ ${whole}`;
  const failedOf = (/** @type {string} */ measure) => share(sum(measure, { outcome: "failure" }), sum(measure));
  const counted = "pod" in labels || "node" in labels ? "attempts" : "requests";
  return {
    sum,
    requests: sum(counted),
    failed: requests === 0 && refusals > 0 ? share(sum("failed_connections"), sum("connections")) : failedOf(counted),
    failedAttempts: failedOf("attempts"),
    mean: `${sum("request_seconds_sum")}\n/ ${sum("requests")}`,
    /** @param {number} quantile */
    quantile: (quantile, measure = "request_seconds_bucket") =>
      `histogram_quantile(${quantile}, ${sum(measure, {}, "le")})`,
  };
}
