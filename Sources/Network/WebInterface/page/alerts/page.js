import { deliveryErrors, dropped, undelivered } from "../cluster/troubles.js";
import { data, ServerError } from "../data/client.js";
import { ownMetrics } from "../data/exposition.js";
import { fill, h } from "../frame/elements.js";
import { longTable } from "../frame/long-table.js";
import { refreshed } from "../frame/refreshed.js";
import { go } from "../frame/router.js";
import { zone } from "../frame/settings.js";
import { number } from "../text/numbers.js";
import { clockText } from "../text/times.js";
import { ruleDetails } from "./details.js";
import { firstRule } from "./first-rule.js";
import { flattened, matches, timing } from "./rows.js";

/** @typedef {import("./rows.js").Row} Row */

/** Rules and the alerts that they raise. */
export function alertsPage() {
  /** @type {Row[]} */
  let rows = [];
  let state = "";
  const find = h("input", {
    type: "search",
    placeholder: "Find a rule",
    "aria-label": "Find a rule",
    input: () => {
      filter();
      go("alerts", { find: find.value }, { isSameStep: true });
    },
  });
  const states = h("div.choices", { role: "group", "aria-label": "State" });
  const message = h("div.empty", { role: "status" });
  const delivery = h("div", { role: "status" });
  const details = ruleDetails();
  /** The row that is open, by its key. */
  let chosen = "";
  const table = longTable({
    name: "Rules",
    height: 61,
    head: () => [
      h("th.state", { scope: "col" }, "State"),
      h("th", { scope: "col" }, "Rule"),
      h("th.number", { scope: "col" }, "Value"),
    ],
    row: (/** @type {Row} */ row) =>
      h(
        "tr",
        { "aria-selected": String(row.key === chosen) },
        h("td", { className: `state ${row.state}` }, row.state, h("small", {}, timing(row, Date.now() / 1000).short)),
        h(
          "td.metric",
          {},
          h(
            "button.series",
            { type: "button", click: () => choose(row) },
            h("span", {}, row.name),
            h("span", { className: `state narrow-only ${row.state}` }, row.state),
          ),
          h("small", {}, row.problem || [row.summary, row.labels].filter(Boolean).join(" · ")),
        ),
        h("td.number", {}, row.value === undefined ? "" : number(row.value)),
      ),
  });
  const columns = h("div.columns", {}, table.element, details.element);
  const element = h("div.alerts", {}, delivery, h("div.filters", {}, find, states), message, columns);

  /** @param {Row} row */
  function choose(row) {
    chosen = chosen === row.key ? "" : row.key;
    filter();
  }

  function filter() {
    const found = rows.filter((row) => matches(row, find.value));
    fill(
      states,
      ["firing", "pending", "broken", "quiet", "recording"].map((name) => {
        const amount = found.filter((row) => row.state === name).length;
        return h("button", {
          type: "button",
          "aria-pressed": String(state === name),
          click: () => {
            state = state === name ? "" : name;
            filter();
          },
        }, `${name} ${amount}`);
      }),
    );
    table.show(found.filter((row) => !state || row.state === state));
    details.show(rows.find((row) => row.key === chosen));
    columns.classList.toggle("single", chosen === "");
  }

  /** @param {AbortSignal} signal */
  async function load(signal) {
    let problem = "";
    /** @type {string[]} */
    let errors = [];
    try {
      const { groups } = await data("rules", {}, { signal });
      rows = flattened(groups);
      errors = deliveryErrors(groups);
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      rows = [];
      problem = error.status === 404 ? "" : error.message;
    }
    fill(message, rows.length === 0 && (problem || firstRule()));
    table.element.hidden = rows.length === 0;
    find.parentElement?.toggleAttribute("hidden", rows.length === 0);
    if (signal.aborted) return;
    filter();
    // A caller who may read the metrics of the process also learns the addresses.
    const own = await ownMetrics(signal, true).catch(() => []);
    const clock = (/** @type {number} */ time) => clockText(time, Date.now() / 1000, zone());
    const sentences = [...errors, ...undelivered(own, clock), ...dropped(own, clock, Date.now() / 1000)];
    fill(delivery, sentences.map((sentence) => h("p.red", {}, sentence)));
  }

  const turns = refreshed(10, load);
  let isShown = false;
  return {
    title: "Alerts",
    element,
    /** @param {URLSearchParams} parameters */
    show(parameters) {
      if (isShown) return;
      isShown = true;
      find.value = parameters.get("find") ?? "";
      turns.start();
    },
    leave() {
      isShown = false;
      turns.stop();
    },
  };
}
