import { alertAddress } from "../../alerts/address.js";
import { data, ServerError } from "../../data/client.js";
import { fill, h } from "../../frame/elements.js";
import { count } from "../../text/numbers.js";
import { ownServices } from "./neighbours.js";

/** @typedef {{labels: Record<string, string>, annotations?: Record<string, string>, state: string}} Alert */

const maximumRows = 5;

/**
 * Whether an alert has the labels of a party's requests, or names it as Kubernetes does.
 * @param {Alert} alert
 * @param {import("../sources/source.js").Party} party
 * @param {import("../sources/source.js").Source} source
 */
export function concerns({ labels }, party, source) {
  const { name, namespace } = party;
  const sets = [source.select(party, "callee"), source.select(party, "caller"), { namespace, workload: name }, {
    namespace,
    deployment: name,
  }];
  return sets.map(Object.entries).some((set) =>
    set.some(([label, value]) =>
      labels[label] === value && value.endsWith(name) && !/namespace$|cluster$/.test(label)
    ) &&
    set.every(([label, value]) => !value || (labels[label] ?? value) === value)
  );
}

/** The alerts that fire or are pending for a workload now. */
export function alertList() {
  const element = h("ul.own-alerts", { "aria-label": "Alerts", hidden: true });

  /**
   * @param {import("../mesh.js").Node} node
   * @param {import("../table.js").View} view
   */
  async function load(node, view) {
    const { source, signal } = view.reader;
    /** @type {{alerts: Alert[]}} */
    const { alerts } = await data("alerts", {}, { signal, isOptional: true }).catch((error) => {
      // The server has no rules, or the token may not see them.
      if (error instanceof ServerError && error.status < 500) return { alerts: [] };
      throw error;
    });
    const parties = [node, ...ownServices(node, view)];
    const own = alerts.filter((alert) => parties.some((party) => concerns(alert, party, source)))
      .sort((a, b) => a.state.localeCompare(b.state));
    element.hidden = own.length === 0;
    fill(
      element,
      own.slice(0, maximumRows).map((alert) =>
        h(
          "li",
          {},
          h("b", { className: alert.state === "firing" ? "failing" : "warning" }, alert.state),
          h("a", { href: alertAddress(alert) }, alert.labels.alertname),
          h("span.grey", {}, alert.annotations?.summary),
        )
      ),
      own.length > maximumRows && h("li.grey", {}, `and ${count(own.length - maximumRows)} more on Alerts`),
    );
  }

  let shownKey = "";
  return {
    element,
    /** @type {(...parameters: Parameters<typeof load>) => void} */
    show(node, view) {
      if (node.key !== shownKey) element.hidden = true;
      shownKey = node.key;
      view.awaits(load(node, view));
    },
  };
}
