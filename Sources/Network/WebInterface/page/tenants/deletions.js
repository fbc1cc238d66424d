import { data, ServerError } from "../data/client.js";
import { fill, h } from "../frame/elements.js";
import { count } from "../text/numbers.js";
import { ago } from "../text/times.js";

/**
 * A request to delete samples.
 * @typedef {object} Deletion
 * @property {number} number
 * @property {string} phase
 * @property {string[]} selectors Empty for all series.
 * @property {number} requestedAt
 * @property {number} removedSamples
 */

/** Display names for the API's phases. */
/** @type {Record<string, string>} */
const words = { ordered: "pending", stored: "flushed" };

/** Deletion requests of the tenant that are not processed yet; nothing if there are none, or for other callers. */
export function deletions() {
  const element = h("section", { "aria-label": "Deletions" });
  return {
    element,
    /** @param {AbortSignal} signal */
    async load(signal) {
      /** @type {Deletion[]} */
      const all = await data("admin/tsdb/deletions", {}, { signal, isOptional: true }).catch((error) => {
        if (error instanceof ServerError) return [];
        throw error;
      });
      const open = all.filter(({ phase }) => phase in words);
      fill(
        element,
        open.length > 0 && h("h2", {}, "Deletions"),
        open.map(({ phase, selectors, requestedAt, removedSamples: removed }) =>
          h(
            "p",
            {},
            h("code", {}, selectors.join(", ") || "all series"),
            ` ${words[phase]}, requested ${ago(Date.now() / 1000 - requestedAt)}, ${count(removed)} samples removed`,
          )
        ),
      );
    },
  };
}
