import { largestChange } from "../../changes/causes.js";
import { changesPanel } from "../../changes/panel.js";
import { createChart } from "../../chart/chart.js";
import { createHeatmap } from "../../chart/heatmap.js";
import { stepFor } from "../../chart/scale.js";
import { swatch } from "../../chart/swatch.js";
import { bucketsOf, trimmed } from "../../data/buckets.js";
import { traceOf } from "../../data/exemplars.js";
import { queryRange } from "../../data/query.js";
import { joined } from "../../data/range.js";
import { gridOf } from "../../explore/state.js";
import { fill, h } from "../../frame/elements.js";
import { queriesOf } from "../queries.js";
import { clock } from "../sentence.js";
import { queryAddress } from "../state.js";

/** @typedef {import("../state.js").State} State */
/** @typedef {import("../report.js").View} View */
/** @typedef {import("../../data/range.js").Frame} Frame */

/**
 * @typedef {object} Graph
 * @property {string} id
 * @property {string} title
 * @property {Record<string, string>} lines Queries by their names; *What changed?* explains the last one.
 * @property {import("../../text/numbers.js").Unit} unit
 * @property {boolean} [isRate]
 * @property {boolean} [isMain] Stands at the top of the page.
 */

/** Pixels of a graph, for the choice of its step. */
const width = 400;

/** @param {View} view */
const stepOf = ({ span }) => stepFor(span.end - span.start, width);

/** @param {View} view */
const ownQueries = (view) => queriesOf(view.report.rows[0], view.report, stepOf(view));

/**
 * @param {string} query
 * @param {View} view
 * @param {number} [back] Seconds.
 */
async function readFrame(query, view, back = 0) {
  const grid = gridOf(view.span, stepOf(view));
  const frame = await queryRange(query, { ...grid, start: grid.start - back }, view.signal);
  // Infos are for the author of a query.
  for (const warning of frame.warnings) if (!warning.startsWith("PromQL info")) view.warnings.add(warning);
  return frame;
}

/** @param {View} view */
function exemplarsOf({ report: { traces: { exemplars } } }) {
  const shown = exemplars.map(({ labels, time, seconds, code }) => ({
    time,
    value: seconds,
    series: { code },
    trace: traceOf(labels),
  }));
  return { shown, all: shown.length };
}

/**
 * @param {View} view
 * @returns {Graph[]}
 */
function graphsOf(view) {
  const { requests, failed, mean, quantile, sum } = ownQueries(view);
  /** @type {(measure?: string) => Graph["lines"]} */
  const quantiles = (measure) => ({ p50: quantile(0.5, measure), p99: quantile(0.99, measure) });
  const tcp = Object.fromEntries(["sent", "received"].map((operation) => [operation, sum("tcp_bytes", { operation })]));
  const duration = view.report.rows[0].mean
    ? { title: "Mean duration", lines: { mean } }
    : { title: "Duration", lines: quantiles() };
  return [
    { id: "requests", title: "Requests", lines: { requests }, unit: "", isRate: true, isMain: true },
    { id: "failures", title: "Failures", lines: { failed }, unit: "ratio", isMain: true },
    { id: "duration", ...duration, unit: "seconds", isMain: true },
    { id: "tcp", title: "TCP per second", lines: tcp, unit: "bytes", isRate: true, isMain: true },
    { id: "size0", title: "Request size", lines: quantiles("request_bytes_bucket"), unit: "bytes" },
    { id: "size1", title: "Response size", lines: quantiles("response_bytes_bucket"), unit: "bytes" },
  ];
}

/**
 * The graphs and the heatmap of a workload; a drag over one of them asks what changed.
 * @param {(change: Partial<State>, isSameStep?: boolean) => void} change
 */
export function workloadGraphs(change) {
  const changes = changesPanel(() => change({ change: undefined }), zoomIn);
  const podChanges = changesPanel(() => change({ change: undefined }), zoomIn, "What changed in the pods?");
  const rollouts = h("p.grey.footnote");
  const [mainRow, otherRow] = [h("div.graph-row"), h("div.graph-row")];
  const heatmap = heatmapView((start, end) => change({ change: { graph: "duration", start, end } }));
  /** @type {Map<string, ReturnType<typeof graphView>>} */
  const views = new Map();
  /** @type {View | undefined} */
  let shown;
  let shownKey = "";

  /**
   * @param {number} start
   * @param {number} end
   */
  function zoomIn(start, end) {
    if (shown) change({ time: { ...shown.state.time, range: "", start, end, isLive: false }, change: undefined });
  }

  return {
    main: h("div", {}, mainRow, rollouts, changes.element, podChanges.element),
    others: h("div", {}, heatmap.element, otherRow),
    /** @param {View} view */
    show(view) {
      const graphs = graphsOf(view);
      const range = view.state.change;
      const key = JSON.stringify(view.state.party);
      for (const [id, one] of views) if (key !== shownKey || !graphs.some((graph) => graph.id === id)) one.clear();
      if (key !== shownKey) heatmap.element.hidden = true;
      for (const graph of graphs) {
        const own = views.get(graph.id) ??
          graphView(graph.id, (start, end) => change({ change: { graph: graph.id, start, end } }));
        if (!views.has(graph.id)) (graph.isMain ? mainRow : otherRow).append(own.element);
        views.set(graph.id, own);
        own.shade([...(range ? [range] : []), ...view.report.rollouts.map(({ time }) => ({ start: time, end: time }))]);
        if (view.report !== shown?.report) view.awaits(own.load(graph, view));
      }
      if (view.report !== shown?.report) view.awaits(heatmap.load(view));
      [shown, shownKey] = [view, key];
      const last = view.report.rollouts.at(-1);
      fill(rollouts, last && `Upright lines are rollouts; the last one was ${last.name} at ${clock(last.time)}.`);
      // Only the destination's series know the pod that has answered.
      const { pods } = view.report;
      if (range?.graph === "failures" && pods.length > 1 && pods.some(({ failed }) => failed)) {
        podChanges.show({ query: ownQueries(view).failedAttempts, start: range.start, end: range.end });
      } else podChanges.hide();
      const query = Object.values(graphs.find(({ id }) => id === range?.graph)?.lines ?? {}).at(-1);
      if (!range || !query) return changes.hide();
      const isNew = changes.element.hidden;
      changes.show({ query, start: range.start, end: range.end });
      if (isNew) changes.element.scrollIntoView({ block: "nearest" });
    },
  };
}

/**
 * @param {string} id
 * @param {(start: number, end: number) => void} explain
 */
function graphView(id, explain) {
  const chart = createChart({ zoom: explain }, `summary-${id}`);
  const [title, key] = [h("h2"), h("span.key")];
  const link = h("a", {}, "Query");
  const button = h("button.plain", { type: "button", click: explainLargest }, "What changed?");
  const element = h("section", { hidden: true }, h("div.title", {}, title, key, button, link), chart.element);
  /** @type {import("../../chart/chart.js").Drawing | undefined} */
  let drawing;
  /** @type {{start: number, end: number}[]} */
  let shaded = [];
  /** @type {ReturnType<typeof exemplarsOf>} */
  let points = { shown: [], all: 0 };

  function explainLargest() {
    if (!drawing) return;
    const { values, count, start, step } = drawing.frame;
    const { first, last } = largestChange(values.subarray(values.length - count));
    explain(start + (first - 1) * step, start + last * step);
  }

  function draw() {
    if (!drawing) return;
    chart.draw({ ...drawing, shaded });
    chart.mark(points);
  }

  return {
    element,
    clear() {
      [drawing, points, element.hidden] = [undefined, { shown: [], all: 0 }, true];
    },
    /** @param {typeof shaded} spans */
    shade(spans) {
      shaded = spans;
      draw();
    },
    /**
     * @param {Graph} graph
     * @param {View} view
     */
    async load({ title: name, lines, unit, isRate = false, isMain }, view) {
      /** @param {number} back */
      const read = (back) => Promise.all(Object.values(lines).map((query) => readFrame(query, view, back)));
      const frames = await read(0);
      const names = Object.keys(lines).filter((_, index) => frames[index].labels.length > 0);
      element.hidden = names.length === 0;
      if (element.hidden) return;
      fill(title, name);
      fill(key, names.length > 1 && names.map((one, index) => h("span", {}, swatch(index), one)));
      link.href = queryAddress(view.state, Object.values(lines));
      link.ariaLabel = `Query of ${name}`;
      button.ariaLabel = `What changed? ${name}`;
      const own = drawing = {
        frame: joined(frames),
        before: drawing?.before,
        unit,
        isRate,
        isLog: false,
        name: (index) => names[index],
        colour: (index) => index,
      };
      if (id === "duration") points = exemplarsOf(view);
      draw();
      const earlier = isMain && view.back > 0 ? await read(view.back) : [];
      const past = earlier.filter((_, index) => frames[index].labels.length > 0);
      own.before = past.length > 0 ? joined(past) : undefined;
      draw();
    },
  };
}

/** @param {(start: number, end: number) => void} explain */
function heatmapView(explain) {
  const heatmap = createHeatmap({ zoom: explain });
  const link = h("a", { "aria-label": "Query of the heatmap" }, "Query");
  const element = h(
    "section",
    { hidden: true },
    h("div.title", {}, h("h2", {}, "Heatmap of durations"), link),
    heatmap.element,
  );
  return {
    element,
    /** @param {View} view */
    async load(view) {
      const query = ownQueries(view).sum("request_seconds_bucket", {}, "le");
      const frame = await readFrame(query, view);
      const buckets = bucketsOf(frame);
      element.hidden = !buckets?.counts.some((count) => count > 0);
      if (!buckets || element.hidden) return;
      link.href = queryAddress(view.state, [query]);
      heatmap.draw(frame, trimmed(buckets, frame.count), "seconds");
      heatmap.mark(exemplarsOf(view));
    },
  };
}
