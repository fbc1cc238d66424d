import { createChart } from "../chart/chart.js";
import { queryRange } from "../data/query.js";
import { colourKeeper } from "../explore/line-colours.js";
import { namesOf } from "../explore/names.js";
import { fill, h } from "../frame/elements.js";
import { addressOf } from "../frame/router.js";
import { zone } from "../frame/settings.js";
import { unitOf } from "../promql/unit.js";
import { number } from "../text/numbers.js";
import { ago, isoText, spokenDuration } from "../text/times.js";
import { timing } from "./rows.js";

/** @typedef {import("./rows.js").Row} Row */

/** Seconds of the graph. */
const shownSeconds = 3 * 3600;
const step = 60;

/** One rule or alert: the graph of its expression, and what its author says about it. */
export function ruleDetails() {
  const chart = createChart({});
  const colours = colourKeeper();
  const text = h("div");
  const element = h("section.card", { hidden: true, "aria-label": "Rule" }, text, chart.element);
  let shown = "";

  /**
   * @param {string} query
   * @param {number | undefined} threshold
   */
  async function draw(query, threshold) {
    const start = Math.floor(Date.now() / 1000 / step) * step - shownSeconds;
    const frame = await queryRange(query, { start, step, count: shownSeconds / step + 1 });
    chart.element.hidden = frame.labels.length === 0;
    if (frame.labels.length === 0 || query !== shown) return;
    chart.draw({
      frame,
      ...unitOf(query),
      isLog: false,
      threshold,
      name: namesOf(frame.labels, frame.labels.map(() => query)).of,
      colour: colours(frame, query),
    });
  }

  return {
    element,
    /** @param {Row | undefined} row */
    show(row) {
      element.hidden = !row;
      if (!row) return void (shown = "");
      fill(
        text,
        h("h2", {}, row.name),
        h(
          "p",
          { className: `state ${row.state}` },
          row.state,
          row.state === "pending" ? ", " : " ",
          timing(row, Date.now() / 1000).long,
        ),
        row.since > 0 && h("p.grey", {}, `The condition became true at ${isoText(row.since, zone())}.`),
        row.pendingSeconds > 0 && h("p.grey", {}, `It fires after ${spokenDuration(row.pendingSeconds)} (for).`),
        row.problem && h("p.red", {}, row.problem),
        Object.entries(row.annotations).map(([name, value]) => h("p", {}, h("span.grey", {}, `${name}: `), value)),
        row.labels && h("p.grey", {}, row.labels),
        h("p", {}, h("a.mono", { href: addressOf("explore", { q: row.query }) }, row.query)),
        row.evaluated > 0 && h(
          "p.grey",
          {},
          `Group ${row.group}, evaluated ${ago(Date.now() / 1000 - row.evaluated)} in ${
            number(row.duration, "seconds", 2)
          }`,
        ),
      );
      // Without its threshold, the expression shows more than the moments at which the rule fires.
      const [, query, limit] = row.query.match(/^([^]*?)\s*(?:[<>]=?|[=!]=)\s*(-?[\d.]+(?:e[+-]?\d+)?)\s*$/i) ??
        ["", row.query];
      if (query === shown) return;
      shown = query;
      chart.element.hidden = true;
      draw(query, limit === undefined ? undefined : Number(limit)).catch(() => {});
    },
  };
}
