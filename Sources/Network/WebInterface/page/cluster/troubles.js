import { count } from "../text/numbers.js";

/** @typedef {import("../data/exposition.js").Sample} Sample */
/** @typedef {(time: number) => string} Clock Writes seconds since 1970 for people. */

/**
 * A sentence for each Alertmanager or webhook that does not take the alerts of this process.
 * @param {Sample[]} samples The metrics of the process.
 * @param {Clock} clock
 */
export function undelivered(samples, clock) {
  return samples.filter(({ name }) => name === "engram_rules_alerts_waiting").flatMap(({ labels, value: waiting }) => {
    /** @param {string} wanted */
    const own = (wanted) =>
      samples.find(({ name, labels: { alertmanager, webhook } }) => {
        return name === wanted && alertmanager === labels.alertmanager && webhook === labels.webhook;
      })?.value ?? 0;
    const since = own("engram_rules_alerts_failing_since_timestamp_seconds");
    // No request fails to a name without an address.
    if (since === 0 && (waiting === 0 || own("engram_rules_alerts_sent_total") > 0)) return [];
    const amount = waiting === 1 ? "1 waits" : `${count(waiting)} wait`;
    return [`Alerts are not delivered to ${receiver(labels)}${since > 0 ? ` since ${clock(since)}` : ""}: ${amount}.`];
  });
}

/**
 * A sentence for each Alertmanager or webhook for which this process has dropped alerts in the last hour.
 * @param {Sample[]} samples The metrics of the process.
 * @param {Clock} clock
 * @param {number} now Seconds since 1970.
 */
export function dropped(samples, clock, now) {
  return samples
    .filter(({ name, value }) => name === "engram_rules_alerts_dropped_timestamp_seconds" && now - value < 3600)
    .map(({ labels, value }) => `Alerts for ${receiver(labels)} were dropped at ${clock(value)}; the log says why.`);
}

/** @param {Record<string, string>} labels */
function receiver({ webhook, alertmanager }) {
  return webhook ? `the webhook ${webhook}` : `the Alertmanager ${alertmanager}`;
}

/** Gauges that count things which are wrong, with the sentence for one of them and for more. */
const counted = [
  ["engram_rules_failing", "rule cannot be evaluated", "rules cannot be evaluated"],
  ["engram_rules_groups_waiting", "rule group waits for the cluster", "rule groups wait for the cluster"],
  ["engram_rules_groups_set_aside", "rule group is set aside", "rule groups are set aside"],
  ["engram_rules_refused_files", "rule file is refused", "rule files are refused"],
];

/**
 * What the metrics of a process say is wrong with its log, its flushes, its alerts and its rules.
 * @param {Sample[]} samples
 * @param {Clock} clock
 * @returns {string[]} The worst comes first.
 */
export function troubles(samples, clock) {
  const find = (/** @type {string} */ wanted) => samples.find(({ name }) => name === wanted);
  const found = [];
  if (find("engram_ingester_wal_failed")?.value === 1) found.push("The log cannot be written, so writes are refused.");
  const since = find("engram_ingester_flushes_failing_since_timestamp_seconds")?.value ?? 0;
  const error = find("engram_ingester_flush_error_info")?.labels.error;
  if (since > 0) found.push(`Flushes fail since ${clock(since)}${error ? `: ${error}` : "."}`);
  found.push(...undelivered(samples, clock), ...dropped(samples, clock, Date.now() / 1000));
  for (const [name, one, more] of counted) {
    const amount = find(name)?.value ?? 0;
    if (amount > 0) found.push(`${count(amount)} ${amount === 1 ? one : more}.`);
  }
  return found;
}
