import { ask, ServerError } from "../data/client.js";
import { copyButton } from "../frame/copy.js";
import { fill, h } from "../frame/elements.js";
import { addressOf } from "../frame/router.js";
import { count } from "../text/numbers.js";
import { ago } from "../text/times.js";
import { refusedMetric, senderRule } from "./advice.js";

/**
 * A series that was refused.
 * @typedef {object} Refusal
 * @property {string} reason
 * @property {string} [series]
 * @property {string} message
 * @property {string} [limit]
 * @property {string} [limitValue]
 * @property {number} count
 * @property {number} lastTime
 */

/** The series that the tenant sent in vain, each with what can be done. */
export function refusals() {
  const element = h("section", { "aria-label": "Refused series" });
  /** The entries that somebody has opened; they stay open when the list is made anew. */
  /** @type {Set<string>} */
  const open = new Set();

  /** @param {Refusal} refusal */
  function entry(refusal) {
    const { reason, series = "", message, limit, limitValue, count: amount, lastTime } = refusal;
    const key = `${reason} ${series}`;
    const rule = senderRule(refusal);
    return h(
      "details.refusal",
      {
        open: open.has(key),
        toggle: (/** @type {Event} */ event) => {
          if (/** @type {HTMLDetailsElement} */ (event.target).open) open.add(key);
          else open.delete(key);
        },
      },
      h(
        "summary",
        {},
        h("code", {}, series || reason),
        h("span", {}, message),
        limit && h("span", {}, `Limit ${limit}: ${limitValue}`),
        h("span.grey", {}, `${amount === 1 ? "once" : `${count(amount)} times`}, ${ago(Date.now() / 1000 - lastTime)}`),
      ),
      h(
        "div",
        {},
        h("h3", {}, "Fix it in the sender"),
        rule && [
          h("p", {}, "Its program should send a shorter label. Until then, this keeps only the refused series back:"),
          h("div.code", {}, h("pre", { textContent: rule }), copyButton("Copy", () => rule)),
        ],
        !rule && h(
          "p",
          {},
          reason.endsWith("series_limit")
            ? h("a", { href: addressOf("cardinality", { metric: refusedMetric(series) }) }, "See what has many series")
            : "The message says what is wrong with the samples.",
        ),
        limit && h("h3", {}, "Or raise the limit"),
        limit &&
          h("p", {}, "An operator can set ", h("code", {}, limit), " for this tenant; it counts within seconds."),
      ),
    );
  }

  return {
    element,
    /** @param {AbortSignal} signal */
    async load(signal) {
      try {
        /** @type {Refusal[]} */
        const found = (await ask("api/v1/discarded", {}, { signal })).data;
        fill(
          element,
          h("h2", {}, found.length > 0 ? "Refused series" : "Nothing was refused"),
          found.length === 0 && h("p.grey", {}, "Every sample of this tenant was stored since the process started."),
          found.map(entry),
        );
      } catch (error) {
        if (!(error instanceof ServerError) || error.status !== 404) throw error;
        fill(
          element,
          h("h2", {}, "Refused series"),
          h("p.grey", {}, "Distributors know them: see /api/v1/discarded there."),
        );
      }
    },
  };
}
