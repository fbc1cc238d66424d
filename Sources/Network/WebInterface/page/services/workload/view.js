import { fill, h } from "../../frame/elements.js";
import { objectiveForm } from "../../objectives/form.js";
import { incidentList } from "../incidents.js";
import { sentence } from "../sentence.js";
import { viewAddress } from "../state.js";
import { trafficTable } from "../table.js";
import { explanation, placeOf } from "../words.js";
import { alertList } from "./alerts.js";
import { workloadGraphs } from "./graphs.js";
import { podTables } from "./pods.js";
import { responseTable } from "./responses.js";
import { traceList } from "./traces.js";

/** @typedef {import("../state.js").State} State */
/** @typedef {import("../report.js").View} View */

/**
 * The page of one workload or host.
 * @param {(change: Partial<State>, isSameStep?: boolean) => void} change
 */
export function workloadView(change) {
  const [heading, tools] = [h("div.workload-heading"), h("div.workload-tools")];
  const graphs = workloadGraphs(change);
  const [alerts, responses, traces] = [alertList(), responseTable(), traceList()];
  const [own, incidents, pods] = [trafficTable("Workload", "rows"), incidentList(), podTables()];
  const tables = /** @type {const} */ ([
    ["Operations", "Operation", "operations"],
    ["Callers", "Caller", "callers"],
    ["Callees", "Callee", "callees"],
    ["Versions", "Version", "versions"],
    ["Hosts", "Host", "hosts"],
  ]).map(([title, column, name]) => {
    const table = trafficTable(column, name);
    return { table, element: h("section", {}, h("h2", {}, title), table.element) };
  });
  const element = h(
    "div",
    {},
    alerts.element,
    own.element,
    graphs.main,
    incidents.element,
    h("div.halves", {}, responses.element, traces.element),
    pods.element,
    tables.map(({ element }) => element),
    graphs.others,
  );

  /** @type {ReturnType<typeof objectiveForm> | undefined} */
  let form;
  /** @type {Parameters<typeof objectiveForm> | undefined} */
  let subject;
  const formButton = h("button.plain", { type: "button", click: () => showForm(!form) }, "Set an objective");
  const links = h("div.workload-tools");
  fill(tools, links, formButton);

  /** @param {boolean} isOpen */
  function showForm(isOpen) {
    form?.stop();
    form?.element.remove();
    form = isOpen && subject ? objectiveForm(...subject) : undefined;
    if (form) element.prepend(form.element);
    formButton.setAttribute("aria-expanded", String(isOpen));
  }

  return {
    heading,
    tools,
    element,
    /** @param {View} view */
    show(view) {
      const { state, report } = view;
      const { party } = report.rows[0];
      if (!party) return;
      fill(
        heading,
        h("h1", {}, party.name, " ", h("span.grey", {}, placeOf(party))),
        h("p.answer", {}, sentence(report.headline, state)),
        explanation(party) && h("p.grey", {}, explanation(party)),
      );
      const isCaller = report.callers.length === 0 && report.callees.length > 0;
      if (JSON.stringify(subject) !== JSON.stringify([party, report.kind, isCaller])) showForm(false);
      subject = [party, report.kind, isCaller];
      formButton.hidden = party.type !== "workload";
      fill(
        links,
        h("a", { href: viewAddress(state, {}) }, "All services"),
        report.has_callers && h("a", { href: viewAddress(state, { party, isMap: true }) }, "On the map"),
      );
      for (const part of [graphs, traces, alerts, responses, own, incidents, pods]) part.show(view);
      for (const { table, element } of tables) {
        table.show(view);
        element.hidden = table.element.hidden;
      }
    },
  };
}
