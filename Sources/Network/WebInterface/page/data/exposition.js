import { unquoted } from "../promql/tokens.js";
import { ask } from "./client.js";

/** @typedef {{name: string, labels: Record<string, string>, value: number}} Sample */

/**
 * The samples of a page in the text format of Prometheus.
 * @param {string} text
 * @returns {Sample[]}
 */
function parseMetrics(text) {
  const samples = [];
  for (const line of text.split("\n")) {
    const match = line.match(/^([\w:]+)(?:\{(.*)\})? (\S+)$/);
    if (!match) continue;
    /** @type {Record<string, string>} */
    const labels = {};
    for (const [, name, value] of (match[2] ?? "").matchAll(/([\w]+)=("(?:\\.|[^"\\])*")/g)) {
      labels[name] = unquoted(value);
    }
    samples.push({ name: match[1], labels, value: Number(match[3]) });
  }
  return samples;
}

/**
 * Fetches the server's own `/metrics`.
 * @param {AbortSignal} [signal]
 * @param {boolean} [isOptional] See `signedIn`.
 */
export async function ownMetrics(signal, isOptional) {
  return parseMetrics(await ask("metrics", {}, { isText: true, signal, isOptional }));
}
