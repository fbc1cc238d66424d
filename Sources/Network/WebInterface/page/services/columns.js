import { perSecond } from "./report.js";
import { durationOf, shareText, volumeText } from "./words.js";

/** @typedef {import("./report.js").Row} Row */

/**
 * @typedef {object} Column
 * @property {string} id
 * @property {string} title
 * @property {(row: Row) => number | null} value By which it is sorted, the highest first.
 * @property {(row: Row, report: import("./report.js").Report) => string} text
 * @property {(row: Row) => string} [mark] A class.
 * @property {(queries: ReturnType<typeof import("./queries.js").queriesOf>, row: Row) => string} [query]
 */

/** @type {Column[]} */
export const columns = [
  {
    id: "requests",
    title: "Requests",
    value: ({ requests }) => requests,
    text: (row, report) => volumeText(perSecond(row, report)),
    query: ({ requests, sum }, row) => row.requests > 0 ? requests : sum(row.bytes > 0 ? "tcp_bytes" : "connections"),
  },
  {
    id: "success",
    title: "Success",
    value: ({ failed }) => failed,
    text: ({ failed }) => shareText(1 - (failed ?? NaN)),
    mark: ({ health, incident_kinds: kinds }) => health === "failing" || kinds.length === 0 ? health : "",
    query: ({ failed }) => `1 - ${failed}`,
  },
  {
    id: "refused",
    title: "Client errors",
    value: (row) => row.client_errors / row.requests,
    text: (row) => shareText(row.client_errors / row.requests),
    mark: (row) => row.incident_kinds.includes("client_errors") ? "warning" : "",
  },
  {
    id: "p50",
    title: "p50",
    value: ({ p50 }) => p50,
    text: (row) => (row.is_beyond_buckets && row.p50 === row.p99 ? "> " : "") + durationOf(row.p50),
    query: ({ quantile }) => quantile(0.5),
  },
  {
    id: "p99",
    title: "p99",
    value: ({ p99, mean }) => p99 ?? mean,
    text: (row) => (row.mean ? "mean " : row.is_beyond_buckets ? "> " : "") + durationOf(row.p99 ?? row.mean),
    mark: (row) => row.incident_kinds.includes("slow") ? "slow" : "",
    query: ({ quantile, mean }, row) => row.mean ? mean : quantile(0.99),
  },
];

/**
 * Sorts by a column; otherwise the order is the server's, with the worst first.
 * @param {Row[]} rows
 * @param {string} id
 */
export function sorted(rows, id) {
  const value = (/** @type {Row} */ row) => columns.find((column) => column.id === id)?.value(row) || 0;
  return rows.toSorted((a, b) => id === "name" ? a.name.localeCompare(b.name) : value(b) - value(a));
}
