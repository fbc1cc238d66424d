import { ago, timeText } from "../text/times.js";

/**
 * When queries last asked for metrics.
 * @typedef {object} Uses
 * @property {number} since Metrics without a time were not used since then, in seconds since 1970.
 * @property {Map<string, number>} times By name, in seconds since 1970.
 */

/**
 * The last use of any of some metrics, such as `5 min ago` or `not since 01:39`.
 * @param {Uses | undefined} uses
 * @param {string[]} names
 * @param {number} now Seconds since 1970.
 * @param {string} zone
 */
export function lastUse(uses, names, now, zone) {
  if (!uses) return "";
  const time = Math.max(...names.map((name) => uses.times.get(name) ?? 0));
  if (time > 0) return ago(now - time);
  const [day, clock] = timeText(uses.since, zone).split(", ");
  const isToday = now - uses.since < 86400 && timeText(now, zone).startsWith(day);
  return `not since ${isToday ? clock.slice(0, 5) : day.slice(4)}`;
}
