import { metadata, seriesCounts } from "../data/catalog.js";
import { copyButton } from "../frame/copy.js";
import { h } from "../frame/elements.js";
import { facts, root } from "../frame/facts.js";
import { addressOf } from "../frame/router.js";
import { currentTenant } from "../frame/tenant.js";
import { grouped } from "../promql/grouped.js";
import { suggestedQuery, typeOf } from "../promql/suggested.js";
import { recentQueries } from "./history.js";

/** The maximum number of entries per list. */
const maximum = 8;

/** The `remote_write` configuration, with the URL that this page was opened at. */
export function howToSend() {
  const url = facts.takesWrites ? `${root}api/v1/push` : "http://DISTRIBUTOR:9010/api/v1/push";
  const lines = ["remote_write:", `  - url: ${url}`];
  if (facts.authentication === "header") lines.push("    headers:", `      X-Scope-OrgID: ${currentTenant()}`);
  if (facts.authentication === "token") lines.push("    authorization:", "      credentials_file: engram.token");
  const text = lines.join("\n") + "\n";
  return h(
    "section",
    {},
    h("h2", {}, "To send your metrics, add this to prometheus.yml:"),
    h("div.code", {}, h("pre", { textContent: text }), copyButton("Copy", () => text)),
    h(
      "p",
      {},
      "OpenTelemetry can send to ",
      h("code", {}, url.replace("api/v1/push", "otlp/v1/metrics")),
      ", and a script can post the text format to ",
      h("code", {}, url.replace(/push$/, "import/prometheus")),
      ". For made-up data, run ",
      h("code", {}, "engram demo"),
      ".",
    ),
    h("p.waiting", { role: "status" }, "Waiting for the first sample …"),
  );
}

/** Queries to begin with: those of last time, and a first look at the largest metrics. */
export async function whereToStart() {
  const [{ seriesCountByMetricName }, help] = await Promise.all([seriesCounts(), metadata()]);
  const names = seriesCountByMetricName.map(({ name }) => name).filter((name) => !name.startsWith("engram_"));
  const largest = grouped(names).slice(0, maximum).map(({ name, members }) => {
    const type = members.length > 1 ? "histogram" : typeOf(name, help[name]?.[0]);
    return { name, query: suggestedQuery(members[0], type) };
  });
  return [
    queryList("Start with", largest),
    queryList("Recent queries", recentQueries().slice(0, maximum).map((query) => ({ name: query, query }))),
  ];
}

/**
 * @param {string} title
 * @param {{name: string, query: string}[]} queries
 */
function queryList(title, queries) {
  const links = queries.map(({ name, query }) =>
    h("li", {}, h("a", { href: addressOf("explore", { q: query }) }, name))
  );
  return links.length > 0 && h("section", {}, h("h2", {}, title), h("ul.links", {}, links));
}
