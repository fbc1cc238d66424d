import { metadata } from "../data/catalog.js";
import { ask } from "../data/client.js";
import { tooShortWindow } from "../data/scrapes.js";
import { fill, h } from "../frame/elements.js";
import { adviceOn } from "../promql/advice.js";
import { canSplitBy, isSplitBy, toggleLabel } from "../promql/grouping.js";
import { labelRank } from "../promql/label-order.js";
import { selectors, selectorText } from "../promql/selector.js";
import { widened } from "../promql/windows.js";
import { rough } from "../text/numbers.js";
import { durationText } from "../text/times.js";
import { costText } from "./cost.js";

/** Labels that are shown before *more*. */
const shortList = 6;

/** The maximum number of selectors whose labels are fetched. */
const maximumSelectors = 4;

/** Windows of so many seconds hold two scrapes at every usual interval, and are not examined. */
const safeWindow = 300;

/**
 * The line below the query: what it reads, and how it could be split.
 * @param {(query: string) => void} change
 * @param {HTMLElement} buttons They stand before the labels.
 */
export function hints(change, buttons) {
  const reads = h("span.grey.reads");
  const advice = h("button.plain", { type: "button", hidden: true });
  const splits = h("span.splits");
  const element = h("div.hints", {}, reads, advice, buttons, splits);
  /** @type {AbortController | undefined} */
  let asking;
  let isLong = false;

  /**
   * @param {string} query
   * @param {{label_name: string, label_values_count: number}[]} labels
   */
  function showLabels(query, labels) {
    const useful = labels.filter((label) => label.label_name !== "__name__" && label.label_values_count > 1)
      .filter((label) => canSplitBy(query, label.label_name))
      .sort((a, b) => labelRank(a.label_name) - labelRank(b.label_name) || a.label_values_count - b.label_values_count);
    const shown = useful.filter((label, index) => isLong || index < shortList || isSplitBy(query, label.label_name));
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

  /** @param {{text: string, query: string} | undefined} offer */
  function advise(offer) {
    advice.hidden = !offer;
    advice.textContent = offer?.text ?? "";
    advice.onclick = () => offer && change(offer.query);
  }

  /**
   * @param {string} query
   * @param {{start: number, end: number}} span
   * @param {AbortSignal} signal
   */
  async function examineWindows(query, span, signal) {
    const { interval } = await tooShortWindow(query, span, signal, safeWindow) ?? {};
    if (!interval || signal.aborted) return;
    const wider = widened(query, 4 * interval);
    const text = `The window is shorter than two scrapes: use [${durationText(4 * interval)}]`;
    if (wider !== query) advise({ text, query: wider });
  }

  return {
    element,
    /** @param {import("./cost.js").Cost} cost */
    showCost(cost) {
      reads.textContent = `Reads ${costText(cost)}`;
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
      const { signal } = asking = new AbortController();
      const offer = adviceOn(query, await metadata().catch(() => ({})));
      if (signal.aborted) return;
      advise(offer);
      if (!offer) examineWindows(query, span, signal).catch(() => {});
      const texts = [...new Set(selectors(query).map(({ name, matchers }) => selectorText(name, matchers)))];
      if (texts.length === 0) return fill(splits);
      const answers = await Promise.all(
        texts.slice(0, maximumSelectors).map((selector) =>
          ask("prometheus/api/v1/cardinality/label_names", { selector, ...span, limit: 200 }, { signal })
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
