import { seriesText } from "../promql/selector.js";
import { rateWindows } from "../promql/windows.js";
import { data } from "./client.js";

/** The bounds, in seconds, of the range that is read to estimate the scrape interval. */
const looked = { least: 900, most: 6 * 3600 };

/** The maximum number of examined selectors per query. */
const maximumSelectors = 4;

/**
 * The first window of a query that is shorter than two scrapes, judged by one of its series.
 * @param {string} query
 * @param {{start: number, end: number}} span
 * @param {AbortSignal} signal
 * @param {number} [longest] Windows of so many seconds or more are not examined.
 * @returns {Promise<{call: string, seconds: number, interval: number | undefined} | undefined>} `interval` is the
 *   seconds between scrapes; undefined if the series has one sample.
 */
export async function tooShortWindow(query, { start, end }, signal, longest = Infinity) {
  const options = { method: "POST", signal };
  const length = Math.round(Math.min(looked.most, Math.max(looked.least, end - start)));
  const windows = rateWindows(query).filter(({ seconds }) => seconds < longest).slice(0, maximumSelectors);
  for (const { selector, call, seconds } of windows) {
    const [labels] = await data("series", { "match[]": selector, start: end - length, end, limit: 1 }, options);
    if (!labels) continue;
    const { result } = await data(
      "query",
      { query: `${seriesText(labels)}[${length}s]`, time: end, limit: 1 },
      options,
    );
    /** @type {[number, unknown][]} */
    const samples = result[0]?.values ?? result[0]?.histograms ?? [];
    if (samples.length === 1) return { call, seconds, interval: undefined };
    const gaps = samples.slice(1).map(([time], index) => time - samples[index][0]).sort((a, b) => a - b);
    const median = gaps[gaps.length >> 1];
    const interval = median < 1 ? median : Math.round(median);
    if (seconds < 2 * interval) return { call, seconds, interval };
  }
  return undefined;
}
