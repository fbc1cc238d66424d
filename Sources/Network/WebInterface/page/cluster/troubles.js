import { count, number } from "../text/numbers.js";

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
    // An unresolved host name causes no failed request, so also report waiting alerts if none was ever sent.
    if (since === 0 && (waiting === 0 || own("engram_rules_alerts_sent_total") > 0)) return [];
    const amount = waiting === 1 ? "1 is waiting" : `${count(waiting)} are waiting`;
    return [`Alerts are not delivered to ${receiver(labels)}${since > 0 ? ` since ${clock(since)}` : ""}; ${amount}.`];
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

/**
 * A sentence for each reason for which alerts of the tenant do not reach a receiver, whichever querier sends them.
 * @param {{deliveryError?: string}[]} groups
 * @param {Clock} clock
 */
export function deliveryErrors(groups, clock) {
  const errors = new Set(groups.flatMap(({ deliveryError }) => deliveryError ? [deliveryError] : []));
  const time = /\d{4}-\d\d-\d\dT[\d:.]+Z/;
  return [...errors].map((error) => `This tenant: ${error.replace(time, (text) => clock(Date.parse(text) / 1000))}.`);
}

/** @param {Record<string, string>} labels */
export function receiver({ webhook, alertmanager }) {
  return webhook ? `the webhook ${webhook}` : `the Alertmanager ${alertmanager}`;
}

/** Gauges that count things which are wrong, with the sentence for one of them and for more. */
const counted = [
  ["engram_rules_failing", "rule of all tenants cannot be evaluated", "rules of all tenants cannot be evaluated"],
  ["engram_rules_groups_waiting", "rule group waits for the cluster", "rule groups wait for the cluster"],
  ["engram_rules_groups_set_aside", "rule group is set aside", "rule groups are set aside"],
  ["engram_rules_refused_files", "rule file is refused", "rule files are refused"],
  ["engram_overrides_reload_failed", "overrides file is refused", "overrides files are refused"],
  [
    "engram_overrides_store_refused_tenants",
    "tenant has limits that are ignored",
    "tenants have limits that are ignored",
  ],
];

/**
 * What the metrics of a process say is wrong with its data, its log, its flushes, its alerts and its rules.
 * @param {Sample[]} samples
 * @param {Clock} clock
 * @param {number} [now] Seconds since 1970.
 * @returns {string[]} The worst comes first.
 */
export function troubles(samples, clock, now = Date.now() / 1000) {
  const find = (/** @type {string} */ wanted) => samples.find(({ name }) => name === wanted);
  const found = [];
  const losses = valueOf(samples, "engram_data_losses");
  if (losses > 0) {
    found.push(`Samples are lost: engram losses lists ${losses === 1 ? "1 loss" : `${count(losses)} losses`}.`);
  }
  if (valueOf(samples, "engram_store_surplus_primaries") > 0) {
    found.push("More than one database server accepts writes.");
  }
  const wentBack = valueOf(samples, "engram_store_went_back_timestamp_seconds");
  if (wentBack > 0 && now - wentBack < 3600) {
    found.push(`The database went back to an earlier state at ${clock(wentBack)}.`);
  }
  if (find("engram_ingester_wal_failed")?.value === 1) found.push("The log cannot be written, so writes are refused.");
  const since = find("engram_ingester_flushes_failing_since_timestamp_seconds")?.value ?? 0;
  const error = find("engram_ingester_flush_error_info")?.labels.error;
  if (since > 0) found.push(`Flushes fail since ${clock(since)}${error ? `: ${error}` : "."}`);
  if (memoryShare(samples) >= 1) found.push("The samples in memory have reached their limit, so writes are refused.");
  for (const { port, end } of certificates(samples)) {
    if (end < now) found.push(`The certificate for ${port} ended at ${clock(end)}.`);
  }
  return [...found, ...undelivered(samples, clock), ...dropped(samples, clock, now), ...warnings(samples, clock, now)];
}

/**
 * The troubles that can wait until morning; the limits are those of `engram doctor`.
 * @param {Sample[]} samples
 * @param {Clock} clock
 * @param {number} now Seconds since 1970.
 */
export function warnings(samples, clock, now) {
  const found = [];
  for (const [name, one, more] of counted) {
    const amount = valueOf(samples, name);
    if (amount > 0) found.push(`${count(amount)} ${amount === 1 ? one : more}.`);
  }
  const share = memoryShare(samples);
  if (share >= 0.9 && share < 1) found.push(`The samples in memory have ${Math.floor(share * 100)} % of their limit.`);
  const offset = Math.abs(valueOf(samples, "engram_store_clock_offset_seconds"));
  if (offset >= 5) {
    found.push(`The clocks of this process and of the database differ by ${number(offset, "seconds", 2)}.`);
  }
  for (const { port, end } of certificates(samples)) {
    if (end >= now && end - now < 48 * 3600) found.push(`The certificate for ${port} ends at ${clock(end)}.`);
  }
  return found;
}

/**
 * @param {Sample[]} samples
 * @param {string} wanted
 */
function valueOf(samples, wanted) {
  return samples.find(({ name }) => name === wanted)?.value ?? 0;
}

/** @param {Sample[]} samples */
function memoryShare(samples) {
  const limit = valueOf(samples, "engram_ingester_memory_limit_bytes");
  return limit > 0 ? valueOf(samples, "engram_ingester_memory_bytes") / limit : 0;
}

/** @param {Sample[]} samples */
function certificates(samples) {
  return ["RPC", "HTTP"]
    .map((port) => ({ port, end: valueOf(samples, `engram_${port.toLowerCase()}_tls_certificate_not_after_seconds`) }))
    .filter(({ end }) => end > 0);
}
