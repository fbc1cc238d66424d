import { namesOf } from "../explore/names.js";
import { h } from "../frame/elements.js";
import { count } from "../text/numbers.js";
import { spokenDuration } from "../text/times.js";
import { clock } from "./clock.js";
import { between } from "./graph.js";
import { merged } from "./spans.js";

/** @typedef {import("./spans.js").Span} Span */
/** @typedef {import("./spans.js").Lane} Lane */

/** Seconds that the history and a replay look back. */
export const month = 30 * 86400;

const fewLanes = 10;
const fewSpans = 5;

/**
 * How often and how long alerts fired, as in `3 times, for 2 h in all`; times that overlap count once.
 * @param {Lane[]} lanes
 */
export function howOften(lanes) {
  const spans = lanes.flatMap((lane) => lane.spans);
  const joined = merged(spans, 0);
  const total = length(joined.reduce((sum, { start, end }) => sum + end - start, 0));
  const overlap = joined.length < spans.length ? ", some at the same time" : "";
  return spans.length === 1 ? `once, for ${total}` : `${count(spans.length)} times${overlap}, for ${total} in all`;
}

/** @param {number} seconds */
const length = (seconds) =>
  spokenDuration(seconds < 60 ? Math.max(1, Math.round(seconds)) : Math.round(seconds / 60) * 60);

/**
 * A bar for each alert with the times at which it fired, and the newest of them as links.
 * @param {Lane[]} lanes
 * @param {Span} whole
 * @param {(labels: Record<string, string>, range: Record<string, string>) => string} address Of a graph of that time.
 */
export function timeline(lanes, whole, address) {
  if (lanes.length === 0) return [];
  const last = (/** @type {Lane} */ { spans }) => spans[spans.length - 1].end;
  const sorted = lanes.toSorted((a, b) => last(b) - last(a));
  const name = namesOf(sorted.map(({ labels }) => labels), sorted.map(() => "no labels")).of;
  const isOne = lanes.length === 1;
  const all = sorted.flatMap(({ labels, spans }, lane) => spans.map((span) => ({ ...span, labels, lane })));
  const newest = all.sort((a, b) => b.start - a.start).slice(0, fewSpans).map(({ start, end, labels, lane }) => {
    const margin = Math.max(1800, (end - start) / 2);
    const href = address(labels, between(start - margin, Math.min(whole.end, end + margin)));
    const rest = ` ${length(end - start)}${isOne ? "" : `, ${name(lane)}`}`;
    return h("li", {}, h("a", { href }, `${clock(start)} – ${clock(end)}`), h("span.grey", {}, rest));
  });
  return [
    h(
      "div.lanes",
      {},
      sorted.slice(0, fewLanes).flatMap((lane, index) => [!isOne && h("span", {}, name(index)), bar(lane, whole)]),
      h("small.ends", {}, h("span", {}, "30 days ago"), h("span", {}, "now")),
    ),
    lanes.length > fewLanes && h("p.grey", {}, `The bars are the newest ${fewLanes} of ${count(lanes.length)} alerts.`),
    all.length > fewSpans && h("p.grey", {}, `The newest ${fewSpans}:`),
    h("ul", {}, newest),
  ];
}

/**
 * @param {Lane} lane
 * @param {Span} whole
 */
function bar(lane, whole) {
  const percent = (/** @type {number} */ seconds) => `${(100 * seconds / (whole.end - whole.start)).toFixed(1)}%`;
  const parts = merged(lane.spans, (whole.end - whole.start) / 500).map(({ start, end }) => {
    const part = h("i");
    // Anchor on the right, so that a short, ongoing span stays visible.
    part.style.right = percent(whole.end - end);
    part.style.width = percent(end - start);
    return part;
  });
  return h("div.lane", { role: "img", "aria-label": howOften([lane]) }, parts);
}
