import { fill, h } from "../frame/elements.js";
import { count } from "../text/numbers.js";
import { spokenDuration } from "../text/times.js";
import { clock } from "./sentence.js";
import { viewAddress, zoomed } from "./state.js";
import { durationOf, isFound, placeOf, shareText } from "./words.js";

/** Incidents that are shown at first. */
const firstRows = 5;

/** The incidents of the range, the worst first; each opens its own time. */
export function incidentList() {
  const element = h("section.incidents");
  let isOpen = false;

  /** @param {import("./report.js").View} view */
  function show(view) {
    const { report, state } = view;
    const all = report.incidents.filter(({ party }) => isFound(party, state.find));
    const rows = all.slice(0, isOpen ? undefined : firstRows).map((incident) => {
      const { party, kind, start, end, code, seconds } = incident;
      const what = kind === "failures" ? "failed" : kind === "slow" ? "were slow" : "got client errors";
      return h(
        "tr",
        {},
        h("td", {}, h("a", { href: viewAddress(state, { party, time: zoomed(state, start, end) }) }, clock(start))),
        h("td", {}, spokenDuration(Math.round(end - start)), incident.is_ongoing && h("span.grey", {}, " so far")),
        h("td", {}, party.name, " ", h("span.grey.wide-only", {}, placeOf(party))),
        h("td", {}, `${count(incident.count)} ${what} (${shareText(incident.share)})`),
        h("td", {}, code ? h("code", {}, code) : seconds ? `took ${durationOf(seconds)}` : ""),
      );
    });
    const open = () => {
      isOpen = true;
      show(view);
    };
    const heads = ["Start", "Length", "Workload", "Requests", "Response"].map((title) =>
      h("th", { scope: "col" }, title)
    );
    const unlisted = report.incident_count - report.incidents.length;
    element.hidden = rows.length === 0 || state.isMap;
    fill(
      element,
      h("h2", {}, "Incidents"),
      h("table", { "aria-label": "Incidents" }, h("thead", {}, h("tr", {}, heads)), h("tbody", {}, rows)),
      all.length > rows.length
        ? h(
          "p",
          {},
          h("button", { type: "button", click: open }, `Show ${count(all.length - rows.length)} smaller ones`),
        )
        : unlisted > 0 && h("p.grey", {}, `There are ${count(unlisted)} smaller ones; a shorter range shows them.`),
    );
  }

  return { element, show };
}
