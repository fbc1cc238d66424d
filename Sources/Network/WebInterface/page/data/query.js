import { root } from "../frame/facts.js";
import { api, form, headers, reason, ServerError, signedIn, Unreachable } from "./client.js";

/** @typedef {import("./range.js").Frame} Frame */

const script = /** @type {HTMLScriptElement} */ (document.querySelector("script"));
const address = new URL("data/worker.js", script.src).href;

/** The Trusted Types policy; it allows only the URL of our worker. */
const policy = /** @type {any} */ (globalThis).trustedTypes?.createPolicy("engram-worker", {
  createScriptURL: () => address,
});

/** @type {Map<number, (message: any) => void>} */
const waiting = new Map();
let lastID = 0;

// The worker starts when this module loads, while the page is still being built.
const worker = new Worker(policy?.createScriptURL("") ?? address, { type: "module" });
worker.addEventListener("message", ({ data }) => {
  // A label may have a name that every object inherits, such as `constructor`.
  for (const labels of data.frame?.labels ?? []) Object.setPrototypeOf(labels, null);
  waiting.get(data.id)?.(data);
  waiting.delete(data.id);
});

/** The maximum number of series per range query. */
export const maximumSeries = 5000;

/**
 * Evaluates an expression over a range; the answer is parsed outside of the page's thread.
 * @param {string} query
 * @param {{start: number, step: number, count: number}} grid
 * @param {AbortSignal} [signal]
 * @param {boolean} [isOverview] See `headers`.
 * @returns {Promise<Frame>}
 */
export function queryRange(query, grid, signal, isOverview) {
  const body = form({
    query,
    start: grid.start,
    end: grid.start + grid.step * (grid.count - 1),
    step: grid.step,
    stats: "1",
    limit: maximumSeries,
  }).toString();
  return signedIn(() => send(body, grid, signal, isOverview));
}

/**
 * @param {string} body
 * @param {{start: number, step: number, count: number}} grid
 * @param {AbortSignal} [signal]
 * @param {boolean} [isOverview]
 * @returns {Promise<Frame>}
 */
function send(body, grid, signal, isOverview) {
  const id = ++lastID;
  return new Promise((resolve, reject) => {
    const cancel = () => worker.postMessage({ id, cancel: true });
    const stopped = () => reject(new DOMException("cancelled", "AbortError"));
    if (signal?.aborted) return stopped();
    signal?.addEventListener("abort", cancel, { once: true });
    waiting.set(id, ({ frame, status, text, failure }) => {
      signal?.removeEventListener("abort", cancel);
      if (frame) resolve(frame);
      else if (status) reject(new ServerError(reason(text, status), status));
      else if (failure === "cancelled") stopped();
      else reject(new Unreachable("the server cannot be reached"));
    });
    worker.postMessage({ id, url: `${root}${api}query_range`, body, headers: headers(isOverview), grid });
  });
}
