import { deliveryErrors, dropped, undelivered } from "../cluster/troubles.js";
import { data, ServerError } from "../data/client.js";
import { ownMetrics } from "../data/exposition.js";
import { fill, h, renew } from "../frame/elements.js";
import { refreshed } from "../frame/refreshed.js";
import { addressOf, go } from "../frame/router.js";
import { chosen } from "./choice.js";
import { clock } from "./clock.js";
import { ruleDetails } from "./details.js";
import { firstRule } from "./first-rule.js";
import { ruleList } from "./list.js";
import { flattened } from "./rows.js";
import { ruleTrial } from "./trial.js";

/** Rules and their alerts: the list of all, the page of one, or the trial of a new rule. */
export function alertsPage() {
  /** Undefined until the server has answered. */
  /** @type {import("./rows.js").Row[] | undefined} */
  let rows;
  /** Why the rules cannot be read. */
  let problem = "";
  /** @type {string[]} */
  let errors = [];
  /** The server's own metrics; undefined if the caller may not read them. */
  /** @type {import("../data/exposition.js").Sample[] | undefined} */
  let own;
  /** Undefined while another page is shown. */
  /** @type {URLSearchParams | undefined} */
  let address;
  const back = h("a", {}, "All alerts");
  const way = h("p", { hidden: true }, back);
  const delivery = h("div", { role: "status" });
  const message = h("div.empty", { role: "status" });
  const none = firstRule();
  const [list, details, trial] = [ruleList(), ruleDetails(), ruleTrial()];
  const view = h("div");
  const element = h("div.alerts", {}, way, delivery, message, view);

  function paint() {
    if (!address) return;
    const isTrial = address.get("view") === "try";
    const [name, expression] = [address.get("rule"), address.get("expr")];
    const isList = !isTrial && !name && !expression;
    const choice = isList || isTrial ? undefined : chosen(rows ?? [], address);
    // Prometheus' table links look like alert links, so open Explore if no rule matches.
    if (rows && !problem && !isTrial && expression && !choice) {
      return go("explore", { "g0.expr": expression, "g0.tab": "1" }, { isSameStep: true });
    }
    way.hidden = isList;
    back.href = addressOf("alerts", list.parameters());
    const failures = [...errors, ...undelivered(own ?? [], clock), ...dropped(own ?? [], clock, Date.now() / 1000)];
    renew(delivery, isList && failures.map((sentence) => h("p.red", {}, sentence)));
    const part = isTrial ? trial : choice ? details : isList && rows?.length ? list : undefined;
    const said = rows && !part && (problem || (isList ? none : `There is no rule ${name}.`));
    if (message.firstChild !== said) fill(message, said);
    if (view.firstChild !== (part?.element ?? null)) {
      details.stop();
      trial.stop();
      fill(view, part?.element);
    }
    if (isTrial) trial.show(address);
    else if (choice) details.show(choice, address, rows ?? [], own);
    else if (isList) list.show(rows ?? [], address);
    document.title = `${isTrial ? "Try a rule" : choice?.rule.name ?? "Alerts"} · Engram`;
  }

  /** @param {AbortSignal} signal */
  async function load(signal) {
    // A caller who may read the metrics of the process also learns the addresses of the receivers.
    const metrics = ownMetrics(signal, true).catch(() => undefined);
    try {
      const { groups } = await data("rules", {}, { signal });
      [rows, errors, problem] = [flattened(groups), deliveryErrors(groups, clock), ""];
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      [rows, errors, problem] = [[], [], error.status === 404 ? "" : error.message];
    }
    const samples = await metrics;
    if (signal.aborted) return;
    own = samples;
    paint();
  }

  const turns = refreshed(10, load);
  return {
    title: "Alerts",
    element,
    /** @param {URLSearchParams} parameters */
    show(parameters) {
      if (!address) turns.start();
      const isElsewhere = ["rule", "n", "labels", "view"].some((key) => address?.get(key) !== parameters.get(key));
      const isWithin = address !== undefined;
      address = parameters;
      paint();
      if (!isWithin || !isElsewhere) return;
      // The link that had the focus is gone.
      view.querySelector("h1")?.focus({ preventScroll: true });
      scrollTo(0, 0);
    },
    leave() {
      [address, rows] = [undefined, undefined];
      turns.stop();
      details.stop();
      trial.stop();
    },
  };
}
