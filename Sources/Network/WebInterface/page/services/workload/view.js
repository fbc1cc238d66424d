import { fill, h } from "../../frame/elements.js";
import { keyOf } from "../mesh.js";
import { viewAddress } from "../state.js";
import { trafficTable } from "../table.js";
import { explanation, placeOf } from "../words.js";
import { alertList } from "./alerts.js";
import { workloadGraphs } from "./graphs.js";
import { calleeRows, callerRows, hostRows, operationRows, ownRows, versionRows } from "./neighbours.js";
import { responseTable } from "./responses.js";
import { summary } from "./summary.js";
import { traceList } from "./traces.js";

/** @typedef {import("../state.js").State} State */
/** @typedef {import("../table.js").View} View */

/**
 * The page of one workload or host.
 * @param {(change: Partial<State>, isSameStep?: boolean) => void} change
 */
export function workloadView(change) {
  const [heading, tools] = [h("div.workload-heading"), h("div.workload-tools")];
  const graphs = workloadGraphs(change);
  const [alerts, responses, traces] = [alertList(), responseTable(), traceList()];
  const own = trafficTable("Workload");
  const tables = /** @type {const} */ ([
    ["Operations", "Operation", operationRows],
    ["Callers", "Caller", callerRows],
    ["Callees", "Callee", calleeRows],
    ["Versions", "Version", versionRows],
    ["Hosts", "Host", hostRows],
  ]).map(([title, column, rowsOf]) => {
    const table = trafficTable(column);
    return { rowsOf, table, element: h("section", {}, h("h2", {}, title), table.element) };
  });
  const element = h(
    "div",
    {},
    alerts.element,
    own.element,
    graphs.main,
    h("div.halves", {}, responses.element, traces.element),
    tables.map(({ element }) => element),
    graphs.others,
  );

  return {
    heading,
    tools,
    element,
    /** @param {View} view */
    show(view) {
      const { state, reader } = view;
      if (!state.party) return;
      const { party } = state;
      /** The node may have had no requests in the last minutes. @param {Pick<View, "mesh">} one */
      const nodeIn = ({ mesh }) => mesh.nodes.get(keyOf(party)) ?? { ...party, key: "", incoming: [], outgoing: [] };
      const node = nodeIn(view);
      fill(
        heading,
        h("h1", {}, node.name, " ", h("span.grey", {}, placeOf(node))),
        h("p.answer", {}, summary(node, view)),
        explanation(node) && h("p.grey", {}, explanation(node)),
      );
      fill(
        tools,
        h("a", { href: viewAddress(state, {}) }, "All services"),
        reader.source.caller && h("a", { href: viewAddress(state, { party, isMap: true }) }, "On the map"),
      );
      graphs.show(node, view);
      traces.show(node, view);
      alerts.show(node, view);
      responses.show(node, view);
      own.show(view, (one) => ownRows(nodeIn(one), one, state));
      for (const { rowsOf, table, element } of tables) {
        element.hidden = table.show(view, (one) => rowsOf(nodeIn(one), one, state)).length === 0;
      }
    },
  };
}
