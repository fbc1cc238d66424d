import { labelRank } from "../promql/label-order.js";
import { seriesText } from "../promql/selector.js";

/**
 * One value of the table.
 * @typedef {object} Row
 * @property {number} query The index of its query.
 * @property {Record<string, string>} labels
 * @property {string} text The labels as a selector.
 * @property {string} value As the server wrote it; count and sum of a native histogram.
 * @property {number} number NaN if the value is not a number.
 * @property {number} [time] Of a raw sample.
 */

/**
 * A row for each series, or for each raw sample.
 * @param {{resultType: string, result: any}} answer
 * @param {number} query
 * @returns {Row[]}
 */
export function rowsOf({ resultType, result }, query) {
  const isRaw = resultType === "matrix";
  /** @type {any[]} */
  const all = isRaw || resultType === "vector" ? result : [{ metric: {}, value: result }];
  return all.flatMap((series) => {
    const { metric: labels, values = [], histograms = [] } = series;
    const text = seriesText(labels);
    return (isRaw ? [...values, ...histograms] : [series.value ?? series.histogram]).map(([time, own]) => {
      const value = typeof own === "string" ? own : `count ${own.count}, sum ${own.sum}`;
      const number = resultType === "string" ? NaN : Number(value.replace("Inf", "Infinity"));
      return { query, labels, text, value, number, time: isRaw ? time : undefined };
    });
  });
}

/**
 * The labels that all series share, and the others, the most telling first.
 *
 * `needed` has each differing label that separates series which the earlier labels do not.
 * @param {Record<string, string>[]} series
 */
export function labelLayout(series) {
  const names = [...new Set(series.flatMap(Object.keys))];
  const shared = names.filter((name) => series.every((labels) => labels[name] === series[0][name]));
  /** @param {string} name */
  const rank = (name) => name === "__name__" ? -1 : labelRank(name);
  const differing = names.filter((name) => !shared.includes(name)).sort((a, b) => rank(a) - rank(b));
  let groups = [series];
  const needed = differing.filter((name) => {
    const before = groups.length;
    groups = groups.flatMap((group) =>
      group.length < 2 ? [group] : [...Map.groupBy(group, (own) => own[name]).values()]
    );
    return groups.length > before;
  });
  return { shared, differing, needed };
}

const { compare } = new Intl.Collator(undefined, { numeric: true });

/**
 * Rows in the order of a column; what is not a number comes last in both directions.
 * @param {Row[]} rows
 * @param {(row: Row) => string | number} key
 * @param {boolean} isDescending
 */
export function sortedRows(rows, key, isDescending) {
  return rows.toSorted((one, other) => {
    const [a, b] = [key(one), key(other)];
    if (Number.isNaN(a) || Number.isNaN(b)) return Number(Number.isNaN(a)) - Number(Number.isNaN(b));
    const order = a === b ? 0 : typeof a === "string" ? compare(a, String(b)) : a - Number(b);
    return isDescending ? -order : order;
  });
}
