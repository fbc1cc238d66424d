import { fill, h } from "../frame/elements.js";
import { incidentList } from "./incidents.js";
import { mapView } from "./map/view.js";
import { sentence } from "./sentence.js";
import { trafficTable } from "./table.js";
import { isFound } from "./words.js";

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./report.js").View} View */

/**
 * All workloads, as a table or as a map.
 * @param {(change: Partial<State>, isSameStep?: boolean) => void} change
 */
export function overview(change) {
  const heading = h("h1.sentence");
  const table = trafficTable("Workload", "rows", (sort) => change({ sort }, true));
  const [map, incidents] = [mapView(change), incidentList()];
  const find = h("input", {
    type: "search",
    placeholder: "Find a workload",
    "aria-label": "Find a workload",
    input: () => change({ find: find.value, party: undefined }, true),
  });
  const tabs = ["Table", "Map"].map((title, index) =>
    h("button", { type: "button", role: "tab", click: () => change({ isMap: index === 1, party: undefined }) }, title)
  );
  const tabList = h("div", { role: "tablist", "aria-label": "Views" }, tabs);
  const nothing = h("p.grey", {}, "No workload has these words.");

  return {
    heading,
    tools: h("div.overview-tools", {}, tabList, find),
    element: h("div", {}, table.element, map.element, nothing, incidents.element),
    /** @param {View} view */
    show(view) {
      const { state, report } = view;
      const isMap = state.isMap && report.has_callers;
      tabList.hidden = !report.has_callers;
      tabs.forEach((tab, index) => tab.setAttribute("aria-selected", String(isMap === (index === 1))));
      if (find.value !== state.find) find.value = state.find;
      fill(heading, sentence(report.headline, state), h("span.grey", {}, sentence(report.detail, state)));
      map.element.hidden = !isMap;
      const rows = report.rows.filter(({ party }) => party && party.type !== "unknown" && isFound(party, state.find));
      table.show(view, isMap ? [] : rows);
      incidents.show(view);
      const isEmpty = isMap ? !map.show(view) : rows.length === 0;
      nothing.hidden = !isEmpty || report.rows.length === 0;
    },
  };
}
