import { parseDuration } from "../text/times.js";

/** @typedef {"" | "graph" | "table" | "heatmap" | "explain"} View */

/**
 * What Explore shows; all of it is in the address.
 * @typedef {object} State
 * @property {string[]} queries
 * @property {number[]} muted The indices of the queries that do not run; never all of them.
 * @property {string} range Up to now, such as `3h`; empty if there are a start and an end.
 * @property {number} start Seconds since 1970.
 * @property {number} end
 * @property {number} step Seconds; 0 chooses one that fits the width.
 * @property {View} view Empty chooses what fits the answer.
 * @property {boolean} isLog
 * @property {boolean} isStacked
 * @property {boolean} hasQuantiles Whether the heatmap has lines for quantiles.
 * @property {boolean} hasChanges Whether a fixed range is compared with the time before it.
 * @property {string} before How much earlier the pale lines are; empty for none.
 * @property {number} time The moment of the table; 0 is the last one.
 * @property {boolean} isLive
 */

const views = ["graph", "table", "heatmap", "explain"];

/**
 * Parses the URL parameters of Explore or of a Prometheus graph.
 * @param {URLSearchParams} parameters
 * @returns {State}
 */
export function readState(parameters) {
  const get = (/** @type {string} */ name) => parameters.get(name) ?? "";
  const start = readTime(get("start"));
  const end = readTime(get("end"));
  const isFixed = start > 0 && end > start;
  const range = get("range");
  const queries = parameters.getAll("q");
  const muted = [...queries.keys()].filter((index) => parameters.getAll("mute").includes(String(index + 1)));
  const state = {
    queries,
    muted: muted.length < queries.length ? muted : [],
    range: isFixed ? "" : parseDuration(range) ? range : "1h",
    start: isFixed ? start : 0,
    end: isFixed ? end : 0,
    step: parseDuration(get("step")) ?? 0,
    view: /** @type {View} */ (views.includes(get("view")) ? get("view") : ""),
    isLog: get("scale") === "log",
    isStacked: get("scale") === "stacked",
    hasQuantiles: get("quantiles") === "1",
    hasChanges: get("changes") === "1" && isFixed,
    before: parseDuration(get("before")) ? get("before") : "",
    time: readTime(get("time")),
    isLive: get("live") === "1" && !isFixed,
  };
  return parameters.has("g0.expr") ? { ...state, ...ofPrometheus(parameters) } : state;
}

/**
 * @param {URLSearchParams} parameters
 * @returns {Partial<State>}
 */
function ofPrometheus(parameters) {
  const queries = [];
  for (let index = 0; parameters.has(`g${index}.expr`); index++) {
    queries.push(parameters.get(`g${index}.expr`) ?? "");
  }
  const range = parameters.get("g0.range_input") ?? "1h";
  const seconds = parseDuration(range) ?? 3600;
  const end = readTime((parameters.get("g0.end_input") ?? "").replace(" ", "T") + "Z");
  const isTable = parameters.get("g0.tab") === "1" || parameters.get("g0.tab") === "table";
  return {
    queries,
    muted: [],
    view: isTable ? "table" : "",
    ...(end > 0 ? { range: "", start: end - seconds, end } : { range }),
  };
}

/**
 * The URL parameters of a state; defaults are omitted.
 * @param {State} state
 * @returns {Record<string, string | string[]>}
 */
export function writeState(state) {
  return {
    q: state.queries,
    mute: state.muted.map((index) => String(index + 1)),
    range: state.range,
    start: state.range ? "" : writeTime(state.start),
    end: state.range ? "" : writeTime(state.end),
    step: state.step ? `${state.step}s` : "",
    view: state.view,
    scale: state.isLog ? "log" : state.isStacked ? "stacked" : "",
    quantiles: state.hasQuantiles ? "1" : "",
    changes: state.hasChanges && !state.range ? "1" : "",
    before: state.before,
    time: state.time ? writeTime(state.time) : "",
    live: state.isLive ? "1" : "",
  };
}

/**
 * The queries that are not muted.
 * @param {State} state
 */
export const activeQueries = ({ queries, muted }) => queries.filter((_, index) => !muted.includes(index));

/** @param {string} text */
function readTime(text) {
  const seconds = /^\d+(\.\d+)?$/.test(text) ? Number(text) : Date.parse(text) / 1000;
  return Number.isFinite(seconds) ? seconds : 0;
}

/** @param {number} time */
function writeTime(time) {
  return new Date(Math.round(time) * 1000).toISOString().replace(".000", "");
}

/**
 * The first and the last moment that are shown.
 * @param {State} state
 * @param {number} now
 */
export function span(state, now) {
  if (!state.range) return { start: state.start, end: state.end };
  return { start: now - (parseDuration(state.range) ?? 3600), end: now };
}

/**
 * The evaluation times of a graph: multiples of the step, so that refreshes use the same times. Steps over 5 minutes
 * align to the end of the range instead, or its last hours could be missing.
 * @param {{start: number, end: number}} span
 * @param {number} step
 * @param {boolean} [isChosen] Whether the user chose the step; then times are always its multiples.
 */
export function gridOf({ start, end }, step, isChosen) {
  const first = Math.ceil(start / step) * step;
  const count = Math.max(2, Math.min(11_000, Math.floor((end - first) / step) + 1));
  return { start: step > 300 && !isChosen ? Math.floor(end) - (count - 1) * step : first, step, count };
}
