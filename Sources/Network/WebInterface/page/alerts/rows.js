import { ago } from "../text/times.js";

/**
 * A rule without alerts, or one alert of a rule.
 * @typedef {object} Row
 * @property {"broken" | "firing" | "pending" | "quiet" | "recording"} state
 * @property {string} name
 * @property {string} labels
 * @property {string} query
 * @property {string} group
 * @property {string} problem
 * @property {string} summary What its author says about an alert; empty for a rule without alerts.
 * @property {number} since When its condition became true, in seconds since 1970; 0 if it is not active.
 * @property {number} pendingSeconds How long the condition must be true before it fires: `for`.
 * @property {boolean} isKept Whether it fires only because of `keep_firing_for`.
 * @property {number | undefined} value
 * @property {string} text Everything that a filter looks at.
 * @property {string} key Tells rows apart, also after an update.
 * @property {Record<string, string>} annotations
 * @property {number} evaluated When the rule ran last, in seconds since 1970; 0 if it did not.
 * @property {number} duration How long that took, in seconds.
 */

const order = ["broken", "firing", "pending", "quiet", "recording"];

/**
 * One row for each alert, what is broken first.
 * @param {{name: string, rules: any[]}[]} groups The answer of Prometheus' API for rules.
 * @returns {Row[]}
 */
export function flattened(groups) {
  const rows = groups.flatMap((group) => group.rules.flatMap((rule) => rowsOf(rule, group.name)));
  return rows.sort((a, b) => order.indexOf(a.state) - order.indexOf(b.state));
}

/**
 * @param {any} rule
 * @param {string} group
 * @returns {Row[]}
 */
function rowsOf(rule, group) {
  const alerts = rule.alerts ?? [];
  const quiet = rule.health === "err" ? "broken" : rule.type === "alerting" ? "quiet" : "recording";
  // The alerts of a rule that fails go on.
  const own = alerts.length === 0 || quiet === "broken" ? [{ labels: rule.labels ?? {}, state: quiet }] : [];
  /** @param {[string, unknown]} label */
  const isOfRule = ([name]) => Number(Object.hasOwn(rule.labels ?? {}, name));
  return [...own, ...alerts].map(
    (/** @type {any} */ { labels, state, activeAt, value, annotations, keepFiringSince }) => {
      const shown = Object.entries(labels).filter(([name]) => name !== "alertname")
        // Those that tell alerts apart come first.
        .sort((a, b) => isOfRule(a) - isOfRule(b))
        .map(([name, value]) => `${name}=${value}`).join(", ");
      return {
        state,
        name: rule.name,
        labels: shown,
        query: rule.query,
        group,
        problem: activeAt ? "" : rule.lastError ?? "",
        summary: annotations?.summary ?? "",
        since: activeAt ? Date.parse(activeAt) / 1000 : 0,
        pendingSeconds: rule.duration ?? 0,
        isKept: keepFiringSince !== undefined,
        value: value === undefined ? undefined : Number(value),
        key: [group, rule.name, rule.query, shown, state === "broken"].join("\n"),
        annotations: annotations ?? rule.annotations ?? {},
        evaluated: Math.max(0, Date.parse(rule.lastEvaluation) / 1000 || 0),
        duration: rule.evaluationTime ?? 0,
        text: [rule.name, shown, rule.query, group, rule.lastError, annotations?.summary].join(" ").toLowerCase(),
      };
    },
  );
}

/**
 * @param {Row} row
 * @param {string} wanted Words that all have to be there.
 */
export function matches({ text }, wanted) {
  return wanted.toLowerCase().split(/\s+/).every((word) => text.includes(word));
}

/**
 * How long an alert has fired, or when it will.
 * @param {Row} row
 * @param {number} now Seconds since 1970.
 * @returns {{short: string, long: string}} To follow the state; empty for a rule without alerts.
 */
export function timing({ state, since, pendingSeconds, isKept }, now) {
  if (since === 0) return { short: "", long: "" };
  const span = (/** @type {number} */ seconds) => ago(seconds).replace(" ago", "");
  const trueFor = isKept ? "no longer true" : now - since < 5 ? "just became true" : `true for ${span(now - since)}`;
  const left = since + pendingSeconds - now;
  if (state === "pending") {
    const short = left < 5 ? "fires soon" : `fires in ${span(left)}`;
    return { short, long: `${short}, ${trueFor}` };
  }
  const short = span(-left);
  return { short, long: `${short === "now" ? "now" : `for ${short}`}, ${trueFor}` };
}
