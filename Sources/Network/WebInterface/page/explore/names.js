import { seriesText } from "../promql/selector.js";

/**
 * The display names of a result's series, made of the labels that differ.
 * @typedef {object} Names
 * @property {string[]} differing
 * @property {[string, string][]} shared
 * @property {(series: number) => string} of
 */

/**
 * A label may have a name that every object inherits, such as `constructor`.
 * @param {Record<string, string>} labels
 * @param {string} name
 */
const valueOf = (labels, name) => Object.hasOwn(labels, name) ? labels[name] : "";

/**
 * @param {Record<string, string>[]} labels
 * @param {string[]} queries The query of each series, which names it if its labels do not.
 * @returns {Names}
 */
export function namesOf(labels, queries) {
  /** @type {Map<string, Set<string>>} */
  const values = new Map();
  for (const name of new Set(labels.flatMap(Object.keys))) values.set(name, new Set());
  for (const own of labels) for (const [name, set] of values) set.add(valueOf(own, name));
  const differing = [...values].filter(([, set]) => set.size > 1).map(([name]) => name);
  const shared = /** @type {[string, string][]} */ ([...values].filter(([, set]) => set.size === 1)
    .map(([name, set]) => [name, [...set][0]]));

  /** @param {number} series */
  function nameOf(series) {
    const own = labels[series];
    if (Object.keys(own).length === 0) return queries[series];
    if (differing.length === 0) return seriesText(own);
    if (differing.length > 4) {
      const present = differing.filter((name) => valueOf(own, name));
      return seriesText(Object.fromEntries(present.map((name) => [name, own[name]])));
    }
    return differing.map((name) => valueOf(own, name) || "–").join(" · ");
  }

  if (new Set(queries).size < 2) return { differing, shared, of: nameOf };
  // Several queries can have series with the same labels.
  const names = labels.map((_, series) => nameOf(series));
  /** @type {Map<string, number>} */
  const uses = new Map();
  for (const name of names) uses.set(name, (uses.get(name) ?? 0) + 1);
  return {
    differing,
    shared,
    of: (series) => names[series] + ((uses.get(names[series]) ?? 0) > 1 ? ` · ${queries[series]}` : ""),
  };
}
