/**
 * What a tenant uses.
 * @typedef {object} Usage
 * @property {number} series In memory.
 * @property {number} rate Samples per second.
 */

/**
 * What the server says about a tenant.
 * @typedef {{userID: string, numSeries: number, ingestionRate: number}} Statistics
 */

/**
 * @param {Statistics[]} statistics
 * @param {number} copies The replication factor.
 * @returns {Map<string, Usage>}
 */
export function usageByTenant(statistics, copies) {
  return new Map(
    statistics.map(({ userID: name, numSeries: series, ingestionRate: rate }) => {
      return [name, { series: Math.round(series / copies), rate: rate / copies }];
    }),
  );
}

/**
 * The refused samples of each tenant.
 * @param {import("../data/exposition.js").Sample[]} samples The metrics of a process.
 * @returns {Map<string, number>}
 */
export function refusedByTenant(samples) {
  const tenants = new Map();
  for (const { name, labels, value } of samples) {
    if (name !== "engram_distributor_samples_discarded_total") continue;
    tenants.set(labels.tenant, (tenants.get(labels.tenant) ?? 0) + value);
  }
  return tenants;
}
