import { instant } from "../data/instant.js";
import { queryRange } from "../data/query.js";
import { anyOf } from "../promql/matchers.js";
import { labelName, restrict, selectors } from "../promql/selector.js";
import { unitOf, unitOfName } from "../promql/unit.js";
import { contributions, explain, isUsual, movedLines } from "./causes.js";
import { formsOf } from "./form.js";

/** @typedef {import("./form.js").Form} Form */
/** @typedef {import("./form.js").Term} Term */
/** @typedef {import("./causes.js").Means} Means */

/**
 * A time range compared with the preceding one.
 * @typedef {object} Comparison
 * @property {number} before The sum or the ratio in the earlier range.
 * @property {number} after
 * @property {import("../promql/unit.js").Meaning} meaning Of these two values.
 * @property {{value: number, unit: import("../text/numbers.js").Unit}} [bound] For a quantile, the values are the share
 *   of observations above it.
 * @property {"sum" | "ratio" | "mean"} kind
 * @property {Means[]} moves Lines of the graph that rose or fell although the whole did not.
 * @property {boolean} isUsual Whether the earlier range had such values too.
 * @property {import("./causes.js").Cause[]} ranked
 * @property {import("./causes.js").Cause[]} path
 * @property {(label: string) => string} split The query of the compared values for each value of a label.
 * @property {string[]} warnings
 */

/** The maximum number of compared series. */
const maximumSeries = 10_000;
/** Labels that are aggregated away above `maximumSeries`. */
const podLabels = "instance, pod, node, pod_template_hash";
/** The number of points from which a series' mean is computed. */
const points = 30;
/** The quantile that stands for a heatmap. */
const heatmapQuantile = 0.9;

/**
 * Compares a range of a query with an equally long one before it; undefined if there is nothing to compare.
 * @param {{query: string, start: number, end: number}} range
 * @param {AbortSignal} signal
 * @returns {Promise<Comparison | undefined>}
 */
export async function compare({ query, start, end }, signal) {
  const reader = meansReader(start, end, signal);
  for (const written of formsOf(query)) {
    const { form, bound } = await withoutBuckets(written, query, reader);
    const [part, whole] = await Promise.all([reader.means(form.part), form.whole && reader.means(form.whole)]);
    const { before, after, entries } = contributions(part, whole);
    if (entries.length === 0 || !Number.isFinite(before + after)) continue;
    const earlier = await queryRange(added(form), reader.earlierGrid, signal);
    const isNoChange = isUsual(after, earlier.values) || isUsual(after, [before]);
    const [numerator, denominator] = [form.part, form.whole ?? form.part].map(matchedLabels);
    const unit = unitOfName(selectors(query)[0]?.name ?? "");
    const isShare = bound !== undefined || (form.whole && isCounted(form) && Math.max(before, after) <= 1.001);
    const factor = form.whole ? 1 : form.factor ?? 1;
    const shown = (/** @type {number} */ value) => form.whole && form.isRest ? 1 - value : value * factor;
    const isMean = form.whole?.[0].series.endsWith("* 0 + 1");
    const lines = isNoChange && await reader.means([{ series: query + "\n", sign: 1 }]).catch((error) => {
      reader.warnings.add(`The single lines are not compared: ${error.message}`);
    });
    return {
      before: shown(before),
      after: shown(after),
      meaning: isShare
        ? { unit: "ratio", isRate: false }
        : unitOf(isMean ? form.part[0].series : factor === 1 ? added(form) : ""),
      moves: lines ? movedLines(lines) : [],
      bound: bound === undefined ? undefined : { value: bound, unit },
      kind: isMean ? "mean" : form.whole ? "ratio" : "sum",
      isUsual: isNoChange,
      ...(isNoChange ? { ranked: [], path: [] } : explain(entries, numerator.filter((l) => !denominator.includes(l)))),
      split: (label) => added(form, label),
      warnings: [...reader.warnings],
    };
  }
}

/**
 * Whether both sides of a ratio count something, so that it is a share.
 * @param {Form} form
 */
const isCounted = ({ part, whole = [] }) =>
  [...part, ...whole].every(({ series }) => !/_sum\b|\* 0 \+ 1$/.test(series));

/** @param {Term[]} terms */
const matchedLabels = (terms) =>
  terms.flatMap(({ series }) => selectors(series)).flatMap(({ matchers }) => matchers.map(({ name }) => name));

/**
 * The sum or the ratio as a query.
 * @param {Form} form
 * @param {string} [label] The label to group by.
 */
function added({ part, whole }, label) {
  const by = label ? ` by (${labelName(label)}) ` : "";
  const sum = (/** @type {Term[]} */ terms) =>
    terms.map(({ series, sign }, index) => `${sign < 0 ? "- " : index > 0 ? "+ " : ""}sum${by}(${series})`).join("\n");
  // Without failures the numerator may have no series, so it defaults to 0.
  const [numerator, zero] = [sum(part), label ? "" : " or vector(0)"];
  return whole ? `(${numerator}${zero})\n/ (${sum(whole)})` : numerator + zero;
}

/**
 * Turns a quantile into the share of observations above its earlier value, as shares of series can be added up.
 * @param {Form} form
 * @param {string} query
 * @param {ReturnType<typeof meansReader>} reader
 * @returns {Promise<{form: Form, bound?: number}>}
 */
async function withoutBuckets(form, query, reader) {
  if (form.whole) return { form };
  const { series } = form.part[0];
  const buckets = await reader.earlier(`sum by (le) (${reader.mean(series)})`);
  const isNative = buckets.some(({ isHistogram }) => isHistogram);
  const isHeatmap = isNative || (buckets.length > 1 && /\ble\b/.test(query));
  if (form.quantile === undefined && !isHeatmap) return { form };
  const quantile = form.quantile ?? heatmapQuantile;
  const [old] = await reader.earlier(`histogram_quantile(${quantile}, sum by (le) (${reader.mean(series)}))`);
  if (!Number.isFinite(old?.value)) return { form: { part: [] } };
  if (isNative) {
    const count = `histogram_count(${series})`;
    const slow = `${count} * histogram_fraction(${old.value}, +Inf, ${series})`;
    return { form: { part: [{ series: slow, sign: 1 }], whole: [{ series: count, sign: 1 }] }, bound: old.value };
  }
  const texts = buckets.map(({ labels }) => labels.le);
  const [bound] = texts.map(Number).filter(Number.isFinite)
    .sort((a, b) => Math.abs(a - old.value) - Math.abs(b - old.value));
  // Senders write the same bound as 100 or as 100.0.
  const fast = restrict(series, anyOf("le", texts.filter((text) => Number(text) === bound)));
  const all = { series: restrict(series, anyOf("le", ["+Inf"])), sign: 1 };
  return { form: { part: [all, { series: fast, sign: -1 }], whole: [all] }, bound };
}

/**
 * Reads the means of series in a range and before it, each expression once.
 * @param {number} start
 * @param {number} end
 * @param {AbortSignal} signal
 */
function meansReader(start, end, signal) {
  const step = Math.max(1, Math.round((end - start) / points));
  const count = Math.max(2, Math.round((end - start) / step));
  const last = Math.floor(end / step) * step;
  const middle = last - count * step;
  /** @type {Set<string>} */
  const warnings = new Set();
  /** @type {Map<string, Promise<Means[]>>} */
  const known = new Map();

  /** A series counts as 0 while it is absent. @param {string} series */
  const mean = (series) => `sum_over_time((${series})[${count * step}s:${step}s]) / ${count}`;

  /**
   * @param {string} series
   * @returns {Promise<Means[]>}
   */
  async function read(series) {
    // The comparison drops NaN.
    const all = mean(`(${series}) > -Inf`);
    for (const query of [all, `sum without (${podLabels}) (${all})`]) {
      const options = { signal, warnings };
      const counts = [middle, last].map((time) => instant(`count(${query})`, time, options));
      if ((await Promise.all(counts)).some(([one]) => one?.value > maximumSeries)) continue;
      if (query !== all) warnings.add(`There are so many series that these labels are left out: ${podLabels}.`);
      const [before, after] = await Promise.all([middle, last].map((time) => instant(query, time, options)));
      return [
        ...before.map(({ labels, value }) => ({ labels, before: value, after: 0 })),
        ...after.map(({ labels, value }) => ({ labels, before: 0, after: value })),
      ];
    }
    throw new Error(`More than ${maximumSeries} series would have to be compared. Narrow the query down.`);
  }

  return {
    warnings,
    mean,
    earlierGrid: { start: middle - (count - 1) * step, step, count },
    earlier: (/** @type {string} */ query) => instant(query, middle, { signal, warnings }),
    /** @param {Term[]} terms */
    async means(terms) {
      const lists = terms.map(async ({ series, sign }) => {
        const own = known.get(series) ?? read(series);
        known.set(series, own);
        return (await own).map((one) => ({ ...one, before: one.before * sign, after: one.after * sign }));
      });
      return (await Promise.all(lists)).flat();
    },
  };
}
