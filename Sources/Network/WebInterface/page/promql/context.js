import { selectors, selectorText } from "./selector.js";
import { tokens, unquoted } from "./tokens.js";

/**
 * What can be completed at the cursor.
 * @typedef {object} Context
 * @property {"metric" | "label" | "value" | "duration"} kind
 * @property {string} typed What is there already.
 * @property {number} from The part that the completion replaces.
 * @property {number} to
 * @property {string} [label] The label whose values are wanted.
 * @property {string} [selector] Restricts the suggestions to matching series; empty if unknown.
 */

/**
 * @param {string} text
 * @param {number} cursor
 * @returns {Context | undefined}
 */
export function contextAt(text, cursor) {
  const all = tokens(text);
  const current = all.find(({ from, to }) => from < cursor && cursor <= to);
  if (current?.kind === "comment") return undefined;
  // Behind the closing quote, the value is finished.
  if (current?.kind === "string" && current.to === cursor && /^(["'`])[^]*\1$/.test(current.text)) return undefined;
  const before = all.filter(({ to, kind }) => to <= cursor && kind !== "space" && kind !== "comment");
  const isWord = current?.kind === "name" || current?.kind === "string" || current?.kind === "duration" ||
    current?.kind === "number";
  if (isWord && current.to === cursor) before.pop();
  const typed = isWord ? text.slice(current.from, cursor) : "";
  const from = isWord ? current.from : cursor;
  const place = enclosing(before);
  const last = before[before.length - 1]?.text;
  if (place === "[") return { kind: "duration", typed, from, to: isWord ? current.to : cursor };
  const selector = selectors(text).find(({ from, to }) => from <= cursor && cursor <= to);
  if (place === "{" && current?.kind === "string" && /^(=|!=|=~|!~)$/.test(last ?? "")) {
    const label = before[before.length - 2];
    const name = label?.kind === "string" ? unquoted(label.text) : label?.text ?? "";
    return {
      kind: "value",
      typed: unquoted(typed),
      from: current.from + 1,
      to: closingQuote(text, current.from, current.to, cursor),
      label: name,
      selector: others(selector, current.from),
    };
  }
  if (current && current.kind !== "name" && current.kind !== "space" && !/^[{(,]$/.test(current.text)) return undefined;
  if (place === "{" && (last === "{" || last === ",")) {
    return { kind: "label", typed, from, to: isWord ? current.to : cursor, selector: others(selector, from) };
  }
  if (place === "by") {
    const first = selectors(text)[0];
    return { kind: "label", typed, from, to: isWord ? current.to : cursor, selector: others(first, -1) };
  }
  if (place === "{" || typed === "") return undefined;
  return { kind: "metric", typed, from, to: current?.to ?? cursor };
}

/**
 * The innermost bracket that is open: `{`, `[`, `(`, or `by` for the labels of a grouping.
 * @param {import("./tokens.js").Token[]} words
 */
function enclosing(words) {
  /** @type {string[]} */
  const open = [];
  words.forEach(({ text }, index) => {
    if (text === "(" && /^(by|without|on|ignoring|group_left|group_right)$/i.test(words[index - 1]?.text ?? "")) {
      open.push("by");
    } else if (/^[({[]$/.test(text)) {
      open.push(text);
    } else if (/^[)}\]]$/.test(text)) {
      open.pop();
    }
  });
  return open[open.length - 1];
}

/**
 * The end of a value; a string that is not closed yet may have taken up the rest of the line.
 * @param {string} text
 * @param {number} from
 * @param {number} to
 * @param {number} cursor
 */
function closingQuote(text, from, to, cursor) {
  const isClosed = to - from > 1 && text[to - 1] === text[from];
  return isClosed && cursor < to ? to - 1 : cursor;
}

/**
 * The selector without the matcher at a position.
 * @param {import("./selector.js").Selector | undefined} selector
 * @param {number} position
 */
function others(selector, position) {
  if (!selector) return "";
  const rest = selector.matchers.filter(({ from, to }) => position < from || to < position);
  return selectorText(selector.name, rest);
}
