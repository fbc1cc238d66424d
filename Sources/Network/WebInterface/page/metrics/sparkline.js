import { trace } from "../chart/lines.js";
import { colour } from "../chart/colours.js";
import { valueScale } from "../chart/scale.js";
import { queryRange } from "../data/query.js";
import { h } from "../frame/elements.js";
import { currentTenant } from "../frame/tenant.js";

/** The maximum number of concurrent requests. */
const maximumRunning = 2;
/** Values of a graph. */
const points = 60;

const size = { width: 120, height: 30 };

/** @type {{canvas: HTMLCanvasElement, query: string}[]} */
let waiting = [];
let running = 0;

/** @type {Map<string, Float64Array>} */
const known = new Map();

/**
 * A small graph of the last hour, drawn when it is in sight.
 * @param {string} query
 */
export function sparkline(query) {
  const canvas = h("canvas", { ...size, "aria-hidden": "true" });
  const values = known.get(keyOf(query));
  if (values) {
    // The canvas must be in the document before its colours are known.
    queueMicrotask(() => paint(canvas, values));
  } else {
    waiting.push({ canvas, query });
    setTimeout(next, 50);
  }
  return canvas;
}

/** @param {string} query */
const keyOf = (query) => currentTenant() + "\n" + query;

async function next() {
  // Rows that were scrolled away need no graph any more.
  waiting = waiting.filter(({ canvas }) => canvas.isConnected);
  if (running >= maximumRunning) return;
  const one = waiting.shift();
  if (!one) return;
  running += 1;
  const { canvas, query } = one;
  const start = Math.floor(Date.now() / 60_000) * 60 - (points - 1) * 60;
  try {
    const key = keyOf(query);
    const frame = await queryRange(query, { start, step: 60, count: points }, undefined, true);
    const values = frame.values.subarray(0, points);
    known.set(key, values);
    setTimeout(() => known.delete(key), 60_000);
    paint(canvas, values);
  } catch {
    // If the query fails, the sparkline stays empty.
  }
  running -= 1;
  next();
}

/**
 * @param {HTMLCanvasElement} canvas
 * @param {Float64Array} values
 */
function paint(canvas, values) {
  const context = canvas.getContext("2d");
  if (!context || values.length === 0) return;
  const ratio = devicePixelRatio || 1;
  canvas.width = size.width * ratio;
  canvas.height = size.height * ratio;
  context.scale(ratio, ratio);
  const finite = values.filter(Number.isFinite);
  const scale = valueScale(
    finite.reduce((a, b) => Math.min(a, b), Infinity),
    finite.reduce((a, b) => Math.max(a, b), -Infinity),
    2,
  );
  context.strokeStyle = colour("--accent");
  context.lineWidth = 1.5;
  context.lineCap = "round";
  context.beginPath();
  trace(context, values, scale, { left: 2, top: 3, width: size.width - 4, height: size.height - 6 });
  context.stroke();
}
