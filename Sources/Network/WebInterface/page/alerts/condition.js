import { meaningful } from "../promql/tokens.js";

/** @typedef {import("../promql/tokens.js").Token} Token */

/**
 * Splits a rule's expression into the query and its threshold.
 *
 * Without the comparison, a graph shows more than the moments at which the rule is true.
 * @param {string} expression
 * @returns {{query: string, limit?: string, isPart?: boolean}} `limit` is an expression without metrics; without one,
 *   `query` is the whole expression. `isPart` tells that the rule has further conditions.
 */
export function conditionOf(expression) {
  const whole = { query: expression };
  const all = unwrapped(meaningful(expression));
  if (outermost(all, /^or$/i).length > 0) return whole;
  const [further] = outermost(all, /^(and|unless)$/i);
  const words = unwrapped(all.slice(0, further));
  const comparisons = outermost(words, /^([<>]=?|[=!]=|and|or|unless|bool)$/i);
  if (comparisons.length !== 1 || words[comparisons[0]].kind !== "symbol") return whole;
  const sides = [words.slice(0, comparisons[0]), words.slice(comparisons[0] + 1)];
  const isNumber = (/** @type {Token[]} */ side) => side.every(({ kind, text }) => kind !== "name" && text !== "{");
  if (sides.some((side) => side.length === 0) || isNumber(sides[0]) === isNumber(sides[1])) return whole;
  if (isNumber(sides[0])) sides.reverse();
  const [query, limit] = sides.map((side) => expression.slice(side[0].from, side[side.length - 1].to));
  return { query, limit, isPart: further !== undefined };
}

/**
 * The indices of the matching tokens outside all brackets.
 * @param {Token[]} words
 * @param {RegExp} pattern
 */
function outermost(words, pattern) {
  let depth = 0;
  return words.flatMap(({ text }, index) => {
    if (/^[)\]}]$/.test(text)) depth -= 1;
    const isFound = depth === 0 && pattern.test(text);
    if (/^[([{]$/.test(text)) depth += 1;
    return isFound ? [index] : [];
  });
}

/** The maximum number of enclosing parenthesis pairs that are removed. */
const deepest = 10;

/** @param {Token[]} words */
function unwrapped(words) {
  for (let depth = 0; depth < deepest; depth++) {
    if (words[0]?.text !== "(" || outermost(words, /^\)$/)[0] !== words.length - 1) break;
    words = words.slice(1, -1);
  }
  return words;
}

/**
 * The series that an alert comes from.
 * @param {Record<string, string>[]} series The labels of each.
 * @param {Record<string, string>} labels Of the alert.
 * @param {Record<string, string>} added The labels of the rule, which replace those of a series.
 * @returns {number | undefined} The index of the matching series with the most labels; undefined if
 *   there is none, or a tie.
 */
export function ownLine(series, labels, added) {
  let [found, most] = [/** @type {number | undefined} */ (undefined), -1];
  series.forEach((own, index) => {
    const names = Object.keys(own).filter((name) =>
      !/^(__name__|alertname)$/.test(name) && !Object.hasOwn(added, name)
    );
    if (names.length < most || names.some((name) => own[name] !== labels[name])) return;
    [found, most] = [names.length > most ? index : undefined, names.length];
  });
  return found;
}
