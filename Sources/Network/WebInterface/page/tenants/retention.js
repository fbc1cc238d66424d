import { data, ServerError } from "../data/client.js";
import { h } from "../frame/elements.js";
import { zone } from "../frame/settings.js";
import { timeText } from "../text/times.js";

/** @typedef {{selector: string, period: string}} RetentionRule */
/** @typedef {{retention: string, retention_rules: RetentionRule[]}} Policy */
/** @typedef {Policy & {pending: {takes_effect_at: number, is_recorded: boolean, earlier: Policy[]} | null}} Retention */

/**
 * The tenant's retention; undefined if the server refuses the request.
 * @param {AbortSignal} signal
 * @returns {Promise<Retention | undefined>}
 */
export function retentionOfTenant(signal) {
  return data("retention", {}, { signal, isOptional: true }).catch((error) => {
    if (error instanceof ServerError) return undefined;
    throw error;
  });
}

/**
 * The retention periods in order of precedence.
 * @param {Policy} policy
 */
export function periodList({ retention, retention_rules: rules }) {
  const kept = (/** @type {string} */ period) => period === "0" ? "for ever" : `for ${period}`;
  return h(
    "ul.periods",
    {},
    rules.map(({ selector, period }) => h("li", {}, h("code", {}, selector), ` ${kept(period)}`)),
    h("li", {}, `${rules.length > 0 ? "All other" : "All"} series ${kept(retention)}`),
  );
}

/**
 * Tells of a change that can still be taken back; nothing if there is none.
 * @param {Retention | undefined} retention
 */
export function pendingChange(retention) {
  if (!retention?.pending) return [];
  const { takes_effect_at: time, is_recorded: isRecorded, earlier } = retention.pending;
  return [
    h(
      "p.amber",
      {},
      `A change of the retention hides samples now, and removes them from ${timeText(time, zone())} on`,
      isRecorded ? ". " : " at the earliest. ",
      "Until then, they come back if you return to:",
    ),
    periodList(earlier[0]),
  ];
}
