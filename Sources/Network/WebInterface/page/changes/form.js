import { aggregations } from "../promql/functions.js";
import { lastOperation } from "../promql/operations.js";
import { meaningful, withoutComments } from "../promql/tokens.js";

/**
 * An expression whose series are added up, or subtracted if `sign` is -1.
 * @typedef {{series: string, sign: number}} Term
 */

/**
 * How a graph follows from series that still have all their labels.
 * @typedef {object} Form
 * @property {Term[]} part What the graph adds up; for a quantile, the buckets.
 * @property {Term[]} [whole] What a ratio divides by.
 * @property {number} [quantile]
 * @property {number} [factor] What the graph multiplies a sum by.
 * @property {boolean} [isRest] Whether the graph is the ratio's complement, as in `1 - failures / requests`.
 */

/** Functions that keep the shape of a graph. */
const wrappers = /^(round|ceil|floor|abs|clamp(_min|_max)?|sort\w*|label_replace|label_join|scalar|(top|bottom)k)$/;

/**
 * The forms that a query can have; there are several if it has alternatives, as in `native or classic`.
 * @param {string} query
 * @returns {Form[]}
 */
export function formsOf(query) {
  const text = bare(query);
  const { left = "", operator, right = "" } = operation(text) ?? {};
  if (operator === "or" && isAggregated(text)) return [...formsOf(left), ...formsOf(right)];
  const operand = mainOperand(text);
  const isRest = operator === "-" && operand === right;
  const literal = Number(bare(operand === left ? right : left));
  const factor = (operator === "*" ? literal : operator === "/" && operand === left ? 1 / literal : 1) || 1;
  if (operand) {
    return formsOf(operand).map((form) => ({
      ...form,
      isRest: form.isRest || isRest,
      factor: (form.factor ?? 1) * factor,
    }));
  }
  if (operator === "/") return [{ part: termsOf(left), whole: termsOf(right) }];
  const { name, values = [] } = call(text) ?? {};
  if (name === "histogram_quantile") return [{ part: termsOf(values[1] ?? ""), quantile: Number(values[0]) }];
  if (name === "avg") return [{ part: termsOf(values[0]), whole: [{ series: ones(values[0]), sign: 1 }] }];
  return [{ part: termsOf(text) }];
}

/**
 * The series that an expression adds up.
 * @param {string} expression
 * @returns {Term[]}
 */
function termsOf(expression) {
  const text = bare(expression);
  const { left = "", operator, right = "" } = operation(text) ?? {};
  if (!isAggregated(text)) return [{ series: text, sign: 1 }];
  // As in `sum(failures) or vector(0)`.
  const operand = operator === "or" ? left : mainOperand(text);
  if (operand) return termsOf(operand);
  if (operator === "+" || operator === "-") {
    const sign = operator === "+" ? 1 : -1;
    return [...termsOf(left), ...termsOf(right).map((term) => ({ ...term, sign: term.sign * sign }))];
  }
  const { name = "", values = [] } = call(text) ?? {};
  if (name === "count") return [{ series: ones(values[0]), sign: 1 }];
  if (/^(sum|avg|min|max)$/.test(name)) return termsOf(values[0]);
  if (/^histogram_(count|sum)$/.test(name)) {
    return termsOf(values[0]).map(({ series, sign }) => ({ series: `${name}(${series})`, sign }));
  }
  return [{ series: text, sign: 1 }];
}

/** @param {string} series */
const ones = (series) => `(${series}) * 0 + 1`;

/**
 * What is left of an expression without a factor, a threshold or a rounding; undefined if it has none.
 * @param {string} text
 */
function mainOperand(text) {
  const { left = "", operator = "", right = "" } = operation(text) ?? {};
  if (/^(and|unless)$/.test(operator)) return isAggregated(left) ? left : undefined;
  if (operator && operator !== "or") return isNumber(right) ? left : isNumber(left) ? right : undefined;
  const { name = "", values = [] } = call(text) ?? {};
  return wrappers.test(name) ? values[name.endsWith("k") ? 1 : 0] : undefined;
}

/** @param {string} text */
const isNumber = (text) => meaningful(text).every(({ kind }) => kind === "number" || kind === "symbol");

/** @param {string} text */
function isAggregated(text) {
  return meaningful(text).some(({ text }, index, words) =>
    (Object.hasOwn(aggregations, text.toLowerCase()) || text === "histogram_quantile") &&
    /^(\(|by|without)$/i.test(words[index + 1]?.text ?? "")
  );
}

/**
 * The tokens outside all brackets; a bracket pair with its content counts as one token.
 * @param {string} text
 */
function outerWords(text) {
  /** @type {{text: string, from: number, to: number}[]} */
  const words = [];
  let depth = 0;
  for (const word of meaningful(text)) {
    if (depth === 0) words.push({ ...word });
    if (/^[([{]$/.test(word.text)) depth += 1;
    if (/^[)\]}]$/.test(word.text)) depth = Math.max(0, depth - 1);
    words[words.length - 1].to = word.to;
  }
  return words;
}

/**
 * An expression without comments, and without parentheses around all of it.
 * @param {string} [expression]
 * @returns {string}
 */
function bare(expression = "") {
  const text = withoutComments(expression);
  const words = outerWords(text);
  return words.length === 1 && words[0].text === "(" ? bare(text.slice(1, -1)) : text;
}

/**
 * The operation that is done last, without its modifiers; undefined if it changes the shape of a graph.
 * @param {string} text
 */
function operation(text) {
  const last = lastOperation(text);
  const operator = meaningful(last?.operator ?? "")[0]?.text.toLowerCase();
  return last && !/%|\^|atan2/.test(operator) ? { ...last, operator } : undefined;
}

/**
 * The name and the arguments of a function or an aggregation.
 * @param {string} text
 */
function call(text) {
  const words = outerWords(text).filter((_, index, all) =>
    ![all[index], all[index - 1]].some((word) => /^(by|without)$/i.test(word?.text ?? ""))
  );
  if (words.length !== 2 || words[1].text !== "(") return undefined;
  const inner = text.slice(words[1].from + 1, words[1].to - 1);
  const commas = outerWords(inner).filter(({ text }) => text === ",");
  const values = [0, ...commas.map(({ to }) => to)].map((from, index) => inner.slice(from, commas[index]?.from).trim());
  return { name: words[0].text.toLowerCase(), values };
}
