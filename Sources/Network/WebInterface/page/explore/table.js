import { data } from "../data/client.js";
import { fill, h } from "../frame/elements.js";
import { longTable } from "../frame/long-table.js";
import { save } from "../frame/save.js";
import { current, zone } from "../frame/settings.js";
import { seriesText } from "../promql/selector.js";
import { unitOf } from "../promql/unit.js";
import { csv } from "../text/csv.js";
import { count, measure } from "../text/numbers.js";
import { timeText } from "../text/times.js";

/**
 * @typedef {object} Row
 * @property {Record<string, string>} labels
 * @property {string} text The labels as a selector.
 * @property {string} value
 * @property {import("../promql/unit.js").Meaning} meaning That of its query.
 */

/** Columns of labels, before the labels are shown as text. */
const maximumColumns = 6;

/** The values of one moment. */
export function tableView() {
  /** @type {Row[]} */
  let rows = [];
  /** @type {string[]} */
  let columns = [];
  const filter = h("input", { type: "search", placeholder: "Filter", "aria-label": "Filter rows", input: show });
  const note = h("span.grey");
  const table = longTable({
    name: "Values",
    head: () => [
      ...columns.map((name) => h("th", { scope: "col" }, name)),
      columns.length === 0 && h("th", { scope: "col" }, "Series"),
      h("th.number", { scope: "col" }, "Value"),
    ],
    row: (/** @type {Row} */ row) =>
      h(
        "tr",
        {},
        columns.map((name) => h("td", {}, row.labels[name] ?? "")),
        columns.length === 0 && h("td", {}, h("code", {}, row.text)),
        h(
          "td.number",
          {},
          current().raw ? row.value : measure(Number(row.value.replace("Inf", "Infinity")), row.meaning),
        ),
      ),
  });
  const element = h(
    "section",
    { "aria-label": "Table" },
    h(
      "div.legend-tools",
      {},
      filter,
      note,
      h("button.plain", { type: "button", click: () => save("values.csv", asCSV(), "text/csv") }, "CSV"),
      h("button.plain", {
        type: "button",
        click: () =>
          save("values.json", JSON.stringify(rows.map(({ labels, value }) => ({ labels, value }))), "application/json"),
      }, "JSON"),
    ),
    table.element,
  );

  function asCSV() {
    const names = [...new Set(rows.flatMap(({ labels }) => Object.keys(labels)))];
    return csv([
      [...names, "value"],
      ...rows.map(({ labels, value }) => [...names.map((name) => labels[name] ?? ""), value]),
    ]);
  }

  function show() {
    const words = filter.value.toLowerCase().split(/\s+/).filter(Boolean);
    table.show(rows.filter(({ text }) => words.every((word) => text.toLowerCase().includes(word))));
  }

  return {
    element,
    /**
     * @param {string[]} queries
     * @param {number} time
     * @param {AbortSignal} signal
     */
    async load(queries, time, signal) {
      const answers = await Promise.all(
        queries.map((query) => data("query", { query, time, limit: 10_000 }, { method: "POST", signal })),
      );
      rows = answers.flatMap((answer, index) => rowsOf(answer, unitOf(queries[index])))
        .sort((a, b) => Number(b.value) - Number(a.value));
      const names = [...new Set(rows.flatMap(({ labels }) => Object.keys(labels)))];
      const differing = names.filter((name) => new Set(rows.map(({ labels }) => labels[name])).size > 1);
      const wanted = differing.length > 0 ? differing : names;
      columns = wanted.length <= maximumColumns ? wanted : [];
      fill(note, `${count(rows.length)} series at ${timeText(time, zone())}`);
      show();
    },
  };
}

/**
 * @param {{resultType: string, result: any}} answer
 * @param {Row["meaning"]} meaning
 * @returns {Row[]}
 */
function rowsOf({ resultType, result }, meaning) {
  if (resultType === "scalar" || resultType === "string") {
    return [{ labels: {}, text: resultType, value: result[1], meaning }];
  }
  return result.map((/** @type {any} */ { metric, value, values, histogram }) => ({
    labels: metric,
    meaning,
    text: seriesText(metric),
    value: value?.[1] ?? values?.at(-1)[1] ?? `${histogram?.[1]?.count ?? ""}`,
  }));
}
