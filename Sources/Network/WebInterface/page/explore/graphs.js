import { createChart, endOf } from "../chart/chart.js";
import { swatch } from "../chart/swatch.js";
import { exemplars } from "../data/exemplars.js";
import { joined } from "../data/range.js";
import { canStack, stacked } from "../data/stack.js";
import { fill, h } from "../frame/elements.js";
import { zone } from "../frame/settings.js";
import { histogramOf } from "../promql/histogram.js";
import { selectors, selectorText } from "../promql/selector.js";
import { unitOf } from "../promql/unit.js";
import { measure } from "../text/numbers.js";
import { timeText } from "../text/times.js";
import { createLegend } from "./legend.js";
import { colourKeeper } from "./line-colours.js";
import { namesOf } from "./names.js";
import { pinnedLabels } from "./pinned.js";
import { activeQueries } from "./state.js";

/** @typedef {import("../data/range.js").Frame} Frame */

/** The longest step, in seconds, at which the last value of a graph is recent enough to be called *Now*. */
const longestCurrentStep = 60;

/** The maximum number of exemplars per graph; more would hide the lines. */
const maximumPoints = 60;

/**
 * The lines of all queries: a graph for each unit, and one legend.
 * @param {object} handlers
 * @param {import("../chart/pointer.js").Zoom} handlers.zoom
 * @param {(time: number) => void} handlers.pin
 * @param {(edit: (query: string) => string) => void} handlers.edit Changes all queries.
 */
export function lineGraphs({ zoom, pin, edit }) {
  const colours = colourKeeper();
  const pinned = pinnedLabels(edit);
  const legend = createLegend({ highlight, change: edit });
  const stack = h("div.graphs");
  const note = h("p.gaps", { hidden: true });
  /** @type {ReturnType<typeof createChart>[]} */
  const charts = [];
  /** What each chart shows, and the numbers that its series have in the legend. */
  /** @type {{drawing: import("../chart/chart.js").Drawing, series: number[], queries: string[]}[]} */
  let graphs = [];
  let shownQueries = "";

  /** @param {number | undefined} series */
  function highlight(series) {
    graphs.forEach((graph, index) => {
      const own = graph.series.indexOf(series ?? -1);
      charts[index].highlight(own < 0 ? undefined : own);
    });
  }

  /** @param {number} index */
  function chartAt(index) {
    return charts[index] ??= createChart({
      zoom,
      pin(time, series, place = { x: 0, y: 0 }) {
        const { drawing } = graphs[index];
        const { frame } = drawing;
        const value = frame.values[series * frame.count + Math.round((time - frame.start) / frame.step)];
        const { left, top } = charts[index].element.getBoundingClientRect();
        const title = [
          swatch(drawing.colour(series)),
          h("strong", {}, measure(value, drawing)),
          h("span.grey", {}, timeText(time, zone())),
        ];
        pinned.show(title, frame.labels[series], { x: left + place.x, y: top + place.y });
        pin(time);
      },
    }, `graph-summary-${index}`);
  }

  return {
    element: h("div", {}, stack, note, pinned.element),
    legend: legend.element,
    /**
     * @param {import("./state.js").State} state
     * @param {Frame[]} frames The answer of each query that is not muted.
     * @param {Frame} [before] The answer of the first query at an earlier time.
     */
    draw(state, frames, before) {
      const { range, isLog, isStacked } = state;
      const queries = activeQueries(state);
      if (queries.join("\n") !== shownQueries) pinned.hide();
      shownQueries = queries.join("\n");
      const all = joined(frames);
      const owners = frames.flatMap(({ labels }, query) => labels.map(() => query));
      const names = namesOf(all.labels, owners.map((query) => queries[query].replace(/\s*\n\s*/g, " ")));
      // A line keeps its colour when another query is muted.
      const places = [...state.queries.keys()].filter((index) => !state.muted.includes(index));
      const colour = colours(all, state.queries.join("\n"), owners.map((query) => places[query]));
      const meanings = queries.map(unitOf);
      const byUnit = Map.groupBy(new Set(owners), (query) => JSON.stringify(meanings[query]));
      graphs = [...byUnit.values()].map((own) => {
        const frame = own.length === frames.length ? all : joined(own.map((query) => frames[query]));
        const series = [...owners.keys()].filter((series) => own.includes(owners[series]));
        const drawing = {
          frame,
          before: own.includes(0) ? before : undefined,
          heights: isStacked && canStack(frame) ? stacked(frame) : undefined,
          ...meanings[own[0]],
          isLog,
          name: (/** @type {number} */ index) => names.of(series[index]),
          colour: (/** @type {number} */ index) => colour(series[index]),
        };
        return { drawing, series, queries: own.map((query) => queries[query]) };
      });
      if (stack.children.length !== graphs.length) fill(stack, graphs.map((_, index) => chartAt(index).element));
      graphs.forEach(({ drawing }, index) => charts[index].draw(drawing));
      note.textContent = isStacked && graphs.some(({ drawing }) => !drawing.heights)
        ? "Lines with values on both sides of zero are not stacked."
        : isLog && all.summaries.some(({ lowest }) => lowest <= 0)
        ? "A logarithmic axis has no place for values of zero and below."
        : "";
      note.hidden = note.textContent === "";
      legend.draw({
        frame: all,
        names,
        colour,
        meaning: (series) => meanings[owners[series]],
        endsNow: range !== "",
        isCurrent: range !== "" && all.step <= longestCurrentStep,
      });
    },
    /**
     * Adds the exemplars of quantiles to what was drawn last.
     * @param {AbortSignal} signal
     */
    mark(signal) {
      return Promise.all(graphs.map(async ({ drawing: { frame, heights }, queries }, index) => {
        // Stacked lines are not at the height of their values.
        const quantiles = heights ? [] : queries.filter((query) => histogramOf(query)?.isObserved);
        const texts = new Set(quantiles.flatMap(selectors).map(({ name, matchers }) => selectorText(name, matchers)));
        if (texts.size === 0) return;
        const span = { start: frame.start, end: endOf(frame) };
        const points = await exemplars([...texts].join(" or "), span, signal, maximumPoints);
        if (!signal.aborted) charts[index].mark(points);
      }));
    },
  };
}
