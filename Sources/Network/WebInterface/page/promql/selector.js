import { aggregations, keywords } from "./functions.js";
import { meaningful, quoted, unquoted } from "./tokens.js";

/** @typedef {import("./tokens.js").Token} Token */

/**
 * A selector within an expression.
 * @typedef {object} Selector
 * @property {string} name The metric; empty if it has none.
 * @property {{name: string, operator: string, value: string, from: number, to: number}[]} matchers Without that of the
 *   metric's name.
 * @property {number} from
 * @property {number} to
 */

const plainName = /^[a-zA-Z_:][\w:]*$/;

/**
 * The selectors of an expression, also of one that is still being typed.
 * @param {string} text
 * @returns {Selector[]}
 */
export function selectors(text) {
  const words = meaningful(text);
  /** @type {Selector[]} */
  const found = [];
  let isGrouping = false;
  for (let index = 0; index < words.length; index++) {
    const word = words[index];
    const next = words[index + 1]?.text;
    if (isGrouping) {
      isGrouping = word.text !== ")";
    } else if (word.text === "{") {
      found.push(withMatchers("", word.from, words, index));
      index = closing(words, index);
    } else if (word.kind === "name") {
      const lower = word.text.toLowerCase();
      if (next === "(") {
        isGrouping = /^(by|without|on|ignoring|group_left|group_right)$/.test(lower);
      } else if (!keywords.has(lower) && !(lower in aggregations && /^(by|without)$/.test(next ?? ""))) {
        const hasMatchers = next === "{";
        found.push(withMatchers(word.text, word.from, words, hasMatchers ? index + 1 : -1, word.to));
        if (hasMatchers) index = closing(words, index + 1);
      }
    }
  }
  return found;
}

/**
 * @param {Token[]} words
 * @param {number} open
 */
function closing(words, open) {
  const index = words.findIndex((word, index) => index > open && word.text === "}");
  return index < 0 ? words.length : index;
}

/**
 * @param {string} name
 * @param {number} from
 * @param {Token[]} words
 * @param {number} open The index of `{`, or -1.
 * @param {number} [end] Where the selector ends if it has no braces.
 * @returns {Selector}
 */
function withMatchers(name, from, words, open, end = 0) {
  if (open < 0) return { name, matchers: [], from, to: end };
  const last = closing(words, open);
  const matchers = [];
  for (let index = open + 1; index < last; index++) {
    const [label, operator, value] = words.slice(index, index + 3);
    if (value?.kind === "string" && /^(=|!=|=~|!~)$/.test(operator.text)) {
      const labelName = label.kind === "string" ? unquoted(label.text) : label.text;
      matchers.push({
        name: labelName,
        operator: operator.text,
        value: unquoted(value.text),
        from: label.from,
        to: value.to,
      });
      index += 2;
    } else if (label.kind === "string" && !name) {
      name = unquoted(label.text);
    }
  }
  const exact = matchers.findIndex((matcher) => matcher.name === "__name__" && matcher.operator === "=");
  if (exact >= 0) name ||= matchers.splice(exact, 1)[0].value;
  return { name, matchers, from, to: words[last]?.to ?? words[words.length - 1].to };
}

/**
 * A selector as text.
 * @param {string} name
 * @param {{name: string, operator: string, value: string}[]} matchers
 */
export function selectorText(name, matchers = []) {
  const isPlain = plainName.test(name);
  const list = [
    ...(name && !isPlain ? [quoted(name)] : []),
    ...matchers.map((matcher) => labelName(matcher.name) + matcher.operator + quoted(matcher.value)),
  ];
  return (isPlain ? name : "") + (list.length > 0 ? `{${list.join(", ")}}` : "");
}

/**
 * A label name for PromQL, quoted if necessary.
 * @param {string} name
 */
export function labelName(name) {
  return /^[a-zA-Z_]\w*$/.test(name) ? name : quoted(name);
}

/**
 * The series of an answer as a selector that finds it.
 * @param {Record<string, string>} labels
 */
export function seriesText(labels) {
  const { __name__: name = "", ...rest } = labels;
  const matchers = Object.entries(rest).map(([name, value]) => ({ name, operator: "=", value }));
  return selectorText(name, matchers) || "{}";
}

/**
 * Adds a matcher to every selector, replacing any with the same label and value.
 * @param {string} query
 * @param {{name: string, operator: string, value: string}} matcher
 */
export function restrict(query, matcher) {
  let result = query;
  for (const selector of selectors(query).reverse()) {
    const others = selector.matchers.filter(({ name, value }) => name !== matcher.name || value !== matcher.value);
    const text = selectorText(selector.name, [...others, matcher]);
    result = result.slice(0, selector.from) + text + result.slice(selector.to);
  }
  return result;
}
