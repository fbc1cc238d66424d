import { currentTenant } from "../frame/tenant.js";
import { selectors, selectorText } from "../promql/selector.js";
import { ask, data } from "./client.js";

/** @typedef {import("../promql/suggested.js").Metadata} Metadata */

/** The maximum number of metric names that are fetched. */
const maximumNames = 10_000;
/** The lifetime of cached responses, in milliseconds. */
const lifetime = 60_000;

/** @type {Map<string, {at: number, answer: Promise<any>}>} */
const answers = new Map();

/** Forgets everything, so that nothing of another tenant is shown. */
export function forgetCatalog() {
  answers.clear();
}

/**
 * Caches a response per tenant and key, so that callers share one request.
 * @template Result
 * @param {string} key
 * @param {() => Promise<Result>} load
 * @returns {Promise<Result>}
 */
function once(key, load) {
  const full = currentTenant() + "\n" + key;
  const known = answers.get(full);
  if (known && Date.now() - known.at < lifetime) return known.answer;
  const answer = load();
  answers.set(full, { at: Date.now(), answer });
  answer.catch(() => answers.delete(full));
  return answer;
}

/** @returns {Promise<string[]>} */
export function metricNames() {
  return once("names", () => data("label/__name__/values", { limit: maximumNames }));
}

/**
 * Metric names that include those which contain a text, even if `metricNames` is cut off before them.
 * @param {string} text
 * @param {AbortSignal} signal
 */
export async function metricNamesFor(text, signal) {
  const names = await metricNames();
  if (names.length < maximumNames || !text) return names;
  const selector = selectorText("", [containing("__name__", text)]);
  /** @type {string[]} */
  const more = await data("label/__name__/values", { "match[]": selector, limit: maximumNames }, { signal });
  return [...new Set([...names, ...more])];
}

/**
 * The functions that the server accepts from the tenant.
 * @returns {Promise<string[]>}
 */
export function functionNames() {
  return once("functions", async () => {
    const { promql_functions: functions } = await data("features", {});
    return Object.keys(functions).filter((name) => functions[name]);
  });
}

/** @returns {Promise<Record<string, Metadata[]>>} */
export function metadata() {
  return once("metadata", () => data("metadata", { limit_per_metric: 1 }));
}

const maximumWords = 200;

/**
 * Names of labels, or values of one, that the series of a selector have.
 * @param {string | undefined} label
 * @param {string} selector
 * @param {{start: number, end: number}} range
 * @param {AbortSignal} signal
 * @returns {Promise<string[]>}
 */
export function labelWords(label, selector, { start, end }, signal) {
  const path = label === undefined ? "labels" : `label/${encodeURIComponent(label)}/values`;
  return data(path, { "match[]": selector, start, end, limit: maximumWords }, { signal });
}

/**
 * Values of a label that include those which contain a text, even if `labelWords` is cut off before them.
 * @param {string} text
 * @param {string} label
 * @param {string} selector
 * @param {{start: number, end: number}} range
 * @param {AbortSignal} signal
 */
export async function labelValuesFor(text, label, selector, range, signal) {
  const values = await labelWords(label, selector, range, signal);
  const [parsed] = selectors(selector);
  if (values.length < maximumWords || !text || !parsed) return values;
  return labelWords(label, selectorText(parsed.name, [...parsed.matchers, containing(label, text)]), range, signal);
}

/**
 * A matcher for the values that contain a text, in any letter case.
 * @param {string} name
 * @param {string} text
 */
function containing(name, text) {
  return { name, operator: "=~", value: `(?i).*${text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")}.*` };
}

/**
 * The number of series of each metric in the last day, the largest first.
 * @returns {Promise<{headStats: {numSeries: number}, seriesCountByMetricName: {name: string, value: number}[]}>}
 */
export function seriesCounts() {
  return once("series", () => data("status/tsdb", { limit: maximumNames }));
}

/** Tenant names per page, and the maximum number of pages. */
const tenantPage = { size: 10_000, count: 10 };

/**
 * All tenants that have stored something, for callers who may know them.
 * @returns {Promise<string[]>}
 */
export function storedTenants() {
  return once("tenants", async () => {
    /** @type {string[]} */
    const names = [];
    for (let page = 0; page < tenantPage.count; page++) {
      const { data } = await ask("api/v1/tenants", { limit: tenantPage.size, after: names.at(-1) });
      names.push(...data);
      if (data.length < tenantPage.size) break;
    }
    return names;
  });
}

/**
 * When queries last asked for metrics.
 * @param {string[]} names
 * @returns {Promise<import("../metrics/last-use.js").Uses>}
 */
export async function metricUses(names) {
  const { since, metrics } = await data("cardinality/metric_use", { "metric_names[]": names }, { method: "POST" });
  return {
    since,
    times: new Map(metrics.map((/** @type {{name: string, time: number}} */ { name, time }) => [name, time])),
  };
}
