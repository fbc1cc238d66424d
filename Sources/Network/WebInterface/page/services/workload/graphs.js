import { largestChange } from "../../changes/causes.js";
import { changesPanel } from "../../changes/panel.js";
import { createChart } from "../../chart/chart.js";
import { createHeatmap } from "../../chart/heatmap.js";
import { swatch } from "../../chart/swatch.js";
import { bucketsOf, trimmed } from "../../data/buckets.js";
import { joined } from "../../data/range.js";
import { fill, h } from "../../frame/elements.js";
import { parseDuration } from "../../text/times.js";
import { ownLabels } from "../mesh.js";
import { scopeOf } from "../queries.js";
import { queryAddress } from "../state.js";
import { exemplarsOf } from "./traces.js";

/** @typedef {import("../state.js").State} State */
/** @typedef {import("../table.js").View} View */
/** @typedef {import("../mesh.js").Node} Node */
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

/**
 * @param {Node} node
 * @param {import("../reader.js").Reader} reader
 * @returns {Graph[]}
 */
function graphsOf(node, reader) {
  const { durations, sizes, bytes } = reader.source;
  const { queries } = reader.graph(width);
  const scope = scopeOf(ownLabels(reader.source, node));
  /** @param {import("../sources/source.js").Histogram} histogram */
  const quantiles = (histogram) => ({
    lines: { p50: queries.quantile(scope, histogram, 0.5), p99: queries.quantile(scope, histogram, 0.99) },
    unit: histogram.unit,
  });
  const tcp = Object.fromEntries(bytes.map(({ title, metric }) => [title, queries.rate(scope, metric)]));
  return [
    {
      id: "requests",
      title: "Requests",
      lines: { requests: queries.requests(scope) },
      unit: "",
      isRate: true,
      isMain: true,
    },
    { id: "failures", title: "Failures", lines: { failed: queries.failedShare(scope) }, unit: "ratio", isMain: true },
    ...(durations ? [{ id: "duration", title: "Duration", ...quantiles(durations), isMain: true }] : []),
    { id: "tcp", title: "TCP per second", lines: tcp, unit: "bytes", isRate: true, isMain: true },
    ...sizes.map(({ title, histogram }, index) => ({ id: `size${index}`, title, ...quantiles(histogram) })),
  ];
}

/**
 * The graphs and the heatmap of a workload; a drag over one of them asks what changed.
 * @param {(change: Partial<State>, isSameStep?: boolean) => void} change
 */
export function workloadGraphs(change) {
  const changes = changesPanel(() => change({ change: undefined }), zoomIn);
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
    main: h("div", {}, mainRow, changes.element),
    others: h("div", {}, heatmap.element, otherRow),
    /**
     * @param {Node} node
     * @param {View} view
     */
    show(node, view) {
      const graphs = graphsOf(node, view.reader);
      const range = view.state.change;
      const key = JSON.stringify(view.state.party);
      for (const [id, one] of views) if (key !== shownKey || !graphs.some((graph) => graph.id === id)) one.clear();
      if (key !== shownKey) heatmap.element.hidden = true;
      for (const graph of graphs) {
        const own = views.get(graph.id) ??
          graphView(graph.id, (start, end) => change({ change: { graph: graph.id, start, end } }));
        if (!views.has(graph.id)) (graph.isMain ? mainRow : otherRow).append(own.element);
        views.set(graph.id, own);
        own.shade(range);
        if (view.reader !== shown?.reader) view.awaits(own.load(graph, node, view));
      }
      if (view.reader !== shown?.reader) view.awaits(heatmap.load(node, view));
      [shown, shownKey] = [view, key];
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
  /** @type {Awaited<ReturnType<typeof exemplarsOf>>} */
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
    /** @param {State["change"]} range */
    shade(range) {
      shaded = range ? [range] : [];
      draw();
    },
    /**
     * @param {Graph} graph
     * @param {Node} node
     * @param {View} view
     */
    async load({ title: name, lines, unit, isRate = false, isMain }, node, { reader, state }) {
      const { grid } = reader.graph(width);
      /** @param {number} back */
      const read = (back) =>
        Promise.all(Object.values(lines).map((query) => reader.frame(query, { ...grid, start: grid.start - back })));
      const frames = await read(0);
      const names = Object.keys(lines).filter((_, index) => frames[index].labels.length > 0);
      element.hidden = names.length === 0;
      if (element.hidden) return;
      fill(title, name);
      fill(key, names.length > 1 && names.map((one, index) => h("span", {}, swatch(index), one)));
      link.href = queryAddress(state, Object.values(lines));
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
      draw();
      const back = isMain && parseDuration(state.time.before);
      const [earlier, found] = await Promise.all([
        back ? read(back) : [],
        id === "duration" ? exemplarsOf(node, reader) : points,
      ]);
      const past = earlier.filter((_, index) => frames[index].labels.length > 0);
      [own.before, points] = [past.length > 0 ? joined(past) : undefined, found];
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
    /**
     * @param {Node} node
     * @param {View} view
     */
    async load(node, { reader, state }) {
      const { durations } = reader.source;
      const { grid, queries } = reader.graph(width);
      const scope = scopeOf(ownLabels(reader.source, node));
      for (const query of durations ? queries.heatmaps(scope, durations) : []) {
        const frame = await reader.frame(query, grid);
        const buckets = bucketsOf(frame);
        if (!durations || !buckets?.counts.some((count) => count > 0)) continue;
        element.hidden = false;
        link.href = queryAddress(state, [query]);
        heatmap.draw(frame, trimmed(buckets, frame.count), durations.unit);
        heatmap.mark(await exemplarsOf(node, reader));
        const counts = durations.classic
          ? await reader.read(reader.queries.bucketCounts(scope, durations.classic))
          : [];
        const byBound = [...Map.groupBy(counts, ({ labels }) => Number(labels.le)).values()];
        // Senders write the same bound as 100 or as 100.0.
        const differ = new Set(byBound.map((own) => own.reduce((sum, { value }) => sum + value, 0))).size > 1;
        if (differ) reader.warn("Pods have different buckets, so the quantiles and the heatmap may be wrong.");
        return;
      }
      element.hidden = true;
    },
  };
}
