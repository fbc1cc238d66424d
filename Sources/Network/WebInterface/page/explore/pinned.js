import { fill, h } from "../frame/elements.js";
import { seriesDetails } from "./details.js";

/** Pixels between the box and the pointer, or the edge of the window. */
const gap = 12;

/**
 * The labels of the line that somebody has clicked, at the pointer; they stay while new samples arrive.
 * @param {(edit: (query: string) => string) => void} change
 */
export function pinnedLabels(change) {
  const element = h("div.panel.pinned", { popover: "manual", role: "dialog", "aria-label": "Labels of the line" });
  const hide = () => element.matches(":popover-open") && element.hidePopover();
  // An automatic popover would be closed by the end of the click that opens it.
  addEventListener("pointerdown", ({ target }) => element.contains(/** @type {Node} */ (target)) || hide());
  addEventListener("keydown", ({ key }) => key === "Escape" && hide());
  return {
    element,
    hide,
    /**
     * @param {(Node | string)[]} title
     * @param {Record<string, string>} labels
     * @param {{x: number, y: number}} place In the window.
     */
    show(title, labels, { x, y }) {
      fill(
        element,
        h("p.reading", {}, title, h("button.plain", { type: "button", click: hide }, "Close")),
        seriesDetails(labels, change),
      );
      if (!element.matches(":popover-open")) element.showPopover();
      const { offsetWidth: width, offsetHeight: height } = element;
      const left = x + width + 2 * gap > innerWidth ? x - gap - width : x + gap;
      const top = Math.min(y + gap, innerHeight - gap - height);
      element.style.setProperty("--left", `${scrollX + Math.max(gap, left)}px`);
      element.style.setProperty("--top", `${scrollY + Math.max(gap, top)}px`);
    },
  };
}
