import { bucketsOf } from "../data/buckets.js";
import { ServerError } from "../data/client.js";
import { queryRange } from "../data/query.js";
import { joined } from "../data/range.js";
import { fill, h } from "../frame/elements.js";
import { histogramOf } from "../promql/histogram.js";
import { isRangeVector, shortWindows, widened } from "../promql/windows.js";
import { count, number } from "../text/numbers.js";
import { parseDuration, spokenDuration } from "../text/times.js";
import { bucketsView } from "./buckets-view.js";
import { changesView } from "./changes-view.js";
import { explainView } from "./explain.js";
import { lineGraphs } from "./graphs.js";
import { nothingFound } from "./nothing.js";
import { activeQueries, span } from "./state.js";
import { tableView } from "./table.js";

/** @typedef {import("./state.js").State} State */
/** @typedef {{start: number, step: number, count: number}} Grid */

/**
 * The status and messages of a drawn result.
 * @typedef {object} Outcome
 * @property {import("./state.js").View} view What the answer is shown as.
 * @property {string} [status]
 * @property {string} [message]
 * @property {boolean} [isNative] Whether the first query gave native histograms.
 */

/**
 * The answer as graph, table, heatmap or explanation.
 * @param {object} handlers
 * @param {import("../chart/pointer.js").Zoom} handlers.zoom
 * @param {(time: number) => void} handlers.pin
 * @param {(edit: (query: string) => string) => void} handlers.edit Changes all queries.
 * @param {(hasChanges: boolean) => void} handlers.compare Opens or closes *What changed?*.
 */
export function resultView({ zoom, pin, edit, compare }) {
  const changes = changesView(compare);
  const lines = lineGraphs({ zoom, pin, edit });
  const heatmap = bucketsView({ zoom });
  const missing = h("p.gaps", { hidden: true, role: "status" });
  const gaps = h("p.gaps", { hidden: true });
  const table = tableView();
  const explanation = explainView((query, part) => edit((one) => one === query ? part : one));
  const nothing = nothingFound(edit);
  const element = h("div.view");
  /** The query whose changes are explained. */
  let compared = "";

  /** @param {...HTMLElement} nodes */
  function show(...nodes) {
    const isShown = nodes.length === element.children.length && nodes.every((node) => node.parentNode === element);
    if (!isShown) fill(element, nodes);
  }

  /**
   * Opens or closes *What changed?* below the graph or heatmap that is shown.
   * @param {State} state
   */
  function showChanges(state) {
    if (changes.element.parentNode === element) changes.update(state, compared);
    else changes.hide();
  }

  /**
   * @param {State} state
   * @param {Grid} grid
   * @param {AbortSignal} signal
   * @returns {Promise<Outcome>}
   */
  async function draw(state, grid, signal) {
    const queries = activeQueries(state);
    missing.hidden = true;
    if (state.view === "explain") {
      await explain(state, grid, signal, true);
      return { view: "explain" };
    }
    const isRaw = queries.some(isRangeVector);
    if (state.view !== "table" && !isRaw) return drawRange(state, grid, signal);
    const time = state.time || grid.start + grid.step * (grid.count - 1);
    const { isEmpty, warnings } = await table.load(queries, time, signal);
    if (state.view !== "" && state.view !== "table") {
      warnings.push("A window such as [5m] gives raw samples, which have no graph.");
    }
    show(table.element, ...isEmpty && !isRaw ? [nothing.element] : []);
    if (isEmpty && !isRaw) {
      nothing.explain(queries[0], span(state, Date.now() / 1000), grid, signal, "No series at this time.").catch(
        () => {},
      );
    }
    return { view: "table", message: warnings.join(" ") };
  }

  /**
   * @param {State} state
   * @param {Grid} grid
   * @param {AbortSignal} signal
   * @param {boolean} isRun Otherwise there are only estimates.
   */
  async function explain(state, grid, signal, isRun) {
    await explanation.load(activeQueries(state)[0], grid, signal, isRun);
    show(explanation.element);
  }

  /**
   * Draws lines or a heatmap.
   * @param {State} state
   * @param {Grid} grid
   * @param {AbortSignal} signal
   * @returns {Promise<Outcome>}
   */
  async function drawRange(state, grid, signal) {
    const { view, hasQuantiles } = state;
    const typed = activeQueries(state);
    const histogram = view === "heatmap" ? histogramOf(typed[0]) : undefined;
    // A window that nobody typed grows with the step.
    const least = typed[0].includes("[") ? 0 : grid.step;
    const queries = histogram ? [widened(histogram.buckets, least)] : typed;
    const [query] = queries;
    compared = histogram?.quantile === undefined ? query : typed[0];
    const frames = await Promise.all(queries.map((query) => queryRange(query, grid, signal)));
    const frame = joined(frames);
    showGaps(queries, grid.step);
    /** @type {Outcome} */
    const outcome = {
      view: histogram ? "heatmap" : "graph",
      status: `${count(frame.labels.length)} series in ${number(frame.seconds, "seconds", 2)}, step ` +
        spokenDuration(grid.step),
      message: frame.warnings.join(" "),
      isNative: frames[0].buckets !== undefined,
    };
    if (frame.labels.length === 0) {
      show(gaps, nothing.element);
      nothing.explain(typed[0], { ...span(state, Date.now() / 1000), start: grid.start }, grid, signal).catch(() => {});
      return outcome;
    }
    const index = frames.findIndex((one) => one.buckets);
    if (frames[index]?.labels.some(({ le }) => le)) {
      outcome.message += " Native and classic histograms cannot be drawn together; these are the native ones.";
    }
    const buckets = index < 0 ? bucketsOf(frames[0]) : frames[index].buckets;
    if (buckets && (view === "heatmap" || view === "" && (index >= 0 || queries.length === 1))) {
      show(gaps, heatmap.element, missing, changes.element);
      const answer = { query: queries[index] ?? query, frame: frames[index] ?? frames[0], buckets };
      heatmap.draw(answer, { hasQuantiles, isNamed: typed.length > 1 || query !== typed[0] }, signal).catch(sayMissing);
      return { ...outcome, view: "heatmap" };
    }
    if (view === "heatmap") {
      outcome.message = "A heatmap needs a native histogram, or buckets such as sum by (le) (rate(…_bucket[5m])).";
    } else if (index >= 0) {
      outcome.message += " Native histograms have no line: choose a quantile or the heatmap.";
    }
    const earlier = parseDuration(state.before) ?? 0;
    const past = earlier > 0 ? await queryRange(query, { ...grid, start: grid.start - earlier }, signal) : undefined;
    show(gaps, lines.element, missing, changes.element, lines.legend);
    lines.draw(histogram ? { ...state, queries, muted: [] } : state, frames, past);
    lines.mark(signal).catch(sayMissing);
    return { ...outcome, view: "graph" };
  }

  /** @param {unknown} error */
  function sayMissing(error) {
    if (!(error instanceof ServerError)) return;
    fill(missing, `Exemplars or quantiles are missing: ${error.message}`);
    missing.hidden = false;
  }

  /**
   * Says so if the windows of the queries leave out time between two steps.
   * @param {string[]} queries
   * @param {number} step
   */
  function showGaps(queries, step) {
    const shortest = Math.min(...queries.flatMap((query) => shortWindows(query, step)).map(({ seconds }) => seconds));
    gaps.hidden = shortest === Infinity;
    if (gaps.hidden) return;
    const text = spokenDuration(step);
    fill(
      gaps,
      `Each point looks at ${spokenDuration(shortest)} of ${text}; what happens in between is not shown. `,
      h("button.plain", { type: "button", click: () => edit((query) => widened(query, step)) }, `Look at all ${text}`),
    );
  }

  return { element, draw, explain, showChanges, hideChanges: changes.hide };
}
