/** @typedef {import("./scale.js").Scale} Scale */

/**
 * The area of the canvas that lines are drawn in, in pixels of the page.
 * @typedef {{left: number, top: number, width: number, height: number}} Area
 */

/**
 * Adds one line to the path of a canvas.
 *
 * Where there are more values than pixels, each pixel gets its lowest and highest one. A value without neighbours is a
 * dot.
 * @param {CanvasRenderingContext2D} context
 * @param {Float64Array} values
 * @param {Scale} scale
 * @param {Area} area
 */
export function trace(context, values, scale, area) {
  const { left, top, width, height } = area;
  const last = Math.max(1, values.length - 1);
  const isDense = values.length > 2 * width;
  const bottom = top + height;
  /** @param {number} value */
  const y = (value) => bottom - scale.part(value) * height;
  // A logarithmic axis has no place for values up to zero.
  const floor = Number.isNaN(scale.part(0)) ? 0 : -Infinity;
  let isDrawing = false;
  let column = -1;
  let lowest = Infinity;
  let highest = -Infinity;
  const flush = () => {
    if (column < 0 || lowest > highest) return;
    const x = left + column + 0.5;
    if (isDrawing) context.lineTo(x, y(highest));
    else context.moveTo(x, y(highest));
    context.lineTo(x, y(lowest) + (lowest === highest ? 0.01 : 0));
    isDrawing = true;
  };
  for (let index = 0; index < values.length; index++) {
    const value = values[index];
    const hasPlace = value > floor && value < Infinity;
    if (isDense) {
      const next = Math.floor(index / last * width);
      if (next !== column || !hasPlace) {
        flush();
        column = next;
        [lowest, highest] = [Infinity, -Infinity];
      }
      if (!hasPlace) isDrawing = false;
      else [lowest, highest] = [value < lowest ? value : lowest, value > highest ? value : highest];
      continue;
    }
    if (!hasPlace) {
      isDrawing = false;
      continue;
    }
    const x = left + index / last * width;
    if (isDrawing) {
      context.lineTo(x, y(value));
    } else {
      context.moveTo(x, y(value));
      const next = values[index + 1];
      // With round ends, a line without length is a dot.
      if (!(next > floor && next < Infinity)) context.lineTo(x + 0.01, y(value));
    }
    isDrawing = true;
  }
  if (isDense) flush();
}

/**
 * Adds the area below a line to the path of a canvas; a gap has none.
 * @param {CanvasRenderingContext2D} context
 * @param {Float64Array} values
 * @param {Scale} scale
 * @param {Area} area
 */
export function shade(context, values, scale, { left, top, width, height }) {
  const last = Math.max(1, values.length - 1);
  const ground = top + height - scale.part(0) * height;
  let isOpen = false;
  for (let index = 0; index <= values.length; index++) {
    const value = values[index];
    const x = left + Math.min(index, last) / last * width;
    if (value - value === 0) {
      if (!isOpen) context.moveTo(x, ground);
      context.lineTo(x, top + height - scale.part(value) * height);
      isOpen = true;
    } else if (isOpen) {
      context.lineTo(left + (index - 1) / last * width, ground);
      isOpen = false;
    }
  }
}

/** Milliseconds of painting before yielding to the browser. */
const slice = 7;

/**
 * Paints many lines without holding up the page.
 * @param {number} count
 * @param {(index: number) => void} paint
 * @returns {() => void} Stops it.
 */
export function inSlices(count, paint) {
  let index = 0;
  let isStopped = false;
  const go = () => {
    const end = performance.now() + slice;
    while (!isStopped && index < count && performance.now() < end) paint(index++);
    if (!isStopped && index < count) requestAnimationFrame(go);
  };
  go();
  return () => isStopped = true;
}
