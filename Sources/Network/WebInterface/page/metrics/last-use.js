import { ago } from "../text/times.js";

/**
 * When queries last asked for metrics.
 * @typedef {object} Uses
 * @property {number} since Metrics without a time were not used since then, in seconds since 1970.
 * @property {Map<string, number>} times By name, in seconds since 1970.
 */

/**
 * The last use of any of some metrics, such as `5 min ago` or `none in 3 h`.
 * @param {Uses | undefined} uses
 * @param {string[]} names
 * @param {number} now Seconds since 1970.
 */
export function lastUse(uses, names, now) {
  if (!uses) return "";
  const time = Math.max(...names.map((name) => uses.times.get(name) ?? 0));
  if (time > 0) return ago(now - time);
  const counted = ago(now - uses.since);
  return counted === "now" ? "none yet" : `none in ${counted.replace(" ago", "")}`;
}
