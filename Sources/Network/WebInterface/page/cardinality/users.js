import { data } from "../data/client.js";
import { h } from "../frame/elements.js";
import { addressOf } from "../frame/router.js";
import { selectors } from "../promql/selector.js";
import { meaningful, unquoted } from "../promql/tokens.js";

/**
 * A rule or a recent query that reads a metric.
 * @typedef {{query: string, by: string, isSure: boolean}} User
 */

/** The maximum numbers of searched queries and of listed users. */
const most = { searched: 1000, listed: 20 };

/**
 * The rules and recent queries that name a metric, or that select metrics by a pattern.
 * @param {string} metric
 * @param {boolean} wasQueried If false, recent queries are skipped: any that name it came from this UI.
 * @param {AbortSignal} signal
 * @returns {Promise<User[]>}
 */
export async function usersOf(metric, wasQueried, signal) {
  /** @type {[{groups: {rules: Record<string, string>[]}[]}, Record<string, string>[]]} */
  const [{ groups }, queries] = await Promise.all([
    data("rules", { exclude_alerts: "true" }, { signal }),
    wasQueried ? data("status/top_queries", { limit: most.searched }, { signal }) : [],
  ]);
  const all = [
    ...groups.flatMap(({ rules }) => rules).map(({ query, type, name }) => ({ query, by: `${type} rule ${name}` })),
    ...queries.filter(({ query }) => !/^count\(count without \(.*\) \(last_over_time\(/.test(query))
      .filter(({ kind }) => kind === "range" || kind === "instant")
      .map(({ query, dashboard }) => ({ query, by: dashboard ? `dashboard ${dashboard}` : "recent query" })),
  ];
  return [...Map.groupBy(all, ({ query }) => query)].flatMap(([query, same]) => {
    const found = selectors(query);
    const isSure = found.some(({ name }) => name === metric);
    const hasPattern = found.some(({ name, matchers }) => !name && matchers.some((one) => one.name === "__name__"));
    return isSure || hasPattern ? { query, by: [...new Set(same.map(({ by }) => by))].join(", "), isSure } : [];
  }).sort((a, b) => Number(b.isSure) - Number(a.isSure));
}

/**
 * A warning if users of a metric name labels that would be dropped.
 * @param {User[]} users
 * @param {string[]} labels
 */
export function warningAbout(users, labels) {
  const words = users.filter(({ isSure }) => isSure).map(({ query }) =>
    meaningful(query).map(({ kind, text }) => kind === "string" ? unquoted(text) : text)
  );
  const named = labels.filter((label) => words.some((all) => all.includes(label)));
  return named.length > 0 && h("p.amber", {}, `Rules or recent queries use ${named.join(", ")}.`);
}

/** @param {User[]} users */
export function userList(users) {
  return [
    h("h3", {}, "What uses it"),
    ...users.slice(0, most.listed).map(({ query, by, isSure }) =>
      h(
        "p",
        {},
        h("a.mono", { href: addressOf("explore", { q: query }) }, query),
        h("br"),
        h("small", {}, by, !isSure && " · selects metrics by a pattern, perhaps this one"),
      )
    ),
    h(
      "p.grey",
      {},
      users.length === 0 && "No rule and no recent query names it. ",
      users.length > most.listed && `And ${users.length - most.listed} more. `,
      "Only the last queries of this process are known.",
    ),
  ];
}
