import { lastOperation } from "./operations.js";
import { selectors } from "./selector.js";
import { meaningful } from "./tokens.js";

/** @typedef {import("../text/numbers.js").Unit} Unit */
/** @typedef {{unit: Unit, isRate: boolean}} Meaning */

/** @type {Meaning} */
const plain = { unit: "", isRate: false };

/** @type {Meaning} That of `time() - …_time_seconds`. */
const age = { unit: "seconds", isRate: false };

/** A product, a quotient or a truth value has another unit. */
const scaling = /^([*/^%]|bool|atan2)$/i;

const rates = ["rate", "irate", "deriv"];
/** Functions that turn a histogram into a value with the unit of its observations. */
const observations = ["histogram_quantile", "histogram_avg", "histogram_stddev"];
/** Functions and keywords that keep the unit. */
const keepers = new Set(
  ("by without on ignoring and or unless sum avg min max topk bottomk quantile stddev increase delta idelta " +
    "predict_linear abs ceil floor round clamp clamp_min clamp_max sort sort_desc label_replace label_join " +
    "histogram_sum sum_over_time avg_over_time min_over_time max_over_time last_over_time quantile_over_time " +
    "stddev_over_time").split(" "),
);

/**
 * The parts of a name of the form `level:metric:operations`, which recording rules usually have.
 * @param {string} name
 * @returns {{metric: string, operations: string[]}} Any other name is a metric without operations.
 */
export function recorded(name) {
  const parts = name.split(":");
  const last = parts[parts.length - 1];
  // In `level:metric` the metric comes last.
  if (parts.length < 2 || (parts.length === 2 && unitAtEnd(last) && !/^ratio/.test(last))) {
    return { metric: last, operations: [] };
  }
  return { metric: parts[parts.length - 2], operations: last.split("_") };
}

/**
 * @param {string} metric
 * @returns {Unit}
 */
function unitAtEnd(metric) {
  if (/_time(stamp)?_seconds$/.test(metric)) return "time";
  return /** @type {Unit} */ (metric.match(/_(milliseconds|seconds|bytes|ratio)(_total|_sum|_bucket)?$/)?.[1] ?? "");
}

/**
 * The unit of a metric's samples; for a histogram, that of its observations.
 * @param {string} name
 */
export const unitOfName = (name) => unitAtEnd(recorded(name).metric);

/**
 * What the values of an expression are: the unit of its metric, carried through rates and sums.
 * @param {string} query
 * @returns {Meaning}
 */
export function unitOf(query) {
  const last = lastOperation(query);
  if (!last) return unitWithin(query);
  const { left, operator, right } = last;
  if (operator.startsWith("/")) return isShare(left, right) ? { unit: "ratio", isRate: false } : plain;
  if (/^[*^%]|^atan2|\bbool\b/i.test(operator)) return plain;
  const [one, other] = [unitOf(left), unitOf(right)];
  // `and` and `unless` only choose among the series on the left.
  if (/^(and|unless)\b/i.test(operator)) return one;
  if (selectors(left).length === 0) return other.unit === "time" && operator === "-" ? age : other;
  if (selectors(right).length === 0 || /^[<>=!]/.test(operator)) return one;
  // The difference of two dates is not a date.
  return isSame(one, other) && (one.unit !== "time" || /^or\b/i.test(operator)) ? one : plain;
}

/** @type {(one: Meaning, other: Meaning) => boolean} */
const isSame = (one, other) => one.unit === other.unit && one.isRate === other.isRate;

/**
 * The functions and aggregations of an expression, and other words before a parenthesis.
 * @param {string} query
 */
function callsOf(query) {
  const words = meaningful(query);
  return words.filter(({ kind }, index) => kind === "name" && /^(\(|by|without)$/i.test(words[index + 1]?.text ?? ""))
    .map(({ text }) => text.toLowerCase());
}

/**
 * Whether both sides of a quotient add up the same metric in the same way.
 * @param {string} left
 * @param {string} right
 */
function isShare(left, right) {
  // `or 0 * …` gives zero where the part has no series.
  const sides = [left.replace(/\bor\s+0\s*\*/gi, "or"), right];
  const [one, other] = sides.map((side) => {
    const calls = callsOf(side).filter((call) => !/^(sum|by|without|on|ignoring|and|or|unless|vector)$/.test(call));
    const names = selectors(side).map(({ name }) => name);
    const isSum = names.length > 0 && names.every(Boolean) && !meaningful(side).some(({ text }) =>
      scaling.test(text)
    ) &&
      calls.every((call) => /^(i?rate|increase|avg_over_time|histogram_count)$/.test(call));
    return isSum && [...new Set([...calls, ...names])].sort().join();
  });
  return one !== false && one === other;
}

/**
 * The meaning of an expression whose last step is a function or a selector.
 * @param {string} query
 * @returns {Meaning}
 */
function unitWithin(query) {
  const found = selectors(query);
  if (found.length === 0 || meaningful(query).some(({ text }) => scaling.test(text))) return plain;
  const calls = callsOf(query).filter((call) => !keepers.has(call));
  if (!calls.every((call) => rates.includes(call) || observations.includes(call))) return plain;
  const [first, ...others] = found.map(({ name }) => {
    if (calls.some((call) => observations.includes(call))) return { unit: unitOfName(name), isRate: false };
    const own = meaningOfName(name);
    return calls.length === 0 ? own : own.isRate || calls.length !== found.length ? plain : perSecond(own.unit);
  });
  return others.every((other) => isSame(first, other) && first.unit !== "time") ? first : plain;
}

/**
 * @param {string} name
 * @returns {Meaning}
 */
function meaningOfName(name) {
  const { metric, operations } = recorded(name);
  const has = (/** @type {RegExp} */ pattern) => operations.some((operation) => pattern.test(operation));
  if (has(/^ratio/)) return { unit: "ratio", isRate: false };
  if (has(/^(p\d+|median|quantile)$/)) return { unit: unitAtEnd(metric), isRate: false };
  // Buckets count observations.
  const unit = metric.endsWith("_bucket") ? "" : unitAtEnd(metric);
  const rest = operations.filter((operation) => !/^(sum|avg|mean|min|max|increase)(\d+[smhdw])?$/.test(operation));
  if (rest.length === 0) return { unit, isRate: false };
  return rest.length === 1 && /^i?rate(\d+[smhdw])?$/.test(rest[0]) ? perSecond(unit) : plain;
}

/**
 * @param {Unit} unit
 * @returns {Meaning}
 */
function perSecond(unit) {
  // Seconds per second have no unit, as with CPU cores in use.
  return unit === "seconds" || unit === "time" ? plain : { unit: unit === "bytes" ? unit : "", isRate: true };
}
