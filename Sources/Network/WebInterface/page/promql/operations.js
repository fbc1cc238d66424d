import { closing } from "./grouping.js";
import { meaningful } from "./tokens.js";

/** @typedef {import("./tokens.js").Token} Token */
/** @typedef {{left: string, operator: string, right: string}} Operation The operator includes its modifiers. */

/** Binary operators, those that bind the least first. */
const levels = [/^or$/i, /^(and|unless)$/i, /^([=!<>]=|[<>])$/, /^[+-]$/, /^([*/%]|atan2)$/i, /^\^$/];

/**
 * The binary operations of a valid expression, the innermost first.
 * @param {string} query
 */
export function operations(query) {
  /** @param {Token[]} words */
  const textOf = (words) => words.length > 0 ? query.slice(words[0].from, words[words.length - 1].to) : "";

  /**
   * @param {Token[]} words
   * @returns {Operation[]}
   */
  function within(words) {
    const outer = outermost(words);
    const comma = outer.find((index) => words[index].text === ",");
    if (comma !== undefined) return [...within(words.slice(0, comma)), ...within(words.slice(comma + 1))];
    for (const level of levels) {
      const found = outer.filter((index) => level.test(words[index].text) && endsOperand(words[index - 1]));
      const at = found.at(level.test("^") ? 0 : -1);
      if (at === undefined) continue;
      let end = at + 1;
      while (/^(bool|on|ignoring|group_left|group_right)$/i.test(words[end]?.text ?? "")) {
        const hasList = words[end].text.toLowerCase() !== "bool" && words[end + 1]?.text === "(";
        end = 1 + (hasList ? closing(words, end + 1) : end);
      }
      const [left, right] = [words.slice(0, at), words.slice(end)];
      const own = { left: textOf(left), operator: textOf(words.slice(at, end)), right: textOf(right) };
      return [...within(left), ...within(right), own];
    }
    return outer.filter((index) => words[index].text === "(")
      .flatMap((index) => within(words.slice(index + 1, closing(words, index))));
  }

  return within(meaningful(query));
}

/**
 * The indices of the words that no brackets enclose.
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
