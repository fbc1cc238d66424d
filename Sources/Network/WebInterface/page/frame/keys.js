import { h } from "./elements.js";

const keys = [
  ["/", "go to the query, or to the filter"],
  ["Enter", "run the query"],
  ["Shift Enter", "new line in the query"],
  ["Tab", "take the completion"],
  ["Escape", "close the list, then cancel the query"],
  ["↑", "older queries, in an empty field"],
  ["← →", "read values, on the graph"],
  ["↑ ↓", "another line, on the graph"],
  ["+ −", "zoom, on the graph"],
  ["T", "the next exemplar, on the graph; Enter opens its trace"],
  ["?", "this list"],
];

/** Keys that work on every page. */
export function listenForKeys() {
  addEventListener("keydown", (event) => {
    const target = /** @type {HTMLElement} */ (event.target);
    if (event.ctrlKey || event.metaKey || event.altKey || target.closest("input, textarea, select, dialog")) return;
    if (event.key === "/") {
      event.preventDefault();
      /** @type {HTMLElement | null} */ (document.querySelector("main textarea, main input[type=search]"))?.focus();
    }
    if (event.key === "?") showKeys();
  });
}

function showKeys() {
  const dialog = h(
    "dialog.keys",
    { "aria-label": "Keys", close: () => dialog.remove() },
    h("h2", {}, "Keys"),
    h("dl", {}, keys.map(([key, meaning]) => h("div", {}, h("dt", {}, h("kbd", {}, key)), h("dd", {}, meaning)))),
    h("form", { method: "dialog" }, h("button", {}, "Close")),
  );
  document.body.append(dialog);
  dialog.showModal();
}
