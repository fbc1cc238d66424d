import { api, ask, Unreachable } from "../data/client.js";
import { progress } from "../explore/progress.js";
import { rangeMenu } from "../explore/range-menu.js";
import { span } from "../explore/state.js";
import { switches } from "../explore/switches.js";
import { fill, h } from "../frame/elements.js";
import { go } from "../frame/router.js";
import { workloadBudgets } from "../objectives/workloads.js";
import { parseDuration } from "../text/times.js";
import { overview } from "./overview.js";
import { clock } from "./sentence.js";
import { parametersOf, stateOf } from "./state.js";
import { distanceText } from "./words.js";
import { workloadView } from "./workload/view.js";

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./report.js").View} View */

/** Milliseconds between two refreshes of a live page. */
const pause = 10_000;

/** Requests, failures and durations of all workloads, their map, and a page for each. */
export function servicesPage() {
  let state = stateOf(new URLSearchParams());
  /** The answers for the shown time; tabs, search and sorting need no new ones. */
  /** @type {{key: string, controller: AbortController, view?: Omit<View, "state">} | undefined} */
  let current;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;

  /** @param {Partial<State["time"]>} time */
  const changeTime = (time) => change({ time: { ...state.time, ...time }, change: undefined });
  const menu = rangeMenu(() => state.time, changeTime);
  const live = switches(changeTime);
  const waiting = progress(() => cancel("Cancelled: some numbers may be missing."));
  const kinds = h("select", {
    "aria-label": "Metrics",
    change: () => change({ source: kinds.value, party: undefined }),
  });
  const message = h("p.message", { role: "alert", hidden: true });
  const footnote = h("p.grey.footnote");
  const budgets = workloadBudgets();
  const [all, one] = [overview(change), workloadView(change)];
  const [heading, tools, body] = [h("div.heading", { tabIndex: -1 }), h("div"), h("div.view")];
  const controls = h("div.tab-notes", {}, waiting.text, kinds, live.element, menu.element);
  const element = h(
    "div.services",
    {},
    heading,
    h("div.tabs", {}, tools, controls),
    waiting.bar,
    message,
    footnote,
    body,
  );

  /**
   * @param {Partial<State>} next
   * @param {boolean} [isSameStep]
   */
  function change(next, isSameStep = false) {
    go("services", parametersOf({ ...state, ...next }), { isSameStep });
  }

  /** @param {string} text */
  function say(text) {
    fill(message, text);
    message.hidden = text === "";
  }

  /** @param {string} [reason] */
  function cancel(reason) {
    clearTimeout(timer);
    current?.controller.abort();
    current = undefined;
    waiting.stop();
    element.removeAttribute("aria-busy");
    if (reason) say(reason);
  }

  function paint() {
    if (!current?.view) return;
    const part = state.party && !state.isMap ? one : all;
    if (part.element.parentNode !== body) {
      const hadFocus = element.contains(document.activeElement);
      fill(heading, part.heading);
      if (hadFocus) heading.focus({ preventScroll: true });
      fill(tools, part.tools);
      fill(body, part.element);
      scrollTo(0, 0);
    }
    element.classList.remove("stale");
    fill(footnote, explained(current.view, state));
    part.show({ ...current.view, state });
  }

  /**
   * Tracks the pending requests of a refresh, shows their errors, and schedules the next refresh.
   * @param {AbortSignal} signal
   * @param {Set<string>} warnings
   * @returns {View["awaits"]}
   */
  function watcher(signal, warnings) {
    let open = 0;
    return async (work) => {
      if (open++ === 0) waiting.start();
      clearTimeout(timer);
      element.setAttribute("aria-busy", "true");
      await work.catch((error) => {
        if (signal.aborted) return;
        warnings.add(error instanceof Unreachable ? "These numbers may be old or incomplete." : error.message);
        if (error instanceof Unreachable) addEventListener("reachable", load, { once: true, signal });
      });
      if (signal.aborted) return;
      if (--open === 0 || warnings.size > 0) say([...warnings].join(" "));
      if (open > 0) return;
      waiting.stop();
      element.removeAttribute("aria-busy");
      if (state.time.isLive) timer = setTimeout(refresh, pause);
    };
  }

  function refresh() {
    if (document.hidden) timer = setTimeout(refresh, 1000);
    else load();
  }

  function load() {
    cancel();
    const own = current = { key: keyOf(state), controller: new AbortController() };
    const options = { signal: own.controller.signal, warnings: new Set() };
    const awaits = watcher(options.signal, options.warnings);
    const now = Math.floor(Date.now() / 1000);
    const { start, end } = span(state.time, now);
    // A range such as today ends in the future.
    const times = { start, end: start < now ? Math.min(end, now) : end };
    // A comparison with a range that overlaps this one would say little.
    const distance = parseDuration(state.time.before) ?? 0;
    const back = distance >= times.end - start ? distance : 0;
    const party = state.isMap ? undefined : state.party;
    const reading = readReport(times, state.source, party, options);
    const earlier = back > 0
      ? earlierReader({ start: start - back, end: times.end - back }, state, options)
      : undefined;
    awaits((async () => {
      const report = await reading;
      if (current !== own) return;
      fill(kinds, report?.kinds.map(({ id, title }) => h("option", { value: id }, title)));
      kinds.hidden = (report?.kinds.length ?? 0) < 2;
      if (!report) return showNothing();
      kinds.value = report.kind;
      /** @type {ReturnType<View["earlier"]> | undefined} */
      let past;
      current.view = {
        report,
        span: times,
        ...options,
        awaits,
        back,
        budgetLinks: budgets.links,
        earlier: () => past ??= Promise.resolve(earlier?.(report.kind)),
      };
      paint();
    })());
  }

  function showNothing() {
    element.classList.remove("stale");
    fill(heading, h("h1.sentence", {}, "No metrics of requests in this time range."));
    fill(tools);
    fill(footnote);
    fill(body, h("p", {}, "This page needs the metrics of Istio, or span metrics or HTTP metrics of OpenTelemetry."));
  }

  kinds.hidden = true;
  return {
    title: "Services",
    element,
    leave() {
      cancel();
      budgets.forget();
    },
    /** @param {URLSearchParams} parameters */
    show(parameters) {
      state = stateOf(parameters);
      if (state.party) document.title = `${state.party.name} · ${document.title}`;
      menu.update();
      live.update(state.time, "table");
      if (current?.key === keyOf(state)) return paint();
      element.classList.add("stale");
      load();
    },
  };
}

/**
 * What the answers depend on. Going to the page of a workload reads them again, so that they are not old there.
 * @param {State} state
 */
const keyOf = ({ time, source, party, isMap }) => JSON.stringify([time, source, !isMap && party]);

/**
 * Reads the report of a range; undefined if the tenant has no metrics of requests at that time.
 * @param {View["span"]} span
 * @param {string} kind
 * @param {State["party"]} party
 * @param {Pick<View, "signal" | "warnings">} options
 * @returns {Promise<View["report"] | undefined>}
 */
async function readReport(span, kind, party, { signal, warnings }) {
  const names = party && { [party.type]: party.name, namespace: party.namespace, cluster: party.cluster };
  const answer = await ask(api + "services", { ...span, kind, ...names }, { signal });
  for (const warning of answer.warnings ?? []) warnings.add(warning);
  return answer.data.kind ? answer.data : undefined;
}

/**
 * Reads the report to compare with. Tables always need it, so for them the request starts at once.
 * @param {View["span"]} span
 * @param {State} state
 * @param {Pick<View, "signal" | "warnings">} options
 * @returns {(kind: string) => ReturnType<View["earlier"]>}
 */
function earlierReader(span, { source, party, isMap }, { signal, warnings }) {
  const own = { signal, warnings: new Set() };
  const started = isMap ? undefined : readReport(span, source, party, own);
  // The table reports a failure when it asks for the result.
  started?.catch(() => {});
  return async (kind) => {
    let report = await started;
    // The server may have chosen other metrics for the earlier range.
    if (!started || (report && report.kind !== kind && source !== kind)) {
      own.warnings.clear();
      report = await readReport(span, kind, isMap ? undefined : party, own);
    }
    for (const text of own.warnings) if (!warnings.has(text)) warnings.add(`For the earlier range: ${text}`);
    return report?.kind === kind ? report : undefined;
  };
}

/**
 * Says what the numbers are.
 * @param {Omit<View, "state">} view
 * @param {State} state
 */
function explained({ report: { start, end, remarks }, back }, { isMap }) {
  return [
    `Numbers cover ${clock(start)} to ${clock(end)}`,
    back > 0 && !isMap ? `; “was” and pale lines are ${distanceText(back)}. ` : ". ",
    "Client errors count as successes. ",
    remarks.join(" "),
  ];
}
