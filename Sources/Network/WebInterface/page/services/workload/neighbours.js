import { nodeRow, rowOf } from "../rows.js";
import { viewAddress } from "../state.js";
import { placeOf } from "../words.js";

/** @typedef {import("../mesh.js").Node} Node */
/** @typedef {import("../mesh.js").Call} Call */
/** @typedef {import("../rows.js").Row} Row */
/** @typedef {Pick<import("../table.js").View, "reader" | "mesh">} View */
/** @typedef {(node: Node, view: View, state: import("../state.js").State) => Row[]} Rows */

/**
 * The hosts of a workload under which some requests reached no workload, as when it has no healthy pod.
 * @param {Node} node
 * @param {View} view
 */
export function ownServices(node, { reader: { source }, mesh }) {
  if (node.type !== "workload") return [];
  const hosts = new Set(node.incoming.map(({ labels }) => labels[source.hostLabel ?? ""]));
  // After its last pod has gone, only the usual name of a service is left to go by.
  const isOwn = (/** @type {string} */ host) =>
    hosts.has(host) || (hosts.size === 0 && host.startsWith(`${node.name}.${node.namespace}.`));
  return [...mesh.nodes.values()].filter(({ type, name }) => type === "service" && isOwn(name));
}

/** @type {Rows} */
export const ownRows = (node, view, state) => [
  { ...nodeRow(node, view.reader.source, state), address: undefined },
  ...ownServices(node, view).map((service) => nodeRow(service, view.reader.source, state)),
];

/** @type {Rows} */
export const callerRows = (node, view, state) => edgeRows(node.incoming, "from", view, state);

/** @type {Rows} */
export const calleeRows = (node, view, state) => edgeRows(node.outgoing, "to", view, state);

/**
 * @param {Call[]} all
 * @param {"from" | "to"} end
 * @param {View} view
 * @param {import("../state.js").State} state
 */
function edgeRows(all, end, { reader: { source } }, state) {
  return [...Map.groupBy(all, (call) => call[end])].flatMap(([other, calls]) => {
    const [{ from, to }] = calls;
    if (!other || !from) return [];
    const labels = { ...source.select(from, "caller"), ...source.select(to, "callee") };
    const address = other.type === "unknown" ? undefined : viewAddress(state, { party: other });
    return rowOf({ name: other.name, note: placeOf(other), address, labels, calls });
  });
}

/** The versions of the workload and of all others of its app; none if there is only one. @type {Rows} */
export const versionRows = (node, { reader: { source }, mesh }, state) => {
  const isSibling = (/** @type {Node} */ other) =>
    other === node || (node.app && other.app === node.app && other.namespace === node.namespace);
  const rows = [...mesh.nodes.values()].filter(isSibling).flatMap((other) => {
    const versionsBy = (/** @type {string} */ label) =>
      Map.groupBy(other.incoming, ({ labels }) => labels[label] ?? "");
    const label = source.versionLabels.find((label) =>
      [...versionsBy(label).keys()].some((one) => !/^(unknown|latest|)$/.test(one))
    );
    return [...versionsBy(label ?? "")].map(([version, calls]) =>
      rowOf({
        name: version || other.name,
        note: [version && other.name, other.cluster].filter(Boolean).join(" · "),
        address: other === node ? undefined : viewAddress(state, { party: other }),
        labels: { ...source.select(other, "callee"), ...(label ? { [label]: version } : {}) },
        calls,
      })
    );
  });
  return rows.length > 1 ? rows : [];
};

/** The hosts within `PassthroughCluster` or `BlackHoleCluster`. @type {Rows} */
export const hostRows = (node, { reader: { source } }) =>
  node.type === "passthrough" ? rowsBy(source.hostLabel, node, source) : [];

/** The names of a workload's spans. @type {Rows} */
export const operationRows = (node, { reader: { source } }) => rowsBy(source.operationLabel, node, source);

/**
 * What a node receives, by the values of a label; no rows if no request has it.
 * @param {string | undefined} label
 * @param {Node} node
 * @param {import("../sources/source.js").Source} source
 */
function rowsBy(label, node, source) {
  if (!label || !node.incoming.some(({ labels }) => labels[label])) return [];
  return [...Map.groupBy(node.incoming, ({ labels }) => labels[label] ?? "")].map(([name, calls]) =>
    rowOf({ name: name || "–", note: "", labels: { ...source.select(node, "callee"), [label]: name }, calls })
  );
}
