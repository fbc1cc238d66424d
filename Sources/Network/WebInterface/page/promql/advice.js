import { groupings, keeps, toggleLabel } from "./grouping.js";
import { selectors } from "./selector.js";
import { typeOf } from "./suggested.js";

/** @typedef {import("./suggested.js").Metadata} Metadata */

/** Functions that take a range of a counter. */
const ofRanges = /\b(i?rate|increase|resets|\w+_over_time)\s*\(/;

/**
 * A likely mistake, and the query without it.
 * @param {string} query
 * @param {Record<string, Metadata[]>} metadata
 * @returns {{text: string, query: string} | undefined}
 */
export function adviceOn(query, metadata) {
  const [first, ...others] = selectors(query);
  if (!first?.name || others.length > 0) return undefined;
  const { name, to } = first;
  const hasRange = /^\s*\[/.test(query.slice(to));
  /** @param {string} text */
  const replaced = (text) => query.slice(0, first.from) + text + query.slice(to);
  const selector = query.slice(first.from, to);
  if (/\b(rate|irate|increase)\s*\($/.test(query.slice(0, first.from)) && !hasRange) {
    return { text: "Add a range", query: replaced(`${selector}[5m]`) };
  }
  if (/^\s*histogram_quantile\b/.test(query) && name.endsWith("_bucket")) {
    const [outer] = groupings(query);
    if (outer && !keeps(outer, "le")) return { text: "Keep the buckets apart", query: toggleLabel(query, "le") };
  }
  const isCounter = typeOf(name, metadata[name]?.[0]) === "counter";
  if (isCounter && !hasRange && !ofRanges.test(query)) {
    return { text: "This only grows: show its rate", query: replaced(`rate(${selector}[5m])`) };
  }
  return undefined;
}
