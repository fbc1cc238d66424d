import { grouped } from "../promql/grouped.js";
import { selectorText } from "../promql/selector.js";
import { metadataOf, suggestedQuery, typeOf } from "../promql/suggested.js";

/**
 * A metric with all names that its series have.
 * @typedef {{name: string, members: string[], type: string, help: string, query: string}} Family
 */

/**
 * Puts the parts of classic histograms and of summaries into one entry each.
 * @param {string[]} names
 * @param {Record<string, import("../promql/suggested.js").Metadata[]>} metadata
 * @returns {Family[]}
 */
export function families(names, metadata) {
  const all = new Set(names);
  const known = (/** @type {string} */ name) => metadata[name]?.[0];
  /** @param {string} name */
  function isSummary(name) {
    if (!all.has(`${name}_sum`) || !all.has(`${name}_count`) || all.has(`${name}_bucket`)) return false;
    const type = known(name)?.type ?? "unknown";
    return type === "summary" || (type === "unknown" && all.has(name));
  }

  return grouped(names).flatMap(({ name, members }) => {
    const base = isSummary(name) ? name : name.replace(/_(sum|count)$/, "");
    if (isSummary(base)) return name === `${base}_count` ? summary(base, all.has(base), known(base)?.help) : [];
    const own = metadataOf(name, metadata) ?? known(members[0]);
    const type = members.length > 1 ? "histogram" : typeOf(name, own);
    return { name, members, type, help: own?.help ?? "", query: suggestedQuery(members[0], type) };
  });
}

/**
 * @param {string} name
 * @param {boolean} hasQuantiles Without them, a summary tells only the mean.
 * @returns {Family}
 */
function summary(name, hasQuantiles, help = "") {
  const parts = [`${name}_sum`, `${name}_count`];
  const query = hasQuantiles
    ? suggestedQuery(name, "summary")
    : parts.map((part) => `sum(rate(${selectorText(part)}[5m]))`).join(" / ");
  return { name, members: hasQuantiles ? [name, ...parts] : parts, type: "summary", help, query };
}
