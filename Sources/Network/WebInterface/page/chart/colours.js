/** Colours for lines; further lines begin again. */
export const lineColours = 8;

/** @type {HTMLElement | undefined} */
let probe;

/**
 * A colour of the style sheet, in the theme that is shown.
 * @param {string} name Such as `--grey`.
 */
export function colour(name) {
  probe ??= Object.assign(document.createElement("span"), { hidden: true });
  if (!probe.isConnected) document.body.append(probe);
  probe.style.color = `var(${name})`;
  return getComputedStyle(probe).color;
}

/** The colours of all lines. */
export const linePalette = () => Array.from({ length: lineColours }, (_, index) => colour(`--line-${index + 1}`));
