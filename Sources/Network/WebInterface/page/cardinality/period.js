/**
 * All numbers of the page count the series that have a sample in one period.
 * @typedef {object} Period
 * @property {string} key In the address.
 * @property {string} name Such as `in the last 24 hours`.
 * @property {number} seconds
 * @property {number} [end] The last moment of a day, in seconds since 1970; other periods end now.
 */

/** @type {Period[]} */
export const recentPeriods = [
  { key: "20m", seconds: 1200, name: "in the last 20 minutes" },
  { key: "1d", seconds: 86400, name: "in the last 24 hours" },
];

/**
 * A recent period, or a day such as `2026-12-25`; undefined if the key is neither.
 * @param {string} key
 * @returns {Period | undefined}
 */
export function periodOf(key) {
  const start = /^\d{4}-\d\d-\d\d$/.test(key) ? Date.parse(key) : NaN;
  if (Number.isNaN(start)) return recentPeriods.find((period) => period.key === key);
  return { key, seconds: 86400, name: `on ${key} (UTC)`, end: (start + 86_399_999) / 1000 };
}

/**
 * The first and the last moment of a period, as the API takes them.
 * @param {Period} period
 */
export const rangeOf = ({ seconds, end }) => ({ start: Math.ceil(end ?? Date.now() / 1000) - seconds, end });
