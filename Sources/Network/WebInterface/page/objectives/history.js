import { columns } from "../data/range.js";

/**
 * The history of a budget for the chart, which needs even steps. The first and the last step of a history may be shorter
 * or longer than the others, so its two ends move.
 * @param {[number, number | null][]} history
 * @returns {import("../data/range.js").Frame}
 */
export function frameOf(history) {
  const middle = Math.floor(history.length / 2);
  const step = history[middle][0] - history[middle - 1][0];
  const grid = { start: history[1][0] - step, step, count: history.length };
  /** @type {[number, string][]} */
  const values = history.map(([, left], index) => [grid.start + index * step, String(left ?? NaN)]);
  return { ...grid, ...columns({ result: [{ metric: {}, values }] }, grid), warnings: [], samplesRead: 0, seconds: 0 };
}
