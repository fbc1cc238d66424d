import { changesPanel } from "../changes/panel.js";
import { h } from "../frame/elements.js";

/**
 * *What changed?* for a fixed range: its button, or its answer.
 * @param {(isOpen: boolean) => void} change Writes it into the address.
 */
export function changesView(change) {
  const panel = changesPanel(() => toggle(false));
  const open = h("button.plain", { type: "button", hidden: true, click: () => toggle(true) }, "What changed?");
  /** @type {HTMLElement | undefined} The button that takes the focus from the one that was pressed. */
  let successor;

  /** @param {boolean} isOpen */
  function toggle(isOpen) {
    successor = isOpen ? panel.closeButton : open;
    change(isOpen);
  }

  return {
    element: h("div", {}, open, panel.element),
    hide: panel.hide,
    /**
     * @param {import("./state.js").State} state
     * @param {string} query
     */
    update({ range, start, end, hasChanges }, query) {
      open.hidden = range !== "" || hasChanges;
      const isNew = hasChanges && panel.element.hidden;
      if (hasChanges) panel.show({ query, start, end });
      else panel.hide();
      if (isNew) panel.element.scrollIntoView({ block: "nearest" });
      successor?.focus();
      successor = undefined;
    },
  };
}
