import { stepFor } from "../chart/scale.js";
import { exemplars } from "../data/exemplars.js";
import { instant } from "../data/instant.js";
import { queryRange } from "../data/query.js";
import { gridOf } from "../explore/state.js";
import { durationText } from "../text/times.js";
import { meshOf } from "./mesh.js";
import { lineKey, queriesOf, scopeOf, scopesOf } from "./queries.js";

/** @typedef {import("./sources/source.js").Source} Source */
/** @typedef {import("./sources/source.js").Labels} Labels */
/** @typedef {import("./queries.js").Scope} Scope */
/** @typedef {ReturnType<typeof readerOf>} Reader */

/** Seconds that rates look back at least, and that the numbers of a fixed range cover at most. */
export const shortestWindow = 300;
const longestWindow = 86_400;

/**
 * Reads the numbers and lines of one range. Numbers are of the last minutes of a range that ends now, and of all of a
 * fixed range up to a day.
 * @param {Source} source
 * @param {{start: number, end: number, isFixed: boolean}} span
 * @param {{signal: AbortSignal, warnings: Set<string>}} options
 */
export function readerOf(source, span, options) {
  const length = Math.min(longestWindow, Math.max(shortestWindow, Math.round(span.end - span.start)));
  const seconds = span.isFixed ? length : shortestWindow;
  const queries = queriesOf(source, durationText(seconds));
  const read = once((query) => instant(query, span.end, options));

  /**
   * The times of a graph, and queries whose windows leave no time out.
   * @param {number} width Pixels.
   */
  function graph(width) {
    const grid = gridOf(span, stepFor(span.end - span.start, width));
    return { grid, queries: queriesOf(source, durationText(Math.max(shortestWindow, grid.step))) };
  }

  /**
   * @param {string} query
   * @param {ReturnType<typeof gridOf>} grid
   */
  async function frame(query, grid) {
    const answer = await queryRange(query, grid, options.signal);
    // Infos are for the author of a query.
    for (const warning of answer.warnings) if (!warning.startsWith("PromQL info")) options.warnings.add(warning);
    return answer;
  }

  return {
    source,
    span,
    seconds,
    signal: options.signal,
    warn: (/** @type {string} */ text) => options.warnings.add(text),
    queries,
    read,
    exemplars: once((query) => exemplars(query, span, options.signal)),
    graph,
    frame,
    /**
     * @param {import("./sources/source.js").Party} [party] Whose page is shown.
     * @param {boolean} [isEarlier] Whether it is only for comparing, which needs no series that have ended.
     */
    async mesh(party, isEarlier) {
      const { labels, operationLabel } = source;
      const scope = party && operationLabel
        ? { ...scopeOf(source.select(party, "callee")), by: labels }
        : { matchers: [], by: labels.filter((label) => label !== operationLabel) };
      const wholeRange = queriesOf(source, durationText(length)).requests(scope);
      const [requests, failures, ended, connections, ...bytes] = await Promise.all([
        queries.requests(scope),
        `${queries.failures(scope)} > 0`,
        length > seconds && !isEarlier ? `${wholeRange} unless ${queries.requests(scope)}` : "",
        source.connections ? queries.rate(scope, source.connections) : "",
        ...source.bytes.map(({ metric }) => queries.rate(scope, metric)),
      ].map((query) => query ? read(query) : []));
      return meshOf(source, { requests, failures, ended, connections, bytes: bytes.flat() });
    },
    /**
     * A quantile of the durations for each set of labels; NaN where there is none.
     * @param {Labels[]} sets
     * @param {number} quantile
     */
    async durations(sets, quantile) {
      const { durations } = source;
      const found = await forSets(sets, async (scope) => {
        const readings = durations ? await read(queries.quantile(scope, durations, quantile)) : [];
        return readings.map(({ labels, value }) => [labels, value]);
      });
      return found.map((value) => value ?? NaN);
    },
    /**
     * A line for each set of labels that has one.
     * @param {Labels[]} sets
     * @param {(scope: Scope) => string} query
     * @param {ReturnType<typeof gridOf>} grid
     */
    lines(sets, query, grid) {
      return forSets(sets, async (scope) => {
        const { labels, values, count } = await frame(query(scope), grid);
        return labels.map((own, index) => [own, values.subarray(index * count, (index + 1) * count)]);
      });
    },
  };
}

/**
 * Lets the parts of a page share the answer to a query.
 * @template Answer
 * @param {(query: string) => Answer} ask
 */
function once(ask) {
  /** @type {Map<string, Answer>} */
  const answers = new Map();
  return (/** @type {string} */ query) => {
    const answer = answers.get(query) ?? ask(query);
    answers.set(query, answer);
    return answer;
  };
}

/**
 * Asks for many sets of labels with few queries.
 * @template Value
 * @param {Labels[]} sets
 * @param {(scope: Scope) => Promise<[Labels, Value][]>} load
 * @returns {Promise<(Value | undefined)[]>}
 */
async function forSets(sets, load) {
  /** @type {Map<string, Value>} */
  const found = new Map();
  await Promise.all(
    scopesOf(sets).map(async (scope) => {
      for (const [labels, value] of await load(scope)) found.set(lineKey(labels, scope.by), value);
    }),
  );
  return sets.map((labels) => found.get(lineKey(labels)));
}
