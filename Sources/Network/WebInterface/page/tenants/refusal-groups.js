import { ago, isoText } from "../text/times.js";
import { refusedMetric } from "./advice.js";

/** @typedef {import("./refusals.js").Refusal} Refusal */

/** This many metrics per reason get their own group; the rest share one, so that no reason hides another. */
const metricsOfReason = 3;

/**
 * Refusals by reason and metric; the order is that of their names, so that it stays while more is refused.
 * @param {Refusal[]} refusals The newest first, as they are in each group.
 * @returns {{key: string, title: string, members: Refusal[]}[]}
 */
export function refusalGroups(refusals) {
  const sorted = (/** @type {Map<string, Refusal[]>} */ groups) => [...groups].sort(([a], [b]) => a < b ? -1 : 1);
  return sorted(Map.groupBy(refusals, ({ reason }) => reason)).flatMap(([reason, all]) => {
    const metrics = sorted(Map.groupBy(all, ({ series = "" }) => refusedMetric(series)));
    const rest = metrics.length > metricsOfReason + 1 ? metrics.splice(metricsOfReason) : [];
    const groups = metrics.map(([title, members]) => ({ key: `${reason} ${title}`, title, members }));
    const members = rest.flatMap(([, members]) => members).sort((a, b) => b.lastTime - a.lastTime);
    return rest.length > 0 ? [...groups, { key: reason, title: `${rest.length} more metrics`, members }] : groups;
  });
}

/**
 * Shortens long label values with an ellipsis in the middle.
 * @param {string} text
 */
export const shortened = (text) => text.replace(/(?<==")([^"]{40})[^"]{40,}([^"]{20})(?="|$)/gu, "$1…$2");

/**
 * The message of a refusal, with a time for people in the place of milliseconds.
 * @param {Refusal} refusal
 * @param {string} zone
 */
export function readableMessage({ message, lastTime }, zone) {
  // Numbers of another length are in the wrong unit, which the message says.
  return message.replace(/(?<=timestamp )\d{13}\b/, (digits) => {
    const time = Number(digits) / 1000;
    // Round to minutes, so that 1:59:57 shows as two hours.
    const distance = ago(Math.round(Math.abs(time - lastTime) / 60) * 60);
    const side = distance === "now" ? "" : ` (${distance.replace("ago", time > lastTime ? "ahead" : "old")})`;
    return isoText(time, zone) + side;
  });
}
