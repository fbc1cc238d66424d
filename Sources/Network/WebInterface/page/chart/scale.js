import { axisText, zoneOffset } from "../text/times.js";

/**
 * Turns values into places on the canvas.
 * @typedef {object} Scale
 * @property {number} min
 * @property {number} max
 * @property {number[]} ticks
 * @property {(value: number) => number} part From 0 at the bottom to 1 at the top.
 */

/**
 * The next number of the form 1, 2 or 5 times a power of ten.
 * @param {number} value
 */
function roundStep(value) {
  const power = 10 ** Math.floor(Math.log10(value));
  const factor = [1, 2, 5, 10].find((factor) => factor * power >= value * 0.999) ?? 10;
  return factor * power;
}

/**
 * A linear axis with about `count` round ticks.
 *
 * The axis begins at zero, unless the values lie high and close together.
 * @param {number} lowest
 * @param {number} highest
 * @param {number} count
 * @param {boolean} [isBytes] Whether values are round in KiB, MiB and so on.
 * @returns {Scale}
 */
export function valueScale(lowest, highest, count, isBytes) {
  if (!Number.isFinite(lowest) || !Number.isFinite(highest)) [lowest, highest] = [0, 1];
  const isHigh = highest - lowest < 0.25 * Math.max(Math.abs(lowest), Math.abs(highest));
  let from = isHigh && lowest !== highest ? lowest : Math.min(0, lowest);
  let to = isHigh && lowest !== highest ? highest : Math.max(0, highest);
  if (from === to) [from, to] = [0, 1];
  const unit = isBytes ? 1024 ** Math.max(0, Math.floor(Math.log2(Math.max(-from, to)) / 10)) : 1;
  const step = unit * roundStep((to - from) / count / unit);
  const min = Math.floor(from / step + 1e-9) * step;
  const max = Math.ceil(to / step - 1e-9) * step;
  const ticks = Array.from({ length: Math.round((max - min) / step) + 1 }, (_, index) => {
    return Number((min + index * step).toPrecision(12));
  });
  return { min, max, ticks, part: (value) => (value - min) / (max - min) };
}

/**
 * A logarithmic axis; values up to zero have no place on it.
 * @param {number} lowest The lowest value above zero.
 * @param {number} highest
 * @returns {Scale}
 */
export function logScale(lowest, highest) {
  if (!(lowest > 0) || !(highest > 0)) return valueScale(lowest, highest, 5);
  const from = Math.floor(Math.log10(lowest));
  const to = Math.max(from + 1, Math.ceil(Math.log10(highest)));
  const every = Math.ceil((to - from) / 6);
  const ticks = [];
  for (let power = from; power <= to; power += every) ticks.push(10 ** power);
  return {
    min: 10 ** from,
    max: 10 ** to,
    ticks,
    part: (value) => value > 0 ? (Math.log10(value) - from) / (to - from) : NaN,
  };
}

const month = 30 * 86400;

const steps = [
  1,
  2,
  5,
  10,
  15,
  30,
  60,
  120,
  300,
  600,
  900,
  1800,
  3600,
  7200,
  10800,
  21600,
  43200,
  86400,
  172800,
  604800,
  1209600,
  month,
];

/**
 * Ticks at round times in a time zone.
 * @param {number} start
 * @param {number} end
 * @param {number} count About how many.
 * @param {string} zone
 * @returns {{time: number, text: string}[]}
 */
export function timeTicks(start, end, count, zone) {
  const step = steps.find((step) => (end - start) / step <= count) ?? Math.ceil((end - start) / count / month) * month;
  const ticks = [];
  const offset = zoneOffset(start, zone);
  for (let shown = Math.ceil((start + offset) / step) * step; shown - offset <= end; shown += step) {
    // The UTC offset may have changed since `start`.
    const time = shown - zoneOffset(shown - offset, zone);
    if (time >= start && time <= end) ticks.push({ time, text: axisText(time, zone, step) });
  }
  return ticks;
}

/**
 * A round step that gives at most one value for each two pixels.
 * @param {number} seconds The length of the range.
 * @param {number} width
 */
export function stepFor(seconds, width) {
  const wanted = seconds / Math.max(100, width / 2);
  return steps.find((step) => step >= wanted) ?? Math.ceil(wanted / 86400) * 86400;
}
