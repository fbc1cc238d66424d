/** @typedef {import("./range.js").Frame} Frame */
/** @typedef {import("./range.js").Buckets} Buckets */

/**
 * The observations of each bucket; undefined if the answer is no histogram.
 * @param {Frame} frame
 * @returns {Buckets | undefined}
 */
export function bucketsOf(frame) {
  if (frame.buckets) return frame.buckets;
  const { labels, values, count } = frame;
  const isHistogram = labels.length > 1 && labels.every((own) => "le" in own && Object.keys(own).length === 1);
  if (!isHistogram) return undefined;
  const order = labels.map(({ le }, series) => ({ upper: Number(le.replace("Inf", "Infinity")), series }))
    .sort((a, b) => a.upper - b.upper);
  const counts = new Float64Array(values.length);
  order.forEach(({ series }, row) => {
    const below = order[row - 1]?.series;
    for (let column = 0; column < count; column++) {
      const all = values[series * count + column];
      const less = below === undefined ? 0 : values[below * count + column];
      // Buckets are scraped together, but rates of them can differ in the last digits.
      counts[row * count + column] = Math.max(0, all - less);
    }
  });
  return {
    lower: order.map((_, row) => row === 0 ? Math.min(0, order[0].upper) : order[row - 1].upper),
    upper: order.map(({ upper }) => upper),
    counts,
  };
}

/**
 * Removes the empty buckets below the lowest and above the highest observation.
 * @param {Buckets} buckets
 * @param {number} count Values of each bucket.
 * @returns {Buckets}
 */
export function trimmed({ lower, upper, counts }, count) {
  const isUsed = upper.map((_, row) => counts.subarray(row * count, (row + 1) * count).some((value) => value > 0));
  const first = Math.max(0, isUsed.indexOf(true));
  const last = Math.max(first, isUsed.lastIndexOf(true)) + 1;
  return {
    lower: lower.slice(first, last),
    upper: upper.slice(first, last),
    counts: counts.subarray(first * count, last * count),
  };
}

/**
 * The place of a value among buckets of equal height, from 0 at the bottom to 1 at the top.
 * @param {Buckets} buckets
 * @param {number} value
 */
export function heightOf({ lower, upper }, value) {
  const row = upper.findIndex((limit) => value <= limit);
  if (row < 0) return 1;
  const size = upper[row] - lower[row];
  const within = value <= lower[row] ? 0 : size < Infinity ? (value - lower[row]) / size : 0.5;
  return (row + within) / upper.length;
}
