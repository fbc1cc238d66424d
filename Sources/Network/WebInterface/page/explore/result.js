import { createHeatmap } from "../chart/heatmap.js";
import { bucketsOf, trimmed } from "../data/buckets.js";
import { exemplars } from "../data/exemplars.js";
import { queryRange } from "../data/query.js";
import { joined } from "../data/range.js";
import { fill, h } from "../frame/elements.js";
import { selectors } from "../promql/selector.js";
import { unitOfName } from "../promql/unit.js";
import { shortWindows, widened } from "../promql/windows.js";
import { count, number } from "../text/numbers.js";
import { parseDuration, spokenDuration } from "../text/times.js";
import { explainView } from "./explain.js";
import { lineGraphs } from "./graphs.js";
import { nothingFound } from "./nothing.js";
import { tableView } from "./table.js";

/** @typedef {import("./state.js").State} State */
/** @typedef {{start: number, step: number, count: number}} Grid */

/**
 * What is said about an answer.
 * @typedef {object} Outcome
 * @property {import("./state.js").View} view What the answer is shown as.
 * @property {string} [status]
 * @property {string} [message]
 */

/**
 * The answer as graph, table, heatmap or explanation.
 * @param {object} handlers
 * @param {(start: number, end: number) => void} handlers.zoom
 * @param {(time: number) => void} handlers.pin
 * @param {(edit: (query: string) => string) => void} handlers.edit Changes all queries.
 */
export function resultView({ zoom, pin, edit }) {
  const lines = lineGraphs({ zoom, pin, edit });
  const heatmap = createHeatmap({ zoom });
  const gaps = h("p.gaps", { hidden: true });
  const table = tableView();
  const explanation = explainView((part) => edit(() => part));
  const nothing = nothingFound(edit);
  const element = h("div.view");

  /** @param {...HTMLElement} nodes */
  function show(...nodes) {
    const isShown = nodes.length === element.children.length && nodes.every((node) => node.parentNode === element);
    if (!isShown) fill(element, nodes);
  }

  /**
   * @param {State} state
   * @param {Grid} grid
   * @param {AbortSignal} signal
   * @returns {Promise<Outcome>}
   */
  async function draw(state, grid, signal) {
    const { queries, view } = state;
    const [query] = queries;
    const end = grid.start + grid.step * (grid.count - 1);
    if (view === "table") {
      await table.load(queries, state.time || end, signal);
      show(table.element);
      return { view };
    }
    if (view === "explain") {
      await explanation.load(query, grid, signal);
      show(explanation.element);
      return { view };
    }
    const frames = await Promise.all(queries.map((query) => queryRange(query, grid, signal)));
    const frame = joined(frames);
    showGaps(queries, grid.step);
    const outcome = {
      view: /** @type {"graph"} */ ("graph"),
      status: `${count(frame.labels.length)} series in ${number(frame.seconds, "seconds", 2)}, every ` +
        spokenDuration(grid.step),
      message: frame.warnings.join(" "),
    };
    if (frame.labels.length === 0) {
      show(gaps, nothing.element);
      nothing.explain(query, { start: grid.start, end: state.range ? Date.now() / 1000 : state.end }, end, signal)
        .catch(() => {});
      return outcome;
    }
    const buckets = bucketsOf(frame);
    if (buckets && view !== "graph") {
      show(gaps, heatmap.element);
      heatmap.draw(frame, trimmed(buckets, frame.count), unitOfName(selectors(query)[0]?.name ?? ""));
      exemplars(query, { start: grid.start, end }, signal).then(heatmap.mark, () => {});
      return { ...outcome, view: "heatmap" };
    }
    if (view === "heatmap") {
      outcome.message = "A heatmap needs a native histogram, or buckets such as sum by (le) (rate(…_bucket[5m])).";
    }
    const earlier = parseDuration(state.before) ?? 0;
    const past = earlier > 0 ? await queryRange(query, { ...grid, start: grid.start - earlier }, signal) : undefined;
    show(gaps, lines.element);
    lines.draw(state, frames, past);
    return outcome;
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

  return { element, draw };
}
