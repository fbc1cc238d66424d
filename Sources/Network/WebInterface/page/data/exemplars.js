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
  // Caller and callee may report the same trace.
  const all = new Set();
  for (const { seriesLabels, exemplars } of answer) {
    for (const { labels, value, timestamp } of exemplars) {
      const trace = traceOf(labels);
      all.add(trace || all.size);
      const part = Math.floor((timestamp - start) / (end - start) * maximum);
      if (Number(value) < (largest.get(part)?.value ?? -Infinity)) continue;
      largest.set(part, { time: timestamp, value: Number(value), series: seriesLabels, trace });
    }
  }
  return { shown: [...largest.values()], all: all.size };
}

/** @param {Record<string, string>} labels Those of an exemplar. */
export const traceOf = (labels) => labels.trace_id ?? labels.traceID ?? labels.traceId ?? "";
