import { closing } from "./grouping.js";
import { meaningful } from "./tokens.js";

/** @typedef {import("./tokens.js").Token} Token */
/** @typedef {{left: string, operator: string, right: string}} Operation The operator includes its modifiers. */

/** Expressions with more tokens are not split, as the cost is quadratic. */
const maximumWords = 1500;

/** Binary operators, the lowest precedence first. */
const levels = [/^or$/i, /^(and|unless)$/i, /^([=!<>]=|[<>])$/, /^[+-]$/, /^([*/%]|atan2)$/i, /^\^$/];

/**
 * The binary operations of a valid expression, the innermost first.
 * @param {string} query
 */
export function operations(query) {
  /**
   * @param {Token[]} words
   * @returns {Operation[]}
   */
  function within(words) {
    const outer = outermost(words);
    const comma = outer.find((index) => words[index].text === ",");
    if (comma !== undefined) return [...within(words.slice(0, comma)), ...within(words.slice(comma + 1))];
    const parts = split(words);
    if (parts) return [...within(parts[0]), ...within(parts[2]), asText(query, parts)];
    return outer.filter((index) => words[index].text === "(")
      .flatMap((index) => within(words.slice(index + 1, closing(words, index))));
  }

  const words = meaningful(query);
  return words.length > maximumWords ? [] : within(words);
}

/**
 * The operation that gives the result of an expression; undefined if a function or a selector does.
 * @param {string} query
 */
export function lastOperation(query) {
  let words = meaningful(query);
  if (words.length > maximumWords) return undefined;
  while (words[0]?.text === "(" && closing(words, 0) === words.length - 1) words = words.slice(1, -1);
  const parts = split(words);
  return parts && asText(query, parts);
}

/**
 * @param {string} query
 * @param {Token[][]} parts
 * @returns {Operation}
 */
function asText(query, parts) {
  const [left, operator, right] = parts.map((words) => query.slice(words[0]?.from ?? 0, words.at(-1)?.to ?? 0));
  return { left, operator, right };
}

/**
 * The left side, the operator and the right side.
 * @param {Token[]} words
 */
function split(words) {
  const outer = outermost(words);
  for (const level of levels) {
    const found = outer.filter((index) => level.test(words[index].text) && endsOperand(words[index - 1]));
    const at = found.at(level.test("^") ? 0 : -1);
    if (at === undefined) continue;
    let end = at + 1;
    while (/^(bool|on|ignoring|group_left|group_right)$/i.test(words[end]?.text ?? "")) {
      const hasList = words[end].text.toLowerCase() !== "bool" && words[end + 1]?.text === "(";
      end = 1 + (hasList ? closing(words, end + 1) : end);
    }
    return [words.slice(0, at), words.slice(at, end), words.slice(end)];
  }
  return undefined;
}

/**
 * The indices of the tokens outside all brackets.
 * @param {Token[]} words
 */
function outermost(words) {
  let depth = 0;
  return [...words.keys()].filter((index) => {
    const { text } = words[index];
    if (/^[)\]}]$/.test(text)) depth -= 1;
    return (/^[([{]$/.test(text) ? depth++ : depth) === 0;
  });
}

/**
 * Whether a minus after this word subtracts; otherwise it is a sign.
 * @param {Token | undefined} word
 */
function endsOperand(word) {
  if (!word) return false;
  return word.kind === "symbol" ? /^[)\]}]$/.test(word.text) : !/^(offset|bool|and|or|unless|atan2)$/i.test(word.text);
}
