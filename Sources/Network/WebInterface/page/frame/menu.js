import { h } from "./elements.js";

let last = 0;

/**
 * A button that opens a panel below it; Escape and a click elsewhere close it.
 * @param {string} label
 * @param {() => (Node | null | false)[]} content Made anew each time it opens.
 */
export function menu(label, content) {
  const id = `panel-${++last}`;
  const panel = h("div.panel", { id, popover: "auto" });
  const button = h("button.menu", { type: "button", "aria-haspopup": "dialog", "aria-expanded": "false" }, label);
  button.addEventListener("click", () => panel.togglePopover());
  panel.addEventListener("toggle", (event) => {
    const isOpen = /** @type {ToggleEvent} */ (event).newState === "open";
    button.setAttribute("aria-expanded", String(isOpen));
    if (!isOpen) return;
    panel.replaceChildren(.../** @type {Node[]} */ (content().filter(Boolean)));
    const place = button.getBoundingClientRect();
    const right = Math.max(8, document.documentElement.clientWidth - place.right);
    panel.style.top = `${place.bottom + scrollY + 8}px`;
    if (place.left > innerWidth / 2) panel.style.right = `${right}px`;
    else panel.style.left = `${Math.max(8, place.left)}px`;
    /** @type {HTMLElement | null} */ (panel.querySelector("input, button, select, a"))?.focus();
  });
  return {
    element: h("span.menu-host", {}, button, panel),
    /** @param {string} text */
    set label(text) {
      button.textContent = text;
    },
    close() {
      panel.hidePopover();
    },
  };
}
