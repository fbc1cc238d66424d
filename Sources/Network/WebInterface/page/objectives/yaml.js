/**
 * A file with one objective.
 * @param {Record<string, string | false>} fields Those that are false are dropped.
 */
export function yamlOf(fields) {
  const lines = Object.entries(fields).flatMap(([key, value]) => value === false ? [] : `${key}: ${scalar(value)}`);
  return `objectives:\n  - ${lines.join("\n    ")}\n`;
}

/**
 * The value of the field `workload`. A name with a slash needs all three parts, even empty ones.
 * @param {import("../services/report.js").Party} party
 */
export const workloadPath = ({ cluster, namespace, name }) =>
  [cluster, namespace, name].slice(cluster || name.includes("/") ? 0 : namespace ? 1 : 2).join("/");

/** @param {string} text */
function scalar(text) {
  if (/^\w[\w./-]*$/.test(text) && !/^(null|true|false|yes|no|on|off)$/i.test(text)) return text;
  // A JSON string is valid YAML, except for characters that YAML forbids or reads as line breaks.
  const escaped = (/** @type {string} */ character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return JSON.stringify(text).replace(/[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g, escaped);
}
