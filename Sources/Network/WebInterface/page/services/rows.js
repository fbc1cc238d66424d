import { haveEnded, healthOf, isMostlyRefused, isSender, mainFailure, ownCalls, ownLabels, trafficOf } from "./mesh.js";
import { lineKey } from "./queries.js";
import { viewAddress } from "./state.js";
import { durationOf, placeOf, shareText, volumeText } from "./words.js";

/** @typedef {import("./reader.js").Reader} Reader */

/**
 * Some requests as a row of a table.
 * @typedef {object} Row
 * @property {string} name
 * @property {string} note Stands below the name.
 * @property {string} [address] Where the name leads.
 * @property {Record<string, string>} labels Those that its requests have.
 * @property {import("./mesh.js").Call[]} calls
 * @property {import("./mesh.js").Traffic} traffic
 * @property {boolean} [isSender]
 * @property {number} [hostShare] The share of failures among all requests to its host, if workloads get some too.
 * @property {number} [ceiling] The highest bound of its buckets, if its p99 is beyond that.
 * @property {number} [p50] Absent until it is read.
 * @property {number} [p99]
 */

/**
 * @typedef {object} Column
 * @property {string} id
 * @property {string} title
 * @property {(row: Row) => number} value By which it is sorted, the highest first.
 * @property {(row: Row, source: import("./sources/source.js").Source) => string} text
 * @property {(row: Row) => string} [mark] A class.
 */

/** @type {Column[]} */
export const columns = [
  {
    id: "requests",
    title: "Requests",
    value: ({ traffic }) => traffic.requests,
    text: ({ traffic }) => volumeText(traffic),
  },
  {
    id: "success",
    title: "Success",
    value: ({ traffic }) => traffic.failed,
    text: ({ traffic }) => shareText(1 - traffic.failed),
    mark: ({ traffic }) => healthOf(traffic),
  },
  {
    id: "refused",
    title: "Client errors",
    value: ({ traffic }) => traffic.clientErrors / traffic.requests,
    text: ({ traffic }) => shareText(traffic.clientErrors / traffic.requests),
    mark: ({ traffic }) => isMostlyRefused(traffic) ? "warning" : "",
  },
  .../** @type {const} */ (["p50", "p99"]).map((id) => ({
    id,
    title: id,
    value: (/** @type {Row} */ row) => row[id] ?? NaN,
    /** @type {Column["text"]} */
    text: (row, source) =>
      row[id] === undefined ? "" : (row[id] === row.ceiling ? "> " : "") + durationOf(row[id], source),
  })),
];

/**
 * Adds up the calls of a row, and names their most frequent failure in its note.
 * @param {Omit<Row, "traffic">} row
 * @returns {Row}
 */
export function rowOf(row) {
  const traffic = trafficOf(row.calls);
  const failure = healthOf(traffic) && mainFailure(row.calls)[0]?.response.code;
  const refusal = isMostlyRefused(traffic) && mainFailure(row.calls, (one) => one.clientErrors)[0].response.code;
  const note = [row.note, failure, refusal, haveEnded(row.calls) && "no more samples"];
  return { ...row, traffic, note: note.filter(Boolean).join(" · ") };
}

/**
 * The row by which a node is judged.
 * @param {import("./mesh.js").Node} node
 * @param {import("./sources/source.js").Source} source
 * @param {import("./state.js").State} state
 */
export function nodeRow(node, source, state) {
  return rowOf({
    name: node.name,
    note: [placeOf(node), isSender(node) && "what it sends"].filter(Boolean).join(" · "),
    address: viewAddress(state, { party: node }),
    labels: ownLabels(source, node),
    calls: ownCalls(node),
    isSender: isSender(node),
  });
}

/**
 * The share of failures by which a row is compared with others.
 * @param {Row} row
 */
export const weighed = ({ traffic, hostShare }) => ({ ...traffic, failed: hostShare ?? traffic.failed });

/**
 * Failing receivers come first, as senders only show the failures of others.
 * @param {Row} row
 */
function urgency(row) {
  const traffic = weighed(row);
  if (healthOf(traffic) === "failing") return (row.isSender ? 4 : 6) + traffic.failed;
  return isMostlyRefused(traffic) ? 2 : healthOf(row.traffic) ? 1 + traffic.failed : 0;
}

/**
 * Sorts by a column, or else the worst first and then the busiest.
 * @param {Row[]} rows
 * @param {string} id
 */
export function sorted(rows, id) {
  const column = columns.find((column) => column.id === id);
  const value = (/** @type {Row} */ row) => column && column.value(row) >= 0 ? column.value(row) : -1;
  return rows.toSorted((a, b) =>
    (id === "name" ? a.name.localeCompare(b.name) : value(b) - value(a)) || urgency(b) - urgency(a) ||
    b.traffic.requests - a.traffic.requests || a.name.localeCompare(b.name) || a.note.localeCompare(b.note)
  );
}

/**
 * Reads the quantiles of rows.
 * @param {Row[]} rows
 * @param {Reader} reader
 */
export async function addDurations(rows, reader) {
  const sets = rows.map(({ labels }) => labels);
  const [p50, p99] = await Promise.all([0.5, 0.99].map((quantile) => reader.durations(sets, quantile)));
  // Beyond the last bucket, a quantile is the highest bound; within one it is seldom a round number.
  const mayBeBound = p99.some((value) => Number(value.toPrecision(4)) === value);
  const highest = mayBeBound ? await reader.durations(sets, 1) : [];
  rows.forEach((row, index) => {
    const isBeyond = reader.source.durations?.classic && highest[index] === p99[index];
    Object.assign(row, { p50: p50[index], p99: p99[index], ceiling: isBeyond ? p99[index] : undefined });
  });
}

/**
 * Rows by their labels, which stay the same over time.
 * @param {Row[]} rows
 */
export const byLabels = (rows) => new Map(rows.map((row) => [lineKey(row.labels), row]));
