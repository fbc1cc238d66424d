import { stepFor } from "../chart/scale.js";
import { ServerError, Unreachable } from "../data/client.js";
import { copyButton } from "../frame/copy.js";
import { fill, h } from "../frame/elements.js";
import { addressOf, go } from "../frame/router.js";
import { histogramOf } from "../promql/histogram.js";
import { isRangeVector } from "../promql/windows.js";
import { rough } from "../text/numbers.js";
import { costOf, planOf } from "./cost.js";
import { hints } from "./hints.js";
import { histogramButtons } from "./histogram-buttons.js";
import { remember } from "./history.js";
import { progress } from "./progress.js";
import { queryFields } from "./queries.js";
import { rangeMenu } from "./range-menu.js";
import { resultView } from "./result.js";
import { startView } from "./start.js";
import { activeQueries, gridOf, readState, span, writeState } from "./state.js";
import { switches } from "./switches.js";

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./state.js").View} View */

/** A query opened from a link waits for *Run* if it reads more samples than this. */
const maximumUnasked = 20_000_000;

/** The maximum length of a query in the tab title. */
const maximumTitle = 120;

/** @type {[View, string][]} */
const tabs = [["graph", "Graph"], ["table", "Table"], ["heatmap", "Heatmap"], ["explain", "Explain"]];

/** The page for queries. */
export function explorePage() {
  let state = readState(new URLSearchParams());
  /** @type {AbortController | undefined} */
  let running;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  /** The state that is shown, to see whether a change of the address needs a new answer. */
  let answered = "";
  /** Queries that somebody typed or chose here; others come from links. */
  let wanted = "";
  /** The last query that gave native histograms. */
  let native = "";

  const shownSpan = () => span(state, Date.now() / 1000);
  const fields = queryFields({ run, cancel, formatted, range: shownSpan, changed: preview });
  const quantiles = histogramButtons({
    graph: (query) => changeFirst(query, { view: "" }),
    heatmap: () => change({ queries: fields.values, muted: fields.muted, view: "heatmap" }),
  });
  const hint = hints(changeFirst, quantiles.element);
  const waiting = progress(cancel);
  const message = h("p.message", { role: "alert", hidden: true });
  const status = h("span.grey", { id: "status", role: "status" });
  const menu = rangeMenu(() => state, change);
  const boxes = switches(change);
  /** @type {View} */
  let shownView = "graph";
  const view = resultView({ zoom, pin, edit, compare: (hasChanges) => change({ hasChanges }) });
  const arrival = h("h1.sentence.arrival", { role: "status", hidden: true });
  /** The query that shows the first samples; the sentence about them stays as long as it does. */
  let firstQuery = "";
  const start = startView((query, sentence) => {
    firstQuery = query;
    fill(arrival, sentence);
    change({ queries: [query], range: "15m", isLive: true });
  });
  const tabButtons = tabs.map(([view, title]) =>
    h("button", { type: "button", role: "tab", "aria-selected": "false", click: () => change({ view }) }, title)
  );
  const result = h(
    "div.result",
    { hidden: true },
    h(
      "div.tabs",
      {},
      h("div", { role: "tablist", "aria-label": "Views" }, tabButtons),
      h("div.tab-notes", {}, waiting.text, status, boxes.element, menu.element),
    ),
    waiting.bar,
    message,
    view.element,
    h(
      "p.tools",
      {},
      h("button.plain", { type: "button", click: fields.addField }, "Add a query"),
      fields.formatButton,
      copyButton("Copy link", link),
    ),
  );
  const runButton = h("button.primary", { type: "button", click: run }, "Run");
  const element = h(
    "div",
    {},
    arrival,
    h("div.ask", {}, fields.element, runButton),
    hint.element,
    result,
    start.element,
  );

  /** @param {Partial<State>} next */
  function change(next) {
    const changed = { ...state, ...next };
    wanted = changed.queries.join("\n");
    remember(changed.queries);
    go("explore", writeState(changed));
  }

  /** The index of the first field that is not muted; hints and buttons are for its query. */
  const first = () => Math.max(0, fields.values.findIndex((_, index) => !fields.muted.includes(index)));

  /**
   * @param {string} query
   * @param {Partial<State>} [more]
   */
  function changeFirst(query, more) {
    change({ queries: fields.values.toSpliced(first(), 1, query), muted: fields.muted, ...more });
  }

  /**
   * Puts the formatted queries into the address, if they are the ones that have run.
   * @param {string[]} before
   */
  function formatted(before) {
    if (before.join("\n") !== state.queries.join("\n")) return;
    if (wanted === before.join("\n")) wanted = fields.values.join("\n");
    go("explore", writeState({ ...state, queries: fields.values }), { isSameStep: true });
  }

  /** Brings tabs, switches and buttons in line with what is shown. */
  function showControls() {
    const query = fields.values[first()] ?? "";
    tabButtons.forEach((tab, index) => tab.setAttribute("aria-selected", String(tabs[index][0] === shownView)));
    boxes.update(state, shownView);
    quantiles.update(histogramOf(query, query === native), shownView === "heatmap");
  }

  /** @param {(query: string) => string} how */
  function edit(how) {
    change({ queries: state.queries.map(how), view: state.view === "explain" ? "" : state.view });
  }

  /** @type {import("../chart/pointer.js").Zoom} */
  function zoom(start, end, isSelected = false) {
    if (end - start < 5) return;
    // There is nothing to see in the future.
    const back = Math.max(0, end - Date.now() / 1000);
    change({
      range: "",
      start: Math.round(start - back),
      end: Math.round(end - back),
      time: 0,
      step: 0,
      isLive: false,
      hasChanges: isSelected || state.hasChanges,
    });
  }

  /** @param {number} time */
  function pin(time) {
    go("explore", writeState({ ...state, time }), { isSameStep: true });
  }

  /** A URL with an absolute time range. */
  function link() {
    const fixed = writeState({ ...state, range: "", ...shownSpan(), isLive: false });
    return new URL(addressOf("explore", fixed), document.baseURI).href;
  }

  function run() {
    const { values: queries, muted } = fields;
    if (queries.length === 0) return;
    if (queries.join("\n") === state.queries.join("\n") && muted.join() === state.muted.join()) update(true);
    else change({ queries, muted });
  }

  function cancel() {
    running?.abort();
    waiting.stop();
    result.classList.remove("stale");
  }

  /** Says what the text in the fields would read, before it runs. */
  async function preview() {
    const query = fields.values[first()];
    showControls();
    if (!query) return hint.clear();
    hint.show(query, shownSpan());
    const plan = await planOf(query, shownGrid()).catch(() => undefined);
    if (plan && query === fields.values[first()]) hint.showCost(costOf(plan.fetches));
  }

  function shownGrid() {
    const { start, end } = shownSpan();
    return gridOf({ start, end }, state.step || stepFor(end - start, result.clientWidth || innerWidth), state.step > 0);
  }

  /** @param {string} text */
  function say(text) {
    message.textContent = text;
    message.hidden = text === "";
  }

  /** @param {boolean} isWanted Whether somebody asked for it here, not only by opening a link. */
  async function update(isWanted) {
    clearTimeout(timer);
    cancel();
    const controller = running = new AbortController();
    const { signal } = controller;
    const grid = shownGrid();
    const shown = writtenState();
    let isAnswered = false;
    try {
      const samples = estimate(grid, signal);
      // Running the query reports its errors.
      samples.catch(() => {});
      if (!isWanted && (await samples) > maximumUnasked) {
        if (state.view === "explain") {
          await view.explain(state, grid, signal, false);
          [isAnswered, shownView, status.textContent] = [true, "explain", ""];
          showControls();
        }
        return say(`This reads about ${rough(await samples)} samples. Press Run to start it.`);
      }
      if (shown !== answered) view.hideChanges();
      waiting.start();
      result.classList.add("stale");
      const outcome = await view.draw(state, grid, signal);
      answered = shown;
      isAnswered = true;
      view.showChanges(state);
      fields.accept();
      say(outcome.message?.trim() ?? "");
      status.textContent = outcome.status ?? "";
      shownView = outcome.view;
      if (outcome.isNative) native = activeQueries(state)[0];
      showControls();
    } catch (error) {
      if (signal.aborted) return;
      if (error instanceof Unreachable) {
        addEventListener("reachable", () => running === controller && update(true), { once: true });
      }
      if (!(error instanceof ServerError)) return;
      say("");
      hint.clearCost();
      fields.refuse(error.message);
    } finally {
      if (running === controller) {
        waiting.stop();
        result.classList.remove("stale");
        // Without a new result, the shown one is outdated.
        result.classList.toggle("outdated", !isAnswered);
        if (!isAnswered) status.textContent = answered = "";
        if (state.isLive) timer = setTimeout(live, Math.max(2000, grid.step * 1000));
      }
    }
  }

  /**
   * The samples that all queries will read.
   * @param {{start: number, step: number, count: number}} grid
   * @param {AbortSignal} signal
   */
  async function estimate(grid, signal) {
    const plans = await Promise.all(activeQueries(state).map((query) => planOf(query, grid, signal)));
    const costs = plans.map(({ fetches }) => costOf(fetches));
    hint.showCost(costs[0]);
    return costs.reduce((sum, cost) => sum + cost.samples, 0);
  }

  function live() {
    if (document.hidden) timer = setTimeout(live, 1000);
    else update(true);
  }

  /** The state that the result depends on; `time` matters only for a table. */
  function writtenState() {
    const isTable = state.view === "table" || state.queries.some(isRangeVector);
    return JSON.stringify(writeState({ ...state, hasChanges: false, time: isTable ? state.time : 0 }));
  }

  function leave() {
    cancel();
    clearTimeout(timer);
    start.hide();
    view.hideChanges();
    answered = "";
  }

  return {
    title: "Explore",
    element,
    leave,
    /** @param {URLSearchParams} parameters */
    show(parameters) {
      state = readState(parameters);
      const text = state.queries.join("\n");
      result.hidden = text === "";
      arrival.hidden = text === "" || text !== firstQuery;
      start.element.hidden = text !== "";
      menu.update();
      if (fields.values.join("\n") !== text) fields.values = state.queries;
      fields.muted = state.muted;
      showControls();
      if (text === "") {
        leave();
        hint.clear();
        fields.focus();
        return start.show();
      }
      start.hide();
      const [query] = activeQueries(state);
      document.title = `${query.replace(/\s+/g, " ").slice(0, maximumTitle)} · Explore · Engram`;
      if (answered === writtenState()) return view.showChanges(state);
      say("");
      hint.show(query, shownSpan());
      update(wanted === text);
    },
  };
}
