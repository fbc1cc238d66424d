import { svg } from "./svg.js";

/** @typedef {import("./reader.js").Reader} Reader */

const [width, height] = [84, 22];

/** The success rate is drawn at least down to this, so that a few failures do not look like many. */
const lowestSuccess = 0.98;

/**
 * Small graphs of the requests, the success rate and the p99 of each set of labels.
 * @param {Reader} reader
 * @param {Record<string, string>[]} sets
 */
export async function smallGraphs(reader, sets) {
  const { grid, queries } = reader.graph(width);
  const { durations } = reader.source;
  const [requests, failures, p99] = await Promise.all([
    reader.lines(sets, queries.requests, grid),
    reader.lines(sets, queries.failures, grid),
    durations ? reader.lines(sets, (scope) => queries.quantile(scope, durations, 0.99), grid) : [],
  ]);
  return sets.map((_, row) => {
    const success = requests[row]?.map((all, column) => 1 - (failures[row]?.[column] || 0) / all);
    return { requests: line(requests[row], 0, 0), success: line(success, lowestSuccess, 1), p99: line(p99[row], 0, 0) };
  });
}

/**
 * @param {Float64Array | undefined} values
 * @param {number} lowest The scale reaches at least from here to `highest`.
 * @param {number} highest
 */
function line(values = new Float64Array(), lowest, highest) {
  const finite = values.filter(Number.isFinite);
  const [bottom, top] = [Math.min(lowest, ...finite), Math.max(highest, ...finite)];
  const d = Array.from(values, (value, column) => {
    if (!Number.isFinite(value)) return "";
    const x = (2 + column / (values.length - 1) * (width - 4)).toFixed(1);
    const y = (height - 2 - (value - bottom) / (top - bottom || 1) * (height - 4)).toFixed(1);
    // A value after a gap begins with a dot.
    return Number.isFinite(values[column - 1]) ? `L${x} ${y}` : `M${x} ${y}h0`;
  }).join("");
  return svg("svg", { width, height, "aria-hidden": "true" }, svg("path", { d }));
}
