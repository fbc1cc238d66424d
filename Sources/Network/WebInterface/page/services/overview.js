import { fill, h } from "../frame/elements.js";
import { count } from "../text/numbers.js";
import { mapView } from "./map/view.js";
import { healthOf } from "./mesh.js";
import { nodeRow, sorted } from "./rows.js";
import { trafficTable } from "./table.js";
import { isFound, shareText } from "./words.js";

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./table.js").View} View */

/**
 * All workloads, as a table or as a map.
 * @param {(change: Partial<State>, isSameStep?: boolean) => void} change
 */
export function overview(change) {
  const heading = h("h1.sentence");
  const table = trafficTable("Workload", (sort) => change({ sort }, true));
  const map = mapView(change);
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
    element: h("div", {}, table.element, map.element, nothing),
    /** @param {View} view */
    show(view) {
      const { state, reader, mesh } = view;
      const isMap = state.isMap && reader.source.caller !== undefined;
      tabList.hidden = reader.source.caller === undefined;
      tabs.forEach((tab, index) => tab.setAttribute("aria-selected", String(isMap === (index === 1))));
      if (find.value !== state.find) find.value = state.find;
      fill(heading, summary(rowsOf(view, state, "")));
      map.element.hidden = !isMap;
      const rows = table.show(view, (own) => isMap ? [] : rowsOf(own, state, state.find));
      const isEmpty = isMap ? !map.show(view) : rows.length === 0;
      nothing.hidden = !isEmpty || mesh.nodes.size === 0;
    },
  };
}

/**
 * @param {Pick<View, "reader" | "mesh">} view
 * @param {State} state
 * @param {string} find
 */
function rowsOf({ reader, mesh }, state, find) {
  return [...mesh.nodes.values()].filter((node) => node.type !== "unknown" && isFound(node, find))
    .map((node) => nodeRow(node, reader.source, state));
}

/**
 * The worst thing, in a sentence.
 * @param {import("./rows.js").Row[]} rows
 */
function summary(rows) {
  if (rows.length === 0) return ["No requests at this time."];
  const all = rows.length === 1 ? "1 workload" : `${count(rows.length)} workloads`;
  const failing = sorted(rows.filter(({ traffic }) => healthOf(traffic) === "failing"), "");
  if (failing.length === 0) {
    const hasRequests = rows.some(({ traffic }) => traffic.requests > 0);
    return [`${all}. `, h("span.grey", {}, hasRequests ? "None fails 1 % of its requests." : "None has requests.")];
  }
  const [{ name, address, traffic, isSender }] = failing;
  const others = failing.length - 1;
  return [
    `${shareText(traffic.failed)} of the requests ${isSender ? "from" : "to"} `,
    h("a", { href: address }, name),
    " fail. ",
    others > 0 && h("span.grey", {}, `${count(others)} more of ${all} ${others === 1 ? "is" : "are"} above 1 %.`),
  ];
}
