import { fill, h } from "../frame/elements.js";
import { longTable } from "../frame/long-table.js";
import { addressOf, go } from "../frame/router.js";
import { unitOf } from "../promql/unit.js";
import { count, measure } from "../text/numbers.js";
import { ruleParameters } from "./choice.js";
import { conditionOf } from "./condition.js";
import { isOfObjective, matches, states, timing } from "./rows.js";

/** @typedef {import("./rows.js").Row} Row */

/** All rules and alerts, a line for each. */
export function ruleList() {
  /** @type {Row[]} */
  let rows = [];
  let state = "";
  const find = h("input", { type: "search", placeholder: "Find a rule", "aria-label": "Find a rule", input: changed });
  const buttons = states.map((name) =>
    h("button", {
      type: "button",
      click: () => {
        state = state === name ? "" : name;
        changed();
      },
    })
  );
  const narrow = matchMedia("(max-width: 700px)");
  const table = longTable({
    name: "Rules",
    height: () => narrow.matches ? 57 : 29,
    head: () => [
      h("th.state", { scope: "col" }, "State"),
      h("th", { scope: "col" }, "Rule"),
      h("th.wide-only", { scope: "col" }, "Severity"),
      h("th.number", { scope: "col" }, "Value"),
    ],
    row: line,
  });
  const filters = h(
    "div.filters",
    {},
    find,
    h("div.choices", { role: "group", "aria-label": "State" }, buttons),
    h("a", { href: addressOf("alerts", { view: "try" }) }, "Try a rule"),
  );
  const parameters = () => ({ find: find.value, state });

  function changed() {
    filter();
    go("alerts", parameters(), { isSameStep: true });
  }

  function filter() {
    const found = rows.filter((row) => matches(row, find.value));
    states.forEach((name, index) => {
      buttons[index].setAttribute("aria-pressed", String(state === name));
      fill(buttons[index], `${name} ${count(found.filter((row) => row.state === name).length)}`);
    });
    table.show(found.filter((row) => !state || row.state === state));
  }

  return {
    element: h("div", {}, filters, table.element),
    /** The filter that was set last. */
    parameters,
    /**
     * @param {Row[]} next
     * @param {URLSearchParams} address
     */
    show(next, address) {
      const wanted = {
        find: address.get("find") ?? "",
        state: states.find((one) => one === address.get("state")) ?? "",
      };
      if (next === rows && wanted.find === find.value && wanted.state === state) return;
      [rows, state] = [next, wanted.state];
      if (find.value !== wanted.find) find.value = wanted.find;
      const focused = table.element.querySelector("a:focus")?.getAttribute("href");
      filter();
      [...table.element.querySelectorAll("a")].find((link) => link.getAttribute("href") === focused)
        ?.focus({ preventScroll: true });
    },
  };
}

/** @param {Row} row */
function line(row) {
  const { state, name, labels, labelText, summary, problem } = row;
  // The recording rules of all objectives have the same names.
  const owner = state === "recording" && isOfObjective(row) && row.group.name;
  const className = `state ${state}`;
  return h(
    "tr",
    {},
    h("td", { className }, state, h("small", {}, timing(row, Date.now() / 1000).short)),
    h(
      "td.metric",
      {},
      h(
        "a",
        { href: rowAddress(row) },
        h("span", {}, name),
        h("span", { className }, state),
        h("small", {}, problem || [row.rule.warning, owner, summary, labelText].filter(Boolean).join(" · ")),
      ),
    ),
    h("td.wide-only.grey", {}, labels.severity),
    h("td.number", {}, valueText(row)),
  );
}

/**
 * The address of the alert, or that of the rule for a row without one.
 * @param {Row} row
 */
export function rowAddress(row) {
  if (row.since === 0) return addressOf("alerts", ruleParameters(row));
  return addressOf("alerts", { ...ruleParameters(row), labels: JSON.stringify(row.labels) });
}

/**
 * The value of an alert, with the unit of what its rule watches.
 * @param {Row} row
 */
export function valueText({ value, query }) {
  return value === undefined ? "" : measure(value, unitOf(conditionOf(query).query));
}
