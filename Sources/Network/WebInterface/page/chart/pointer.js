/** @typedef {import("../data/range.js").Frame} Frame */

/**
 * Asks for another time range.
 * @callback Zoom
 * @param {number} start
 * @param {number} end
 * @param {boolean} [isSelected] Whether a drag has marked it; otherwise the range was moved, or a key was pressed.
 * @returns {void}
 */

/**
 * What the chart can do when the pointer moves.
 * @typedef {object} Target
 * @property {() => import("./lines.js").Area} area
 * @property {() => Frame | undefined} frame
 * @property {() => number} rows Lines of a graph, buckets of a heatmap.
 * @property {(column: number, y: number) => number | undefined} nearest
 * @property {(row: number | undefined, column?: number, place?: {x: number, y: number}) => void} point
 * @property {(from: number, to: number) => void} select
 * @property {Zoom} zoom
 * @property {() => boolean} open Opens the trace at the pointer; false if there is none.
 * @property {(time: number, row: number, place?: {x: number, y: number}) => void} [pin]
 */

/** Pixels that the pointer moves before a click becomes a selection. */
const threshold = 6;

/**
 * Mouse, touch and keys of a chart: drag to zoom, Shift and drag to move, arrows to read values.
 * @param {HTMLElement} element
 * @param {Target} target
 */
export function pointer(element, target) {
  /** @type {{x: number, isMove: boolean} | undefined} */
  let begun;
  /** @type {{row: number, column: number} | undefined} */
  let read;
  /** @type {{x: number, y: number} | undefined} */
  let next;

  /** @param {PointerEvent} event */
  const place = (event) => {
    const own = element.getBoundingClientRect();
    return { x: event.clientX - own.left, y: event.clientY - own.top };
  };
  /** @param {number} x */
  const part = (x) => {
    const { left, width } = target.area();
    return Math.min(1, Math.max(0, (x - left) / width));
  };
  /** @param {number} x */
  const timeAt = (x) => {
    const frame = target.frame();
    return frame ? frame.start + part(x) * frame.step * (frame.count - 1) : 0;
  };

  function move() {
    const at = next;
    next = undefined;
    const frame = target.frame();
    if (!at || !frame) return;
    if (begun && Math.abs(at.x - begun.x) > threshold) {
      if (!begun.isMove) target.select(begun.x, at.x);
      return;
    }
    const column = Math.round(part(at.x) * (frame.count - 1));
    const row = target.nearest(column, at.y);
    read = row === undefined ? undefined : { row, column };
    target.point(row, column, at);
  }

  element.addEventListener("pointermove", (event) => {
    // At most once for each frame.
    if (!next) requestAnimationFrame(move);
    next = place(event);
  });
  element.addEventListener("pointerdown", (event) => {
    // The link in a tooltip takes its own clicks.
    if (event.button !== 0 || event.target instanceof HTMLAnchorElement) return;
    element.setPointerCapture(event.pointerId);
    begun = { x: place(event).x, isMove: event.shiftKey };
    next = place(event);
    move();
  });
  element.addEventListener("pointerup", (event) => {
    const { x } = place(event);
    const from = begun;
    begun = undefined;
    const frame = target.frame();
    if (!from || !frame) return;
    if (Math.abs(x - from.x) <= threshold) {
      if (!target.open() && read) target.pin?.(frame.start + read.column * frame.step, read.row, place(event));
    } else if (from.isMove) {
      const by = timeAt(from.x) - timeAt(x);
      target.zoom(frame.start + by, frame.start + frame.step * (frame.count - 1) + by);
    } else {
      target.zoom(timeAt(Math.min(from.x, x)), timeAt(Math.max(from.x, x)), true);
    }
  });
  element.addEventListener("pointercancel", () => begun = undefined);
  element.addEventListener("pointerleave", (event) => {
    next = undefined;
    // A touch ends with `pointerleave`, so only a mouse hides the tooltip.
    if (event.pointerType === "mouse" && !begun) target.point(undefined);
  });
  element.addEventListener("keydown", (event) => {
    const frame = target.frame();
    const amount = target.rows();
    if (!frame || amount === 0) return;
    const now = read ?? { row: 0, column: frame.count - 1 };
    const steps = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] };
    const step = steps[/** @type {keyof typeof steps} */ (event.key)];
    if (event.key === "Enter" && read) target.pin?.(frame.start + read.column * frame.step, read.row);
    if (event.key === "+" || event.key === "-") {
      const middle = frame.start + now.column * frame.step;
      const half = frame.step * (frame.count - 1) * (event.key === "+" ? 0.25 : 1);
      target.zoom(middle - half, middle + half);
    }
    if (!step) return;
    event.preventDefault();
    const far = event.shiftKey ? 10 : 1;
    read = {
      row: (now.row + step[0] + amount) % amount,
      column: Math.min(frame.count - 1, Math.max(0, now.column + step[1] * far)),
    };
    target.point(read.row, read.column);
  });
}
