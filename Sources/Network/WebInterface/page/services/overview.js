import { fill, h } from "../frame/elements.js";
import { count } from "../text/numbers.js";
import { mapView } from "./map/view.js";
import { haveEnded, healthOf, isMostlyRefused, servedHosts, trafficOf } from "./mesh.js";
import { nodeRow, sorted, weighed } from "./rows.js";
import { trafficTable } from "./table.js";
import { isFound, periodOf, placeOf, shareText } from "./words.js";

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
      fill(heading, summary(rowsOf(view, state, ""), view));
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
  const hosts = servedHosts(reader.source, mesh);
  return [...mesh.nodes.values()].filter((node) => node.type !== "unknown" && isFound(node, find)).map((node) => {
    const row = { ...nodeRow(node, reader.source, state), node };
    const served = node.type === "service" ? trafficOf(hosts.get(node.name) ?? []).requests : 0;
    if (served === 0 || row.traffic.failures === 0) return row;
    const hostShare = row.traffic.failures / (row.traffic.requests + served);
    return { ...row, hostShare, note: `${row.note} · ${shareText(hostShare)} of all requests to the host` };
  });
}

/**
 * The worst thing, in a sentence.
 * @param {ReturnType<typeof rowsOf>} rows
 * @param {View} view
 */
function summary(rows, { reader, mesh }) {
  const period = periodOf(reader);
  /** @param {string} text */
  const grey = (text) => h("span.grey", {}, text);
  if (rows.length === 0 || haveEnded(mesh.calls)) {
    return [
      `No rates ${period}. `,
      grey("No series had two samples in that time; a longer fixed range may have some."),
    ];
  }
  const all = rows.length === 1 ? "1 workload" : `${count(rows.length)} workloads`;
  const [worst] = /** @type {typeof rows} */ (sorted(rows, ""));
  const { name, address, node, isSender, hostShare } = worst;
  const traffic = weighed(worst);
  const place = rows.some((row) => row !== worst && row.name === name) && ` in ${placeOf(node)}`;
  const subject = [
    `of the ${traffic.requests > 0 ? "requests" : "connections"} ${isSender ? "from" : "to"} `,
    h("a", { href: address }, name),
    place,
  ];
  if (healthOf(traffic) === "failing") {
    const others = rows.filter((row) => row !== worst && !row.isSender && healthOf(weighed(row)) === "failing").length;
    const more = others > 0 ? ` ${count(others)} more of ${all} ${others === 1 ? "is" : "are"} above 1 %.` : "";
    return [
      `${shareText(traffic.failed)} `,
      ...subject,
      hostShare ? " reached no workload" : " failed",
      grey(` ${period}.${more}`),
    ];
  }
  if (isMostlyRefused(traffic)) {
    return [
      `${shareText(traffic.clientErrors / traffic.requests)} `,
      ...subject,
      " got client errors",
      grey(` ${period}.`),
    ];
  }
  const hasRequests = rows.some(({ traffic }) => traffic.requests > 0);
  return [`${all}. `, grey(`None ${hasRequests ? "failed 1 % of its" : "had"} requests ${period}.`)];
}
