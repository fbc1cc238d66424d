import { meaningful, unquoted } from "./tokens.js";

/** @typedef {Record<string, string>[]} Side The labels of its series. */

/**
 * Why no series on the left of an operator has a partner on the right; undefined if the labels do not explain it.
 * @param {string} operator With its modifiers, such as `/ on (job) group_left ()`.
 * @param {Side} left
 * @param {Side} right
 */
export function mismatch(operator, left, right) {
  const words = meaningful(operator);
  // `or` and `unless` give results without matching series.
  if (/^(or|unless)$/i.test(words[0]?.text ?? "") || left.length === 0 || right.length === 0) return undefined;
  const at = words.findIndex(({ text }) => /^(on|ignoring)$/i.test(text));
  const listed = at < 0 ? [] : words.slice(at + 2, words.findIndex(({ text }) => text === ")"))
    .map(({ kind, text }) => kind === "string" ? unquoted(text) : text);
  const isOn = words[at]?.text.toLowerCase() === "on";
  const names = [...new Set([...left, ...right].flatMap(Object.keys))]
    .filter((name) => isOn ? listed.includes(name) : name !== "__name__" && !listed.includes(name));
  /** @type {(one: Side, other: Side) => string[]} */
  const onlyIn = (one, other) =>
    names.filter((name) => one.every((labels) => labels[name]) && !other.some((labels) => labels[name]));
  const sentences = Object.entries({ left: onlyIn(left, right), right: onlyIn(right, left) })
    .filter(([, own]) => own.length > 0).map(([side, own]) => `only the ${side} side has ${own.join(", ")}`);
  if (sentences.length > 0) return sentences.join(", and ");
  const apart = names.find((name) => {
    const values = new Set(left.map((labels) => labels[name]));
    return !right.some((labels) => values.has(labels[name]));
  });
  return apart && `they have no value of ${apart} in common`;
}
