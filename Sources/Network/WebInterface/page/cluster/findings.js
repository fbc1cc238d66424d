import { prose } from "../alerts/prose.js";
import { urgency } from "../alerts/severity.js";
import { count } from "../text/numbers.js";
import { ago } from "../text/times.js";
import { stateOf } from "./state.js";
import { deliveryErrors, dropped, troubles, undelivered, warnings } from "./troubles.js";

/**
 * Something that is wrong.
 * @typedef {object} Finding
 * @property {string} text
 * @property {number} rank 0 is the worst; see `ranks`.
 * @property {"alerts" | "tenants" | "cluster" | "explore"} page Where to read on.
 * @property {Record<string, string>} [parameters] Of the address of that page.
 */

/**
 * What the server has answered; a part that the caller may not see is missing.
 * @typedef {object} Seen
 * @property {{rules: any[], deliveryError?: string}[]} [groups]
 * @property {{reason: string, lastTime: number}[]} [refusals]
 * @property {import("../data/exposition.js").Sample[]} [own]
 * @property {import("./state.js").Member[]} [members]
 * @property {any} [compaction]
 * @property {string} [readiness]
 * @property {string[]} [silentJobs]
 * @property {string[]} [failures] A sentence for each part that should have been read and was not.
 */

/** A failing server comes first, because alerts cannot be trusted then. */
export const ranks = { server: 0, critical: 1, loss: 2, warning: 3, notice: 4 };

/** Seconds for which a refusal counts as ongoing. */
const recent = 15 * 60;
/** The server remembers this many refused series. */
const keptRefusals = 100;

/**
 * What is wrong, the worst first.
 * @param {Seen} seen
 * @param {number} now Seconds since 1970.
 * @param {import("./troubles.js").Clock} clock
 * @returns {Finding[]}
 */
export function findings(seen, now, clock) {
  const rules = (seen.groups ?? []).flatMap((group) => group.rules);
  const broken = rules.filter(({ health }) => health === "err");
  return [
    ...ofServer(seen, broken.length, now, clock),
    ...ofAlerts(rules.flatMap((rule) => rule.alerts ?? [])),
    ...ofBroken(broken),
    ...ofRefusals(seen.refusals ?? [], now),
    ...ofSilence(seen.silentJobs ?? []),
  ].sort((a, b) => a.rank - b.rank);
}

/**
 * @param {Seen} seen
 * @param {number} brokenRules The number of the tenant's broken rules, which are reported separately.
 * @param {number} now
 * @param {import("./troubles.js").Clock} clock
 * @returns {Finding[]}
 */
function ofServer(seen, brokenRules, now, clock) {
  const { groups = [], members = [], compaction, readiness = "", failures = [] } = seen;
  const own = (seen.own ?? []).filter(({ name, value }) => name !== "engram_rules_failing" || value > brokenRules);
  const hasStore = own.find(({ name }) => name === "engram_store_up")?.value !== 0;
  const state = stateOf({ members, compaction, readiness, hasStore, troubles: troubles(own, clock, now) });
  const mild = [...state.mild, ...warnings(own, clock, now), ...failures];
  // The metrics of the process say the same, with the address of the receiver.
  const isSaid = undelivered(own, clock).length + dropped(own, clock, now).length > 0;
  /** @type {(page: Finding["page"]) => (text: string) => Finding} */
  const on = (page) => (text) => ({ text, page, rank: mild.includes(text) ? ranks.warning : ranks.server });
  return [
    ...[...state.problems, ...failures].map(on("cluster")),
    ...(isSaid ? [] : deliveryErrors(groups, clock)).map(on("alerts")),
  ];
}

/**
 * Groups the firing alerts by name, and returns one finding for each group.
 * @param {{state: string, labels: Record<string, string>, annotations?: Record<string, string>}[]} alerts
 * @returns {Finding[]}
 */
function ofAlerts(alerts) {
  const firing = alerts.filter(({ state }) => state === "firing").sort((a, b) => urgency(a.labels) - urgency(b.labels));
  return [...Map.groupBy(firing, ({ labels }) => labels.alertname).values()].map(([first, ...others]) => {
    const { alertname: name, ...labels } = first.labels;
    const summary = prose(first.annotations?.summary);
    const amount = others.length > 0 ? ` ${count(others.length + 1)} times` : "";
    return {
      text: `${name} fires${amount}${summary ? `${amount ? ", among them" : ""}: ${summary}` : "."}`,
      rank: [ranks.critical, ranks.warning, ranks.notice][urgency(labels)],
      page: "alerts",
      parameters: /** @type {Record<string, string>} */ (
        amount ? { find: name, state: "firing" } : { rule: name, labels: JSON.stringify(labels) }
      ),
    };
  });
}

/**
 * @param {{name: string, lastError?: string}[]} broken
 * @returns {Finding[]}
 */
function ofBroken(broken) {
  if (broken.length === 0) return [];
  const [{ name, lastError = "" }] = broken;
  const subject = broken.length === 1 ? `The rule ${name}` : `${count(broken.length)} rules`;
  const text = `${subject} cannot be evaluated${broken.length === 1 ? "" : `, among them ${name}`}: ${lastError}`;
  return [{ text, rank: ranks.loss, page: "alerts", parameters: { state: "broken" } }];
}

/**
 * Returns one finding for each reason of recent refusals.
 * @param {NonNullable<Seen["refusals"]>} refusals The newest comes first.
 * @param {number} now
 * @returns {Finding[]}
 */
function ofRefusals(refusals, now) {
  const fresh = refusals.filter(({ lastTime }) => now - lastTime < recent);
  return [...Map.groupBy(fresh, ({ reason }) => reason)].map(([reason, all]) => {
    const amount = `${fresh.length >= keptRefusals ? "at least " : ""}${all.length} series`;
    const when = ago(now - all[0].lastTime).replace("now", "just now");
    const text = `Data of ${amount} was refused ${when}: ${reason.replaceAll("_", " ")}.`;
    return { text, rank: ranks.loss, page: "tenants" };
  });
}

/**
 * @param {string[]} jobs
 * @returns {Finding[]}
 */
function ofSilence(jobs) {
  if (jobs.length === 0) return [];
  const names = jobs.slice(0, 3).join(", ") + (jobs.length > 3 ? ` and ${count(jobs.length - 3)} more` : "");
  return [{
    text: `No samples of the ${jobs.length === 1 ? "job" : "jobs"} ${names} have arrived for over 5 min.`,
    rank: ranks.warning,
    page: "explore",
    parameters: { q: "count by (job) (up)", range: "3h" },
  }];
}
