import { durationText, parseDuration } from "../text/times.js";
import { selectors } from "./selector.js";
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
 * Widens the windows that are shorter than the step to the step.
 * @param {string} query
 * @param {number} step Seconds.
 */
export function widened(query, step) {
  return shortWindows(query, step)
    .reduceRight((text, { from, to }) => text.slice(0, from) + durationText(step) + text.slice(to), query);
}

/**
 * The selectors whose window must hold two samples, such as that of `rate`.
 * @param {string} query
 * @returns {{selector: string, call: string, seconds: number}[]}
 */
export function rateWindows(query) {
  return selectors(query).flatMap(({ from, to }) => {
    const call = query.slice(0, from).match(/\b(i?rate|increase|i?delta|deriv|predict_linear)\s*\(\s*$/)?.[1];
    const seconds = parseDuration(query.slice(to).match(/^\s*\[\s*(\w+)\s*\]/)?.[1] ?? "");
    return call && seconds ? [{ selector: query.slice(from, to), call, seconds }] : [];
  });
}

/**
 * Whether an expression gives the samples of a window, such as `up[1m]`, and so has no graph.
 * @param {string} query
 */
export function isRangeVector(query) {
  const words = meaningful(query);
  const leading = words.findIndex(({ text }) => text !== "(");
  let [depth, grouping] = [leading, leading];
  for (const { text } of words.slice(leading)) {
    if (text === "(") depth += 1;
    if (text === ")") grouping = Math.min(grouping, --depth);
    if (text === "[" && depth === grouping) return true;
  }
  return false;
}
