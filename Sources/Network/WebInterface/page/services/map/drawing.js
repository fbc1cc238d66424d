import { trafficOf } from "./mesh.js";
import { svg } from "../svg.js";
import { explanation, shareText, volumeText } from "../words.js";

/** @typedef {import("./graph.js").Box} Box */
/** @typedef {import("./graph.js").Edge} Edge */
/** @typedef {import("./mesh.js").Traffic} Traffic */
/** @typedef {{x: number, y: number}} Point */

/** Pixels of a box, and from one box to the next. */
const size = { width: 176, height: 46 };
const pitch = { x: 264, y: 68 };
const margin = { x: 48, y: 20 };
const longestName = 21;

/**
 * The map as SVG.
 * @param {import("./graph.js").Graph} graph
 * @param {import("./layout.js").Places} places
 * @param {object} options
 * @param {Box[]} options.gone Boxes that have vanished since the map was arranged.
 * @param {(box: Box) => string} options.address
 * @param {boolean} options.hasNumbers Whether all edges show their numbers.
 */
export function drawMap({ boxes, edges }, places, { gone, address, hasNumbers }) {
  const points = new Map([...places].map(([key, { column, row }]) => {
    return [key, { x: margin.x + column * pitch.x, y: margin.y + row * pitch.y + size.height / 2 }];
  }));
  const at = (/** @type {string} */ key) => points.get(key) ?? { x: 0, y: 0 };
  const width = Math.max(0, ...[...points.values()].map(({ x }) => x)) + size.width + margin.x;
  const height = Math.max(0, ...[...points.values()].map(({ y }) => y)) + size.height / 2 + margin.y;
  const names = new Map(
    boxes.map(({ key, name, note }) => [
      key,
      boxes.some((box) => box.key !== key && box.name === name) ? `${name} in ${note}` : name,
    ]),
  );
  // The worst edges lie on top, and only the worst one into a box has its number there.
  const worstInto = new Map(edges.toReversed().map((edge) => [edge.to, edge]));
  const lines = edges.toReversed().map((edge) => {
    const isLabelled = hasNumbers ||
      (edge.traffic.health === "failing" && !edge.isFolded && worstInto.get(edge.to) === edge);
    return { edge, path: line(edge, at(edge.from), at(edge.to)), label: label(edge, isLabelled, hasNumbers) };
  });
  /**
   * Marks the edges of a box; their numbers stand at the other end, where they are apart.
   * @param {string} [key]
   */
  function point(key) {
    element.classList.toggle("pointed", key !== undefined && !hasNumbers);
    for (const { edge, path, label } of lines) {
      for (const part of [path, label]) part.classList.toggle("near", edge.from === key || edge.to === key);
      const isAtCaller = hasNumbers ? at(edge.from).x === margin.x : edge.to === key;
      const { x, y } = at(isAtCaller ? edge.from : edge.to);
      // The label stands on the side from which the line does not come.
      const offset = at(isAtCaller ? edge.to : edge.from).y < y ? 14 : -12;
      label.setAttribute("text-anchor", isAtCaller ? "start" : "end");
      label.setAttribute("transform", `translate(${isAtCaller ? x + size.width + 6 : x - 8} ${y + offset})`);
    }
  }
  const links = boxes.map((box) => {
    const own = lines.map(({ edge }) => edge).reverse();
    const calls = own.filter(({ from }) => from === box.key).map(({ to, traffic }) =>
      `${names.get(to)}${failedText(traffic)}`
    );
    const words = [
      box.name,
      box.note,
      box.kind === "node" && trafficText(box.traffic),
      calls.length > 0 && `calls ${calls.join(", ")}`,
    ];
    const link = svg("a", {
      href: address(box),
      class: `box ${box.kind} ${box.traffic.health}`,
      "data-key": box.key,
      "aria-label": words.filter(Boolean).join("; "),
    }, face(box, at(box.key)));
    for (const name of ["pointerenter", "focus"]) link.addEventListener(name, () => point(box.key));
    for (const name of ["pointerleave", "blur"]) link.addEventListener(name, () => point());
    return { link, ...at(box.key) };
  }).sort((a, b) => a.x - b.x || a.y - b.y);
  const element = svg(
    "svg",
    { viewBox: `0 0 ${width} ${height}`, role: "group", "aria-label": "Map of who calls whom" },
    svg("g", { "aria-hidden": "true" }, lines.map(({ path }) => path)),
    gone.map((box) =>
      svg("g", { class: "box gone" }, face({ ...box, note: "gone", kind: "rest", traffic: trafficOf([]) }, at(box.key)))
    ),
    links.map(({ link }) => link),
    svg("g", { "aria-hidden": "true" }, lines.map(({ label }) => label)),
  );
  element.addEventListener("keydown", (event) => move(event, links));
  point();
  return { element, width };
}

/** @param {Traffic} traffic */
const failedText = (traffic) => traffic.health && traffic.failed ? ` (${shareText(traffic.failed ?? NaN)} fail)` : "";

/** @param {Traffic} traffic */
const trafficText = (traffic) => volumeText(traffic) + failedText(traffic);

/**
 * @param {Box} box
 * @param {Point} point The middle of its left side.
 */
function face({ name, note, traffic, kind, members, own }, { x, y }) {
  /** @type {(text: string, length: number, end: number) => string} */
  const short = (text, length, end) => {
    const letters = [...text];
    return letters.length <= length
      ? text
      : [...letters.slice(0, length - end - 1), "…", ...letters.slice(letters.length - end)].join("");
  };
  const isNode = kind === "node";
  const failed = shareText(traffic.failed ?? NaN);
  const problem = traffic.health === "slow" ? "slow" : isNode ? `${failed} fail` : `≤ ${failed}`;
  const number = traffic.health === "slow" || traffic.health && traffic.failed
    ? problem
    : isNode
    ? volumeText(traffic)
    : "";
  const title = [name, note, isNode && explanation(members[0]), own && `Calls itself: ${trafficText(own)}`];
  return [
    svg("title", {}, title.filter(Boolean).join(" · ")),
    svg("rect", { x, y: y - size.height / 2, ...size, rx: 8 }),
    svg("text", { x: x + 10, y: y - 3 }, short(name, longestName - (own ? 2 : 0), 7)),
    svg("text", { x: x + 10, y: y + 14, class: "note" }, short(note, 25 - number.length, 0)),
    svg("text", { x: x + size.width - 10, y: y + 14, class: "note amount" }, number),
    own && svg("text", { x: x + size.width - 8, y: y - 3, class: `amount self ${own.health}` }, "↻"),
  ];
}

/**
 * An edge; one that skips columns or returns runs between the rows, so that it never seems to enter a third box.
 * @param {Edge} edge
 * @param {Point} from
 * @param {Point} to
 */
function line(edge, from, to) {
  const start = { x: from.x + size.width, y: from.y };
  const end = { x: to.x - 7, y: to.y };
  const gap = pitch.x - size.width;
  /** @type {(a: Point, b: Point) => string} */
  const curve = (a, b) => `C${(a.x + b.x) / 2} ${a.y} ${(a.x + b.x) / 2} ${b.y} ${b.x} ${b.y}`;
  const columns = Math.round((to.x - from.x) / pitch.x * 10) / 10;
  // Edges of different lengths do not share a line.
  const lane = to.y + (from.y > to.y ? 1 : -1) * pitch.y / 2 + (Math.abs(columns) % 3 - 1) * 5;
  let d = curve(start, end);
  if (columns <= 0) {
    const [right, left] = [start.x + gap / 2, end.x - gap / 2];
    d = `C${right} ${start.y} ${right} ${lane} ${start.x} ${lane}H${end.x}` +
      `C${left} ${lane} ${left} ${end.y} ${end.x} ${end.y}`;
  } else if (columns >= 2) {
    const [first, last] = [{ x: start.x + gap, y: lane }, { x: to.x - gap, y: lane }];
    d = `${curve(start, first)}H${last.x}${curve(last, end)}`;
  }
  const thickness = Math.min(5, 1 + Math.log10(1 + edge.traffic.requests)).toFixed(1);
  return svg(
    "g",
    { class: `edge ${classesOf(edge)}` },
    svg("path", { d: `M${start.x} ${start.y}${d}`, "stroke-width": thickness }),
    svg("polygon", { points: `${end.x - 1},${end.y - 5} ${end.x + 7},${end.y} ${end.x - 1},${end.y + 5}` }),
  );
}

/**
 * @param {Edge} edge
 * @param {boolean} isAlways Whether it is shown while no box is pointed at.
 * @param {boolean} hasRoom For both the volume and the failures.
 */
function label(edge, isAlways, hasRoom) {
  const { traffic, isFolded } = edge;
  const failed = `${isFolded ? "≤ " : ""}${shareText(traffic.failed ?? NaN)} fail`;
  const text = hasRoom ? trafficText(traffic) : traffic.health === "failing" ? failed : volumeText(traffic);
  return svg("text", { class: `label ${classesOf(edge)} ${isAlways ? "always" : ""}` }, text);
}

/** @param {Edge} edge */
function classesOf({ traffic, isMinor }) {
  const isTCP = traffic.requests === 0 && traffic.bytes + traffic.connections > 0;
  return `${traffic.health} ${isMinor ? "minor" : ""} ${isTCP ? "tcp" : ""}`;
}

/**
 * Arrow keys go to the nearest box in their direction.
 * @param {KeyboardEvent} event
 * @param {(Point & {link: SVGElement})[]} links
 */
function move(event, links) {
  const from = links.find(({ link }) => link === document.activeElement);
  const direction = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] }[event.key];
  if (!from || !direction) return;
  event.preventDefault();
  const [dx, dy] = direction;
  const distance = (/** @type {Point} */ { x, y }) => Math.abs(x - from.x) * 10 + Math.abs(y - from.y);
  links.filter(({ x, y }) => (x - from.x) * dx + (y - from.y) * dy > 0)
    .sort((a, b) => distance(a) - distance(b))[0]?.link.focus();
}
