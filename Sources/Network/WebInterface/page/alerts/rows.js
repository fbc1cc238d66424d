import { ago } from "../text/times.js";
import { prose } from "./prose.js";
import { urgency } from "./severity.js";

/**
 * A rule without alerts, or one alert of a rule.
 * @typedef {object} Row
 * @property {"broken" | "firing" | "pending" | "inactive" | "recording"} state
 * @property {string} name
 * @property {number} place The rule's 1-based position among rules of the same name.
 * @property {Record<string, string>} labels Without the name.
 * @property {string} labelText
 * @property {string} query
 * @property {any} rule As in Prometheus' API.
 * @property {{name: string, file?: string, rules: any[], interval?: number, deliveryError?: string,
 *   sourceTenants?: string[]}} group
 * @property {string} problem
 * @property {string} summary What its author says about an alert; empty for a rule without alerts.
 * @property {number} since When its condition became true, in seconds since 1970; 0 if it is not active.
 * @property {number} pendingSeconds How long the condition must be true before it fires: `for`.
 * @property {boolean} isKept Whether it fires only because of `keep_firing_for`.
 * @property {number | undefined} value
 * @property {string} text Everything that a filter looks at.
 * @property {Record<string, string>} annotations
 */

export const states = ["broken", "firing", "pending", "inactive", "recording"];

/**
 * Returns one row for each alert, sorted by state and then by severity. The alerts of a rule stay together.
 * @param {{name: string, rules: any[]}[]} groups The answer of Prometheus' API for rules.
 * @returns {Row[]}
 */
export function flattened(groups) {
  /** @type {Map<string, number>} */
  const places = new Map();
  const rows = groups.flatMap((group) =>
    group.rules.flatMap((rule) => {
      const place = (places.get(rule.name) ?? 0) + 1;
      places.set(rule.name, place);
      return rowsOf(rule, group, place);
    })
  );
  return rows.map((row) => ({ row, state: states.indexOf(row.state), rank: urgency(row.labels) }))
    .sort((a, b) => a.state - b.state || a.rank - b.rank).map(({ row }) => row);
}

/**
 * @param {any} rule
 * @param {Row["group"]} group
 * @param {number} place
 * @returns {Row[]}
 */
function rowsOf(rule, group, place) {
  const alerts = rule.alerts ?? [];
  const idle = rule.health === "err" ? "broken" : rule.type === "alerting" ? "inactive" : "recording";
  // A failing rule keeps its alerts, so it gets a row beside theirs.
  const own = alerts.length === 0 || idle === "broken" ? [{ labels: rule.labels ?? {}, state: idle }] : [];
  /** @param {[string, unknown]} label */
  const isOfRule = ([name]) => Number(Object.hasOwn(rule.labels ?? {}, name));
  return [...own, ...alerts].map(
    (
      /** @type {any} */ { labels: { alertname: _, ...labels }, state, activeAt, value, annotations, keepFiringSince },
    ) => {
      // Series labels come before the rule's labels, as they tell alerts apart.
      const labelText = Object.entries(labels).sort((a, b) => isOfRule(a) - isOfRule(b))
        .map(([name, value]) => `${name}=${value}`).join(", ");
      return {
        state,
        name: rule.name,
        place,
        labels,
        labelText,
        query: rule.query,
        rule,
        group,
        problem: activeAt ? "" : rule.lastError ?? "",
        summary: prose(annotations?.summary),
        since: activeAt ? Date.parse(activeAt) / 1000 : 0,
        pendingSeconds: rule.duration ?? 0,
        isKept: keepFiringSince !== undefined,
        value: value === undefined ? undefined : Number(value.replace("Inf", "Infinity")),
        annotations: annotations ?? rule.annotations ?? {},
        text: [rule.name, labelText, rule.query, group.name, rule.lastError, annotations?.summary].join(" ")
          .toLowerCase(),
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
 * Whether an objective has generated the rule; its group then has the name of the objective.
 * @param {Row} row
 */
export function isOfObjective({ group, query }) {
  const prefix = "engram:objective:";
  return group.rules[0].name.startsWith(prefix) && query.includes(prefix);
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
