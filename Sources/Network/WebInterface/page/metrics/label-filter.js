import { data } from "../data/client.js";
import { h } from "../frame/elements.js";

/** @typedef {{name: string, value: number}[]} Ranking */

/**
 * The counts of series, the largest first.
 * @typedef {object} Counts
 * @property {{numSeries: number}} headStats
 * @property {Ranking} seriesCountByMetricName
 * @property {Ranking} labelValueCountByLabelName
 * @property {Ranking} seriesCountByLabelValuePair Names are like `job=api`.
 */

/** The maximum length of a ranking. */
export const mostRanked = 10_000;

/**
 * A field for matchers such as `namespace="shop"`.
 * @param {() => void} change Called when the text is complete.
 */
export function labelFilter(change) {
  const placeholder = 'Labels: namespace="shop"';
  return h("input", { type: "search", placeholder, "aria-label": "Filter by labels", size: 24, change });
}

/**
 * Converts the label filter's text to a selector; empty for an empty filter.
 * @param {string} text
 */
export const filterSelector = (text) => text.trim().replace(/^[^{].*/s, "{$&}");

/**
 * Counts the series that match the label filter.
 * @param {string} text
 * @param {{start?: number, end?: number}} [range] Defaults to the last 24 hours.
 * @returns {Promise<Counts>}
 */
export function filteredCounts(text, { start, end } = {}) {
  return data("status/tsdb", { selector: filterSelector(text), start, end, limit: mostRanked });
}
