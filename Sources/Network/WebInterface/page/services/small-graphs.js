import { svg } from "./svg.js";

const [width, height] = [84, 22];

/** The success rate is drawn at least down to this, so that a few failures do not look like many. */
const lowestSuccess = 0.98;

/**
 * Small graphs of a row's requests, success rate and p99, by the IDs of their columns.
 * @param {import("./report.js").Row} row
 * @returns {Record<string, SVGElement>}
 */
export function smallGraphs({ lines }) {
  const [requests, failed, seconds] = [lines.requests, lines.failed, lines.seconds].map((all) =>
    all.map((one) => one ?? NaN)
  );
  return {
    requests: line(requests, 0, 0),
    success: line(failed.map((one) => 1 - one), lowestSuccess, 1),
    p99: line(seconds, 0, 0),
  };
}

/**
 * @param {number[]} values
 * @param {number} lowest The scale reaches at least from here to `highest`.
 * @param {number} highest
 */
function line(values, lowest, highest) {
  const finite = values.filter(Number.isFinite);
  const [bottom, top] = [Math.min(lowest, ...finite), Math.max(highest, ...finite)];
  const d = Array.from(values, (value, column) => {
    if (!Number.isFinite(value)) return "";
    const x = (2 + column / (values.length - 1 || 1) * (width - 4)).toFixed(1);
    const y = (height - 2 - (value - bottom) / (top - bottom || 1) * (height - 4)).toFixed(1);
    // A value after a gap begins with a dot.
    return Number.isFinite(values[column - 1]) ? `L${x} ${y}` : `M${x} ${y}h0`;
  }).join("");
  return svg("svg", { width, height, "aria-hidden": "true" }, svg("path", { d }));
}
