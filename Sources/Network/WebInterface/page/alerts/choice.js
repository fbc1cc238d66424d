/** @typedef {import("./rows.js").Row} Row */
/** @typedef {Record<string, string>} Labels */

/**
 * The rule or the alert that a URL selects.
 * @typedef {object} Choice
 * @property {Row} rule A row of the rule.
 * @property {Row[]} alerts The rows of its pending and firing alerts.
 * @property {Labels} [labels] The alert's labels without `alertname`; missing if the rule itself is selected.
 * @property {Row} [alert] Missing if the alert is not active.
 */

/**
 * @param {Row[]} rows
 * @param {URLSearchParams} parameters `rule` is its name and `n` its place among the rules of that name, or `expr` is its
 *   expression; `labels` are those of an alert, as JSON.
 * @returns {Choice | undefined}
 */
export function chosen(rows, parameters) {
  const labels = readLabels(parameters.get("labels"));
  const expression = parameters.get("expr")?.replace(/\s/g, "");
  const named = rows.filter(({ name, query, rule }) => {
    if (expression) return rule.type === "alerting" && query.replace(/\s/g, "") === expression;
    return name === parameters.get("rule");
  });
  const meant = parameters.has("n") ? named.filter(({ place }) => place === Number(parameters.get("n"))) : named;
  const alert = labels && meant.find((row) => row.since > 0 && isSame(row.labels, labels));
  /** @param {Row} row */
  const fits = ({ rule, place }) =>
    labels
      ? Object.entries(fixedLabels(rule)).every(([name, value]) => labels[name] === value)
      : expression || place === Number(parameters.get("n") ?? 1);
  const rule = alert ?? meant.find(fits) ?? named[0];
  return rule && { rule, labels, alert, alerts: named.filter((row) => row.rule === rule.rule && row.since > 0) };
}

/**
 * The parameters of the address of a rule.
 * @param {Row} row
 */
export function ruleParameters({ name, place }) {
  return { rule: name, n: place > 1 ? String(place) : "" };
}

/**
 * The labels of a rule that are not templates, and so are equal in all its alerts.
 * @param {{labels?: Labels}} rule
 */
export function fixedLabels({ labels = {} }) {
  const isFixed = (/** @type {string[]} */ [name, value]) => name !== "alertname" && value && !value.includes("{{");
  return Object.fromEntries(Object.entries(labels).filter(isFixed));
}

/**
 * @param {Labels} one
 * @param {Labels} other
 */
export function isSame(one, other) {
  const names = Object.keys(one);
  return names.length === Object.keys(other).length && names.every((name) => one[name] === other[name]);
}

/**
 * @param {string | null} text
 * @returns {Labels | undefined} Undefined unless the text is an object of strings.
 */
function readLabels(text) {
  try {
    const labels = JSON.parse(text ?? "");
    const isValid = text?.startsWith("{") && Object.values(labels).every((value) => typeof value === "string");
    return isValid ? labels : undefined;
  } catch {
    return undefined;
  }
}
