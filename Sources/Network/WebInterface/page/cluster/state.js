import { ago } from "../text/times.js";

/**
 * An ingester on the ring.
 * @typedef {object} Member
 * @property {string} instance
 * @property {string} state
 * @property {string} zone
 * @property {string} [address]
 * @property {number} heartbeat_age_ms
 * @property {number} [tokens] How many it has on the ring.
 * @property {number} [ownership] The share of all series that are its own, from 0 to 1.
 * @property {number} [unstored_age_ms] Age of its oldest sample that is in no block.
 * @property {string} [unreachable] Why there is no connection to it.
 */

/** The age in ms at which unflushed samples are a problem; two to three hours are normal. */
const latestBlock = 4 * 3600 * 1000;

/**
 * The state of a cluster in sentences.
 * @param {object} parts
 * @param {Member[]} parts.members
 * @param {any} parts.compaction
 * @param {string} parts.readiness The reasons of a process that is not ready.
 * @param {boolean} [parts.hasStore] False while the database does not answer.
 * @param {string[]} [parts.troubles] What the metrics of this process say is wrong.
 * @param {string[]} [parts.unseen] A sentence for each part that could not be read.
 * @param {boolean} [parts.isAlone] False for a querier, which does not see the metrics of other processes.
 * @returns {{summary: string, problems: string[], mild: string[]}} The worst problem comes first; `mild` has those
 *   of the ingesters and of compaction that can wait.
 */
export function stateOf(
  { members, compaction, readiness, hasStore = true, troubles = [], unseen = [], isAlone = true },
) {
  const problems = [...troubles];
  const mild = [];
  for (const { instance, state, heartbeat_age_ms: age, unreachable } of members) {
    if (state === "ACTIVE" && !unreachable) continue;
    const heard = `its last heartbeat was ${ago(age / 1000).replace("now", "just now")}`;
    // The connection breaks long before the heartbeat is too old.
    if (unreachable) problems.unshift(`${instance} cannot be reached: ${unreachable}; ${heard}.`);
    else if (state === "UNHEALTHY") problems.unshift(`${instance} does not answer: ${heard}.`);
    else mild.push(`${instance} is ${state.toLowerCase().replace("_", " ")}.`);
  }
  for (const [address, sharing] of Map.groupBy(members, (member) => member.address)) {
    if (!address || sharing.length < 2) continue;
    problems.unshift(`${sharing.map(({ instance }) => instance).join(" and ")} have the same address ${address}.`);
  }
  for (const { instance, tokens, ownership } of members) {
    if (tokens && ownership === 0) {
      problems.push(`${instance} has the tokens of another ingester, and gets no samples.`);
    }
  }
  const zoneless = members.filter(({ zone }) => !zone).map(({ instance }) => instance);
  if (zoneless.length > 0 && zoneless.length < members.length) {
    mild.push(`Some ingesters have a zone, but not ${zoneless.join(", ")}.`);
  }
  if (!hasStore) problems.unshift("The database does not answer. New samples wait in the ingesters.");
  for (const { instance, unstored_age_ms: age = 0 } of members) {
    if (age > latestBlock) problems.push(`${instance} has samples of ${ago(age / 1000)} that are in no block.`);
  }
  problems.push(...readiness.split("\n").filter(Boolean).map((reason) => `This process is not ready: ${reason}`));
  const { last_error: error, last_error_at: failed, last_success: succeeded } = compaction ?? {};
  if (error && (failed ?? 0) > (succeeded ?? 0)) mild.push(`The last merge of blocks failed: ${error}`);
  problems.push(...mild);
  const zones = new Set(members.map(({ zone }) => zone).filter(Boolean)).size;
  const amount = members.length === 1 ? "1 ingester" : `${members.length} ingesters`;
  const queue = compaction?.queue_days ?? 0;
  const merges = queue > 0
    ? `${queue} ${queue === 1 ? "day waits" : "days wait"} to be merged`
    : "nothing waits to be merged";
  if (unseen.length > 0) return { summary: "This page cannot tell whether all is well.", problems, mild };
  const verdict = isAlone ? "All is well" : "This querier sees no problem";
  return {
    summary: `${verdict}. ${amount}${zones > 1 ? ` in ${zones} zones` : ""}${compaction ? `, ${merges}` : ""}.`,
    problems,
    mild,
  };
}
