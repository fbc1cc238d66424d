import { functionNames, labelValuesFor, labelWords, metadata, metricNames, metricNamesFor } from "../data/catalog.js";
import { aggregations, functionNotes } from "../promql/functions.js";
import { labelName } from "../promql/selector.js";
import { quoted } from "../promql/tokens.js";
import { metadataOf, typeOf } from "../promql/suggested.js";
import { best } from "./ranking.js";

/** @typedef {import("../promql/context.js").Context} Context */

/**
 * One entry of the list.
 * @typedef {object} Suggestion
 * @property {string} name
 * @property {string} text What is put into the expression.
 * @property {string} [note]
 */

const durations = ["1m", "5m", "15m", "30m", "1h", "6h", "1d"];

/**
 * What fits at the cursor.
 * @param {Context} context
 * @param {{start: number, end: number}} range
 * @param {AbortSignal} signal
 * @returns {Promise<Suggestion[]>}
 */
export async function suggestions(context, range, signal) {
  const { kind, typed, label, selector } = context;
  switch (kind) {
    case "duration":
      return best(durations, typed).map((text) => ({ name: text, text }));
    case "metric":
      return words(typed, signal);
    case "label": {
      if (!selector) return [];
      const names = await labelWords(undefined, selector, range, signal);
      return best(names.filter((name) => name !== "__name__"), typed)
        .map((name) => ({ name, text: labelName(name) }));
    }
    case "value": {
      // Without a selector the answer would be the values of all metrics.
      if (!selector || label === undefined) return [];
      const values = await labelValuesFor(typed, label, selector, range, signal);
      return best(values, typed).map((name) => ({ name, text: quoted(name).slice(1, -1) }));
    }
  }
}

/**
 * Functions and metrics.
 * @param {string} typed
 * @param {AbortSignal} signal
 * @returns {Promise<Suggestion[]>}
 */
async function words(typed, signal) {
  const [names, help, functions] = await Promise.all([
    // The server may refuse a search that matches too many series.
    metricNamesFor(typed, signal).catch((error) => signal.aborted ? Promise.reject(error) : metricNames()),
    metadata().catch(() => ({})),
    functionNames(),
  ]);
  // Functions that have a note are the common ones, so they come before the other functions.
  const common = Object.keys(functionNotes).filter((name) => functions.includes(name));
  const own = [...new Set([...Object.keys(aggregations), ...common, ...functions])]
    .filter((name) => name.startsWith(typed));
  return [
    ...own.slice(0, 8).map((name) => ({
      name,
      text: name + "(",
      note: aggregations[name] ?? functionNotes[name],
    })),
    ...best(names, typed).map((name) => {
      const known = metadataOf(name, help);
      return {
        name,
        text: /^[a-zA-Z_:][\w:]*$/.test(name) ? name : `{${quoted(name)}}`,
        note: [typeOf(name, known), known?.help].filter(Boolean).join(" · "),
      };
    }),
  ];
}
