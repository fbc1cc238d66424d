import { deliveryErrors, dropped, receiver, undelivered } from "../cluster/troubles.js";
import { count } from "../text/numbers.js";

/**
 * What is known about the delivery of an alert, or of the alerts of a rule.
 * @param {import("./choice.js").Choice} choice
 * @param {import("../data/exposition.js").Sample[] | undefined} own The server's own metrics; undefined if unreadable.
 * @param {boolean} isAlone False for a querier: another one may send the alerts.
 * @param {import("../cluster/troubles.js").Clock} clock
 * @param {number} now Seconds since 1970.
 * @returns {{text: string, isBad: boolean}[]}
 */
export function deliveryOf({ rule, labels, alert, alerts }, own, isAlone, clock, now) {
  const process = isAlone ? "this server" : "this querier";
  const samples = own ?? [];
  const receivers = samples.filter(({ name }) => name === "engram_rules_alerts_sent_total");
  const isFiring = (labels ? [alert] : alerts).some((row) => row?.state === "firing");
  const bad = [
    ...deliveryErrors([rule.group], clock),
    ...undelivered(samples, clock),
    ...dropped(samples, clock, now),
    own && receivers.length === 0 &&
    `Nobody is told by ${process}: it has neither rules.alertmanagers nor rules.webhooks.`,
  ].filter(Boolean);
  const other = [
    !isFiring && "Nothing is sent while it does not fire.",
    isFiring && bad.length === 0 && "No failure of delivery is reported for this tenant.",
    ...receivers.filter(({ value }) => value > 0).map(({ labels, value }) => {
      return `Since its start, ${process} has sent ${count(value)} ${value === 1 ? "alert" : "alerts"} to ${
        receiver(labels)
      }.`;
    }),
    receivers.length > 0 &&
    "The server counts deliveries for all rules together, with repetitions, not for each alert.",
    !own && "Whether there is an Alertmanager or a webhook at all is shown only to those who may read /metrics.",
  ].filter(Boolean);
  return [...bad, ...other].map((text, index) => ({ text: String(text), isBad: index < bad.length }));
}
