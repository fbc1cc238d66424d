import { addressOf } from "../frame/router.js";

/**
 * The URL of an alert's page; it stays valid after the alert has ended.
 * @param {{labels: Record<string, string>}} alert As in `api/v1/alerts`.
 */
export function alertAddress({ labels: { alertname, ...labels } }) {
  return addressOf("alerts", { rule: alertname, labels: JSON.stringify(labels) });
}
