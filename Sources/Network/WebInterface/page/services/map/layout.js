/** @typedef {{from: string, to: string}} Link */
/** @typedef {Map<string, {column: number, row: number}>} Places */

/** Longer chains are pushed together, so that a map stays about as wide as a screen. */
const maximumColumns = 6;
const rowsInSight = 8;
const sweeps = 4;

/**
 * Places callers left of those that they call. Only names and links decide, never traffic.
 * @param {string[]} nodes
 * @param {Link[]} links
 * @returns {Places}
 */
export function arrange(nodes, links) {
  const names = nodes.toSorted();
  const { callers, callees } = neighbours(names, links);
  const columnOf = columnsOf(names, callers, callees);
  const columns = [...Map.groupBy(names, (name) => columnOf.get(name) ?? 0)].sort(([a], [b]) => a - b).map(([, own]) =>
    own
  );
  // Short columns stay in sight beside a long one.
  const middleRows = Math.min(rowsInSight, Math.max(...columns.map(({ length }) => length)));
  /** @type {Places} */
  const places = new Map();
  /** @param {number} column */
  const settle = (column) => {
    const top = Math.max(0, Math.floor((middleRows - columns[column].length) / 2));
    columns[column].forEach((name, index) => places.set(name, { column, row: top + index }));
  };
  for (const column of columns.keys()) settle(column);
  for (let sweep = 0; sweep < sweeps; sweep++) {
    const isForward = sweep % 2 === 0;
    for (const column of isForward ? columns.keys() : [...columns.keys()].reverse()) {
      const wanted = new Map(columns[column].map((name) => {
        const others = (isForward ? callers : callees).get(name) ?? [];
        return [name, meanRow(others.length > 0 ? others : [name], places)];
      }));
      columns[column].sort((a, b) => Number(wanted.get(a)) - Number(wanted.get(b)) || (a < b ? -1 : 1));
      settle(column);
    }
  }
  return places;
}

/**
 * Keeps the places of nodes that are still there, and gives each new one a free place near its neighbours.
 * @param {Places} before
 * @param {string[]} nodes
 * @param {Link[]} links
 * @returns {Places}
 */
export function extend(before, nodes, links) {
  const places = new Map([...before].filter(([name]) => nodes.includes(name)));
  if (places.size === 0) return arrange(nodes, links);
  const { callers, callees } = neighbours(nodes, links);
  const placed = (/** @type {string[]} */ names = []) => names.filter((name) => places.has(name));
  const columns = (/** @type {string[]} */ names) => names.map((name) => places.get(name)?.column ?? 0);
  const ideal = arrange(nodes, links);
  const order = (/** @type {string} */ name) => ideal.get(name)?.column ?? 0;
  for (const name of nodes.filter((name) => !places.has(name)).sort().sort((a, b) => order(a) - order(b))) {
    const [left, right] = [placed(callers.get(name)), placed(callees.get(name))];
    const column = Math.min(maximumColumns - 1, Math.max(-1, ...columns(left)) + 1);
    const taken = new Set([...places.values()].filter((place) => place.column === column).map(({ row }) => row));
    const wanted = meanRow([...left, ...right], places) || 0;
    const free = [...Array(Math.ceil(wanted) + taken.size + 1).keys()].filter((row) => !taken.has(row));
    places.set(name, { column, row: free.sort((a, b) => Math.abs(a - wanted) - Math.abs(b - wanted))[0] });
  }
  return places;
}

/**
 * @param {string[]} names
 * @param {Places} places
 */
const meanRow = (names, places) => names.reduce((sum, name) => sum + (places.get(name)?.row ?? 0), 0) / names.length;

/**
 * @param {string[]} names
 * @param {Link[]} links
 */
function neighbours(names, links) {
  const others = links.filter(({ from, to }) => from !== to);
  /** @type {(own: keyof Link, other: keyof Link) => Map<string, string[]>} */
  const lists = (own, other) => {
    const groups = Map.groupBy(others, (link) => link[own]);
    return new Map(names.map((name) => [name, (groups.get(name) ?? []).map((link) => link[other]).sort()]));
  };
  return { callers: lists("to", "from"), callees: lists("from", "to") };
}

/**
 * The longest path from an entry to each node, without the links that close cycles.
 * @param {string[]} names
 * @param {Map<string, string[]>} callers
 * @param {Map<string, string[]>} callees
 */
function columnsOf(names, callers, callees) {
  /** @type {string[]} */
  const order = [];
  const seen = new Set();
  /** @param {string} name */
  function visit(name) {
    if (seen.has(name)) return;
    seen.add(name);
    callees.get(name)?.forEach(visit);
    order.unshift(name);
  }
  [...names.filter((name) => callers.get(name)?.length === 0), ...names].forEach(visit);
  // In this order, a caller that has no column yet closes a cycle.
  /** @type {Map<string, number>} */
  const columns = new Map();
  for (const name of order) {
    columns.set(name, Math.max(-1, ...(callers.get(name) ?? []).map((caller) => columns.get(caller) ?? -1)) + 1);
  }
  if (Math.max(...columns.values()) < maximumColumns) return columns;
  // Entries keep the first column, and the others fill the rest evenly.
  const called = [...columns].filter(([, column]) => column > 0).sort(([, a], [, b]) => a - b);
  called.forEach(([name], index) => columns.set(name, 1 + Math.floor(index * (maximumColumns - 1) / called.length)));
  return columns;
}
