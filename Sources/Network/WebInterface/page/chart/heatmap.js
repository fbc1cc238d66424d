import { heightOf } from "../data/buckets.js";
import { fill, h } from "../frame/elements.js";
import { number, rough } from "../text/numbers.js";
import { endOf } from "./chart.js";
import { colour, linePalette } from "./colours.js";
import { trace } from "./lines.js";
import { pointer } from "./pointer.js";
import { exemplarPoints } from "./points.js";
import { createSurface, labelWidth, paintAxes, paintSelection } from "./surface.js";
import { swatch } from "./swatch.js";
import { createTooltip } from "./tooltip.js";

/** @typedef {import("../data/range.js").Frame} Frame */
/** @typedef {import("../data/range.js").Buckets} Buckets */
/** @typedef {import("../data/exemplars.js").Exemplar} Exemplar */

/** The colours of the palette that stand out from the cells. */
const lineColours = [0, 1, 4];

/**
 * Observations by time and bucket, deeper in colour where there are more.
 * @param {{zoom: import("./pointer.js").Zoom}} handlers
 */
export function createHeatmap({ zoom }) {
  const surface = createSurface(["axes", "lines", "points", "top"]);
  const tooltip = createTooltip();
  const chart = h("div.chart", { tabIndex: 0, role: "img", "aria-label": "Heatmap" }, surface.element, tooltip.element);
  const scale = h("p.heat-scale");
  const element = h("div.chart-host", {}, chart, scale);
  /** @type {{frame: Frame, buckets: Buckets, unit: import("../text/numbers.js").Unit} | undefined} */
  let drawing;
  /** @type {{name: string, values: Float64Array}[]} */
  let lines = [];
  let area = { left: 0, top: 0, width: 1, height: 1 };
  const points = exemplarPoints(chart, { area: () => area, placeOf, unit: () => drawing?.unit ?? "", tooltip });

  function paint() {
    surface.resize();
    if (!drawing || surface.width === 0) return;
    const { frame, buckets, unit } = drawing;
    const amount = buckets.upper.length;
    const axes = surface.clean(0);
    const every = Math.ceil(amount / Math.max(2, Math.floor(surface.height / 34)));
    const rows = buckets.upper.map((value, row) => ({ part: (row + 1) / amount, text: number(value, unit), row }))
      .filter(({ row }) => (amount - 1 - row) % every === 0 && Number.isFinite(buckets.upper[row]));
    const left = labelWidth(axes, rows.length > 0 ? rows : [{ text: "" }]);
    area = { left, top: 10, width: surface.width - left - 4, height: surface.height - 42 };
    paintAxes(axes, area, { start: frame.start, end: endOf(frame), rows });
    const cells = surface.clean(1);
    paintCells(cells, frame, buckets);
    paintLines(cells, buckets);
    points.paint(surface.clean(2));
  }

  /**
   * @param {CanvasRenderingContext2D} context
   * @param {Frame} frame
   * @param {Buckets} buckets
   */
  function paintCells(context, frame, buckets) {
    const amount = buckets.upper.length;
    const most = buckets.counts.reduce((most, value) => value > most ? value : most, 0);
    context.fillStyle = colour("--accent");
    const width = area.width / frame.count;
    const height = area.height / amount;
    for (let row = 0; row < amount; row++) {
      const y = area.top + area.height - (row + 1) * height;
      for (let column = 0; column < frame.count; column++) {
        const value = buckets.counts[row * frame.count + column];
        if (!(value > 0)) continue;
        context.globalAlpha = 0.06 + 0.94 * Math.sqrt(value / most);
        // Round to whole pixels, or seams would show between cells.
        const x = Math.round(area.left + column * width);
        context.fillRect(x, y + 0.5, Math.round(area.left + (column + 1) * width) - x, height - 1);
      }
    }
    context.globalAlpha = 1;
    fill(
      scale,
      h("span.grey", {}, "none"),
      h("i.heat"),
      h("span.grey", {}, number(most)),
      lines.map(({ name }, index) => h("span.grey", {}, swatch(lineColours[index]), ` ${name}`)),
      points.note,
    );
  }

  /**
   * @param {CanvasRenderingContext2D} context
   * @param {Buckets} buckets
   */
  function paintLines(context, buckets) {
    const heights = { min: 0, max: 1, ticks: [], part: (/** @type {number} */ value) => heightOf(buckets, value) };
    context.lineJoin = "round";
    lines.forEach(({ values }, index) => {
      context.beginPath();
      trace(context, values, heights, area);
      // A rim keeps the line apart from the cells.
      context.strokeStyle = colour("--ground");
      context.lineWidth = 4;
      context.stroke();
      context.strokeStyle = linePalette()[lineColours[index]];
      context.lineWidth = 2;
      context.stroke();
    });
  }

  /** @param {Exemplar} exemplar */
  function placeOf({ time, value }) {
    if (!drawing) return { x: 0, y: 0 };
    const { frame, buckets } = drawing;
    return {
      x: area.left + (time - frame.start) / (endOf(frame) - frame.start) * area.width,
      y: area.top + area.height * (1 - heightOf(buckets, value)),
    };
  }

  /**
   * @param {number | undefined} row
   * @param {number} [column]
   * @param {{x: number, y: number}} [place]
   */
  function point(row, column, place) {
    if (points.pointAt(place)) return;
    if (!drawing || row === undefined || column === undefined) return tooltip.hide();
    const { frame, buckets, unit } = drawing;
    const [lower, upper] = [buckets.lower[row], buckets.upper[row]].map((value) => number(value, unit));
    tooltip.show({
      time: frame.start + column * frame.step,
      value: buckets.counts[row * frame.count + column],
      unit: "",
      isRate: false,
      name: `from ${lower} to ${upper}`,
    }, {
      x: area.left + (column + 0.5) / frame.count * area.width,
      y: area.top + area.height * (1 - (row + 0.5) / buckets.upper.length),
      width: surface.width,
    });
  }

  pointer(chart, {
    area: () => area,
    frame: () => drawing?.frame,
    rows: () => drawing?.buckets.upper.length ?? 0,
    nearest: (_, y) => {
      const amount = drawing?.buckets.upper.length ?? 0;
      const row = Math.floor((area.top + area.height - y) / area.height * amount);
      return row >= 0 && row < amount ? row : undefined;
    },
    point,
    select(from, to) {
      paintSelection(surface.clean(3), area, from, to);
      tooltip.hide();
    },
    zoom,
    open: points.open,
  });
  new ResizeObserver(paint).observe(surface.element);

  return {
    element,
    /**
     * @param {Frame} frame
     * @param {Buckets} buckets
     * @param {import("../text/numbers.js").Unit} unit
     */
    draw(frame, buckets, unit) {
      drawing = { frame, buckets, unit };
      lines = [];
      points.set({ shown: [], all: 0 });
      const amount = rough(buckets.upper.length);
      chart.setAttribute("aria-label", `Heatmap of ${amount} buckets`);
      paint();
    },
    /**
     * Draws up to three lines, such as quantiles, over the cells until the next `draw`.
     * @param {typeof lines} next With a value for each column.
     */
    overlay(next) {
      lines = next;
      paint();
    },
    /** @param {{shown: Exemplar[], all: number}} exemplars */
    mark(exemplars) {
      points.set(exemplars);
      paint();
    },
  };
}
