import { swatch } from "../chart/swatch.js";
import { lastValue } from "../data/range.js";
import { fill, h } from "../frame/elements.js";
import { current, zone } from "../frame/settings.js";
import { withoutComments } from "../promql/tokens.js";
import { count, measure } from "../text/numbers.js";
import { clockText } from "../text/times.js";
import { seriesDetails } from "./details.js";

/**
 * What the legend lists.
 * @typedef {object} Listing
 * @property {import("../data/range.js").Frame} frame
 * @property {import("./names.js").Names} names
 * @property {(series: number) => number} colour
 * @property {(series: number) => import("../promql/unit.js").Meaning} meaning
 * @property {boolean} endsNow Whether the range goes up to now.
 * @property {boolean} isCurrent Whether its last step is recent as well.
 */

/** The maximum number of rows; the largest series are shown. */
const maximum = 100;

/**
 * The series below the graph, the largest first.
 * @param {{highlight: (series: number | undefined) => void, change: (edit: (query: string) => string) => void}} handlers
 */
export function createLegend(handlers) {
  const filter = h("input", {
    type: "search",
    placeholder: "Filter series",
    "aria-label": "Filter series",
    input: list,
  });
  const tools = h("div.legend-tools");
  const shared = h("p.shared.grey");
  const table = h("table.legend");
  const element = h("section", { "aria-label": "Series" }, h("div.legend-head", {}, tools, shared), table);
  /** @type {Listing | undefined} */
  let listing;
  /** @type {string | undefined} The name of the series whose labels are shown; they stay while new samples arrive. */
  let open;

  function list() {
    if (!listing) return;
    const { frame, names, colour, meaning, endsNow, isCurrent } = listing;
    /** @type {(series: number, value: number) => string} */
    const text = (series, value) => current().raw ? String(value) : measure(value, meaning(series));
    /** @param {number} series */
    const last = (series) => {
      const found = lastValue(frame, series);
      if (!found) return "–";
      if (found.endedAt === undefined || !endsNow) return text(series, found.value);
      const ended = h("span.grey", {}, `, ended ${clockText(found.endedAt, Date.now() / 1000, zone())}`);
      return [isCurrent ? "–" : text(series, found.value), ended];
    };
    const words = filter.value.toLowerCase().split(/\s+/).filter(Boolean);
    const found = frame.summaries.map((summary, series) => ({ ...summary, series, name: names.of(series) }))
      .filter(({ name }) => words.every((word) => name.toLowerCase().includes(word)))
      .sort((a, b) => (b.highest || 0) - (a.highest || 0));
    const head = names.differing.length > 0 && names.differing.length <= 4 ? names.differing.join(" · ") : "Series";
    fill(
      table,
      h(
        "thead",
        {},
        h(
          "tr",
          {},
          h("th", { scope: "col" }, head),
          [isCurrent ? "Now" : "Last", "Mean", "Highest"].map((title) => {
            return h("th.number", { scope: "col" }, title);
          }),
        ),
      ),
      h(
        "tbody",
        {},
        found.slice(0, maximum).flatMap(({ series, name, mean, highest }) =>
          [
            h(
              "tr",
              {
                pointerenter: () => handlers.highlight(series),
                pointerleave: () => handlers.highlight(undefined),
              },
              h(
                "td",
                {},
                h(
                  "button.series",
                  {
                    type: "button",
                    "aria-expanded": String(open === name),
                    click: () => toggle(name),
                    focus: () => handlers.highlight(series),
                  },
                  swatch(colour(series)),
                  h("span", {}, name),
                ),
              ),
              h("td.number.last", {}, last(series)),
              [mean, highest].map((value) => h("td.number", {}, Number.isNaN(value) ? "–" : text(series, value))),
            ),
            open === name &&
            h("tr.details", {}, h("td", { colSpan: 4 }, seriesDetails(frame.labels[series], handlers.change))),
          ].filter((row) => row !== false)
        ),
      ),
    );
    const more = found.length - maximum;
    fill(
      tools,
      frame.labels.length > 12 && filter,
      more > 0 && h("span.grey", {}, `The ${maximum} largest of ${count(found.length)}.`),
      more > 0 && h("button.plain", {
        type: "button",
        click: () => handlers.change((query) => `topk(20, ${withoutComments(query)})`),
      }, "Ask for the largest 20"),
    );
  }

  /** @param {string} name */
  function toggle(name) {
    open = open === name ? undefined : name;
    list();
  }

  return {
    element,
    /** @param {Listing} next */
    draw(next) {
      listing = next;
      element.hidden = next.frame.labels.length === 0;
      const texts = next.names.differing.length > 0
        ? next.names.shared.filter(([name]) => name !== "__name__").map(([name, value]) => `${name}: ${value}`)
        : [];
      shared.textContent = texts.join(", ");
      list();
    },
  };
}
