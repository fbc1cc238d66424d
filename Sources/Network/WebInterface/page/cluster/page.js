import { ask, ServerError, Unreachable } from "../data/client.js";
import { ownMetrics } from "../data/exposition.js";
import { fill, h } from "../frame/elements.js";
import { facts, root } from "../frame/facts.js";
import { refreshed } from "../frame/refreshed.js";
import { zone } from "../frame/settings.js";
import { count, number } from "../text/numbers.js";
import { ago, clockText } from "../text/times.js";
import { haTable } from "./ha.js";
import { stateOf } from "./state.js";
import { troubles } from "./troubles.js";

/** @typedef {import("../data/exposition.js").Sample} Sample */

const otherProcesses = "Not examined from here: flushes of ingesters, distributors, and rules and alerts of other " +
  "queriers. The command engram doctor examines them.";

/** Whether every process is well; the worst thing comes first. */
export function clusterPage() {
  const sentence = h("h1.sentence", { role: "status" });
  const further = h("ul.problems");
  const limits = h("div.grey");
  const members = h("section", { "aria-label": "Ingesters" });
  const merges = h("section", { "aria-label": "Compaction" });
  const elections = h("section", { "aria-label": "HA deduplication" });
  const process = h("section", { "aria-label": "This process" });
  const element = h("div", {}, sentence, further, limits, members, merges, elections, process, links());

  /** @param {AbortSignal} signal */
  async function load(signal) {
    /** @type {string[]} */
    const unseen = [];
    /**
     * A process may lack a part, and a caller may not be allowed to see all.
     * @param {Promise<any>} answer
     * @param {string} [part] What is not examined without the answer.
     * @param {string} [scope] What a token needs for it.
     */
    const optional = (answer, part, scope) =>
      answer.catch((error) => {
        if (!(error instanceof ServerError)) throw error;
        if (!part || (error.status === 404 && part === "compaction")) return undefined;
        const needsToken = facts.authentication === "token" && error.status === 403;
        const reason = needsToken ? `That needs a token for all tenants with the scope ${scope}.` : error.message;
        unseen.push(`Not examined: ${part}. ${reason}`);
      });
    const [ring, compaction, pairs, readiness, own] = await Promise.all([
      optional(ask("ingester/ring", {}, { signal }), "the ingesters", "admin"),
      optional(ask("compactor/status", {}, { signal }), "compaction", "admin"),
      optional(ask("distributor/ha_tracker", { format: "json" }, { signal })),
      ask("ready", {}, { signal, isText: true }).then(() => "", (error) => {
        if (error instanceof ServerError) return error.message;
        throw error;
      }),
      optional(ownMetrics(signal), "flushes, rules and the delivery of alerts", "read"),
    ]);
    const { summary, problems } = stateOf({
      members: ring?.members ?? [],
      compaction,
      readiness,
      unseen,
      isAlone: facts.takesWrites,
      troubles: troubles(own ?? [], (time) => clockText(time, Date.now() / 1000, zone())),
      hasStore: own?.find((/** @type {Sample} */ { name }) => name === "engram_store_up")?.value !== 0,
    });
    sentence.classList.toggle("red", problems.length > 0);
    fill(sentence, problems[0] ?? summary);
    fill(further, problems.slice(1).map((problem) => h("li", {}, problem)));
    fill(limits, [...unseen.sort(), ...(facts.takesWrites ? [] : [otherProcesses])].map((text) => h("p", {}, text)));
    fill(members, ring && memberTable(ring.members));
    fill(merges, compaction && compactionFacts(compaction));
    fill(elections, pairs && haTable(pairs.clusters));
    fill(process, own && processFacts(own));
  }

  const turns = refreshed(3, (signal) =>
    load(signal).catch((error) => {
      if (!(error instanceof Unreachable)) throw error;
      sentence.classList.add("red");
      fill(sentence, "The server does not answer. What follows is its last state.");
    }));
  let isShown = false;
  return {
    title: "Cluster",
    element,
    show() {
      if (!isShown) turns.start();
      isShown = true;
    },
    leave() {
      isShown = false;
      turns.stop();
    },
  };
}

/** @param {import("./state.js").Member[]} members */
function memberTable(members) {
  const hasZones = members.some(({ zone }) => zone);
  const hasUnstored = members.some(({ unstored_age_ms: age }) => age !== undefined);
  const titles = [
    "Instance",
    hasZones && "Zone",
    "State",
    "Last heartbeat",
    "Owns",
    hasUnstored && "Oldest sample in no block",
  ];
  return [
    h("h2", {}, "Ingesters"),
    h(
      "table",
      {},
      h(
        "thead",
        {},
        h(
          "tr",
          {},
          titles.map((title) => title && h("th", { scope: "col" }, title)),
        ),
      ),
      h(
        "tbody",
        {},
        members.map((
          { instance, zone, state, heartbeat_age_ms: age, unreachable, ownership = 0, unstored_age_ms: unstored },
        ) =>
          h(
            "tr",
            {},
            h("td", {}, instance),
            hasZones && h("td", {}, zone),
            h(
              "td",
              { className: state === "ACTIVE" && !unreachable ? "" : "red" },
              unreachable ? "UNREACHABLE" : state,
            ),
            h("td.grey", {}, ago(age / 1000)),
            h("td", {}, number(ownership, "ratio", 3).replace(" ", "\u00a0")),
            hasUnstored && h("td.grey", {}, unstored === undefined ? "" : ago(unstored / 1000)),
          )
        ),
      ),
    ),
  ];
}

/** @param {any} compaction */
function compactionFacts({ jobs, queue_days: queue, finished, failed, last_success: last }) {
  return [
    h("h2", {}, "Compaction"),
    h(
      "p",
      {},
      [
        queue > 0
          ? `${count(queue)} ${queue === 1 ? "day waits" : "days wait"} to be merged.`
          : "Nothing waits to be merged.",
        `${count(finished)} ${finished === 1 ? "merge was" : "merges were"} finished${
          failed > 0 ? ` and ${count(failed)} failed` : ""
        } since the start.`,
        last ? `The last one ended ${ago(Date.now() / 1000 - last).replace("now", "just now")}.` : "",
      ].join(" "),
    ),
    jobs.map((/** @type {any} */ { tenant, day, blocks, percent }) =>
      h(
        "p",
        {},
        `${tenant}, ${new Date(day * 1000).toISOString().slice(0, 10)}: ${blocks} ${
          blocks === 1 ? "block" : "blocks"
        } `,
        h("progress", { value: percent, max: 100 }),
      )
    ),
  ];
}

/** @param {Sample[]} samples */
function processFacts(samples) {
  /** @param {string} name */
  const value = (name) => samples.find((sample) => sample.name === name)?.value;
  const version = samples.find(({ name }) => name === "engram_build_info")?.labels.version;
  const start = value("process_start_time_seconds");
  const disk = value("engram_disk_size_bytes");
  /** @type {[string, string | undefined][]} */
  const shown = [
    ["Version", version],
    ["Memory", bytes(value("process_resident_memory_bytes"))],
    ["Series in memory", whole(value("engram_ingester_series"))],
    ["Free disk", disk === undefined ? undefined : `${bytes(value("engram_disk_free_bytes"))} of ${bytes(disk)}`],
    ["Started", start ? ago(Date.now() / 1000 - start) : undefined],
  ];
  return [
    h("h2", {}, "This process"),
    h(
      "dl.facts",
      {},
      shown.filter(([, text]) => text).map(([name, text]) => h("div", {}, h("dt", {}, name), h("dd", {}, text))),
    ),
  ];
}

/** @param {number | undefined} value */
const bytes = (value) => value === undefined ? undefined : number(value, "bytes", 3);
/** @param {number | undefined} value */
const whole = (value) => value === undefined ? undefined : count(value);

function links() {
  const paths = ["routes", "ready", "metrics", "config", "runtime_config"];
  return h(
    "p.tools",
    {},
    h("span.grey", {}, "As text:"),
    paths.map((path) => h("a", { href: root + path }, path === "routes" ? "all routes" : path)),
  );
}
