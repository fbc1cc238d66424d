import { selectorText } from "./selector.js";
import { recorded } from "./unit.js";

/** @typedef {{type: string, help: string}} Metadata */

/**
 * The metadata of a metric; OpenMetrics lists counters and infos without their suffix.
 * @param {string} name
 * @param {Record<string, Metadata[]>} all
 * @returns {Metadata | undefined}
 */
export function metadataOf(name, all) {
  const [, stem = "", suffix] = name.match(/(.+)_(total|info)$/) ?? [];
  const ofStem = all[stem]?.[0];
  return all[name]?.[0] ?? (ofStem?.type === (suffix === "total" ? "counter" : "info") ? ofStem : undefined);
}

/**
 * The type of a metric: from its metadata, otherwise guessed from its name.
 * @param {string} name
 * @param {Metadata | undefined} metadata
 */
export function typeOf(name, metadata) {
  if (metadata?.type && metadata.type !== "unknown") return metadata.type;
  if (/_bucket$/.test(name) || isRecordedBuckets(name)) return "histogram";
  return /_(total|sum|count)$/.test(name) ? "counter" : "gauge";
}

/**
 * Whether a rule has recorded the buckets of a histogram, which are rates already.
 * @param {string} name
 */
export function isRecordedBuckets(name) {
  const { metric, operations } = recorded(name);
  return metric.endsWith("_bucket") && operations.some((operation) => /^(i?rate|increase)/.test(operation));
}

/**
 * A first look at a metric: a counter shows its rate, a histogram a quantile, a gauge its average.
 * @param {string} name
 * @param {string} type
 * @param {string} [range]
 */
export function suggestedQuery(name, type, range = "5m") {
  const selector = selectorText(name);
  if (isRecordedBuckets(name)) return `sum by (le) (${selector})`;
  switch (type) {
    case "counter":
      return `sum(rate(${selector}[${range}]))`;
    case "histogram":
    case "gaugehistogram":
      return name.endsWith("_bucket")
        ? `histogram_quantile(0.95, sum by (le) (rate(${selector}[${range}])))`
        : `histogram_quantile(0.95, sum(rate(${selector}[${range}])))`;
    case "summary":
      // An average of different quantiles means nothing.
      return `max by (quantile) (${selector})`;
    case "info":
      return `count(${selector})`;
    default:
      return `avg(${selector})`;
  }
}
