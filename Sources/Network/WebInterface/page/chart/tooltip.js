import { fill, h } from "../frame/elements.js";
import { current, zone } from "../frame/settings.js";
import { number } from "../text/numbers.js";
import { timeText } from "../text/times.js";
import { swatch } from "./swatch.js";

/**
 * A value that the tooltip shows, with its time and unit.
 * @typedef {object} Reading
 * @property {number} time
 * @property {number} value
 * @property {import("../text/numbers.js").Unit} unit
 * @property {boolean} isRate
 * @property {number} [colour]
 * @property {string} name
 * @property {Node} [link]
 */

/** The box beside the pointer. */
export function createTooltip() {
  const element = h("div.tooltip", { hidden: true, role: "status" });
  return {
    element,
    hide() {
      element.hidden = true;
    },
    /**
     * @param {Reading} reading
     * @param {{x: number, y: number, width: number}} place
     */
    show({ time, value, unit, isRate, colour, name, link }, { x, y, width }) {
      const text = current().raw ? String(value) : number(value, unit);
      fill(
        element,
        h("div.grey", {}, timeText(time, zone())),
        h("div", {}, h("strong", {}, text), isRate && h("span.grey", {}, " per second")),
        h("div.series", {}, colour !== undefined && swatch(colour), name),
        link,
      );
      element.hidden = false;
      const size = element.offsetWidth;
      const left = x + 18 + size > width ? x - 18 - size : x + 18;
      element.style.left = `${Math.max(0, left)}px`;
      element.style.top = `${Math.max(0, y + 12)}px`;
    },
  };
}
