import { h } from "../frame/elements.js";
import { number } from "../text/numbers.js";
import { colour } from "./colours.js";
import { timeTicks } from "./scale.js";
import { zone } from "../frame/settings.js";

/** @typedef {import("./lines.js").Area} Area */

/**
 * Canvases one above the other, so that a move of the pointer repaints only the top one.
 * @param {string[]} names From the bottom to the top.
 */
export function createSurface(names) {
  const layers = names.map((name) => h("canvas", { className: name }));
  const element = h("div.surface", {}, layers);
  let width = 0;
  let height = 0;

  return {
    element,
    get width() {
      return width;
    },
    get height() {
      return height;
    },
    /** Takes over the size of the element; everything has to be painted again. */
    resize() {
      const ratio = devicePixelRatio || 1;
      width = element.clientWidth;
      height = element.clientHeight;
      for (const layer of layers) {
        layer.width = Math.round(width * ratio);
        layer.height = Math.round(height * ratio);
      }
    },
    /**
     * An empty layer to paint on, in pixels of the page.
     * @param {number} index
     */
    clean(index) {
      const context = /** @type {CanvasRenderingContext2D} */ (layers[index].getContext("2d"));
      const ratio = devicePixelRatio || 1;
      context.setTransform(ratio, 0, 0, ratio, 0, 0);
      context.clearRect(0, 0, width, height);
      return context;
    },
  };
}

/** Font of everything on canvases. */
const font = "12px system-ui, sans-serif";

/**
 * Paints labels and lines of both axes.
 * @param {CanvasRenderingContext2D} context
 * @param {Area} area
 * @param {{start: number, end: number, rows: {part: number, text: string}[]}} axes
 */
export function paintAxes(context, area, { start, end, rows }) {
  const { left, top, width, height } = area;
  context.font = font;
  context.fillStyle = colour("--grey");
  context.strokeStyle = colour("--hairline");
  context.lineWidth = 1;
  context.textBaseline = "middle";
  context.textAlign = "right";
  for (const { part, text } of rows) {
    const y = Math.round(top + height - part * height) + 0.5;
    context.beginPath();
    context.moveTo(left, y);
    context.lineTo(left + width, y);
    context.stroke();
    context.fillText(text, left - 10, y);
  }
  context.textAlign = "center";
  for (const { time, text } of timeTicks(start, end, Math.max(width < 200 ? 3 : 5, Math.floor(width / 90)), zone())) {
    const x = left + (time - start) / (end - start) * width;
    if (x > left + 14 && x < left + width - 14) context.fillText(text, x, top + height + 18);
  }
}

/**
 * The texts of an axis of values, all with the same unit.
 * @param {import("./scale.js").Scale} scale
 * @param {import("../text/numbers.js").Unit} unit
 */
export function valueRows(scale, unit) {
  return scale.ticks.map((value) => ({ part: scale.part(value), text: number(value, unit) }));
}

/**
 * The space that the longest text needs.
 * @param {CanvasRenderingContext2D} context
 * @param {{text: string}[]} rows
 */
export function labelWidth(context, rows) {
  context.font = font;
  return Math.ceil(Math.max(...rows.map(({ text }) => context.measureText(text).width))) + 12;
}

/**
 * Marks the part that a drag will zoom to.
 * @param {CanvasRenderingContext2D} context
 * @param {Area} area
 * @param {number} from
 * @param {number} to
 */
export function paintSelection(context, area, from, to) {
  context.fillStyle = colour("--selection");
  context.fillRect(Math.min(from, to), area.top, Math.abs(to - from), area.height);
}

/**
 * Shades times; a short one is still two pixels wide.
 * @param {CanvasRenderingContext2D} context
 * @param {Area} area
 * @param {{start: number, end: number}} axis
 * @param {{start: number, end: number}[]} spans
 */
export function paintSpans(context, { left, top, width, height }, { start, end }, spans) {
  /** @param {number} time */
  const x = (time) => left + Math.min(1, Math.max(0, (time - start) / (end - start))) * width;
  context.fillStyle = colour("--grey");
  context.globalAlpha = 0.14;
  context.beginPath();
  for (const span of spans.filter((span) => span.end >= start && span.start <= end)) {
    context.rect(x(span.start), top, Math.max(2, x(span.end) - x(span.start)), height);
  }
  context.fill();
  context.globalAlpha = 1;
}

/**
 * A dashed line across the chart.
 * @param {CanvasRenderingContext2D} context
 * @param {Area} area
 * @param {number} part Its height, from 0 to 1.
 */
export function paintThreshold(context, { left, top, width, height }, part) {
  const y = Math.round(top + height - part * height) + 0.5;
  context.strokeStyle = colour("--red");
  context.setLineDash([5, 4]);
  context.beginPath();
  context.moveTo(left, y);
  context.lineTo(left + width, y);
  context.stroke();
  context.setLineDash([]);
}
