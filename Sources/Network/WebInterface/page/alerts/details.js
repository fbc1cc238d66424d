import { fill, h, renew } from "../frame/elements.js";
import { facts } from "../frame/facts.js";
import { addressOf, go } from "../frame/router.js";
import { count, number } from "../text/numbers.js";
import { ago, durationText, spokenDuration } from "../text/times.js";
import { ruleParameters } from "./choice.js";
import { clock } from "./clock.js";
import { deliveryOf } from "./delivery.js";
import { ruleGraph } from "./graph.js";
import { firingHistory } from "./history.js";
import { rowAddress, valueText } from "./list.js";
import { prose } from "./prose.js";
import { sourcesOf } from "./recordings.js";
import { replay } from "./replay.js";
import { isOfObjective, timing } from "./rows.js";
import { linked, runbook } from "./runbook.js";

/** @typedef {import("./rows.js").Row} Row */
/** @typedef {import("./choice.js").Choice} Choice */

/** The maximum number of alerts on a rule's page. */
const fewAlerts = 10;

/** The page of one alert or one rule. */
export function ruleDetails() {
  /** @type {Record<string, string>} */
  let identity = {};
  let address = new URLSearchParams();
  /** @param {Record<string, string>} wanted */
  const changed = (wanted) => ({ ...Object.fromEntries(address), expr: "", ...identity, ...wanted });
  const graph = ruleGraph((range) => go("alerts", changed(range)));
  const history = firingHistory();
  const book = runbook();
  const past = replay(() => go("alerts", changed({ replay: "" }), { isSameStep: true }));
  const start = h("button", { type: "button", click: () => go("alerts", changed({ replay: "1" })) }, "Replay 30 days");
  const other = h("a", {}, "Try it with changes");
  const title = h("h1.sentence", { tabIndex: -1 });
  const [state, about, alerts, delivery, definition, evaluation, sources] = Array.from({ length: 7 }, () => h("div"));
  const ofAlerts = [
    h("div.halves", {}, book.element, section("Delivery", delivery)),
    section("History", history.element),
    section("When would it have fired last month?", h("p.tools", {}, start, other), past.element),
  ];
  const element = h(
    "div.rule",
    {},
    [title, state, about, alerts, graph.element, ...ofAlerts],
    h("div.halves", {}, section("Rule", definition, evaluation), section("What it reads", sources)),
  );

  return {
    element,
    /**
     * @param {Choice} choice
     * @param {URLSearchParams} parameters
     * @param {Row[]} rows All rows of the tenant.
     * @param {import("../data/exposition.js").Sample[] | undefined} own
     */
    show(choice, parameters, rows, own) {
      const { rule: row, labels, alert } = choice;
      const { rule, group, query, pendingSeconds } = row;
      const isAlerting = rule.type === "alerting";
      address = parameters;
      identity = { ...ruleParameters(row), labels: labels ? JSON.stringify(labels) : "" };
      renew(title, row.name);
      fill(state, stateLine(choice));
      renew(about, description(choice));
      renew(alerts, labels ? waysOn(choice) : alertLinks(choice));
      renew(definition, definitionOf(row));
      fill(evaluation, lastEvaluation(row));
      renew(sources, isOfObjective(row) ? objectiveLink(row) : sourceList(sourcesOf(query, rows)));
      graph.show(choice, parameters);
      for (const part of ofAlerts) part.hidden = !isAlerting;
      if (!isAlerting) return [history, past].forEach((part) => part.stop());
      const { annotations } = alert ?? (labels ? undefined : choice.alerts[0]) ?? rule;
      book.show(prose(annotations?.runbook_url), prose(annotations?.runbook));
      const sentences = deliveryOf(choice, own, facts.takesWrites, clock, Date.now() / 1000);
      renew(delivery, sentences.map(({ text, isBad }) => h(isBad ? "p.red" : "p", {}, text)));
      history.show(choice);
      const keepSeconds = rule.keepFiringFor ?? 0;
      const times = { for: durationText(pendingSeconds), keep: durationText(keepSeconds) };
      other.href = addressOf("alerts", { view: "try", q: query, ...times });
      start.hidden = parameters.has("replay");
      if (start.hidden) past.show({ query, pendingSeconds, keepSeconds, interval: group.interval });
      else past.stop();
    },
    stop: () => [graph, history, past].forEach((part) => part.stop()),
  };
}

/**
 * @param {string} name
 * @param {...Node} children
 */
const section = (name, ...children) => h("section", { "aria-label": name }, h("h2", {}, name), children);

/** @param {Choice} choice */
function stateLine({ rule, labels, alert, alerts }) {
  if (alert) {
    const { state, since } = alert;
    const text = `${state}${state === "pending" ? "," : ""} ${timing(alert, Date.now() / 1000).long}`;
    const rest = ` · value ${valueText(alert)} · the condition became true at ${clock(since)}`;
    return h("p", {}, h("span", { className: `state ${state}` }, text), h("span.grey", {}, rest));
  }
  if (labels) return h("p.state", {}, "inactive: this alert is neither firing nor pending now");
  const amounts = [...Map.groupBy(alerts, ({ state }) => state)].map(([state, all]) => `${count(all.length)} ${state}`);
  const { state } = alerts[0] ?? rule;
  return h("p", { className: `state ${state}` }, amounts.join(", ") || state);
}

/**
 * The annotations and labels of an alert.
 * @param {Choice} choice
 */
function description({ rule: { rule, group }, labels, alert }) {
  const { summary, runbook_url: _, runbook: __, ...others } = alert?.annotations ?? {};
  const pairs = Object.entries(labels ?? rule.labels ?? {}).map(([name, value]) => `${name}=${value}`);
  return [
    rule.lastError && h("p.red", {}, `The rule cannot be evaluated: ${rule.lastError}`),
    rule.warning && h("p.amber", {}, rule.warning),
    summary && h("p.summary", {}, prose(summary)),
    ...Object.entries(others).map(([name, text]) =>
      h("p.prose", {}, h("span.grey", {}, `${name}: `), linked(prose(text)))
    ),
    group.sourceTenants &&
    h("p", {}, `The rule reads ${group.sourceTenants.join(", ")}; the graph and the replay read only this tenant.`),
    pairs.length > 0 && h("p.grey", {}, pairs.join(", ")),
  ];
}

/** @param {Choice} choice */
function waysOn({ rule, alerts, labels = {} }) {
  const text = alerts.length > 1 ? `All ${count(alerts.length)} alerts of this rule` : "The page of the rule";
  const { destination_workload: workload, destination_workload_namespace: namespace } = labels;
  return h(
    "p.tools",
    {},
    namespace && workload && workload !== "unknown" &&
      h("a", { href: addressOf("services", { workload, namespace }) }, `Callers, codes and traces of ${workload}`),
    h("a", { href: addressOf("alerts", ruleParameters(rule)) }, text),
  );
}

/** @param {Choice} choice */
function alertLinks({ rule, alerts }) {
  const more = alerts.length - fewAlerts;
  return alerts.length > 0 && h(
    "ul",
    {},
    alerts.slice(0, fewAlerts).map((row) => {
      const link = h("a", { href: rowAddress(row) }, row.summary || row.labelText || row.name);
      return h("li", {}, h("span", { className: `state ${row.state}` }, row.state), " ", link);
    }),
    more > 0 && h("li", {}, h("a", { href: addressOf("alerts", { find: rule.name }) }, `${count(more)} more`)),
  );
}

/** @param {Row} row */
function definitionOf({ query, pendingSeconds, rule: { keepFiringFor } }) {
  return [
    h("div.code", {}, h("pre", { textContent: query.trim() })),
    h("p", {}, h("a", { href: addressOf("explore", { q: query }) }, "Open the expression in Explore")),
    pendingSeconds > 0 && h("p.grey", {}, `It fires after ${spokenDuration(pendingSeconds)} (for).`),
    keepFiringFor > 0 && h("p.grey", {}, `It keeps firing for ${spokenDuration(keepFiringFor)} (keep_firing_for).`),
  ];
}

/** @param {Row} row */
function lastEvaluation({ group, rule }) {
  const time = Date.parse(rule.lastEvaluation) / 1000;
  const took = number(rule.evaluationTime, "seconds", 2);
  const text = time > 0
    ? `evaluated ${ago(Date.now() / 1000 - time).replace("now", "just now")} in ${took}`
    : "not evaluated yet";
  return h("p.grey", {}, `Group ${group.name}, ${text}.`);
}

/**
 * The source of a rule that an objective has generated. Its expression names only the objective's own series.
 * @param {Row} row
 */
function objectiveLink({ group }) {
  const href = addressOf("objectives", { namespace: group.file, name: group.name });
  return h("p", {}, "The events of the objective ", h("a", { href }, group.name), ".");
}

/**
 * @param {import("./recordings.js").Source[]} sources
 * @returns {HTMLElement}
 */
function sourceList(sources) {
  if (sources.length === 0) return h("p.grey", {}, "It names no metric.");
  return h(
    "ul",
    {},
    sources.map(({ name, recording, sources, isCut }) =>
      h(
        "li",
        {},
        h("a.mono", { href: recording ? rowAddress(recording) : addressOf("metrics", { find: name }) }, name),
        recording?.problem ? h("span.red", {}, " broken") : recording && h("span.grey", {}, " recorded"),
        isCut && h("span.grey", {}, "; its page has more"),
        sources.length > 0 && sourceList(sources),
      )
    ),
  );
}
