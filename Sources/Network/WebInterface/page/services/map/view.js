import { fill, h } from "../../frame/elements.js";
import { count } from "../../text/numbers.js";
import { keyOf } from "../report.js";
import { viewAddress } from "../state.js";
import { explanation } from "../words.js";
import { drawMap } from "./drawing.js";
import { overviewGraph, selectionGraph } from "./graph.js";
import { extend } from "./layout.js";
import { meshOf } from "./mesh.js";

/** @typedef {import("../state.js").State} State */
/** @typedef {import("../report.js").View} View */
/** @typedef {import("./graph.js").Box} Box */

/** Below this scale, names cannot be read; a wider map scrolls. */
const smallestFit = 0.75;
/** The maximum number of vanished boxes that are still drawn. */
const mostGone = 10;

/**
 * Who calls whom; boxes keep their places while the numbers change.
 * @param {(change: Partial<State>) => void} change
 */
export function mapView(change) {
  const caption = h("p.caption");
  const frame = h("div.map");
  /** @type {(label: string, click: () => void) => HTMLButtonElement} */
  const button = (label, click) => h("button.plain", { type: "button", click }, label);
  const arrangeButton = button("Arrange", () => {
    layout.id = "";
    if (shown) show(shown);
  });
  const tools = [
    button("Zoom in", () => scale(zoom * 1.25)),
    button("Zoom out", () => scale(zoom / 1.25)),
    arrangeButton,
  ];
  const element = h("div", { keydown: leaveByEscape }, h("div.map-tools", {}, caption, h("div", {}, tools)), frame);
  /** The overview's layout, which is kept while a node is selected. */
  let layout = { id: "", places: new Map(), boxes: /** @type {Box[]} */ ([]) };
  let [zoom, width] = [1, 1];
  /** @type {View | undefined} */
  let shown;

  /** @param {KeyboardEvent} event */
  function leaveByEscape(event) {
    if (event.key === "Escape" && shown) change(shown.state.party ? { party: undefined } : { open: undefined });
  }

  /** @param {number} next */
  function scale(next) {
    zoom = Math.min(3, Math.max(0.3, next));
    const fit = Math.min(1, Math.max(smallestFit, (frame.clientWidth - 2) / width));
    frame.style.setProperty("--width", `${Math.floor(width * fit * zoom)}px`);
  }
  new ResizeObserver(() => scale(zoom)).observe(frame);

  /**
   * Places the boxes of an overview, and returns those that have vanished.
   * @param {import("./graph.js").Graph} graph
   * @param {View} view
   * @param {import("./mesh.js").Mesh} mesh
   */
  function place({ boxes, edges }, { state, report }, mesh) {
    const isFolded = boxes.some(({ kind }) => kind !== "node");
    const id = JSON.stringify([report.kind, state.find, state.open, isFolded]);
    if (layout.id !== id) layout = { id, places: new Map(), boxes: [] };
    const gone = layout.boxes.filter(({ kind, key }) => kind === "node" && !mesh.nodes.has(key)).slice(0, mostGone);
    layout.boxes = [...boxes, ...gone];
    layout.places = extend(layout.places, layout.boxes.map(({ key }) => key), edges.filter(({ isMinor }) => !isMinor));
    return gone;
  }

  /**
   * @param {View} view
   * @returns {boolean} Whether there is anything to see.
   */
  function show(view) {
    const { state, report } = shown = view;
    const mesh = meshOf(report);
    const selected = state.party && mesh.nodes.get(keyOf(state.party));
    const graph = selected ? selectionGraph(selected) : overviewGraph(mesh, state);
    const gone = selected ? [] : place(graph, view, mesh);
    const page = viewAddress(state, { party: selected });
    /** @param {Partial<State>} next */
    const mapAddress = (next) => viewAddress(state, { isMap: true, find: state.find, open: state.open, ...next });
    /** @param {Box} box */
    function address({ kind, members: [first], note }) {
      if (kind === "namespace") return mapAddress({ open: first.namespace });
      if (kind === "node" && first !== selected) return mapAddress({ party: first });
      // Link to the tables, which list the nodes that the map only counts.
      return selected
        ? page
        : viewAddress(state, { find: note === "workloads" ? state.find || first.namespace : state.find });
    }
    const focused = frame.contains(document.activeElement) && document.activeElement?.getAttribute("data-key");
    const drawing = drawMap(graph, graph.places ?? layout.places, {
      gone,
      address,
      hasNumbers: selected !== undefined,
    });
    const [{ scrollLeft }, isFirst] = [frame, !frame.firstChild];
    fill(frame, drawing.element);
    width = drawing.width;
    frame.hidden = graph.boxes.length === 0;
    scale(zoom);
    frame.scrollLeft = scrollLeft;
    // On a narrow screen, the map begins where something fails.
    const failing = isFirst && [...frame.querySelectorAll("a.failing")].at(-1);
    if (failing) frame.scrollLeft += failing.getBoundingClientRect().right - frame.getBoundingClientRect().right + 24;
    const links = [...frame.querySelectorAll("a")];
    const own = focused && focused.replace(/^calle[re]s/, "");
    const next = links.find(({ dataset }) => dataset.key === focused) ??
      links.find(({ dataset }) => dataset.key === own);
    if (focused) (next ?? links[0])?.focus({ preventScroll: next !== undefined });
    arrangeButton.hidden = selected !== undefined;
    const minor = graph.edges.filter(({ isMinor }) => isMinor).length;
    fill(
      caption,
      selected && [
        h("a", { href: mapAddress({}) }, "Whole map"),
        selected.type !== "unknown" && h("a", { href: page }, `Open ${selected.name}`),
        h("span.grey", {}, explanation(selected)),
      ],
      !selected && state.party && h("span", {}, `${state.party.name} has no requests at this time.`),
      !selected && state.open !== undefined && h("a", { href: mapAddress({ open: undefined }) }, "All namespaces"),
      !selected &&
        h("span.grey", {}, "Callers are at the left; dashed lines are TCP. Select a box for its neighbours."),
      graph.boxes.some(({ kind }) => kind === "namespace") &&
        h("span.grey", {}, "Grey boxes are namespaces, with the highest share of failures in them."),
      !selected && !state.find && [...mesh.nodes.values()].some((node) => node.isWaypoint) &&
        h("span.grey", {}, "Waypoints are left out; the table has them."),
      minor > 0 &&
        h("span.grey", {}, `${count(minor)} more lines appear when you point at a box.`),
    );
    return !frame.hidden;
  }

  return { element, show };
}
