import { number } from "../text/numbers.js";
import { spokenDuration } from "../text/times.js";

/** @typedef {import("./report.js").Party} Party */

/** What those parties are that are no workloads. @type {Record<string, string>} */
const explanations = {
  service: "Requests to this host reached no known workload: it is outside the mesh, has no healthy pod, or a proxy " +
    "answered in its place.",
  PassthroughCluster: "Requests to hosts that the mesh does not know, which the proxies let through.",
  BlackHoleCluster: "Requests to hosts that the mesh does not know, which the proxies blocked.",
  user: "Requests that begin a trace, so that no span names their caller.",
  unknown: "Callers that do not say who they are, such as pods without a proxy, or clients outside the mesh.",
};

/**
 * A sentence about a party that is no workload; empty for a workload.
 * @param {Party} party
 */
export function explanation({ type, name }) {
  const key = type === "passthrough" || (type === "unknown" && name === "user") ? name : type;
  return Object.hasOwn(explanations, key) ? explanations[key] : "";
}

/**
 * Where a party is.
 * @param {Party} party
 */
export function placeOf({ type, namespace, cluster }) {
  if (type === "workload") return [namespace, cluster].filter(Boolean).join(" · ");
  return { service: "no known workload", passthrough: "unlisted hosts", unknown: "entry" }[type];
}

/**
 * Formats a share as a percentage, without rounding it to 0 % or 100 %.
 * @param {number} share
 */
export function shareText(share) {
  if (!Number.isFinite(share)) return "–";
  if (share > 0.9999 && share < 1 - 1e-12) return "> 99.99 %";
  if (share < 0.0001 && share > 1e-12) return "< 0.01 %";
  return share <= 1e-12 ? "0 %" : number(share, "ratio", share > 0.99 ? 4 : 3);
}

/**
 * Requests per second, or else bytes, or else connections.
 * @param {{requests: number, bytes?: number, connections?: number}} traffic
 */
export function volumeText({ requests, bytes = 0, connections = 0 }) {
  if (requests > 0) return `${number(requests, "", 3)}/s`;
  return bytes > 0 ? `${number(bytes, "bytes", 3)}/s` : connections > 0 ? `${number(connections, "", 3)} TCP/s` : "–";
}

/** @param {number | null} seconds */
export const durationOf = (seconds) => seconds === null ? "–" : number(seconds, "seconds", 3);

/**
 * Whether a party has all the words that somebody looks for.
 * @param {Party} party
 * @param {string} find
 */
export function isFound({ name, namespace, cluster }, find) {
  const text = `${name} ${namespace} ${cluster}`.toLowerCase();
  return find.toLowerCase().split(/\s+/).every((word) => text.includes(word));
}

/** @param {number} seconds */
export const distanceText = (seconds) => `${seconds === 7 * 86_400 ? "a week" : spokenDuration(seconds)} earlier`;
