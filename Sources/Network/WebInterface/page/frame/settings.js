/**
 * User preferences, stored in this browser.
 * @typedef {object} Settings
 * @property {string} zone The time zone; empty for the browser's.
 * @property {"system" | "light" | "dark"} theme
 * @property {boolean} raw Whether numbers are shown with all their digits.
 */

const key = "engram.settings";

/** @type {Settings} */
const settings = { zone: "", theme: "system", raw: false, ...read() };

/** @type {Set<() => void>} */
const listeners = new Set();

function read() {
  try {
    return JSON.parse(localStorage.getItem(key) ?? "{}");
  } catch {
    return {};
  }
}

/** @returns {Readonly<Settings>} */
export const current = () => settings;

export const browserZone = Intl.DateTimeFormat().resolvedOptions().timeZone;

/** The time zone in which times are shown. */
export const zone = () => settings.zone || browserZone;

/** @param {Partial<Settings>} change */
export function change(change) {
  Object.assign(settings, change);
  localStorage.setItem(key, JSON.stringify(settings));
  applyTheme();
  for (const listener of listeners) listener();
}

/** @param {() => void} listener Also called when the system changes its colours. */
export function onChange(listener) {
  listeners.add(listener);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", listener);
}

/** Colours follow from the colour scheme of the document. */
export function applyTheme() {
  document.documentElement.dataset.theme = settings.theme;
}
