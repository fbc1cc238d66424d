import { metadata } from "../data/catalog.js";
import { ask, data } from "../data/client.js";
import { fill, h } from "../frame/elements.js";
import { adviceOn } from "../promql/advice.js";
import { canSplitBy, isSplitBy, toggleLabel } from "../promql/grouping.js";
import { selectors, selectorText } from "../promql/selector.js";
import { rough } from "../text/numbers.js";

/** Samples of a series that may be in memory, whose number the server does not count. */
const inMemory = 3 * 3600 / 15;

/** Labels that are shown before *more*. */
const shortList = 6;

/** Selectors of a query whose labels are asked for. */
const maximumSelectors = 4;

/**
 * What a query will read.
 * @typedef {{series: number, samples: number, isExact: boolean}} Cost
 */

/**
 * @param {string} query
 * @param {{start: number, step: number, count: number}} grid
 * @param {AbortSignal} [signal]
 * @returns {Promise<Cost>}
 */
export async function costOf(query, { start, step, count }, signal) {
  const end = start + step * (count - 1);
  const answer = await data("query_range", { query, start, end, step, explain: "1" }, { method: "POST", signal });
  const cost = { series: 0, samples: 0, isExact: true };
  for (const { estimate, from, through } of answer.explain.fetches) {
    cost.series += estimate.series;
    if (estimate.samples === null) cost.isExact = false;
    const recent = Math.min(inMemory, (through - from) / 15);
    cost.samples += estimate.samples ?? estimate.storedSamples + Math.round(estimate.seriesInMemory * recent);
  }
  return cost;
}

/**
 * The line below the query: what it reads, and how it could be split.
 * @param {(query: string) => void} change
 */
export function hints(change) {
  const reads = h("span.grey");
  const advice = h("button.plain", { type: "button", hidden: true });
  const splits = h("span.splits");
  const element = h("div.hints", {}, reads, advice, splits);
  /** @type {AbortController | undefined} */
  let asking;
  let isLong = false;

  /**
   * @param {string} query
   * @param {{label_name: string, label_values_count: number}[]} labels
   */
  function showLabels(query, labels) {
    const useful = labels.filter((label) => label.label_name !== "__name__" && label.label_values_count > 1)
      .filter((label) => canSplitBy(query, label.label_name));
    const shown = isLong ? useful : useful.slice(0, shortList);
    fill(
      splits,
      useful.length > 0 && h("span.grey", {}, "Split by"),
      shown.map(({ label_name: name, label_values_count: amount }) =>
        h(
          "button.split",
          {
            type: "button",
            "aria-pressed": String(isSplitBy(query, name)),
            click: () => change(toggleLabel(query, name)),
          },
          name,
          h("small", {}, rough(amount)),
        )
      ),
      useful.length > shown.length && h("button.plain", {
        type: "button",
        click: () => {
          isLong = true;
          showLabels(query, labels);
        },
      }, "more"),
    );
  }

  return {
    element,
    /** @param {Cost} cost */
    showCost({ series, samples, isExact }) {
      reads.textContent = `Reads ${rough(series)} series, ${isExact ? "" : "up to "}${rough(samples)} samples`;
    },
    clearCost() {
      reads.textContent = "";
    },
    /**
     * Offers changes of a query.
     * @param {string} query
     * @param {{start: number, end: number}} span
     */
    async show(query, span) {
      asking?.abort();
      asking = new AbortController();
      const offer = adviceOn(query, await metadata().catch(() => ({})));
      advice.hidden = !offer;
      advice.textContent = offer?.text ?? "";
      advice.onclick = () => offer && change(offer.query);
      const { signal } = asking;
      const texts = [...new Set(selectors(query).map(({ name, matchers }) => selectorText(name, matchers)))];
      if (texts.length === 0 || signal.aborted) return fill(splits);
      const answers = await Promise.all(
        texts.slice(0, maximumSelectors).map((selector) =>
          ask("prometheus/api/v1/cardinality/label_names", { selector, ...span, limit: 40 }, { signal })
        ),
      ).catch(() => undefined);
      if (!answers) return;
      /** @type {{label_name: string, label_values_count: number}[][]} */
      const [first, ...others] = answers.map((answer) => answer.cardinality).filter((labels) => labels.length > 0);
      // Two sides match only by a label that both have.
      const isShared = (/** @type {string} */ name) =>
        others.every((labels) => labels.some((label) => label.label_name === name));
      showLabels(query, (first ?? []).filter((label) => isShared(label.label_name)));
    },
    clear() {
      asking?.abort();
      reads.textContent = "";
      advice.hidden = true;
      fill(splits);
    },
  };
}
