/** When the server became unreachable, in milliseconds; undefined while it is reachable. */
/** @type {number | undefined} */
let awaySince;

/** @type {Set<(since: number | undefined) => void>} */
const listeners = new Set();

/**
 * Records whether the last request reached the server.
 * @param {boolean} isReached
 */
export function note(isReached) {
  const before = awaySince;
  awaySince = isReached ? undefined : awaySince ?? Date.now();
  if (before !== awaySince) { for (const listener of listeners) listener(awaySince); }
}

/** @param {(since: number | undefined) => void} listener */
export function onConnection(listener) {
  listeners.add(listener);
}
