import { instant } from "../../data/instant.js";
import { fill, h } from "../../frame/elements.js";
import { anyOf } from "../../promql/matchers.js";
import { selectorText } from "../../promql/selector.js";
import { count, number } from "../../text/numbers.js";
import { durationText } from "../../text/times.js";
import { columns } from "../columns.js";
import { trafficTable } from "../table.js";

/**
 * What kube-state-metrics and cAdvisor know of a pod; `max` counts the replicas of a Prometheus once.
 * @type {{id: string, title: string, metric: string, of: (series: string) => string, text: (value: number) => string}[]}
 */
const resources = [
  {
    id: "restarts",
    title: "Restarts",
    metric: "kube_pod_container_status_restarts_total",
    of: (series) => `increase(${series} anchored)`,
    text: count,
  },
  {
    id: "cpu",
    title: "CPU cores",
    metric: "container_cpu_usage_seconds_total",
    of: (series) => `rate(${series})`,
    text: (value) => number(value, "", 2),
  },
  {
    id: "memory",
    title: "Most memory",
    metric: "container_memory_working_set_bytes",
    of: (series) => `max_over_time(${series})`,
    text: (value) => number(value, "bytes", 3),
  },
];

/** The pods and nodes of a workload, with what their own proxies have counted. */
export function podTables() {
  const [pods, nodes, note] = [trafficTable("Pod", "pods"), trafficTable("Node", "nodes"), h("p.grey.footnote")];
  const element = h("section", {}, h("h2", {}, "Pods"), note, pods.element, nodes.element);
  const counted = columns.slice(0, 3);
  /** The columns of the last answer stay until the next one, so that nothing flickers. */
  let more = { scope: "", columns: columns.slice(0, 0) };

  return {
    element,
    /** @param {import("../report.js").View} view */
    show(view) {
      const { report, state } = view;
      const [scope, left] = [JSON.stringify([state.party, state.time]), report.pod_count - report.pods.length];
      element.hidden = report.pods.length === 0;
      if (element.hidden) return;
      fill(
        note,
        "A pod counts each attempt that reaches it, including retried ones.",
        left > 0 && ` ${count(left)} pods with fewer failures are left out.`,
      );
      pods.show(view, report.pods, [...counted, ...(more.scope === scope ? more.columns : [])]);
      nodes.show(view, report.nodes, counted);
      view.awaits(
        Promise.all(resources.map((resource) => resourceColumn(resource, view))).then((found) => {
          more = { scope, columns: found.flat() };
          pods.show(view, report.pods, [...counted, ...more.columns]);
        }),
      );
    },
  };
}

/**
 * @param {typeof resources[0]} resource
 * @param {import("../report.js").View} view
 * @returns {Promise<typeof columns>} No column if the tenant lacks the metric.
 */
async function resourceColumn({ id, title, metric, of, text }, view) {
  const { report, span, state } = view;
  const selector = selectorText(metric, [
    anyOf("namespace", [state.party?.namespace ?? ""]),
    anyOf("pod", report.pods.map(({ name }) => name)),
    { name: "container", operator: "!~", value: "|POD" },
  ]);
  const series = of(`${selector}[${durationText(Math.ceil(span.end - span.start))}]`);
  // A container gets a new series with each restart, so the rates of its runs are added.
  const runs = id === "cpu" ? ", id" : "";
  const readings = await instant(`sum by (pod) (max by (pod, container${runs}) (${series}))`, span.end, view);
  const values = new Map(readings.map(({ labels, value }) => [labels.pod, value]));
  const value = (/** @type {{name: string}} */ { name }) => values.get(name) ?? NaN;
  if (values.size === 0) return [];
  return [{ id, title, value, text: (row, own) => own.end >= report.end && value(row) >= 0 ? text(value(row)) : "–" }];
}
