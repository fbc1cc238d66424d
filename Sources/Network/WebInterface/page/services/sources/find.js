import { data } from "../../data/client.js";
import { facts } from "../../frame/facts.js";
import { selectorText } from "../../promql/selector.js";
import { istioSources } from "./istio.js";
import { openTelemetrySources } from "./open-telemetry.js";

/**
 * The kinds of metrics about requests that the tenant has in a range, the best first. They are never added up, as they
 * may count the same requests.
 * @param {{start: number, end: number}} span
 * @param {{signal?: AbortSignal, isOptional?: boolean}} options See `ask`.
 */
export async function findSources({ start, end }, options) {
  const range = { start: Math.floor(start), end: Math.ceil(end) };
  /** @type {Set<string>} */
  const names = new Set(await data("label/__name__/values", range, options));
  /** @param {string} metric */
  const labelNames = (metric) => data("labels", { "match[]": selectorText(metric), ...range }, options);
  const pattern = facts.traceService || "{app}.{namespace}";
  return [...istioSources(names, pattern), ...await openTelemetrySources(names, labelNames)];
}
