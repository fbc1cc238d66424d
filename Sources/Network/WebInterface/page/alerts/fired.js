import { data } from "../data/client.js";
import { selectorText } from "../promql/selector.js";
import { fixedLabels, isSame } from "./choice.js";
import { extend } from "./spans.js";

/** The maximum number of alerts per rule whose history is read. */
export const mostAlerts = 50;

/**
 * When an alert, or each alert of a rule, has fired, by the series `ALERTS`; times are rounded outward to the step.
 * @param {import("./choice.js").Choice} choice
 * @param {import("./spans.js").Span} span
 * @param {number} step
 * @param {AbortSignal} signal
 * @param {boolean} [isJoined] Whether the alerts of a rule become one lane.
 * @returns {Promise<{lanes: import("./spans.js").Lane[], isCut: boolean}>}
 */
export async function fired({ rule, labels, alerts }, span, step, signal, isJoined) {
  const wanted = { ...(labels ?? fixedLabels(rule.rule)), alertname: rule.name, alertstate: "firing" };
  const selector = selectorText(
    "ALERTS",
    Object.entries(wanted).map(([name, value]) => ({ name, operator: "=", value })),
  );
  // The window finds what has fired between two steps, and the selector fills steps between two evaluations.
  const grouping = isJoined && !labels ? "" : " without (alertname, alertstate) ";
  const query = `max${grouping}(max_over_time(${selector}[${step}s]) or ${selector})`;
  const [start, end] = [span.start, span.end].map((time) => Math.ceil(time / step) * step);
  /** @type {{result: {metric: Record<string, string>, values: [number, string][]}[]}} */
  const { result } = await data("query_range", { query, start, end, step, limit: mostAlerts + 1 }, {
    method: "POST",
    signal,
    isOverview: true,
  });
  const lanes = result.slice(0, mostAlerts).filter(({ metric }) => !labels || isSame(metric, labels))
    .map(({ metric, values }) => ({
      labels: metric,
      spans: extend([], values.map(([time]) => time), step)
        .map((run) => ({ start: run.start - step, end: Math.min(run.end, span.end) })),
    }));
  // The beginning of an alert that fires now is known exactly.
  for (const { labels, spans } of lanes) {
    const alert = alerts.find((row) => row.state === "firing" && isSame(row.labels, labels));
    const [begun, last] = [alert ? alert.since + alert.pendingSeconds : 0, spans[spans.length - 1]];
    if (last.start < begun && begun <= Math.min(last.start + step, last.end)) last.start = begun;
  }
  return { lanes, isCut: result.length > mostAlerts };
}
