import { data } from "./client.js";

/**
 * One observation that was traced.
 * @typedef {object} Exemplar
 * @property {number} time
 * @property {number} value
 * @property {Record<string, string>} series
 * @property {string} trace The trace's ID; empty if there is none.
 */

/**
 * The exemplars of a query, the largest of each part of the range.
 * @param {string} query
 * @param {{start: number, end: number}} span
 * @param {AbortSignal} signal
 * @param {number} [maximum] Parts of the range.
 * @returns {Promise<{shown: Exemplar[], all: number}>}
 */
export async function exemplars(query, { start, end }, signal, maximum = 200) {
  /** @type {{seriesLabels: Record<string, string>, exemplars: any[]}[]} */
  const answer = await data("query_exemplars", { query, start, end }, { method: "POST", signal });
  /** @type {Map<number, Exemplar>} */
  const largest = new Map();
  let all = 0;
  for (const { seriesLabels, exemplars } of answer) {
    for (const { labels, value, timestamp } of exemplars) {
      all += 1;
      const part = Math.floor((timestamp - start) / (end - start) * maximum);
      if (Number(value) < (largest.get(part)?.value ?? -Infinity)) continue;
      const trace = labels.trace_id ?? labels.traceID ?? labels.traceId ?? "";
      largest.set(part, { time: timestamp, value: Number(value), series: seriesLabels, trace });
    }
  }
  return { shown: [...largest.values()], all };
}
