/** The number of line colours; further lines reuse them. */
export const lineColours = 8;

/** @type {HTMLElement | undefined} */
let probe;
/** Colours cached by theme and name, because reading one forces a style computation. */
/** @type {Record<string, string>} */
const known = {};

/**
 * A colour of the style sheet, in the theme that is shown.
 * @param {string} name Such as `--grey`.
 */
export function colour(name) {
  const key = `${document.documentElement.dataset.theme} ${matchMedia("(prefers-color-scheme: dark)").matches} ${name}`;
  if (known[key]) return known[key];
  probe ??= Object.assign(document.createElement("span"), { hidden: true });
  if (!probe.isConnected) document.body.append(probe);
  probe.style.color = `var(${name})`;
  return known[key] = getComputedStyle(probe).color;
}

/** The colours of all lines. */
export const linePalette = () => Array.from({ length: lineColours }, (_, index) => colour(`--line-${index + 1}`));
