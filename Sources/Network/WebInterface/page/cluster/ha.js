import { h } from "../frame/elements.js";
import { ago } from "../text/times.js";

/**
 * Prometheus servers that scrape the same targets, of which one is elected.
 * @typedef {object} Pair
 * @property {string} tenant
 * @property {string} cluster
 * @property {string} replica The elected one.
 * @property {{name: string, received_at: number | null}[]} replicas
 */

/** @param {Pair[]} pairs */
export function haTable(pairs) {
  const now = Date.now() / 1000;
  return pairs.length > 0 && [
    h("h2", {}, "HA deduplication"),
    h(
      "table",
      {},
      h(
        "thead",
        {},
        h(
          "tr",
          {},
          ["Tenant", "Cluster", "Elected replica", "Last sample"].map((title) => h("th", { scope: "col" }, title)),
        ),
      ),
      h(
        "tbody",
        {},
        pairs.map(({ tenant, cluster, replica, replicas }) =>
          h(
            "tr",
            {},
            h("td", {}, tenant),
            h("td", {}, cluster),
            h("td", {}, replica),
            h(
              "td.grey",
              {},
              replicas.map(({ name, received_at: at }) => `${name} ${at ? ago(now - at) : "never"}`).join(", "),
            ),
          )
        ),
      ),
    ),
  ];
}
