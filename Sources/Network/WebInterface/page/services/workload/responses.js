import { fill, h } from "../../frame/elements.js";
import { count } from "../../text/numbers.js";
import { ownCalls, ownLabels, trafficOf } from "../mesh.js";
import { scopeOf } from "../queries.js";
import { queryAddress } from "../state.js";
import { shareText, volumeText } from "../words.js";

const maximumRows = 12;

/** The codes and flags of a workload's responses in words, the failures first. */
export function responseTable() {
  const element = h("section");
  return {
    element,
    /**
     * @param {import("../mesh.js").Node} node
     * @param {import("../table.js").View} view
     */
    show(node, { reader, state }) {
      const calls = ownCalls(node).filter(({ requests, response }) => requests > 0 && response.code);
      const all = trafficOf(calls).requests;
      const groups = [...Map.groupBy(calls, ({ response }) => response.code).values()]
        .map((own) => ({ ...own[0].response, traffic: trafficOf(own) }))
        .sort((a, b) => b.traffic.failures - a.traffic.failures || b.traffic.requests - a.traffic.requests);
      const scope = { ...scopeOf(ownLabels(reader.source, node)), by: reader.source.responseLabels };
      const href = queryAddress(state, [reader.queries.requests(scope)]);
      const rows = groups.slice(0, maximumRows).map(({ code, words, traffic }) =>
        h(
          "tr",
          {},
          h("th", { scope: "row", className: traffic.failures > 0 ? "failing" : "" }, h("code", {}, code)),
          h("td", {}, words),
          h("td.number", {}, volumeText(traffic)),
          h("td.number", {}, shareText(traffic.requests / all)),
        )
      );
      element.hidden = rows.length === 0;
      fill(
        element,
        h("div.title", {}, h("h2", {}, "Responses"), h("a", { href, "aria-label": "Query of the responses" }, "Query")),
        h("table", { "aria-label": "Responses" }, h("tbody", {}, rows)),
        groups.length > maximumRows && h("p.grey", {}, `The query has ${count(groups.length - maximumRows)} more.`),
      );
    },
  };
}
