import { ask } from "../data/client.js";
import { h } from "../frame/elements.js";
import { number } from "../text/numbers.js";

/**
 * A tenant's memory usage in the process that serves the page, in bytes.
 * @typedef {{tenant: string, bytes: number, uses: Record<string, number>}} Memory
 */

/** @type {Record<string, string>} */
const useNames = {
  samples: "recent samples",
  incoming_writes: "writes being received",
  writes: "writes in flight",
  blocks: "blocks being written",
  requests: "request bodies",
  responses: "unread responses",
  rules: "alerts and rules",
  definitions: "definitions of rules",
  notifications: "alerts waiting to be sent",
  history: "remembered queries",
  spool: "responses on disk",
};

/**
 * Fetches each tenant's memory usage; only operators are allowed to.
 * @param {AbortSignal} signal
 * @returns {Promise<Map<string, Memory>>}
 */
export async function memoryByTenant(signal) {
  /** @type {{data: Memory[]}} */
  const { data } = await ask("api/v1/tenants/memory", {}, { signal });
  return new Map(data.map((one) => [one.tenant, one]));
}

/**
 * Names the three largest uses of a tenant.
 * @param {Memory["uses"]} uses
 */
function largestUses(uses) {
  return Object.entries(uses).sort((a, b) => b[1] - a[1]).slice(0, 3)
    .map(([use, size]) => `${useNames[use] ?? use} ${number(size, "bytes", 2)}`).join(", ");
}

/**
 * The cells of a tenant's row.
 * @param {Memory | undefined} memory
 */
export function memoryCells(memory) {
  const uses = largestUses(memory?.uses ?? {});
  return [
    h("td.number", {}, number(memory?.bytes ?? 0, "bytes", 3)),
    h("td.wide-only.grey", { title: uses }, uses),
  ];
}
