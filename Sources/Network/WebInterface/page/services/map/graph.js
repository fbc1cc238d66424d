import { count } from "../../text/numbers.js";
import { isBusy, trafficOf, worseFirst } from "./mesh.js";
import { isFound, placeOf } from "../words.js";

/** @typedef {import("./mesh.js").Mesh} Mesh */
/** @typedef {import("./mesh.js").Node} Node */
/** @typedef {import("./mesh.js").Traffic} Traffic */

/**
 * A box of the map: one node, or several that are folded.
 * @typedef {object} Box
 * @property {string} key
 * @property {string} name
 * @property {string} note
 * @property {Traffic} traffic Of its worst member.
 * @property {Node[]} members
 * @property {"node" | "namespace" | "rest"} kind
 * @property {Traffic} [own] The calls among its members.
 */

/**
 * @typedef {object} Edge
 * @property {string} from
 * @property {string} to
 * @property {Traffic} traffic Between folded boxes, `failed` is that of the worst pair of nodes.
 * @property {boolean} [isFolded]
 * @property {boolean} isMinor Only drawn while one of its ends is pointed at.
 */

/** @typedef {{boxes: Box[], edges: Edge[], places?: import("./layout.js").Places}} Graph */

/** The limits for boxes, for callers or callees of a selection, and for edges that are always drawn. */
const [mostBoxes, mostNeighbours, mostEdges] = [40, 15, 40];

/**
 * What the map shows of a mesh: all of a small one, and of a large one its namespaces, one of them open. Only a search
 * shows a waypoint, whose connections would repeat the requests.
 * @param {Mesh} mesh
 * @param {{find: string, open?: string}} choice
 * @returns {Graph}
 */
export function overviewGraph(mesh, { find, open }) {
  const nodes = [...mesh.nodes.values()].filter((node) => isFound(node, find) && (find || !node.isWaypoint));
  if (nodes.length <= mostBoxes) return connected(nodes.map(boxOf), mesh);
  const namespaces = Map.groupBy(nodes, ({ namespace }) => namespace);
  const opened = namespaces.size === 1 ? nodes : open === undefined ? undefined : namespaces.get(open);
  const near = new Set(
    opened?.flatMap(({ incoming, outgoing }) => [...incoming, ...outgoing])
      .flatMap(({ from, to }) => [from.namespace, to.namespace]),
  );
  const folded = [...namespaces].filter(([name, members]) => members !== opened && (!opened || near.has(name)))
    .filter(() => namespaces.size > 1).map(([name, members]) => namespaceBox(name, members));
  return connected([
    ...worst(opened?.map(boxOf) ?? [], mostBoxes, "workloads"),
    ...worst(folded, opened ? mostNeighbours : mostBoxes, "namespaces"),
  ], mesh);
}

/**
 * Builds the graph of one node, with its callers on the left and its callees on the right.
 * @param {Node} node
 * @returns {Graph}
 */
export function selectionGraph(node) {
  const middle = boxOf(node);
  middle.own = selfCalls(node.incoming.filter(({ from }) => from === node));
  const sides = /** @type {const} */ (["callers", "callees"]).map((side) => {
    const calls = (side === "callers" ? node.incoming : node.outgoing).filter((call) =>
      call.from !== call.to && isBusy(call)
    );
    const byNode = Map.groupBy(calls, ({ from, to }) => side === "callers" && from || to);
    const between = (/** @type {Node[]} */ members) => trafficOf(members.flatMap((one) => byNode.get(one) ?? []));
    // A node may be on both sides.
    const all = [...byNode.keys()].map((other) => ({ ...boxOf(other), key: side + other.key }));
    const boxes = worst(all, mostNeighbours, side, ({ members }) => between(members));
    const edges = boxes.map(({ key, members }) => {
      const [from, to] = side === "callers" ? [key, middle.key] : [middle.key, key];
      return { from, to, traffic: between(members), isMinor: false };
    });
    return { boxes, edges };
  });
  const columns = [sides[0].boxes, [middle], sides[1].boxes];
  const tallest = Math.max(...columns.map(({ length }) => length));
  const places = new Map(
    columns.flatMap((boxes, index) =>
      boxes.map(({ key }, row) => [key, { column: index * 1.6, row: row + (tallest - boxes.length) / 2 }])
    ),
  );
  return { boxes: columns.flat(), edges: sides.flatMap(({ edges }) => edges), places };
}

/** @param {import("./mesh.js").Call[]} calls */
const selfCalls = (calls) => calls.some(isBusy) ? trafficOf(calls) : undefined;

/**
 * @param {Node} node
 * @returns {Box}
 */
function boxOf(node) {
  const { key, name } = node;
  return {
    key,
    name,
    note: node.hasEnded ? "no more samples" : placeOf(node),
    traffic: node.traffic,
    members: [node],
    kind: "node",
  };
}

/**
 * @param {string} name
 * @param {Node[]} members
 * @returns {Box}
 */
function namespaceBox(name, members) {
  const all = members.map((node) => node.traffic).sort(worseFirst);
  const failing = all.filter((traffic) => traffic.health === "failing").length;
  const amount = members.length === 1 ? "1 workload" : `${count(members.length)} workloads`;
  const note = failing > 0 ? `${count(failing)} of ${count(members.length)} failing` : amount;
  return { key: `namespace ${name}`, name: name || "no namespace", note, traffic: all[0], members, kind: "namespace" };
}

/**
 * The worst boxes sorted by name, and one for the rest. Volume is ignored, so the choice is stable.
 * @param {Box[]} boxes
 * @param {number} limit
 * @param {string} noun
 * @param {(box: Box) => Traffic} [judge]
 * @returns {Box[]}
 */
function worst(boxes, limit, noun, judge = ({ traffic }) => traffic) {
  const byKey = (/** @type {Box} */ a, /** @type {Box} */ b) => a.key < b.key ? -1 : 1;
  const all = boxes.map((box) => ({ box, traffic: judge(box) }))
    .sort((a, b) => worseFirst(a.traffic, b.traffic) || byKey(a.box, b.box)).map(({ box }) => box);
  const [shown, rest] = [all.slice(0, limit).sort(byKey), all.slice(limit)];
  if (rest.length === 0) return shown;
  const members = rest.flatMap((box) => box.members);
  const traffic = rest.map((box) => box.traffic).sort(worseFirst)[0];
  return [...shown, {
    key: `more ${noun}`,
    name: `${count(rest.length)} more`,
    note: noun,
    traffic,
    members,
    kind: "rest",
  }];
}

/**
 * Adds up the calls between boxes.
 * @param {Box[]} boxes
 * @param {Mesh} mesh
 * @returns {Graph}
 */
function connected(boxes, mesh) {
  const boxAt = new Map(boxes.flatMap((box) => box.members.map((node) => [node, box])));
  /** @type {Edge[]} */
  const edges = [];
  for (const [from, outgoing] of Map.groupBy(mesh.calls, (call) => boxAt.get(call.from))) {
    for (const [to, calls] of Map.groupBy(outgoing, (call) => boxAt.get(call.to))) {
      if (from && from === to && from.kind === "node") from.own = selfCalls(calls);
      if (from && to && from !== to) {
        edges.push({
          from: from.key,
          to: to.key,
          traffic: trafficOf(calls),
          isFolded: calls.length > 1,
          isMinor: false,
        });
      }
    }
  }
  edges.sort((a, b) => worseFirst(a.traffic, b.traffic) || b.traffic.requests - a.traffic.requests);
  // Each box keeps its first edge in and out, so that none seems to be alone.
  const [left, reached] = [new Set(), new Set()];
  const needed = new Set(edges.filter(({ from, to }) => {
    const isFirst = !reached.has(to) || !(left.has(from) || reached.has(from));
    if (isFirst) [left.add(from), reached.add(to)];
    return isFirst;
  }));
  let free = mostEdges - needed.size;
  for (const edge of edges) {
    const { requests, bytes } = edge.traffic;
    edge.isMinor = !needed.has(edge) && (requests + bytes === 0 || free-- <= 0) && edge.traffic.health !== "failing";
  }
  return { boxes, edges };
}
