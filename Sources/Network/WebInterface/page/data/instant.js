import { api, ask } from "./client.js";

/** @typedef {{labels: Record<string, string>, value: number, isHistogram?: boolean}} Reading */

/**
 * Evaluates an expression at one time.
 * @param {string} query
 * @param {number} time
 * @param {{signal: AbortSignal, warnings: Set<string>}} options The server's warnings are added to `warnings`.
 * @returns {Promise<Reading[]>}
 */
export async function instant(query, time, { signal, warnings }) {
  const answer = await ask(api + "query", { query, time }, { method: "POST", signal });
  for (const warning of answer.warnings ?? []) warnings.add(warning);
  /** @type {{metric: Record<string, string>, value?: [number, string]}[]} */
  const result = answer.data.resultType === "vector" ? answer.data.result : [];
  return result.map(({ metric, value }) => ({
    labels: metric,
    value: Number(value?.[1].replace("Inf", "Infinity")),
    isHistogram: !value,
  }));
}
