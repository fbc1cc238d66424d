import { durationText, parseDuration } from "../text/times.js";
import { meaningful } from "./tokens.js";

/**
 * The windows of an expression, such as `5m` in `[5m]`, that are shorter than the step of its graph.
 *
 * An expression with a subquery has none, because that has a step of its own.
 * @param {string} query
 * @param {number} step Seconds.
 * @returns {{seconds: number, from: number, to: number}[]}
 */
export function shortWindows(query, step) {
  const words = meaningful(query);
  const windows = [];
  for (const [index, { text }] of words.entries()) {
    if (text !== "[") continue;
    if (words[index + 2]?.text !== "]") return [];
    const { text: window, from, to } = words[index + 1];
    windows.push({ seconds: parseDuration(window) ?? Infinity, from, to });
  }
  return windows.filter(({ seconds }) => seconds < step);
}

/**
 * The expression with windows that leave no time out.
 * @param {string} query
 * @param {number} step Seconds.
 */
export function widened(query, step) {
  return shortWindows(query, step)
    .reduceRight((text, { from, to }) => text.slice(0, from) + durationText(step) + text.slice(to), query);
}
