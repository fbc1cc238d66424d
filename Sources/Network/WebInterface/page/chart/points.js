import { traceLink } from "../explore/trace-link.js";
import { fill, h } from "../frame/elements.js";
import { labelRank } from "../promql/label-order.js";
import { rough } from "../text/numbers.js";
import { colour } from "./colours.js";

/** @typedef {import("../data/exemplars.js").Exemplar} Exemplar */
/** @typedef {{x: number, y: number}} Place */

/** The hit radius of a point, in pixels. */
const reach = 10;

/**
 * Exemplars as points on a chart. A click opens the trace; T steps through them from the largest, and Enter opens it.
 * @param {HTMLElement} element The chart, which gets the keys.
 * @param {object} chart
 * @param {() => import("./lines.js").Area} chart.area
 * @param {(exemplar: Exemplar) => Place} chart.placeOf It may lie above or below the area.
 * @param {() => import("../text/numbers.js").Unit} chart.unit
 * @param {ReturnType<typeof import("./tooltip.js").createTooltip>} chart.tooltip
 */
export function exemplarPoints(element, { area, placeOf, unit, tooltip }) {
  const note = h("span.points", { hidden: true });
  const above = h("span", { hidden: true }, ", △ above the axis");
  /** @type {Exemplar[]} The largest first. */
  let points = [];
  /** @type {Exemplar | undefined} The one in the tooltip. */
  let chosen;

  /** @param {Exemplar} point */
  function visiblePlace(point) {
    const { x, y } = placeOf(point);
    const { left, top, width, height } = area();
    return {
      x: Math.min(left + width, Math.max(left, x)),
      y: y < top ? top : y < top + height ? y : top + height,
      isAbove: y < top,
    };
  }

  /** @param {Place} place */
  function nearest(place) {
    let [found, distance] = [/** @type {Exemplar | undefined} */ (undefined), reach];
    for (const point of points) {
      const { x, y } = visiblePlace(point);
      const away = Math.hypot(x - place.x, y - place.y);
      if (away < distance) [found, distance] = [point, away];
    }
    return found;
  }

  /** @param {Exemplar | undefined} point */
  function choose(point) {
    chosen = point;
    element.classList.toggle("on-point", point !== undefined);
    if (!point) return false;
    const { time, value, series, trace } = point;
    const name = Object.keys(series).filter((name) => name !== "__name__" && name !== "le")
      .sort((a, b) => labelRank(a) - labelRank(b)).slice(0, 4).map((name) => series[name]).join(" · ");
    tooltip.show(
      { time, value, unit: unit(), isRate: false, name, link: traceLink(trace) },
      { ...visiblePlace(point), width: element.clientWidth },
    );
    return true;
  }

  /** Opens the trace of the point in the tooltip; false if there is no such point. */
  function open() {
    const link = traceLink(chosen?.trace ?? "");
    if (link instanceof HTMLAnchorElement) link.click();
    return chosen !== undefined;
  }

  element.addEventListener("keydown", (event) => {
    if (points.length === 0 || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key.toLowerCase() === "t") {
      const next = chosen ? points.indexOf(chosen) + (event.shiftKey ? -1 : 1) : 0;
      choose(points.at(next % points.length));
    } else if (event.key === "Enter" && open()) {
      event.stopImmediatePropagation();
    }
  });

  return {
    /** Says what the points are; hidden without any. */
    note,
    open,
    /** @param {{shown: Exemplar[], all: number}} exemplars */
    set({ shown, all }) {
      points = shown.filter(({ value }) => !Number.isNaN(value)).sort((a, b) => b.value - a.value);
      choose(undefined);
      note.hidden = points.length === 0;
      fill(
        note,
        !note.hidden && `○ observation with a trace${all > points.length ? `, ${points.length} of ${rough(all)}` : ""}`,
        above,
        !note.hidden && h("span.wide-only", {}, "; click one, or press T on the graph"),
      );
    },
    /**
     * Shows the point at the pointer in the tooltip; false if there is none.
     * @param {Place} [place]
     */
    pointAt: (place) => choose(place && nearest(place)),
    /** @param {CanvasRenderingContext2D} context */
    paint(context) {
      above.hidden = !points.some((point) => visiblePlace(point).isAbove);
      if (points.length === 0) return;
      context.strokeStyle = colour("--text");
      context.fillStyle = colour("--ground");
      context.lineWidth = 1.5;
      for (const point of points) {
        const { x, y, isAbove } = visiblePlace(point);
        context.beginPath();
        if (isAbove) {
          // A triangle shows that the value is above the axis.
          for (const [right, down] of [[0, -5], [4, 3], [-4, 3]]) context.lineTo(x + right, y + down);
          context.closePath();
        } else {
          context.arc(x, y, 3.5, 0, 7);
        }
        context.fill();
        context.stroke();
      }
    },
  };
}
