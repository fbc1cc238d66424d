import { fill, h } from "../frame/elements.js";
import { count } from "../text/numbers.js";
import { lineKey, scopeOf } from "./queries.js";
import { addDurations, byLabels, columns, sorted } from "./rows.js";
import { smallGraphs } from "./small-graphs.js";
import { queryAddress } from "./state.js";

/** @typedef {import("./rows.js").Row} Row */

/**
 * Everything that a view is drawn from.
 * @typedef {object} View
 * @property {import("./state.js").State} state
 * @property {import("./reader.js").Reader} reader
 * @property {import("./mesh.js").Mesh} mesh
 * @property {(work: Promise<unknown>) => void} awaits Counts the view as loading meanwhile, and shows an error.
 * @property {() => Promise<Pick<View, "reader" | "mesh"> | undefined>} earlier The same at the time to compare with.
 */

/** Rows that are shown at first, and that each *Show more* adds. */
const pageSize = 25;

/**
 * Requests, success rate and durations of rows, with small graphs and earlier numbers.
 * @param {string} title Of the first column.
 * @param {(sort: string) => void} [sort] Makes the heads buttons.
 */
export function trafficTable(title, sort) {
  const [head, body] = [h("thead"), h("tbody")];
  const more = h("button", { type: "button", click: showMore });
  const element = h("div", {}, h("table.traffic", { "aria-label": title }, head, body), h("p", {}, more));
  let limit = pageSize;
  /** What was read last stays until the new answer is there, so that nothing flickers. */
  let known = { scope: "", rows: byLabels([]), earlier: byLabels([]), graphs: new Map() };
  /** @type {{view: View, rowsOf: (view: Pick<View, "reader" | "mesh">) => Row[], rows: Row[]} | undefined} */
  let shown;

  const order = () => sort ? shown?.view.state.sort ?? "" : "";
  const visible = () => sorted(shown?.rows ?? [], order()).slice(0, limit);

  function showMore() {
    limit += pageSize;
    load();
  }

  function paint() {
    if (!shown) return;
    const { view, rows } = shown;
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
  function rowElement(row, { state, reader }) {
    const key = lineKey(row.labels);
    const [earlier, graphs] = [known.earlier.get(key), known.graphs.get(key)];
    const { source, queries } = reader;
    const scope = scopeOf(row.labels);
    /** @param {number} quantile */
    const duration = (quantile) => source.durations ? [queries.quantile(scope, source.durations, quantile)] : [];
    const isTCP = row.traffic.requests === 0 && row.traffic.bytes + row.traffic.connections > 0;
    /** @type {Record<string, string[]>} */
    const opens = isTCP ? { requests: source.bytes.map(({ metric }) => queries.rate(scope, metric)) } : {
      requests: [queries.requests(scope)],
      success: [queries.successShare(scope)],
      p50: duration(0.5),
      p99: duration(0.99),
    };
    const name = row.address ? h("a", { href: row.address, "data-key": key }, row.name) : row.name;
    const cells = columns.map(({ id, text, mark }) => {
      const value = text(row, source);
      const href = opens[id]?.length > 0 && /\d/.test(value) && queryAddress(state, opens[id]);
      const link = href ? h("a", { href, title: "Open as a query", "data-key": key + id }, value) : value;
      const before = earlier && text(earlier, source);
      const numbers = h("div", {}, link, before && h("small", {}, h("span.unseen", {}, "earlier "), before));
      return h("td", { className: `${id} ${mark?.(row) ?? ""}` }, h("div", {}, numbers, graphs?.[id]));
    });
    return h("tr", {}, h("th.name", { scope: "row" }, name, h("small", {}, row.note)), cells);
  }

  /** Paints what is known, and again with each answer. */
  function load() {
    if (!shown) return;
    const own = shown = { ...shown };
    const { view, rowsOf } = own;
    /** @param {() => void} [keep] */
    const repaint = (keep) => {
      if (shown !== own) return;
      keep?.();
      paint();
    };
    paint();
    const isByDuration = /^p\d/.test(order());
    const durations = addDurations(isByDuration ? own.rows : visible(), view.reader)
      .then(() => repaint(() => known.rows = byLabels(own.rows)));
    const rows = isByDuration ? durations.then(visible) : Promise.resolve(visible());
    view.awaits(durations);
    view.awaits(rows.then(async (rows) => {
      const graphs = await smallGraphs(view.reader, rows.map(({ labels }) => labels));
      repaint(() => known.graphs = new Map(graphs.map((one, index) => [lineKey(rows[index].labels), one])));
    }));
    view.awaits(rows.then(async (rows) => {
      const past = rows.length > 0 ? await view.earlier() : undefined;
      const wanted = byLabels(rows);
      const earlier = past ? rowsOf(past).filter(({ labels }) => wanted.has(lineKey(labels))) : [];
      if (past) await addDurations(earlier, past.reader);
      repaint(() => known.earlier = byLabels(earlier));
    }));
  }

  return {
    element,
    /**
     * @param {View} view
     * @param {(view: Pick<View, "reader" | "mesh">) => Row[]} rowsOf Also called for the earlier time.
     * @returns {Row[]}
     */
    show(view, rowsOf) {
      const scope = JSON.stringify([view.state.time, view.reader.source.id, view.state.party]);
      if (scope !== known.scope) {
        known = { scope, rows: new Map(), earlier: new Map(), graphs: new Map() };
        limit = pageSize;
      }
      const rows = rowsOf(view).map((row) => {
        const { p50, p99, ceiling } = known.rows.get(lineKey(row.labels)) ?? {};
        return { ...row, p50, p99, ceiling };
      });
      shown = { view, rowsOf, rows };
      element.hidden = rows.length === 0;
      load();
      return rows;
    },
  };
}
