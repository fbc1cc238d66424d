import { ask, data, headers, ServerError } from "../data/client.js";
import { ownMetrics } from "../data/exposition.js";
import { refreshed } from "../frame/refreshed.js";
import { zone } from "../frame/settings.js";
import { clockText } from "../text/times.js";
import { findings } from "./findings.js";

/** @typedef {{findings: import("./findings.js").Finding[], firing: number}} Report */

/** Seconds between polls. */
const pause = 30;

/** Jobs that had samples in the last hour and have none now. */
const silence = "group by (job) (last_over_time(up[1h])) unless group by (job) (last_over_time(up[5m]))";

/** Each listener, and whether it wants to know of silent senders, which takes a query. */
/** @type {Map<(report: Report) => void, boolean>} */
const listeners = new Map();
/** @type {Report} */
let report = { findings: [], firing: 0 };
/** The tenant and the token that the report is for. */
let caller = "";
/** Parts that this caller may not see or this server lacks; they are not asked for again. */
/** @type {Set<string>} */
let closed = new Set();

const turns = refreshed(pause, look);

/**
 * Reports problems at once and after each poll. It never opens the sign-in dialog.
 * @param {(report: Report) => void} listener
 * @param {boolean} [wantsSenders] Whether to look for senders that fell silent too.
 * @returns {() => void} Unsubscribes.
 */
export function watch(listener, wantsSenders = false) {
  listeners.set(listener, wantsSenders);
  if (!followCaller()) turns.start();
  listener(report);
  return () => listeners.delete(listener);
}

/** Starts anew if the tenant or the token has changed, and says whether it did. */
export function followCaller() {
  const current = JSON.stringify(headers());
  if (current === caller) return false;
  caller = current;
  closed = new Set();
  tell({ findings: [], firing: 0 });
  turns.start();
  return true;
}

/** @param {Report} next */
function tell(next) {
  report = next;
  for (const listener of listeners.keys()) listener(report);
}

/** @param {AbortSignal} signal */
async function look(signal) {
  // Wait so that new listeners share one poll; longer if only the header listens, so the page loads first.
  await new Promise((resolve) => setTimeout(resolve, listeners.size > 1 ? 100 : 1000));
  if (signal.aborted || followCaller()) return;
  const options = { signal, isOptional: true, isOverview: true };
  /** @type {string[]} */
  const failures = [];
  /**
   * @param {string} name
   * @param {() => Promise<any>} request
   */
  const part = (name, request) =>
    closed.has(name) ? undefined : request().catch((error) => {
      if (!(error instanceof ServerError)) throw error;
      if ([401, 403, 404].includes(error.status)) closed.add(name);
      else failures.push(`Not examined: ${name}. ${error.message}`);
    });
  const wantsSenders = [...listeners.values()].includes(true);
  const [groups = [], refusals, own, ring, compaction, silent, readiness] = await Promise.all([
    part("rules and alerts", () => notableRules(options)),
    part("refused samples", () => ask("api/v1/discarded", {}, options)),
    part("this process", () => ownMetrics(signal, true)),
    part("the ingesters", () => ask("ingester/ring", {}, options)),
    part("compaction", () => ask("compactor/status", {}, options)),
    wantsSenders && part("senders", () => data("query", { query: silence }, options)),
    ask("ready", {}, { ...options, isText: true }).then(() => "", (error) => error.status === 503 ? error.message : ""),
  ]);
  if (signal.aborted) return;
  const silentJobs = silent?.result?.flatMap((/** @type {any} */ { metric }) => metric.job ?? []).sort();
  const seen = { groups, refusals: refusals?.data, own, members: ring?.members, compaction, readiness, silentJobs };
  const now = Date.now() / 1000;
  const alerts = /** @type {{rules: any[]}[]} */ (groups).flatMap(({ rules }) => rules).flatMap((rule) =>
    rule.alerts ?? []
  );
  tell({
    findings: findings({ ...seen, failures: failures.sort() }, now, (time) => clockText(time, now, zone())),
    firing: alerts.filter(({ state }) => state === "firing").length,
  });
}

/**
 * The groups with only their firing or broken rules; the full list can be megabytes.
 * @param {Parameters<typeof data>[2]} options
 */
async function notableRules(options) {
  /** @type {{groups: {rules: any[]}[]}[]} */
  const [firing, broken] = await Promise.all([
    data("rules", { type: "alert", state: "firing" }, options),
    data("rules", { health: "err" }, options),
  ]);
  const others = broken.groups.map((group) => ({
    ...group,
    rules: group.rules.filter(({ state }) => state !== "firing"),
  }));
  return [...firing.groups, ...others];
}
