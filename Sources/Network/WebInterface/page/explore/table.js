import { api, ask } from "../data/client.js";
import { fill, h } from "../frame/elements.js";
import { save } from "../frame/save.js";
import { current, zone } from "../frame/settings.js";
import { toggle } from "../frame/toggle.js";
import { unitOf } from "../promql/unit.js";
import { csv } from "../text/csv.js";
import { count, measure } from "../text/numbers.js";
import { isoText, timeText } from "../text/times.js";
import { labelLayout, rowsOf, sortedRows } from "./table-rows.js";

/** @typedef {import("./table-rows.js").Row} Row */

/**
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: Row) => string | number} key What it is sorted by.
 * @property {(row: Row) => string | (HTMLElement | string)[]} [cell] Defaults to `key`.
 * @property {boolean} [isNumber]
 */

/** The maximum numbers of requested series, kept rows, and rows per page. */
const maximum = { series: 10_000, rows: 100_000, page: 100 };

/** If more than this number of labels differ, the table at first shows only the labels that tell its rows apart. */
const fewLabels = 6;

/** Pixels that a column of a label needs; the labels without one share the last column. */
const columnWidth = 190;

/** The values of one moment, or the raw samples before it. */
export function tableView() {
  /** @type {Row[]} */
  let rows = [];
  /** @type {Column[]} */
  let columns = [];
  let order = { title: "", isDescending: false };
  let first = 0;
  let layout = labelLayout([]);
  /** @type {string[]} */
  let queries = [];
  let hasAllLabels = false;
  const allLabels = toggle("All labels", false, (isChecked) => {
    hasAllLabels = isChecked;
    layOut();
  });
  const filter = h("input", {
    type: "search",
    placeholder: "Filter",
    "aria-label": "Filter rows",
    input: () => show(0),
  });
  const note = h("span.grey");
  const shared = h("p.pairs.grey");
  const [head, body] = [h("tr"), h("tbody")];
  const position = h("span.grey", { role: "status" });
  const previous = h("button.plain", { type: "button", click: () => turn(-1) }, "Previous");
  const next = h("button.plain", { type: "button", click: () => turn(1) }, "Next");
  const element = h(
    "section",
    { "aria-label": "Table" },
    h(
      "div.legend-tools",
      {},
      filter,
      note,
      allLabels,
      h("button.plain", { type: "button", click: () => save("values.csv", asCSV(), "text/csv") }, "CSV"),
      h("button.plain", { type: "button", click: () => save("values.json", asJSON(), "application/json") }, "JSON"),
    ),
    shared,
    h("table.values", { "aria-label": "Values" }, h("thead", {}, head), body),
    h("p.tools", {}, position, previous, next),
  );

  /** @param {number} pages */
  function turn(pages) {
    show(first + pages * maximum.page);
    element.scrollIntoView();
  }

  function asCSV() {
    const names = [...new Set(rows.flatMap(({ labels }) => Object.keys(labels)))];
    const hasTime = rows.some(({ time }) => time !== undefined);
    return csv([
      [...names, ...hasTime ? ["time"] : [], "value"],
      ...rows.map(({ labels, time, value }) => {
        return [...names.map((name) => labels[name] ?? ""), ...hasTime ? [time ?? ""] : [], value];
      }),
    ]);
  }

  const asJSON = () => JSON.stringify(rows.map(({ labels, time, value }) => ({ labels, time, value })));

  /** @param {Column} column */
  function heading({ title, isNumber = false }) {
    const click = () => {
      order = { title, isDescending: order.title === title ? !order.isDescending : isNumber };
      show(0);
    };
    const button = h("button.sort", { type: "button", click }, title);
    return h("th", { scope: "col", className: isNumber ? "number" : "" }, button);
  }

  function layOut() {
    const { differing, needed } = layout;
    allLabels.hidden = differing.length <= fewLabels || needed.length === differing.length;
    const isRaw = rows.some(({ time }) => time !== undefined);
    columns = columnsOf(hasAllLabels || allLabels.hidden ? differing : needed, queries, isRaw);
    // A new heading would lose the focus at each refresh.
    if (head.textContent !== columns.map(({ title }) => title).join("")) fill(head, columns.map(heading));
    show(first);
  }

  /** @param {number} from The first row that is shown. */
  function show(from) {
    const words = filter.value.toLowerCase().split(/\s+/).filter(Boolean);
    const matching = rows.filter(({ text }) => words.every((word) => text.toLowerCase().includes(word)));
    const sorted = columns.findLastIndex(({ title }) => title === order.title);
    const found = sorted < 0 ? matching : sortedRows(matching, columns[sorted].key, order.isDescending);
    [...head.children].forEach((cell, index) => {
      cell.ariaSort = index !== sorted ? null : order.isDescending ? "descending" : "ascending";
    });
    first = from < found.length ? from : 0;
    const page = found.slice(first, first + maximum.page);
    fill(
      body,
      page.map((row) =>
        h("tr", {}, columns.map(({ key, cell = key, isNumber }) => h(isNumber ? "td.number" : "td", {}, cell(row))))
      ),
    );
    position.textContent = found.length > page.length
      ? `Rows ${count(first + 1)} to ${count(first + page.length)} of ${count(found.length)}`
      : "";
    previous.hidden = first === 0;
    next.hidden = first + page.length >= found.length;
  }

  return {
    element,
    /**
     * @param {string[]} wanted The queries.
     * @param {number} time
     * @param {AbortSignal} signal
     * @returns {Promise<{isEmpty: boolean, warnings: string[]}>}
     */
    async load(wanted, time, signal) {
      const answers = await Promise.all(
        wanted.map((query) => ask(api + "query", { query, time, limit: maximum.series }, { method: "POST", signal })),
      );
      const warnings = answers.flatMap(({ warnings = [], infos = [] }) => [...warnings, ...infos]);
      rows = answers.flatMap((answer, query) => rowsOf(answer.data, query));
      const all = rows.length;
      rows = rows.slice(0, maximum.rows);
      if (all > rows.length) warnings.push(`The table has only the first ${count(rows.length)} of ${count(all)} rows.`);
      const series = [...new Set(rows.map(({ labels }) => labels))];
      layout = labelLayout(series);
      const isRaw = rows.some(({ time }) => time !== undefined);
      if (wanted.join("\n") !== queries.join("\n")) {
        order = { title: isRaw ? "" : "Value", isDescending: true };
        first = 0;
      }
      queries = wanted;
      const samples = rows.length === 1 ? "1 sample" : `${count(rows.length)} samples`;
      const amount = `${count(series.length)} series`;
      fill(note, `${isRaw ? `${samples} of ${amount} up to` : `${amount} at`} ${timeText(time, zone())}`);
      fill(shared, pairs(series[0], layout.shared));
      layOut();
      return { isEmpty: rows.length === 0, warnings };
    },
  };
}

/**
 * @param {Record<string, string>} labels
 * @param {string[]} names
 */
function pairs(labels, names) {
  return names.filter((name) => labels[name]).map((name) =>
    h("span.pair", {}, name !== "__name__" && h("span.grey", {}, `${name}: `), labels[name], " ")
  );
}

/**
 * @param {string[]} names The labels in which the series differ.
 * @param {string[]} queries
 * @param {boolean} isRaw
 * @returns {Column[]}
 */
function columnsOf(names, queries, isRaw) {
  const room = Math.max(1, Math.floor(Math.min(innerWidth, 1280) / columnWidth) - 1 - Number(isRaw));
  const own = names.length <= room ? names : names.slice(0, Math.max(0, room - 2));
  const others = names.slice(own.length);
  const meanings = queries.map(unitOf);
  /** @type {Column[]} */
  const columns = own.map((name) => ({ title: name, key: ({ labels }) => labels[name] ?? "" }));
  if (queries.length > 1) columns.unshift({ title: "Query", key: ({ query }) => queries[query] });
  if (others.length > 0) {
    columns.push({
      title: own.length > 0 ? "Other labels" : "Labels",
      key: ({ labels }) => others.map((name) => labels[name]).join(" "),
      cell: ({ labels }) => pairs(labels, others),
    });
  }
  if (isRaw) columns.push({ title: "Time", key: ({ time }) => time ?? NaN, cell: sampleTime });
  columns.push({
    title: "Value",
    isNumber: true,
    key: ({ number }) => number,
    // Rounded samples of a counter would look alike.
    cell: ({ query, value, number, time }) =>
      current().raw || time !== undefined || Number.isNaN(number) ? value : measure(number, meanings[query]),
  });
  return columns;
}

/** @param {Row} row */
function sampleTime({ time }) {
  if (time === undefined) return "";
  const [date, clock] = isoText(time, zone()).split(" ");
  return [h("span.whole", {}, date), " ", h("span.whole", {}, clock + time.toFixed(3).slice(-4))];
}
