import { h } from "../frame/elements.js";
import { toggle } from "../frame/toggle.js";

/** @typedef {import("./state.js").State} State */

/**
 * The checkboxes for display options.
 * @param {(change: Partial<State>) => void} change
 */
export function switches(change) {
  const live = toggle("Live", false, (isLive) => change({ isLive }));
  const stacked = toggle("Stacked", false, (isStacked) => change({ isStacked, isLog: false }));
  const log = toggle("Logarithmic", false, (isLog) => change({ isLog, isStacked: false }));
  const quantiles = toggle("Quantiles", false, (hasQuantiles) => change({ hasQuantiles }));
  return {
    element: h("div.switches", {}, stacked, log, quantiles, live),
    /**
     * Shows the checkboxes that affect the view.
     * @param {State} state
     * @param {import("./state.js").View} view
     */
    update({ range, isLive, isStacked, isLog, hasQuantiles }, view) {
      set(live, isLive, range !== "");
      set(stacked, isStacked, view === "graph");
      set(quantiles, hasQuantiles, view === "heatmap");
      set(log, isLog, view === "graph");
    },
  };
}

/**
 * @param {HTMLLabelElement} label
 * @param {boolean} isChecked
 * @param {boolean} isShown
 */
function set(label, isChecked, isShown) {
  /** @type {HTMLInputElement} */ (label.control).checked = isChecked;
  label.hidden = !isShown;
}
