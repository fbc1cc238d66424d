import { createChart } from "../chart/chart.js";
import { h, renew } from "../frame/elements.js";
import { clock } from "../services/sentence.js";
import { stateOf, viewAddress, zoomed } from "../services/state.js";
import { shareText } from "../services/words.js";
import { count } from "../text/numbers.js";
import { spokenDuration } from "../text/times.js";
import { budgetTable, burnText, eventsText, leftBar, problems, targetText } from "./budget.js";
import { frameOf } from "./history.js";
import { periodTable, periodText } from "./periods.js";

/** @typedef {import("./budget.js").Budget} Budget */

const services = stateOf(new URLSearchParams());

/** Creates the view of one error budget: its graph, the incidents that used it, and its earlier periods. */
export function budgetDetails() {
  const chart = createChart({}, "budget-graph");
  const [summary, caption, past] = [h("div"), h("p.grey"), h("div")];
  const graph = h("section", {}, h("h2", {}, "Budget left over time"), chart.element, caption);
  return {
    element: h("div", {}, summary, graph, past),
    /** @param {Budget} budget */
    show(budget) {
      const { history = [], periods, incidents: shaded, earlier_warnings: warnings } = budget;
      renew(summary, facts(budget), problems(budget));
      const earlier = periods && [h("h2", {}, "Earlier periods"), ...periodTable(periods)];
      renew(past, Boolean(budget.events) && incidentTable(budget), earlier, problems({ warnings }));
      graph.hidden = history.every(([, left]) => left === null);
      if (graph.hidden) return;
      const counted = budget.month ? "the month up to its time" : "the period that ends at its time";
      renew(caption, `Each value counts ${counted}. Dashed: no budget is left. Shaded: incidents.`);
      const line = { name: () => "budget left", colour: () => 2 };
      chart.draw({
        frame: frameOf(history),
        unit: "ratio",
        isRate: false,
        isLog: false,
        threshold: 0,
        shaded,
        ...line,
      });
    },
  };
}

/** @param {Budget} budget */
function facts(budget) {
  const { description, workload: party, kind: source } = budget;
  const pairs = Object.entries({
    "Budget left": leftBar(budget),
    "Target": targetText(budget),
    "Bad events": eventsText(budget),
    "Burn rate, last hour": burnText(budget),
    "Workload": party && h("a", { href: viewAddress(services, { source, party }) }, party.name),
  });
  return [
    budget.budget && h("p.mono", {}, budget.budget),
    description && h("p", {}, description),
    h("dl.facts", {}, pairs.map(([name, value]) => value && h("div", {}, h("dt", {}, name), h("dd", {}, value)))),
    h("p.grey", {}, `Numbers cover ${periodText(budget)}.`),
  ];
}

/** @param {Budget} budget */
function incidentTable({ incidents = [], incident_count: total = 0, workload: party, kind: source }) {
  const rows = incidents.map((incident) => {
    const { start, end, used } = incident;
    const href = party && viewAddress(services, { source, party, time: zoomed(services, start, end) });
    const length = spokenDuration(60 * Math.ceil((end - start) / 60));
    return [href ? h("a", { href }, clock(start)) : clock(start), shareText(used ?? NaN), eventsText(incident), length];
  });
  return [
    h("h2", {}, "Incidents"),
    rows.length > 0
      ? budgetTable("Incidents", ["Start", "Budget used", "Bad events", "Length"], rows)
      : h("p.grey", {}, "No incident is known in this period."),
    total > rows.length && h("p.grey", {}, `Smaller incidents that are not listed: ${count(total - rows.length)}.`),
  ];
}
