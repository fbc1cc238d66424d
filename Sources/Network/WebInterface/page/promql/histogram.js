import { closing, groupings, keeps, toggleLabel } from "./grouping.js";
import { lastOperation } from "./operations.js";
import { selectors } from "./selector.js";
import { isRecordedBuckets } from "./suggested.js";
import { meaningful, withoutComments } from "./tokens.js";

/**
 * An expression that reads a histogram.
 * @typedef {object} Histogram
 * @property {number | undefined} quantile The one that it computes.
 * @property {boolean} isObserved Whether its values are on the scale of the observations, as exemplars are.
 * @property {string} buckets The expression for its heatmap.
 * @property {(quantile: number) => string} withQuantile
 */

/** The quantiles that buttons and heatmaps offer. */
export const usualQuantiles = [0.5, 0.9, 0.99];

/** @param {number} quantile */
export const quantileName = (quantile) => `p${Math.round(quantile * 100)}`;

/** @param {string} name */
const isBuckets = (name) => name.endsWith("_bucket") || isRecordedBuckets(name);

/**
 * Recognizes a `histogram_quantile` query, or buckets with nothing but rates and sums around them.
 *
 * The same quantile of several histograms, joined by `or`, counts as one.
 * @param {string} query
 * @param {boolean} [isNative] Whether its answer has native histograms, which the text does not tell.
 * @returns {Histogram | undefined}
 */
export function histogramOf(query, isNative = false) {
  const last = lastOperation(query);
  if (last?.operator.toLowerCase() === "or") {
    const [one, other] = [histogramOf(last.left), histogramOf(last.right)];
    if (one?.quantile !== undefined && one.quantile === other?.quantile) {
      return {
        quantile: one.quantile,
        isObserved: one.isObserved && other.isObserved,
        buckets: `${one.buckets} or ${other.buckets}`,
        withQuantile: (quantile) => `${one.withQuantile(quantile)}\nor ${other.withQuantile(quantile)}`,
      };
    }
  }
  const words = meaningful(query);
  const calls = [...words.keys()].filter((index) => words[index].text === "histogram_quantile");
  if (calls.length === 0) return ofBuckets(withoutComments(query), isNative);
  const [open, number, comma, first] = words.slice(calls[0] + 1);
  if (calls.length > 1 || open?.text !== "(" || number?.kind !== "number" || comma?.text !== "," || !first) return;
  const end = closing(words, calls[0] + 1);
  const inner = withoutComments(query.slice(first.from, words[end].from));
  const isClassic = selectors(inner).some(({ name }) => isBuckets(name)) ||
    groupings(inner).some(({ kind, labels }) => kind === "by" && labels.includes("le"));
  const around = [...words.slice(0, calls[0]), ...words.slice(end + 1)];
  return {
    quantile: Number(number.text),
    isObserved: around.every(({ kind, text }) =>
      kind === "name" ? /^(topk|bottomk|max|min|avg)$/.test(text) : !/^[-+*/^%]$/.test(text)
    ),
    buckets: summed(inner, isClassic),
    withQuantile: (quantile) => query.slice(0, number.from) + quantile + query.slice(number.to),
  };
}

/**
 * @param {string} query
 * @param {boolean} isNative
 * @returns {Histogram | undefined}
 */
function ofBuckets(query, isNative) {
  const [selector, ...others] = selectors(query);
  if (!selector || others.length > 0 || !(isNative || isBuckets(selector.name))) return;
  // One bucket is a counter like any other.
  if (selector.matchers.some(({ name }) => name === "le")) return;
  const { name, from, to } = selector;
  const around = `${query.slice(0, from)} ${query.slice(to)}`.replace(/\b(by|without)\s*\([^)]*\)/gi, "");
  const words = meaningful(around).filter(({ kind }) => kind !== "duration").map(({ text }) => text.toLowerCase());
  if (!words.every((word) => /^(sum|i?rate|increase|offset|[()[\]])$/.test(word))) return;
  const hasRate = words.some((word) => /rate|increase/.test(word));
  if (!hasRate && (words.includes("[") || words.includes("offset"))) return;
  let inner = hasRate || isRecordedBuckets(name)
    ? query
    : `${query.slice(0, from)}rate(${query.slice(from, to)}[5m])${query.slice(to)}`;
  const [outer] = groupings(inner);
  if (!outer) inner = summed(inner, !isNative);
  else if (!isNative && !keeps(outer, "le")) inner = toggleLabel(inner, "le");
  return {
    quantile: undefined,
    isObserved: false,
    buckets: summed(inner, !isNative),
    withQuantile: (quantile) => `histogram_quantile(${quantile}, ${inner})`,
  };
}

/**
 * Adds up all histograms of an expression, unless it is that sum already.
 * @param {string} query
 * @param {boolean} isClassic
 */
function summed(query, isClassic) {
  const found = groupings(query);
  const isSum = found.length > 0 && /^sum\b/i.test(query) &&
    found.every(({ kind, labels }) => isClassic ? kind === "by" && labels.join() === "le" : kind === "none");
  return isSum ? query : isClassic ? `sum by (le) (${query})` : `sum(${query})`;
}
