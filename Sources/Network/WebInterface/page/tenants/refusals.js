import { ask, ServerError } from "../data/client.js";
import { copyButton } from "../frame/copy.js";
import { fill, h } from "../frame/elements.js";
import { addressOf } from "../frame/router.js";
import { zone } from "../frame/settings.js";
import { count } from "../text/numbers.js";
import { clockText } from "../text/times.js";
import { refusedMetric, senderRule } from "./advice.js";
import { readableMessage, refusalGroups, shortened } from "./refusal-groups.js";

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

/** The maximum numbers of series that the server remembers and that a group shows. */
const most = { known: 100, shown: 5 };

/**
 * The series that were refused, each with what can be done.
 * @param {ReturnType<typeof import("./limits.js").limitsTable>} limits
 */
export function refusals(limits) {
  const element = h("section", { "aria-label": "Refused series" });
  /** The entries that somebody has opened; they stay open when the list is made anew. */
  /** @type {Set<string>} */
  const open = new Set();

  /** The answer that is shown, as text. */
  let shown = "";

  /** @param {ReturnType<typeof refusalGroups>[number]} group */
  function entry({ key, title, members }) {
    const [newest] = members;
    const limit = newest.limit && limits.withNames(newest.limit);
    const times = members.reduce((sum, one) => sum + one.count, 0);
    const series = members.flatMap((one) => one.series || []);
    const amounts = [
      series.length > 0 && `${series.length} series`,
      times === 1 ? "once" : `${count(times)} times`,
      `last at ${clockText(newest.lastTime, Date.now() / 1000, zone())}`,
    ];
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
        { "data-key": key },
        h("code", {}, [title, newest.reason].filter(Boolean).join(" · ")),
        h("span", {}, limits.withNames(readableMessage(newest, zone()))),
        h("span.grey", {}, amounts.filter(Boolean).join(", ")),
      ),
      h(
        "div",
        {},
        series.slice(0, most.shown).map((text) => h("p.mono", {}, shortened(text))),
        series.length > most.shown && h("p.grey", {}, `and ${series.length - most.shown} more`),
        advice(members),
        limit && [
          h("h3", {}, "Or raise the limit"),
          h(
            "p",
            {},
            h("button.plain", { type: "button", click: () => limits.reveal(limit) }, limit),
            ` is ${newest.limitValue}. A change takes effect within seconds.`,
          ),
        ],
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
        if (JSON.stringify(found) === shown) return;
        shown = JSON.stringify(found);
        const focused = element.querySelector("details:focus-within summary")?.getAttribute("data-key");
        fill(
          element,
          h("h2", {}, found.length > 0 ? "Refused series" : "Nothing was refused"),
          found.length === 0 && h("p.grey", {}, "Every sample of this tenant was stored since the process started."),
          found.length >= most.known && h("p.grey", {}, `Only the last ${most.known} series are listed.`),
          refusalGroups(found).map(entry),
        );
        for (const one of element.querySelectorAll("summary")) {
          if (one.dataset.key === focused) one.focus({ preventScroll: true });
        }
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

/**
 * What the sender can do about refusals of one reason.
 * @param {Refusal[]} refusals
 */
function advice(refusals) {
  const [{ reason, series = "" }] = refusals;
  const rules = [...new Set(refusals.flatMap((one) => senderRule(one) ?? []))];
  // Only the first rule keeps its `write_relabel_configs:` line.
  const text = rules.map((rule, index) => index > 0 ? rule.replace(/.*\n/, "") : rule).join("");
  if (text) {
    return [
      h("h3", {}, "Fix it in Prometheus"),
      h("p", {}, "The program should send a shorter label. Until then, this drops only the refused series:"),
      h("div.code", {}, h("pre", { textContent: text }), copyButton("Copy", () => text)),
    ];
  }
  if (reason === "relabel_configuration") return [h("p", {}, "The tenant's own limits drop these on purpose.")];
  const href = addressOf("cardinality", { metric: refusedMetric(series) });
  return reason.endsWith("series_limit")
    ? [h("h3", {}, "Send fewer series"), h("p", {}, h("a", { href }, "See what has many series"))]
    : [h("h3", {}, "Fix it in the sender"), h("p", {}, "The message above says what is wrong.")];
}
