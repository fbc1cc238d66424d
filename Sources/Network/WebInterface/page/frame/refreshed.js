/**
 * Calls `load` repeatedly while its page is shown, pausing after each call has finished.
 * @param {number} seconds
 * @param {(signal: AbortSignal) => Promise<void>} load
 */
export function refreshed(seconds, load) {
  /** @type {AbortController | undefined} */
  let running;

  /** @param {AbortController} own */
  async function turn(own) {
    // A tab in the background asks for nothing, and is up to date as soon as it is looked at.
    if (document.hidden) {
      return document.addEventListener("visibilitychange", () => turn(own), { once: true, signal: own.signal });
    }
    await load(own.signal).catch(() => {});
    if (!own.signal.aborted) setTimeout(() => own.signal.aborted || turn(own), seconds * 1000);
  }

  return {
    start() {
      running?.abort();
      running = new AbortController();
      turn(running);
    },
    stop() {
      running?.abort();
      running = undefined;
    },
  };
}
