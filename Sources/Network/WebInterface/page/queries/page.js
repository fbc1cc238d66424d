import { api, ask, ServerError } from "../data/client.js";
import { fill, h } from "../frame/elements.js";
import { refreshed } from "../frame/refreshed.js";
import { addressOf } from "../frame/router.js";
import { canTypeTenant, hasTenants } from "../frame/tenant.js";
import { toggle } from "../frame/toggle.js";
import { number, rough } from "../text/numbers.js";

/**
 * A request that runs, or that ran.
 * @typedef {object} Request
 * @property {string} kind
 * @property {string} tenant
 * @property {string} query
 * @property {number} [start]
 * @property {number} [end]
 * @property {string} [dashboard]
 * @property {string} [user_agent]
 */

/** @typedef {Request & {id: number, state: string, duration: number, cpu: number, samples: number}} Running */
/** @typedef {Request & {count: number, cpu: number, duration: number, longest: number}} Cost */

/** Columns with numbers, and those of them that a phone has no room for. */
const amounts = new Set(["Duration", "Samples", "CPU time", "Runs", "Longest"]);
const further = new Set(["Runs", "Longest"]);

/** What runs now, and what the last queries cost. */
export function queriesPage() {
  const running = h("section", { "aria-label": "Running queries" });
  const costs = h("section", { "aria-label": "Expensive queries" });
  /** Whether an operator wants to see the queries of everybody. */
  let isForAll = false;
  const scope = h("div");
  if (hasTenants() && canTypeTenant()) {
    // Only the server knows whether its tokens, or a proxy, let the caller see them.
    ask("querier/active_queries", {}, { isOptional: true }).then(() => {
      scope.append(toggle("All tenants", isForAll, (isChosen) => {
        isForAll = isChosen;
        turns.start();
      }));
    }, () => {});
  }
  const problem = h("p.red", { role: "alert" });
  const element = h("div", {}, scope, problem, running, costs);

  /**
   * @param {AbortSignal} signal
   * @returns {Promise<[Running[], Cost[]]>}
   */
  async function answers(signal) {
    const path = isForAll ? "querier/" : `${api}status/`;
    const costs = isForAll ? "active_queries/top" : "top_queries";
    try {
      const answers = [ask(`${path}active_queries`, {}, { signal }), ask(path + costs, { limit: 50 }, { signal })];
      const [active, top] = await Promise.all(answers);
      problem.textContent = "";
      return [active.data, top.data];
    } catch (error) {
      if (error instanceof ServerError) problem.textContent = error.message;
      throw error;
    }
  }

  /** @param {AbortSignal} signal */
  async function load(signal) {
    const [active, top] = await answers(signal);
    fill(
      running,
      h(
        "h1.sentence",
        {},
        active.length === 1 ? "1 running query" : `${active.length || "No"} running queries`,
      ),
      active.length > 0 && h(
        "table",
        {},
        head(["State", "Duration", "Samples", "Query", ""]),
        h(
          "tbody",
          {},
          active.map((query) =>
            h(
              "tr",
              {},
              h("td", {}, query.state),
              h("td.number", {}, number(query.duration, "seconds", 3)),
              h("td.number", {}, rough(query.samples)),
              h("td", {}, text(query)),
              h("td", {}, h("button.plain", { type: "button", click: () => cancel(query.id) }, "Cancel")),
            )
          ),
        ),
      ),
    );
    fill(
      costs,
      h("h2", {}, "Most expensive recent queries"),
      top.length === 0 && h("p.grey", {}, "No queries since the process started."),
      top.length > 0 && h(
        "table",
        {},
        head(["CPU time", "Runs", "Longest", "Query"]),
        h(
          "tbody",
          {},
          top.map((query) =>
            h(
              "tr",
              {},
              h("td.number", {}, number(query.cpu, "seconds", 3)),
              h("td.number.wide-only", {}, rough(query.count)),
              h("td.number.wide-only", {}, number(query.longest, "seconds", 3)),
              h("td", {}, text(query)),
            )
          ),
        ),
      ),
    );
  }

  const turns = refreshed(2, load);

  /** @param {number} id */
  async function cancel(id) {
    const path = isForAll ? "querier/active_queries/cancel" : `${api}status/active_queries/cancel`;
    await ask(path, { id }, { method: "POST" }).catch(() => {});
    turns.start();
  }

  let isShown = false;
  return {
    title: "Queries",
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

/** @param {string[]} titles */
function head(titles) {
  return h(
    "thead",
    {},
    h(
      "tr",
      {},
      titles.map((title) => {
        const classes = [amounts.has(title) && "number", further.has(title) && "wide-only"];
        return h("th", { scope: "col", className: classes.filter(Boolean).join(" ") }, title);
      }),
    ),
  );
}

/**
 * The user agent, shortened to "browser" for browsers.
 * @param {string} [agent]
 */
const nameOf = (agent) => agent?.startsWith("Mozilla/") ? "browser" : agent;

/**
 * The query with a link that explains it, and who asked for it.
 * @param {Request} request
 */
function text({ kind, tenant, query, dashboard, user_agent: agent }) {
  const address = new URL(addressOf("explore", { q: query, view: "explain" }), document.baseURI);
  // The query may be that of another tenant than the chosen one.
  if (hasTenants()) address.hash = address.hash.replace(/(&tenant=.*)?$/, `&tenant=${encodeURIComponent(tenant)}`);
  const isQuery = kind === "range" || kind === "instant";
  return [
    isQuery ? h("a.mono", { href: address.href }, query.replace(/\s*[\r\n\t]\s*/g, " ")) : h("code", {}, query),
    h("small", {}, [hasTenants() && tenant, dashboard, nameOf(agent), isQuery ? "" : kind].filter(Boolean).join(" · ")),
  ];
}
