import { h } from "./elements.js";

/**
 * A labelled checkbox.
 * @param {string} label
 * @param {boolean} checked
 * @param {(checked: boolean) => void} change
 */
export function toggle(label, checked, change) {
  const box = h("input", { type: "checkbox", checked, change: () => change(box.checked) });
  return h("label.toggle", {}, box, label);
}
