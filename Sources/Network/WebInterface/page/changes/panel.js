import { fill, h } from "../frame/elements.js";
import { addressOf } from "../frame/router.js";
import { zone } from "../frame/settings.js";
import { unitOf } from "../promql/unit.js";
import { measure, number } from "../text/numbers.js";
import { clockText, spokenDuration } from "../text/times.js";
import { compare } from "./comparison.js";

/** @typedef {import("./comparison.js").Comparison} Comparison */
/** @typedef {import("./causes.js").Cause} Cause */
/** @typedef {{query: string, start: number, end: number}} Range */

/** The maximum number of labels in the table. */
const maximumRows = 6;

/**
 * Says which label values account for the change of a graph in a range.
 * @param {() => void} close Takes the range out of the address.
 * @param {(start: number, end: number) => void} [zoom] Makes it the range of the graph.
 */
export function changesPanel(close, zoom, title = "What changed?") {
  /** @type {(label: string, click: () => void) => HTMLButtonElement} */
  const button = (label, click) => h("button.plain", { type: "button", click }, label);
  const closeButton = button("Close", close);
  let last = { start: 0, end: 0 };
  const actions = h("div.actions", {}, zoom && button("Zoom in", () => zoom(last.start, last.end)), closeButton);
  const body = h("div", { role: "status" });
  const element = h("section.changes", { hidden: true }, actions, h("h2", {}, title), body);
  /** @type {AbortController | undefined} */
  let running;
  let shown = "";

  function hide() {
    running?.abort();
    element.hidden = true;
    shown = "";
  }

  /** @param {Range} range */
  async function show(range) {
    if (shown === JSON.stringify(range)) return;
    hide();
    shown = JSON.stringify(last = range);
    const { signal } = running = new AbortController();
    element.hidden = false;
    fill(body, h("p.grey", {}, "Comparing… ", button("Cancel", close)));
    try {
      const found = await compare(range, signal);
      if (signal.aborted) return;
      fill(
        body,
        found ? report(found, range) : h("p", {}, "There are no values to compare in this range and before it."),
      );
    } catch (error) {
      if (signal.aborted) return;
      shown = "";
      fill(body, h("p.message", {}, /** @type {Error} */ (error).message));
    }
  }

  return { element, closeButton, show, hide };
}

/**
 * @param {Comparison} found
 * @param {Range} range
 */
function report(found, { query, start, end }) {
  const { before, after, meaning, bound, path, ranked } = found;
  const change = after > before ? "rise" : "fall";
  const subject = bound ? `The share above ${number(bound.value, bound.unit, 3)}` : `The ${found.kind} over all series`;
  const clock = (/** @type {number} */ time) => clockText(time, Date.now() / 1000, zone());
  const values = `${subject} was ${measure(after, meaning)} from ${clock(start)} to ${clock(end)}, and ` +
    `${measure(before, meaning)} in the ${spokenDuration(Math.round(end - start))} before.`;
  const isSlower = bound && bound.unit.endsWith("seconds") && after > before;
  const ending = `: ${percent(path.at(-1)?.share ?? 0)} of the ${isSlower ? "additional slow requests" : change}`;
  const moves = found.moves.flatMap(({ labels, before, after }, index) => [
    index > 0 ? ", and " : "",
    h("code", {}, Object.values(labels).join(" · ")),
    ` ${after > before ? "rose" : "fell"} from ${measure(before, unitOf(query))} to ${measure(after, unitOf(query))}`,
  ]);
  const answer = moves.length > 0
    ? [`The ${found.kind} stayed the same, but `, ...moves, "."]
    : found.isUsual
    ? "Nothing stands out: the time before had such values too."
    : path.length === 0
    ? `The ${change} is everywhere alike.`
    : [...path.flatMap((cause, index) => [index > 0 && ", ", ...valuesOf(cause)]), ending];
  const times = { start: String(Math.round(2 * start - end)), end: String(Math.round(end)) };
  /** @param {Cause} cause */
  const row = (cause) =>
    h(
      "tr",
      {},
      h(
        "td",
        {},
        h("a", { href: addressOf("explore", { q: found.split(cause.label), ...times }) }, cause.label),
        cause.equals.length > 0 && h(
          "small.wide-only",
          {},
          `the same series: ${cause.equals.map(({ label, values }) => `${label} ${values.join(" and ")}`).join(", ")}`,
        ),
      ),
      h("td", {}, valuesOf(cause), cause.isChurn && h("small", {}, "took the place of other values")),
      h("td.number", {}, percent(cause.share)),
      h("td.number.wide-only", {}, percent(cause.earlier)),
    );
  return [
    h("p.answer", {}, answer),
    h("p.grey", {}, values),
    ...found.warnings.map((warning) => h("p.message", {}, warning)),
    ranked.length > 0 && h(
      "table",
      { "aria-label": "Labels that account for the change" },
      h(
        "thead",
        {},
        h(
          "tr",
          {},
          h("th", { scope: "col" }, "Label"),
          h("th", { scope: "col" }, "Values"),
          h("th.number", { scope: "col" }, `Share of the ${change}`),
          h("th.number.wide-only", { scope: "col" }, "Share of all before"),
        ),
      ),
      h("tbody", {}, ranked.slice(0, maximumRows).map(row)),
    ),
  ];
}

/** @param {Cause} cause */
const valuesOf = ({ label, values }) =>
  values.flatMap((value, index) => [index > 0 && " and ", h("code", { title: label }, value || `no ${label}`)]);

/** @param {number} share */
const percent = (share) => `${Math.round(share * 100)} %`;
