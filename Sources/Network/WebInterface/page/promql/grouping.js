import { aggregations } from "./functions.js";
import { labelName } from "./selector.js";
import { meaningful, unquoted, withoutComments } from "./tokens.js";
import { isRangeVector } from "./windows.js";

/**
 * Where an expression names the labels of an aggregation, or those by which two sides are matched.
 * @typedef {object} Grouping
 * @property {"by" | "without" | "none" | "on"} kind
 * @property {string[]} labels
 * @property {number} from The part that `by (…)` replaces.
 * @property {number} to
 */

/** @typedef {import("./tokens.js").Token} Token */

/**
 * The groupings that decide which labels the result has, the outermost aggregation first.
 * @param {string} query
 * @returns {Grouping[]} Empty without an aggregation.
 */
export function groupings(query) {
  const words = meaningful(query);
  /** @type {Grouping[][]} */
  const [found, choices, matches] = [[], [], []];
  for (let index = 0; index < words.length; index++) {
    const [word, next] = [words[index].text.toLowerCase(), words[index + 1]?.text ?? ""];
    if (words[index].kind !== "name") continue;
    // A scalar needs exactly one series.
    if (word === "scalar" && next === "(") index = closing(words, index + 1);
    else if (word === "on" && next === "(") matches.push(list(words, index));
    else if (Object.hasOwn(aggregations, word) && /^(\(|by|without)$/i.test(next)) {
      // `topk` and `bottomk` choose among series, and keep their labels.
      (/^(top|bottom)k$/.test(word) ? choices : found).push(groupingAt(words, index));
    }
  }
  const own = found.length > 0 ? found : choices;
  return own.length > 0 ? [...own, ...matches] : [];
}

/**
 * @param {Token[]} words
 * @param {number} index Of the aggregation.
 * @returns {Grouping}
 */
function groupingAt(words, index) {
  if (words[index + 1].text !== "(") return list(words, index + 1);
  // `sum(x) by (a)` has its labels behind the argument.
  const end = closing(words, index + 1);
  if (/^(by|without)$/i.test(words[end + 1]?.text ?? "")) return list(words, end + 1);
  return { kind: "none", labels: [], from: words[index].to, to: words[index].to };
}

/**
 * @param {Token[]} words
 * @param {number} index Of the word before the parenthesis.
 * @returns {Grouping}
 */
function list(words, index) {
  const end = closing(words, index + 1);
  const labels = words.slice(index + 2, end).filter(({ kind }) => kind === "name" || kind === "string");
  return {
    kind: /** @type {Grouping["kind"]} */ (words[index].text.toLowerCase()),
    labels: labels.map(({ kind, text }) => kind === "string" ? unquoted(text) : text),
    from: words[index - 1]?.to ?? 0,
    to: words[end].to,
  };
}

/**
 * The index of the parenthesis that closes `open`; that of the last token if there is none.
 * @param {Token[]} words
 * @param {number} open
 */
export function closing(words, open) {
  let depth = 0;
  for (let index = open; index < words.length; index++) {
    if (words[index].text === "(") depth += 1;
    if (words[index].text === ")" && --depth === 0) return index;
  }
  return words.length - 1;
}

/**
 * Whether a grouping keeps series apart that differ in a label.
 * @param {Grouping} grouping
 * @param {string} label
 */
export const keeps = ({ kind, labels }, label) => labels.includes(label) !== (kind === "without");

/**
 * Splits the result of an expression by a label, or joins it again; on all sides, so that they still match.
 * @param {string} query
 * @param {string} label
 */
export function toggleLabel(query, label) {
  const found = groupings(query);
  if (found.length === 0) return `sum by (${labelName(label)}) (${withoutComments(query)})`;
  const isWanted = !keeps(found[0], label);
  // Inner aggregations may need a label that the result loses, as in `max by (pod) (sum by (pod) (…))`.
  const changed = found.filter((one) => keeps(one, label) !== isWanted && (isWanted || !isInner(query, one)));
  let result = query;
  for (const { kind, labels, from, to } of changed.sort((a, b) => b.from - a.from)) {
    const next = labels.includes(label) ? labels.filter((other) => other !== label) : [...labels, label];
    const word = kind === "none" ? "by" : kind;
    const text = next.length > 0 || word !== "by" ? ` ${word} (${next.map(labelName).join(", ")})` : "";
    const rest = result.slice(to);
    const isBeforeArgument = /^\s*\(/.test(rest) && word !== "on";
    result = result.slice(0, from) + text + (isBeforeArgument ? (text && " ") + rest.trimStart() : rest);
  }
  return result;
}

/**
 * Whether a grouping is within the argument of an aggregation other than `topk` and `bottomk`.
 * @param {string} query
 * @param {Grouping} grouping
 */
function isInner(query, { from }) {
  const words = meaningful(query);
  return words.some(({ text }, index) => {
    const word = text.toLowerCase();
    if (!Object.hasOwn(aggregations, word) || /^(top|bottom)k$/.test(word)) return false;
    const hasList = /^(by|without)$/i.test(words[index + 1]?.text ?? "");
    const open = hasList ? closing(words, index + 2) + 1 : index + 1;
    return words[open]?.text === "(" && words[open].to <= from && from < words[closing(words, open)].to;
  });
}

/**
 * Whether the result is split by a label.
 * @param {string} query
 * @param {string} label
 */
export function isSplitBy(query, label) {
  const [first] = groupings(query);
  return first !== undefined && keeps(first, label);
}

/**
 * Whether the result still means something after `toggleLabel`.
 * @param {string} query
 * @param {string} label
 */
export function canSplitBy(query, label) {
  const words = meaningful(query).map(({ text }) => text);
  const isQuantile = words.includes("histogram_quantile");
  if ((isQuantile && label === "le") || isRangeVector(query)) return false;
  // Without a grouping, `toggleLabel` adds a `sum`, which is wrong for ratios and quantiles.
  return groupings(query).length > 0 || !(isQuantile || words.some((word) => /^\/$|[_:]ratio(_|$)|:p\d/.test(word)));
}
