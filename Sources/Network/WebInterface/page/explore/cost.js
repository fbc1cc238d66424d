import { data } from "../data/client.js";
import { isRangeVector } from "../promql/windows.js";
import { rough } from "../text/numbers.js";

/** The assumed maximum of in-memory samples per series; the server does not count them. */
const inMemory = 3 * 3600 / 15;

/**
 * What a query will read.
 * @typedef {{series: number, samples: number, isExact: boolean}} Cost
 */

/**
 * The parts of a query and its fetches, with estimates.
 * @param {string} query
 * @param {{start: number, step: number, count: number}} grid
 * @param {AbortSignal} [signal]
 * @param {boolean} [isRun] Whether the query runs, so that the real numbers are there too.
 * @returns {Promise<{plan: import("./explain.js").Part, fetches: any[]}>}
 */
export async function planOf(query, { start, step, count }, signal, isRun = false) {
  const end = start + step * (count - 1);
  const wanted = isRun ? { query, trace: "1", limit: 1 } : { query, explain: "1" };
  const options = { method: "POST", signal };
  const answer = isRangeVector(query)
    ? await data("query", { ...wanted, time: end }, options)
    : await data("query_range", { ...wanted, start, end, step }, options);
  return isRun ? answer.trace : answer.explain;
}

/**
 * @param {any[]} fetches Of a plan.
 * @returns {Cost}
 */
export function costOf(fetches) {
  const cost = { series: 0, samples: 0, isExact: true };
  for (const { estimate, from, through } of fetches) {
    cost.series += estimate.series;
    if (estimate.samples === null) cost.isExact = false;
    const recent = Math.min(inMemory, (through - from) / 15);
    cost.samples += estimate.samples ?? estimate.storedSamples + Math.round(estimate.seriesInMemory * recent);
  }
  return cost;
}

/** @param {Cost} cost */
export function costText({ series, samples, isExact }) {
  return `${rough(series)} series, ${isExact ? "" : "up to "}${rough(samples)} samples`;
}
