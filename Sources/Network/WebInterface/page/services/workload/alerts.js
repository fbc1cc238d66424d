import { alertAddress } from "../../alerts/address.js";
import { data, ServerError } from "../../data/client.js";
import { fill, h } from "../../frame/elements.js";
import { count } from "../../text/numbers.js";

/** @typedef {{labels: Record<string, string>, annotations?: Record<string, string>, state: string}} Alert */

const maximumRows = 5;

/**
 * Whether an alert names a party as Engram, Istio, OpenTelemetry or Kubernetes does.
 * @param {Alert} alert
 * @param {import("../report.js").Party} party
 */
function concerns({ labels }, { type, name, namespace, cluster }) {
  /** @param {string} side */
  const istio = (side) => ({
    [`${side}_workload`]: name,
    [`${side}_workload_namespace`]: namespace,
    [`${side}_cluster`]: cluster,
  });
  const sets = type === "workload"
    ? [
      istio("source"),
      istio("destination"),
      { service_name: name, service_namespace: namespace },
      { job: namespace ? `${namespace}/${name}` : name },
      ...["workload", "deployment", "service", "server", "client"].map((label) => ({ namespace, [label]: name })),
    ]
    : ["host", "workload", "destination_service", "destination_service_name"].map((label) => ({ [label]: name }));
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

  /** @param {import("../report.js").View} view */
  async function load({ report, signal }) {
    /** @type {{alerts: Alert[]}} */
    const { alerts } = await data("alerts", {}, { signal, isOptional: true }).catch((error) => {
      // The server has no rules, or the token may not see them.
      if (error instanceof ServerError && error.status < 500) return { alerts: [] };
      throw error;
    });
    const own = alerts.filter((alert) => report.rows.some(({ party }) => party && concerns(alert, party)))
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
    /** @param {import("../report.js").View} view */
    show(view) {
      const key = JSON.stringify(view.state.party);
      if (key !== shownKey) element.hidden = true;
      shownKey = key;
      view.awaits(load(view));
    },
  };
}
