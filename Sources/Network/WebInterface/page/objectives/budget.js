import { h } from "../frame/elements.js";
import { addressOf } from "../frame/router.js";
import { durationOf, shareText } from "../services/words.js";
import { count, number } from "../text/numbers.js";
import { parseDuration, spokenDuration } from "../text/times.js";

/** @typedef {import("../frame/elements.js").Child} Child */

/**
 * @typedef {{start: number, end: number, month?: string, events?: number, bad?: number, uncertain?: number,
 *   left?: number | null, left_at_worst?: number | null, covered?: number}} Period
 */

/**
 * A row of the report that `docs/guides/objectives.md` describes. A row with an error has no numbers.
 * @typedef {Period & {namespace: string, name: string, description: string, target: number, period: string,
 *   time_zone: string, workload?: import("../services/report.js").Party, latency?: number, budget?: string,
 *   burn_rate?: number | null, warnings?: string[], error?: string, history?: [number, number | null][],
 *   incidents?: (Period & {used: number | null})[], incident_count?: number, periods?: Period[],
 *   earlier_warnings?: string[], kind?: string}} Budget
 */

/** A budget with less left than this is marked. */
const lowShare = 0.25;

/**
 * @param {Pick<Budget, "namespace" | "name" | "budget">} budget
 * @param {string} [month]
 */
export const budgetAddress = ({ namespace, name, budget }, month) =>
  addressOf("objectives", { namespace, name, budget, month });

/**
 * The budget left, as a range if uncertain events make a visible difference.
 * @param {Period} period
 */
export function leftText({ left, left_at_worst: worst }) {
  if (typeof left !== "number") return "unknown";
  const texts = [worst ?? left, left].map((share) =>
    share < -1e-9 ? `−${number(-share, "ratio", 3)}` : shareText(share)
  );
  return [...new Set(texts)].join(" to ");
}

/**
 * The class that colours a budget; red only if it is certainly overspent.
 * @param {Period} period
 */
export const leftClass = ({ left, left_at_worst: worst }) =>
  typeof left !== "number" ? "grey" : left < -1e-9 ? "red" : (worst ?? left) < lowShare ? "amber" : "";

/**
 * The budget left above a bar, whose uncertain part is pale.
 * @param {Period} period
 */
export function leftBar(period) {
  const parts = [period.left, period.left_at_worst].map((share) => {
    const part = h("i");
    part.style.width = `${100 * Math.max(0, Math.min(1, share ?? 0))}%`;
    return part;
  });
  const bar = typeof period.left === "number" && h("div.budget-bar", {}, parts);
  return h("div", { className: `budget-left ${leftClass(period)}` }, leftText(period), bar);
}

/** @param {Budget} budget */
export function targetText({ target, latency, period, time_zone: zone }) {
  const time = period === "month" ? `each month (${zone})` : `over ${spokenDuration(parseDuration(period) ?? 0)}`;
  return `${target} % ${latency ? `within ${durationOf(latency)} ` : ""}${time}`;
}

/** @param {Period} period */
export function eventsText({ events, bad = 0, uncertain }) {
  if (!events) return "–";
  // An error ratio gives fractions of events.
  const text = (/** @type {number} */ amount) => amount < 10 ? number(amount, "", 2) : count(amount);
  return `${text(bad)} of ${text(events)}${uncertain ? `, and ${text(uncertain)} uncertain` : ""}`;
}

/** @param {Budget} budget */
export const burnText = ({ burn_rate: rate }) => typeof rate === "number" ? `${number(rate, "", 3)}×` : "–";

/**
 * Why the numbers are missing or may be wrong.
 * @param {Pick<Budget, "error" | "warnings">} budget
 */
export const problems = ({ error, warnings = [] }) => [
  error && h("p.red", {}, error),
  ...warnings.map((text) => h("p.amber", {}, text)),
];

/**
 * A table whose rows become blocks on a narrow screen, where each cell names its column.
 * @param {string} name
 * @param {string[]} titles
 * @param {(Child | Child[])[][]} rows
 */
export function budgetTable(name, titles, rows) {
  const head = h("tr", {}, titles.map((title) => h("th", { scope: "col" }, title)));
  const body = rows.map((row) => h("tr", {}, row.map((cell, index) => h("td", { "data-title": titles[index] }, cell))));
  return h("table.budgets", { "aria-label": name }, h("thead", {}, head), h("tbody", {}, body));
}
