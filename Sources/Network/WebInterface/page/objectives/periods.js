import { h } from "../frame/elements.js";
import { zone } from "../frame/settings.js";
import { shareText } from "../services/words.js";
import { isoText } from "../text/times.js";
import { budgetTable, eventsText, leftBar } from "./budget.js";

/** @typedef {import("./budget.js").Period} Period */

/** @param {Period} period */
export const periodText = ({ month, start, end }) =>
  month ?? [start, end].map((time) => isoText(time, zone()).slice(0, 16)).join(" to ");

/**
 * How some periods went, back to the oldest one that has samples.
 * @param {Period[]} periods The newest first.
 */
export function periodTable(periods) {
  const known = periods.slice(0, periods.findLastIndex(({ covered, events }) => covered || events) + 1);
  const rows = known.map((period) => {
    const { covered = 0 } = period;
    const coverage = covered < 1 ? `only ${shareText(covered)} of the period` : "the whole period";
    return [periodText(period), leftBar(period), eventsText(period), covered || period.events ? coverage : "nothing"];
  });
  return [
    rows.length > 0 && budgetTable("Periods", ["Period", "Budget left", "Bad events", "Samples cover"], rows),
    rows.length < periods.length && h("p.grey", {}, "The periods before have no samples."),
  ];
}
