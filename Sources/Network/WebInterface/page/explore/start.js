import { metricNames } from "../data/catalog.js";
import { data } from "../data/client.js";
import { fill, h } from "../frame/elements.js";
import { selectorText } from "../promql/selector.js";
import { count } from "../text/numbers.js";
import { howToSend, whereToStart } from "./first-steps.js";
import { ownGraph } from "./own-graph.js";

/** Everything that is not from Engram itself. */
const foreign = '{__name__!="", job!="engram"}';

/** The maximum number of metric names searched for `up`. */
const maximumNames = 10_000;

/** Milliseconds between polls. */
const pause = 2000;

/** Seconds by which the last step of the first graph may lie in the past. */
const firstStep = 10;

/**
 * What people see before they have asked for anything.
 * @param {(query: string, sentence: string) => void} open Shows the first samples that came.
 */
export function startView(open) {
  const graph = ownGraph();
  const next = h("div.next-steps");
  const element = h("section.start", { "aria-label": "Start" }, graph.element, next);
  let isShown = false;
  let isWaiting = false;

  async function refresh() {
    if (!isShown) return;
    try {
      if (!document.hidden) await Promise.all([graph.draw(isWaiting), isWaiting && look()]);
    } catch {
      // A notice already reports an unreachable server; the next poll retries.
    }
    setTimeout(refresh, pause);
  }

  /** Looks whether somebody has begun to send samples. */
  async function look() {
    const start = Math.floor(Date.now() / 1000) - 300;
    /** @type {string[]} */
    const names = await data("label/__name__/values", { "match[]": foreign, start, limit: maximumNames });
    if (names.length === 0 || !isShown) return;
    const time = Math.floor(Date.now() / 1000) - firstStep;
    const options = { method: "POST", isOverview: true };
    // A rate would need two samples, and the second one may be a minute away.
    const query = names.includes("up") ? 'up{job!="engram"}' : `count(${selectorText(names[0])})`;
    if ((await data("query", { query, time }, options)).result.length === 0) return;
    /** @type {{result: {metric: {job?: string}, value: [number, string]}[]}} */
    const { result } = await data("query", { query: `count by (job) (${foreign})` }, options);
    const series = result.reduce((sum, { value }) => sum + Number(value[1]), 0);
    const jobs = result.flatMap(({ metric }) => metric.job ?? []);
    const source = jobs.length === 0 ? "" : jobs.length === 1 ? ` from job ${jobs[0]}` : ` from ${jobs.length} jobs`;
    if (isShown) open(query, `Your first ${series === 1 ? "" : `${count(series)} `}series arrived${source}.`);
  }

  async function showSteps() {
    const names = await metricNames();
    isWaiting = !names.some((name) => !/^(engram_|process_|up$)/.test(name));
    fill(next, isWaiting ? howToSend() : await whereToStart());
  }

  return {
    element,
    show() {
      if (isShown) return;
      isShown = true;
      showSteps().catch(() => {}).finally(refresh);
    },
    hide() {
      isShown = false;
    },
  };
}
