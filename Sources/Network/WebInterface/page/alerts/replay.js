import { api, ask, data, ServerError } from "../data/client.js";
import { fill, h } from "../frame/elements.js";
import { addressOf } from "../frame/router.js";
import { selectors } from "../promql/selector.js";
import { count } from "../text/numbers.js";
import { spokenDuration } from "../text/times.js";
import { clock } from "./clock.js";
import { conditionOf } from "./condition.js";
import { latest } from "./latest.js";
import { extend, firings } from "./spans.js";
import { howOften, month, timeline } from "./timeline.js";

/** @typedef {import("./spans.js").Span} Span */

/**
 * @typedef {object} Trial
 * @property {string} query
 * @property {number} pendingSeconds
 * @property {number} keepSeconds
 * @property {number} [interval] Seconds between evaluations.
 */

/** Seconds that one request covers. */
const day = 86400;
/** A replay stops beyond this many series in one day, or this many true periods in total. */
const [mostSeries, mostRuns] = [500, 100_000];
/** The maximum number of selectors that are checked for missing history. */
const mostSelectors = 3;

/**
 * When a rule would have fired in the last month, by the samples that are stored.
 * @param {() => void} cancel
 */
export function replay(cancel) {
  const progress = h("progress", { max: 1, "aria-label": "Replayed" });
  const running = h("p.tools", { hidden: true }, progress, h("button", { type: "button", click: cancel }, "Cancel"));
  const result = h("div", { role: "status" });
  const work = latest();

  /**
   * @param {Trial} trial
   * @param {AbortSignal} signal
   */
  async function run(trial, signal) {
    fill(result);
    [running.hidden, progress.value] = [false, 0];
    const step = Math.max(60, Math.round(trial.interval ?? 0));
    const end = Math.floor(Date.now() / 1000 / step) * step;
    const start = end - Math.ceil(month / step) * step;
    // Start earlier by `for`, to find alerts that already fire at `start`.
    const first = start - Math.ceil(Math.min(month, trial.pendingSeconds) / step) * step;
    const found = await evaluate(trial.query, { start: first, end }, step, signal, (part) => progress.value = part);
    const gaps = await missingData(trial.query, { start, end }, signal);
    if (signal.aborted) return;
    const lanes = found.lanes.map(({ labels, spans }) => ({
      labels,
      spans: firings(spans, { ...trial, step }).map((span) => ({ ...span, end: Math.min(span.end, found.end) })),
    })).filter(({ spans }) => spans.length > 0);
    const verdict = lanes.length > 0
      ? `It would have fired ${howOften(lanes)}.`
      : `It would not have fired${found.lanes.length > 0 ? ": it was true, but never for long enough" : ""}.`;
    const slower = (trial.interval ?? step) < step
      ? ` The rule itself runs every ${spokenDuration(trial.interval ?? 0)}.`
      : "";
    const until = found.end < end ? clock(found.end) : "now";
    const q = conditionOf(trial.query).query;
    running.hidden = true;
    fill(
      result,
      found.end < end && h("p.red", {}, `The replay stopped at ${clock(found.end)}: ${found.reason}.`),
      found.end >= start && [
        h("p", {}, verdict),
        h(
          "p.grey",
          {},
          `Evaluated every ${spokenDuration(step)} from ${clock(start)} until ${until}.${slower}`,
        ),
      ],
      [...gaps, ...found.warnings].map((text) => h("p.grey", {}, text)),
      timeline(lanes, { start, end }, (_, range) => addressOf("explore", { q, ...range })),
    );
  }

  return {
    element: h("div", {}, running, result),
    /** @param {Trial} trial */
    show(trial) {
      work.run(trial, Infinity, (signal) => run(trial, signal), (message) => {
        running.hidden = true;
        fill(result, h("p.red", {}, `The rule cannot be replayed: ${message}`));
      });
    },
    stop() {
      work.stop();
      running.hidden = true;
      fill(result);
    },
  };
}

/**
 * The runs of evaluations at which an expression is true, for each series; the days are asked for one after the other.
 * @param {string} query
 * @param {Span} whole
 * @param {number} step
 * @param {AbortSignal} signal
 * @param {(part: number) => void} report
 * @returns {Promise<{lanes: import("./spans.js").Lane[], end: number, reason: string, warnings: string[]}>} `end` is the
 *   last evaluation; if it is early, `reason` says why.
 */
async function evaluate(query, whole, step, signal, report) {
  /** @type {Map<string, import("./spans.js").Lane>} */
  const lanes = new Map();
  /** @type {Set<string>} */
  const warnings = new Set();
  const length = Math.ceil(day / step) * step;
  let [done, runs, reason] = [whole.start - step, 0, ""];
  while (done < whole.end && !reason) {
    const [start, end] = [done + step, Math.min(done + length, whole.end)];
    const parameters = { query, start, end, step, limit: mostSeries + 1 };
    const answer = await ask(`${api}query_range`, parameters, { method: "POST", signal });
    if (answer.data.result.length > mostSeries) {
      reason = `in the next 24 hours the expression is true for more than ${count(mostSeries)} series`;
      break;
    }
    for (const { metric: { __name__: _, ...labels }, values, histograms } of answer.data.result) {
      const key = JSON.stringify(labels);
      const lane = lanes.get(key) ?? { labels, spans: [] };
      lanes.set(key, lane);
      runs -= lane.spans.length;
      runs += extend(lane.spans, (values ?? histograms).map((/** @type {number[]} */ [time]) => time), step).length;
    }
    for (const warning of answer.warnings ?? []) warnings.add(warning);
    if (runs > mostRuns) reason = `the expression has become true more than ${count(mostRuns)} times`;
    done = end;
    report((done - whole.start) / (whole.end - whole.start));
  }
  return { lanes: [...lanes.values()], end: done, reason, warnings: [...warnings] };
}

/**
 * A sentence for each of the first selectors whose samples begin late: a rule cannot fire on what is not stored.
 * @param {string} query
 * @param {Span} whole
 * @param {AbortSignal} signal
 */
async function missingData(query, { start, end }, signal) {
  const texts = [...new Set(selectors(query).map(({ from, to }) => query.slice(from, to)))].slice(0, mostSelectors);
  const sentences = [];
  for (const text of texts) {
    try {
      const parameters = { query: `count(${text})`, start, end, step: 3600 };
      const { result } = await data("query_range", parameters, { method: "POST", signal, isOverview: true });
      const first = result[0]?.values[0][0];
      if (first === undefined) sentences.push(`Looked at once an hour, ${text} has no samples in this time.`);
      else if (first > start + 3600) sentences.push(`${text} has samples only since the hour before ${clock(first)}.`);
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      sentences.push(`It is not known how far ${text} goes back: ${error.message}`);
    }
  }
  return sentences;
}
