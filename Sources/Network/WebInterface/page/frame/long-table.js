import { fill, h } from "./elements.js";

/** @typedef {import("./elements.js").Child} Child */

/** Rows above and below the visible ones. */
const margin = 10;

/**
 * A table of which only the rows in sight are in the document; all rows have the same height.
 * @template Item
 * @param {{head: () => (Child | Child[])[], row: (item: Item, index: number) => HTMLTableRowElement, height?: number | (() => number), name: string}} parts
 */
export function longTable({ head, row, height: wanted = 41, name }) {
  const rowHeight = () => typeof wanted === "number" ? wanted : wanted();
  const body = h("tbody");
  const header = h("thead");
  const element = h("table.long", { "aria-label": name }, header, body);
  /** @type {Item[]} */
  let items = [];
  let shown = "";

  /** @param {number} rows */
  const space = (rows) => {
    const columns = [...header.querySelectorAll("th")].filter((cell) => cell.offsetWidth > 0).length;
    const cell = h("td", { colSpan: columns });
    cell.style.height = `${rows * rowHeight()}px`;
    return h("tr.space", { "aria-hidden": "true" }, cell);
  };

  function paint() {
    if (!element.isConnected) return removeEventListener("scroll", paint);
    const height = rowHeight();
    const top = -body.getBoundingClientRect().top;
    const first = Math.max(0, Math.min(items.length, Math.floor(top / height)) - margin);
    const last = Math.min(items.length, Math.ceil((top + innerHeight) / height) + margin);
    const range = `${first} ${last} ${height}`;
    if (range === shown) return;
    shown = range;
    fill(
      body,
      first > 0 && space(first),
      items.slice(first, last).map((item, index) => row(item, first + index)),
      last < items.length && space(items.length - last),
    );
  }
  // Also called when the table comes into the document.
  new ResizeObserver(() => {
    addEventListener("scroll", paint, { passive: true });
    paint();
  }).observe(element);

  return {
    element,
    /** @param {Item[]} next */
    show(next) {
      items = next;
      element.setAttribute("aria-rowcount", String(items.length + 1));
      fill(header, h("tr", {}, ...head()));
      shown = "";
      paint();
    },
  };
}
