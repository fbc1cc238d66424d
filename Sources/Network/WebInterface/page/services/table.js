import { fill, h } from "../frame/elements.js";
import { count } from "../text/numbers.js";
import { columns, sorted } from "./columns.js";
import { queriesOf } from "./queries.js";
import { keyOf } from "./report.js";
import { smallGraphs } from "./small-graphs.js";
import { queryAddress, viewAddress } from "./state.js";
import { strip } from "./strip.js";

/** @typedef {import("./report.js").Row} Row */
/** @typedef {import("./report.js").View} View */
/** @typedef {import("./report.js").Report} Report */

/** Rows that are shown at first, and that each *Show more* adds. */
const pageSize = 25;

/**
 * Requests, success rate and durations of rows, with small graphs and earlier numbers.
 * @param {string} title Of the first column.
 * @param {import("./report.js").TableName} name The rows of the report.
 * @param {(sort: string) => void} [sort] If given, the column headers are sort buttons.
 */
export function trafficTable(title, name, sort) {
  const [head, body] = [h("thead"), h("tbody")];
  const more = h("button", { type: "button", click: showMore });
  const element = h("div", {}, h("table.traffic", { "aria-label": title }, head, body), h("p", {}, more));
  // The other tables show only a part of the requests that a budget counts.
  const hasBudgets = name === "rows";
  let limit = pageSize;
  /** What was read last stays until the new answer is there, so that nothing flickers. */
  /** @type {{scope: string, report?: Report, rows?: Map<string, Row>}} */
  let earlier = { scope: "" };
  /** @type {{view: View, rows: Row[], columns: typeof columns} | undefined} */
  let shown;

  const order = () => sort ? shown?.view.state.sort ?? "" : "";
  const visible = () => sorted(shown?.rows ?? [], order()).slice(0, limit);

  function showMore() {
    limit += pageSize;
    paint();
  }

  function paint() {
    if (!shown) return;
    const { view, rows, columns } = shown;
    const focused = [...element.querySelectorAll("a, th button")].find((one) => one === document.activeElement);
    const heads = [{ id: "name", title }, ...columns].map(({ id, title }) => {
      const click = () => sort?.(order() === id ? "" : id);
      const direction = order() === id && (id === "name" ? "ascending" : "descending");
      const label = sort ? h("button.plain", { type: "button", "data-key": id }, title) : title;
      return h("th", { scope: "col", className: id, "aria-sort": direction, click }, label);
    });
    fill(head, h("tr", {}, heads));
    fill(body, visible().map((row) => rowElement(row, view)));
    more.hidden = rows.length <= limit;
    fill(more, `Show more (${count(rows.length - limit)} left)`);
    const again = (/** @type {Element} */ one) => one.getAttribute("data-key") === focused?.getAttribute("data-key");
    if (focused) {
      /** @type {HTMLElement[]} */ ([...element.querySelectorAll("[data-key]")]).find(again)?.focus({
        preventScroll: true,
      });
    }
  }

  /**
   * @param {Row} row
   * @param {View} view
   */
  function rowElement(row, view) {
    const [{ state, report }, key] = [view, JSON.stringify(row.labels)];
    const [past, graphs, queries] = [earlier.rows?.get(key), smallGraphs(row), queriesOf(row, report)];
    const { party } = row;
    const leadsOn = party && party.type !== "unknown" && keyOf(party) !== (state.party && keyOf(state.party));
    const name = leadsOn ? h("a", { href: viewAddress(state, { party }), "data-key": key }, row.name) : row.name;
    const cells = shown?.columns.map(({ id, text, mark, query }) => {
      const value = text(row, report);
      const href = query && /\d/.test(value) && queryAddress(state, [query(queries, row)]);
      const link = href ? h("a", { href, title: "Open as a query", "data-key": key + id }, value) : value;
      const before = past && earlier.report && text(past, earlier.report);
      const numbers = h("div", {}, link, before && before !== "–" && h("small", {}, `was ${before}`));
      return h("td", { className: `${id} ${mark?.(row) ?? ""}` }, h("div", {}, numbers, graphs[id]));
    });
    const budgets = hasBudgets && party?.type === "workload" && view.budgetLinks(party);
    return h(
      "tr",
      {},
      h(
        "th.name",
        { scope: "row" },
        h("div", { title: row.name }, name),
        h("small", {}, row.note),
        strip(row, view),
        budgets,
      ),
      cells,
    );
  }

  return {
    element,
    /**
     * @param {View} view
     * @param {Row[]} [rows] Some of the report's.
     * @param {typeof columns} [own] In place of the usual columns.
     */
    show(view, rows = view.report[name], own = columns) {
      const scope = JSON.stringify([view.state.time, view.report.kind, view.state.party]);
      if (scope !== earlier.scope) [earlier, limit] = [{ scope }, pageSize];
      const current = shown = { view, rows, columns: own };
      element.hidden = rows.length === 0;
      paint();
      if (element.hidden) return;
      view.awaits(
        view.earlier().then((report) => {
          if (shown !== current || report === earlier.report) return;
          earlier = { scope, report, rows: new Map(report?.[name].map((row) => [JSON.stringify(row.labels), row])) };
          paint();
        }),
      );
    },
  };
}
