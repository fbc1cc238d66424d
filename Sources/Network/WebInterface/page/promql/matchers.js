/** @typedef {{name: string, operator: string, value: string}} Matcher */

/**
 * A matcher for exactly these values of a label.
 * @param {string} name
 * @param {string[]} values
 * @returns {Matcher}
 */
export function anyOf(name, values) {
  if (values.length === 1) return { name, operator: "=", value: values[0] };
  return { name, operator: "=~", value: values.map((value) => value.replace(/[\\.+*?()|[\]{}^$]/g, "\\$&")).join("|") };
}

/**
 * Matchers for the series that have these labels.
 * @param {Record<string, string>} labels
 */
export const matchersOf = (labels) => Object.entries(labels).map(([name, value]) => anyOf(name, [value]));
