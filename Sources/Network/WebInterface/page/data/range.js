/**
 * The values of many series at the same times.
 * @typedef {object} Frame
 * @property {number} start The first time, in seconds.
 * @property {number} step Seconds between two values.
 * @property {number} count Values of each series.
 * @property {Record<string, string>[]} labels Of each series.
 * @property {Float64Array} values All values of the first series, then of the second one; NaN where there is none.
 * @property {Summary[]} summaries Of each series.
 * @property {number[]} lastColumns The column of each series' last value, even if that is NaN; -1 if there is none.
 * @property {Buckets | undefined} buckets Of native histograms.
 * @property {string[]} warnings
 * @property {number} samplesRead
 * @property {number} seconds How long the server took.
 */

/**
 * What the legend says about a series; NaN if it has no values.
 * @typedef {object} Summary
 * @property {number} last
 * @property {number} mean
 * @property {number} highest
 * @property {number} lowest
 */

/**
 * Observations of native histograms by bucket, the lowest bucket first.
 * @typedef {object} Buckets
 * @property {number[]} lower
 * @property {number[]} upper
 * @property {Float64Array} counts All counts of the first bucket, then of the second one.
 */

/**
 * @param {{result: {metric: Record<string, string>, values?: [number, string][], histograms?: any[]}[]}} data
 * @param {{start: number, step: number, count: number}} grid
 * @returns {Pick<Frame, "labels" | "values" | "summaries" | "lastColumns" | "buckets">}
 */
export function columns(data, { start, step, count }) {
  const values = new Float64Array(data.result.length * count).fill(NaN);
  data.result.forEach((series, index) => {
    for (const [time, text] of series.values ?? []) {
      const column = Math.round((time - start) / step);
      values[index * count + column] = text === "+Inf" ? Infinity : text === "-Inf" ? -Infinity : Number(text);
    }
  });
  return {
    labels: data.result.map((series) => series.metric),
    values,
    summaries: data.result.map((_, index) => summary(values.subarray(index * count, (index + 1) * count))),
    lastColumns: data.result.map(({ values }) => {
      return values?.length ? Math.round((values[values.length - 1][0] - start) / step) : -1;
    }),
    buckets: buckets(data, { start, step, count }),
  };
}

/**
 * @param {Float64Array} values
 * @returns {Summary}
 */
function summary(values) {
  let [last, sum, amount, highest, lowest] = [NaN, 0, 0, -Infinity, Infinity];
  for (const value of values) {
    if (!Number.isFinite(value)) continue;
    last = value;
    sum += value;
    amount += 1;
    if (value > highest) highest = value;
    if (value < lowest) lowest = value;
  }
  if (amount === 0) return { last: NaN, mean: NaN, highest: NaN, lowest: NaN };
  return { last, mean: sum / amount, highest, lowest };
}

/**
 * Merges frames that have the same timestamps.
 * @param {Frame[]} frames
 * @returns {Frame}
 */
export function joined(frames) {
  if (frames.length === 1) return frames[0];
  const values = new Float64Array(frames.reduce((sum, frame) => sum + frame.values.length, 0));
  let position = 0;
  for (const frame of frames) {
    values.set(frame.values, position);
    position += frame.values.length;
  }
  return {
    ...frames[0],
    values,
    labels: frames.flatMap((frame) => frame.labels),
    summaries: frames.flatMap((frame) => frame.summaries),
    lastColumns: frames.flatMap((frame) => frame.lastColumns),
    warnings: frames.flatMap((frame) => frame.warnings),
    buckets: frames.find((frame) => frame.buckets)?.buckets,
    samplesRead: frames.reduce((sum, frame) => sum + frame.samplesRead, 0),
    seconds: Math.max(...frames.map((frame) => frame.seconds)),
  };
}

/** @param {string} text */
const bound = (text) => Number(text.replace("Inf", "Infinity"));

/**
 * Adds up the histograms of all series.
 * @param {{result: {histograms?: [number, {buckets?: [number, string, string, string][]}][]}[]}} data
 * @param {{start: number, step: number, count: number}} grid
 * @returns {Buckets | undefined}
 */
function buckets(data, { start, step, count }) {
  /** @type {Map<string, {lower: number, upper: number, counts: Float64Array}>} */
  const rows = new Map();
  for (const series of data.result) {
    for (const [time, histogram] of series.histograms ?? []) {
      const column = Math.round((time - start) / step);
      for (const [, lower, upper, amount] of histogram.buckets ?? []) {
        const key = lower + "," + upper;
        const row = rows.get(key) ??
          { lower: bound(lower), upper: bound(upper), counts: new Float64Array(count) };
        rows.set(key, row);
        row.counts[column] += Number(amount);
      }
    }
  }
  if (rows.size === 0) return undefined;
  const sorted = [...rows.values()].sort((a, b) => a.lower - b.lower);
  const counts = new Float64Array(sorted.length * count);
  sorted.forEach((row, index) => counts.set(row.counts, index * count));
  return { lower: sorted.map((row) => row.lower), upper: sorted.map((row) => row.upper), counts };
}

/**
 * The last value of a series.
 * @param {Frame} frame
 * @param {number} series
 * @returns {{value: number, endedAt: number | undefined} | undefined} `endedAt` is its time, unless that is the end of
 *   the range; undefined if the series has no value.
 */
export function lastValue({ start, step, count, values, lastColumns }, series) {
  const column = lastColumns[series];
  if (column < 0) return undefined;
  return { value: values[series * count + column], endedAt: column < count - 1 ? start + column * step : undefined };
}
