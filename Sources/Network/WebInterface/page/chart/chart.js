import { h } from "../frame/elements.js";
import { isDate, number as valueText } from "../text/numbers.js";
import { colour, linePalette } from "./colours.js";
import { inSlices, shade, trace } from "./lines.js";
import { pointer } from "./pointer.js";
import { exemplarPoints } from "./points.js";
import { logScale, valueScale } from "./scale.js";
import {
  createSurface,
  labelWidth,
  paintAxes,
  paintSelection,
  paintSpans,
  paintThreshold,
  valueRows,
} from "./surface.js";
import { createTooltip } from "./tooltip.js";

/** @typedef {import("../data/range.js").Frame} Frame */

/**
 * What the chart shows.
 * @typedef {object} Drawing
 * @property {Frame} frame
 * @property {Frame} [before] The same query at an earlier time, drawn pale.
 * @property {import("../text/numbers.js").Unit} unit
 * @property {boolean} isRate
 * @property {boolean} isLog
 * @property {Float64Array} [heights] The cumulative values, if lines are stacked.
 * @property {number} [threshold] A value to compare with, drawn across.
 * @property {number} [front] The series that is drawn in front; all others are pale.
 * @property {{start: number, end: number}[]} [shaded] Times, in seconds, that are shaded behind the lines.
 * @property {(series: number) => string} name
 * @property {(series: number) => number} colour
 */

/**
 * @typedef {object} Handlers
 * @property {import("./pointer.js").Zoom} zoom
 * @property {(series: number | undefined) => void} hover
 * @property {(time: number, series: number, place?: {x: number, y: number}) => void} pin
 */

/** The opacity of the lines behind the one in front. */
const pale = 0.25;

/**
 * A graph of many lines.
 * @param {Partial<Handlers>} handlers
 * @param {string} [id] The DOM ID of its description; must be unique in the page.
 */
export function createChart(handlers, id = "chart-summary") {
  const surface = createSurface(["axes", "lines", "points", "top"]);
  const tooltip = createTooltip();
  const summary = h("p.unseen", { id });
  const element = h(
    "div.chart",
    { tabIndex: 0, role: "img", "aria-label": "Graph", "aria-describedby": id },
    surface.element,
    tooltip.element,
  );
  /** @type {Drawing | undefined} */
  let drawing;
  /** @type {import("./scale.js").Scale} */
  let scale = valueScale(0, 1, 5);
  let area = { left: 0, top: 0, width: 1, height: 1 };
  let stop = () => {};
  let palette = linePalette();
  const points = exemplarPoints(element, { area: () => area, placeOf, unit: () => drawing?.unit ?? "", tooltip });
  const host = h("div.chart-host", {}, element, summary, points.note);

  /** @param {import("../data/exemplars.js").Exemplar} exemplar */
  function placeOf({ time, value }) {
    if (!drawing) return { x: 0, y: 0 };
    const { frame } = drawing;
    return {
      x: area.left + (time - frame.start) / (endOf(frame) - frame.start) * area.width,
      y: area.top + area.height * (1 - scale.part(value)),
    };
  }

  function paint() {
    stop();
    surface.resize();
    if (!drawing || surface.width === 0) return;
    const { frame, before, unit, isRate, isLog, front, shaded = [] } = drawing;
    palette = linePalette();
    const [lowest, highest] = extremes(drawing);
    scale = isLog
      ? logScale(lowest, highest)
      : valueScale(isRate ? Math.min(0, lowest) : lowest, highest, surface.height < 240 ? 3 : 5, unit === "bytes");
    const axes = surface.clean(0);
    const rows = valueRows(scale, unit);
    const left = labelWidth(axes, rows);
    area = { left, top: 10, width: surface.width - left - 4, height: surface.height - 42 };
    paintSpans(axes, area, { start: frame.start, end: endOf(frame) }, shaded);
    paintAxes(axes, area, { start: frame.start, end: endOf(frame), rows });
    if (drawing.threshold !== undefined) paintThreshold(axes, area, scale.part(drawing.threshold));
    const lines = surface.clean(1);
    points.paint(surface.clean(2));
    lines.lineJoin = "round";
    lines.lineCap = "round";
    const amount = frame.labels.length;
    const earlier = before?.labels.length ?? 0;
    if (drawing.heights) {
      // From the top down, as each area covers those above it.
      stop = inSlices(amount, (index) => fillBelow(lines, amount - 1 - index));
      return;
    }
    const indexes = new Map(before ? frame.labels.map((labels, series) => [JSON.stringify(labels), series]) : []);
    const hasFront = front !== undefined && front >= 0 && front < amount;
    stop = inSlices(amount + earlier + Number(hasFront), (index) => {
      if (hasFront && index === amount + earlier) {
        lines.globalAlpha = 1;
        lines.lineWidth = 2.4;
        return stroke(lines, frame, front);
      }
      const isEarlier = index < earlier;
      const series = isEarlier ? index : index - earlier;
      lines.globalAlpha = hasFront ? pale : isEarlier ? 0.35 : 1;
      // Many lines stay apart only if they are thin.
      lines.lineWidth = amount > 200 ? 0.7 : amount > 30 ? 1.1 : 1.8;
      if (!isEarlier || !before) return stroke(lines, frame, series);
      stroke(lines, before, series, indexes.get(JSON.stringify(before.labels[series])) ?? -1);
    });
  }

  /**
   * @param {CanvasRenderingContext2D} context
   * @param {number} series
   */
  function fillBelow(context, series) {
    if (!drawing?.heights) return;
    const { count } = drawing.frame;
    context.beginPath();
    shade(context, drawing.heights.subarray(series * count, (series + 1) * count), scale, area);
    context.globalCompositeOperation = "destination-out";
    context.fill();
    context.globalCompositeOperation = "source-over";
    const isPale = (drawing.front ?? -1) >= 0 && drawing.front !== series;
    context.globalAlpha = 0.4 * (isPale ? pale : 1);
    context.fillStyle = palette[drawing.colour(series)];
    context.fill();
    context.globalAlpha = isPale ? pale : 1;
    stroke(context, drawing.frame, series);
    context.globalAlpha = 1;
  }

  /**
   * @param {CanvasRenderingContext2D} context
   * @param {Frame} frame
   * @param {number} series
   * @param {number} [current] The index of the current series with the same labels; -1 if there is none.
   */
  function stroke(context, frame, series, current = series) {
    context.strokeStyle = current < 0 ? colour("--grey") : palette[drawing?.colour(current) ?? 0];
    context.beginPath();
    const values = frame === drawing?.frame && drawing.heights || frame.values;
    trace(context, values.subarray(series * frame.count, (series + 1) * frame.count), scale, area);
    context.stroke();
  }

  /**
   * Shows one series above the others, and its value at one time.
   * @param {number | undefined} series
   * @param {number} [column]
   */
  function point(series, column) {
    const context = surface.clean(3);
    surface.element.classList.toggle("faded", series !== undefined);
    if (!drawing || series === undefined) {
      if (column === undefined) return tooltip.hide();
    }
    if (!drawing) return;
    const { frame, name, unit, isRate } = drawing;
    const x = column === undefined ? 0 : area.left + column / Math.max(1, frame.count - 1) * area.width;
    if (column !== undefined) {
      context.strokeStyle = colour("--grey");
      context.lineWidth = 1;
      context.beginPath();
      context.moveTo(Math.round(x) + 0.5, area.top);
      context.lineTo(Math.round(x) + 0.5, area.top + area.height);
      context.stroke();
    }
    if (series === undefined) return tooltip.hide();
    context.lineWidth = 2.2;
    context.lineJoin = "round";
    context.lineCap = "round";
    stroke(context, frame, series);
    if (column === undefined) return tooltip.hide();
    const value = frame.values[series * frame.count + column];
    const height = (drawing.heights ?? frame.values)[series * frame.count + column];
    const y = area.top + area.height - scale.part(height) * area.height;
    context.fillStyle = palette[drawing.colour(series)];
    context.strokeStyle = colour("--paper");
    context.beginPath();
    context.arc(x, y, 4.5, 0, 7);
    context.fill();
    context.stroke();
    tooltip.show(
      {
        time: frame.start + column * frame.step,
        value,
        unit,
        isRate,
        colour: drawing.colour(series),
        name: name(series),
      },
      { x, y, width: surface.width },
    );
  }

  /**
   * The series whose value at a column is nearest to a place.
   * @param {number} column
   * @param {number} y
   */
  function nearest(column, y) {
    if (!drawing) return undefined;
    const { frame, heights = frame.values } = drawing;
    const wanted = (area.top + area.height - y) / area.height;
    let [found, distance] = [/** @type {number | undefined} */ (undefined), Infinity];
    for (let series = 0; series < frame.labels.length; series++) {
      const away = Math.abs(scale.part(heights[series * frame.count + column]) - wanted);
      if (away < distance) [found, distance] = [series, away];
    }
    return found;
  }

  pointer(element, {
    area: () => area,
    frame: () => drawing?.frame,
    rows: () => drawing?.frame.labels.length ?? 0,
    nearest,
    point(series, column, place) {
      const isOnPoint = points.pointAt(place);
      if (isOnPoint) {
        surface.clean(3);
        surface.element.classList.remove("faded");
      } else {
        point(series, column);
      }
      handlers.hover?.(isOnPoint ? undefined : series);
    },
    select(from, to) {
      paintSelection(surface.clean(3), area, from, to);
      tooltip.hide();
    },
    zoom: (...range) => handlers.zoom?.(...range),
    open: points.open,
    pin: (time, series, place) => handlers.pin?.(time, series, place),
  });
  new ResizeObserver(paint).observe(surface.element);

  return {
    element: host,
    paint,
    /** @param {Drawing} next */
    draw(next) {
      drawing = next;
      points.set({ shown: [], all: 0 });
      summary.textContent = description(next);
      tooltip.hide();
      surface.element.classList.remove("faded");
      paint();
    },
    /**
     * Shows exemplars until the next `draw`.
     * @param {Parameters<typeof points.set>[0]} exemplars
     */
    mark(exemplars) {
      points.set(exemplars);
      if (drawing) points.paint(surface.clean(2));
    },
    /** @param {number | undefined} series */
    highlight: (series) => point(series),
  };
}

/**
 * The lowest and the highest value that is drawn.
 * @param {Drawing} drawing
 */
function extremes({ frame, before, heights, unit, isLog, threshold = NaN }) {
  const all = [...frame.summaries, ...(before?.summaries ?? [])];
  let lowest = all.reduce((least, { lowest }) => lowest < least ? lowest : least, Infinity);
  let highest = all.reduce((most, { highest }) => highest > most ? highest : most, -Infinity);
  for (const value of heights ?? [threshold]) {
    if (value > highest) highest = value;
    if (value < lowest) lowest = value;
  }
  if (isLog && lowest <= 0 && highest > 0) {
    lowest = highest;
    for (const { values } of before ? [frame, before] : [frame]) {
      for (const value of values) if (value > 0 && value < lowest) lowest = value;
    }
  }
  // An axis of dates must not begin in 1970.
  if (unit === "time" && !heights && lowest === highest && isDate(lowest)) return [lowest - 1, highest + 1];
  return heights ? [Math.min(0, lowest), Math.max(0, highest)] : [lowest, highest];
}

/** @param {Frame} frame */
export const endOf = (frame) => frame.start + frame.step * Math.max(1, frame.count - 1);

/**
 * The graph in words.
 * @param {Drawing} drawing
 */
function description({ frame, name, unit }) {
  if (frame.labels.length === 0) return "No lines.";
  const top = frame.summaries.reduce((top, { highest }, index, all) => highest > all[top].highest ? index : top, 0);
  const amount = frame.labels.length === 1 ? "1 line" : `${frame.labels.length} lines`;
  return `${amount}, highest ${name(top)}, ${valueText(frame.summaries[top].highest, unit)}`;
}
