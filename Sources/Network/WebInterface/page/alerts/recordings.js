import { selectors } from "../promql/selector.js";

/** @typedef {import("./rows.js").Row} Row */

/**
 * A metric that an expression reads.
 * @typedef {object} Source
 * @property {string} name
 * @property {Row} [recording] The rule that records it, a broken one first; missing for a metric that is sent.
 * @property {Source[]} sources What its rules read; empty if they stand elsewhere in the tree.
 * @property {boolean} isCut Whether its sources are left out for lack of room.
 */

/** The maximum number of recorded metrics that one tree expands. */
const mostRecordings = 30;

/**
 * The tree of recording rules behind an expression, down to the ingested metrics.
 * @param {string} expression
 * @param {Row[]} rows
 * @returns {Source[]}
 */
export function sourcesOf(expression, rows) {
  const recordings = Map.groupBy(rows.filter(({ rule }) => rule.type === "recording"), ({ name }) => name);
  const followed = new Set();
  /** @type {(queries: string[]) => Source[]} */
  const read = (queries) => {
    const names = new Set(queries.flatMap((query) => selectors(query).map(({ name }) => name)).filter(Boolean));
    return [...names].map((name) => {
      const rules = recordings.get(name) ?? [];
      const isNew = rules.length > 0 && !followed.has(name);
      const isCut = isNew && followed.size >= mostRecordings;
      if (!isNew || isCut) return { name, recording: rules[0], sources: [], isCut };
      followed.add(name);
      return { name, recording: rules[0], sources: read(rules.map(({ query }) => query)), isCut };
    });
  };
  return read([expression]);
}
