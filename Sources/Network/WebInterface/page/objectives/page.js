import { api, ask } from "../data/client.js";
import { fill, h, renew } from "../frame/elements.js";
import { refreshed } from "../frame/refreshed.js";
import { addressOf, go } from "../frame/router.js";
import { count } from "../text/numbers.js";
import { budgetAddress, budgetTable, burnText, eventsText, leftBar, problems, targetText } from "./budget.js";
import { budgetDetails } from "./details.js";

/** @typedef {import("./budget.js").Budget} Budget */

/** Rows that are shown at first, and that each *Show more* adds. */
const pageSize = 100;
/** The months to choose from; the server records 400 days. */
const monthCount = 14;

/** The error budgets of the tenant: the list of all, or the details of one. */
export function objectivesPage() {
  /** @type {Record<string, string>} */
  let state = {};
  /** @type {Budget[]} */
  let budgets = [];
  let limit = pageSize;
  const [title, back] = [h("h1.sentence", { tabIndex: -1 }), h("a", {}, "All objectives")];
  const months = h("select", {
    "aria-label": "Period",
    change: () => go("objectives", { ...state, month: months.value }),
  });
  const [message, list, view, details] = [h("div", { role: "status" }), h("div"), h("div"), budgetDetails()];
  const more = h("button", { type: "button", click: () => showList(limit + pageSize) });
  const all = h("div", {}, list, h("p", {}, more));
  const element = h("div.objectives", {}, back, h("div.title", {}, title, months), message, view);

  /** @param {number} rowCount */
  function showList(rowCount) {
    limit = rowCount;
    renew(list, budgets.length > 0 ? budgetList(budgets.slice(0, limit), state.month) : firstSteps());
    more.hidden = budgets.length <= limit;
    fill(more, `Show more (${count(budgets.length - limit)} left)`);
  }

  const turns = refreshed(60, async (signal) => {
    try {
      const { data, warnings } = await ask(api + "objectives", state, { signal });
      budgets = data;
      const chosen = budgets.find((row) => row.error || row.history);
      if (state.name && !chosen) throw new Error(`this period has no budget ${state.budget}`);
      const part = state.name ? details.element : all;
      if (view.firstChild !== part) fill(view, part);
      if (state.name && chosen) details.show(chosen);
      else showList(limit);
      renew(message, problems({ warnings }));
    } catch (error) {
      if (signal.aborted) return;
      renew(message, h("p.red", {}, `The report cannot be shown: ${/** @type {Error} */ (error).message}`));
      fill(view);
    }
    element.removeAttribute("aria-busy");
  });

  return {
    title: "Objectives",
    element,
    leave: turns.stop,
    /** @param {URLSearchParams} parameters */
    show(parameters) {
      state = Object.fromEntries(
        ["namespace", "name", "budget", "month"].map((key) => [key, parameters.get(key) ?? ""]),
      );
      if (state.name) document.title = `${state.name} · ${document.title}`;
      // The link that has the focus is about to disappear.
      if (element.querySelector("a:focus")) title.focus();
      fill(title, state.name || "Objectives");
      Object.assign(back, { hidden: !state.name, href: addressOf("objectives", { month: state.month }) });
      const choices = [...new Set(["", ...lastMonths(), state.month])];
      fill(months, choices.map((value) => h("option", { value }, value || "Current period")));
      months.value = state.month;
      fill(message, h("p.grey", {}, "Loading…"));
      fill(view);
      element.setAttribute("aria-busy", "true");
      turns.start();
    },
  };
}

function lastMonths() {
  const now = new Date();
  const first = (/** @type {number} */ back) => new Date(Date.UTC(now.getFullYear(), now.getMonth() - back));
  return Array.from({ length: monthCount }, (_, back) => first(back).toISOString().slice(0, 7));
}

/**
 * @param {Budget[]} budgets
 * @param {string} month
 */
function budgetList(budgets, month) {
  const rows = budgets.map((row) => {
    const link = h("a", { href: budgetAddress(row, month) }, row.name, row.budget && ` ${row.budget}`);
    const note = h("small", {}, [row.namespace, row.description].filter(Boolean).join(" · "));
    return [[link, note, ...problems(row)], leftBar(row), targetText(row), eventsText(row), burnText(row)];
  });
  return [
    budgetTable("Budgets", ["Objective", "Budget left", "Target", "Bad events", "Burn rate, last hour"], rows),
    h(
      "p.grey.footnote",
      {},
      "The most endangered budget is first. At a burn rate of 1×, a budget lasts exactly its period.",
    ),
  ];
}

function firstSteps() {
  const example = "objectives:\n  - name: api-availability\n    total: http_requests_total\n" +
    '    bad: http_requests_total{code=~"5.."}\n    target: 99.9\n    period: 30d';
  return [
    h("p", {}, "There are no objectives yet. An objective says which share of events has to be good within a period."),
    h(
      "p",
      {},
      "Open a workload in ",
      h("a", { href: addressOf("services") }, "Services"),
      " and press “Set an objective”.",
    ),
    h(
      "p",
      {},
      "For other metrics, write a file like this and run ",
      h("code", {}, "engram rules push objectives.yml"),
      ".",
    ),
    h("div.code", {}, h("pre", { textContent: example })),
  ];
}
