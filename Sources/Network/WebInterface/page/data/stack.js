/** @typedef {import("./range.js").Frame} Frame */

/**
 * Whether lines can be stacked: all have the same sign.
 * @param {Frame} frame
 */
export function canStack({ summaries }) {
  return summaries.every(({ lowest }) => !(lowest < 0)) || summaries.every(({ highest }) => !(highest > 0));
}

/**
 * The values of each series on top of those before it; a gap stays a gap.
 * @param {Frame} frame
 * @returns {Float64Array}
 */
export function stacked({ values, labels, count }) {
  const result = new Float64Array(values.length);
  const heights = new Float64Array(count);
  for (let series = 0; series < labels.length; series++) {
    for (let column = 0; column < count; column++) {
      const index = series * count + column;
      if (values[index] === values[index]) heights[column] += values[index];
      result[index] = values[index] === values[index] ? heights[column] : NaN;
    }
  }
  return result;
}
