import { anyOf, matchersOf } from "../promql/matchers.js";
import { labelName } from "../promql/selector.js";

/** @typedef {import("./sources/source.js").Source} Source */
/** @typedef {import("./sources/source.js").Labels} Labels */
/** @typedef {import("./sources/source.js").Histogram} Histogram */

/**
 * Which requests a query looks at, and by which labels it tells them apart.
 * @typedef {{matchers: import("./sources/source.js").Matcher[], by: string[]}} Scope
 */

/** With more values, a matcher costs more than it saves. */
const maximumValues = 100;

/**
 * The requests that have some labels, as one line.
 * @param {Labels} labels
 * @returns {Scope}
 */
export const scopeOf = (labels) => ({ matchers: matchersOf(labels), by: [] });

/**
 * Scopes that have a line for each of several sets of labels, and perhaps some more lines.
 * @param {Labels[]} sets
 * @returns {Scope[]}
 */
export function scopesOf(sets) {
  return [...Map.groupBy(sets, (labels) => Object.keys(labels).join()).values()].map((own) => {
    const by = Object.keys(own[0]);
    const matchers = by.flatMap((name) => {
      const values = [...new Set(own.map((labels) => labels[name]))].sort();
      return values.length > maximumValues ? [] : [anyOf(name, values)];
    });
    return { matchers, by };
  });
}

/**
 * The same text for a set of labels and for its line in the answer for a scope.
 * @param {Labels} labels
 * @param {string[]} [by]
 */
export const lineKey = (labels, by = Object.keys(labels)) =>
  JSON.stringify(by.map((name) => [name, labels[name] ?? ""]));

/**
 * @param {string[]} by
 * @param {string} series
 */
const sum = (by, series) => `sum${by.length > 0 ? ` by (${by.map(labelName).join(", ")}) ` : ""}(${series})`;

/**
 * The PromQL of everything that the pages show.
 * @param {Source} source
 * @param {string} window Of the rates.
 */
export function queriesOf(source, window) {
  const requests = (/** @type {Scope} */ { matchers, by }) => sum(by, source.requests(matchers, window));
  const failures = (/** @type {Scope} */ { matchers, by }) => sum(by, source.failures(matchers, window));
  /** Without failures there may be no series of them. @param {Scope} scope */
  const failedShare = (scope) => `(${failures(scope)}\nor 0 * ${requests(scope)})\n/ ${requests(scope)}`;
  /** @type {(scope: Scope, metric: string) => string} */
  const rate = ({ matchers, by }, metric) => sum(by, source.rates(metric, matchers, window));
  /** @type {(scope: Scope, metric: string) => string} */
  const buckets = ({ matchers, by }, metric) => rate({ matchers, by: ["le", ...by] }, metric);
  return {
    requests,
    failures,
    rate,
    failedShare,
    successShare: (/** @type {Scope} */ scope) => `1 - ${failedShare(scope)}`,
    /** @type {(scope: Scope, histogram: Histogram, quantile: number) => string} */
    quantile: (scope, { native, classic }, quantile) =>
      [native && rate(scope, native), classic && buckets(scope, classic)].filter(Boolean)
        .map((sum) => `histogram_quantile(${quantile}, ${sum})`).join("\nor "),
    /** Native and classic buckets cannot be drawn together. @type {(scope: Scope, histogram: Histogram) => string[]} */
    heatmaps: (scope, { native, classic }) =>
      [native ? rate(scope, native) : "", classic ? buckets(scope, classic) : ""].filter(Boolean),
    /** How many series have each bucket. @type {(scope: Scope, classic: string) => string} */
    bucketCounts: ({ matchers }, classic) => `count by (le) (${source.rates(classic, matchers, window)})`,
  };
}
