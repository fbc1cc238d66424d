import { fill, h } from "../../frame/elements.js";
import { count } from "../../text/numbers.js";
import { queriesOf } from "../queries.js";
import { queryAddress } from "../state.js";
import { shareText, volumeText } from "../words.js";

const maximumRows = 12;

/** The codes and flags of a workload's responses in words, the failures first. */
export function responseTable() {
  const element = h("section");
  return {
    element,
    /** @param {import("../report.js").View} view */
    show({ report, state }) {
      const { responses: groups, rows: [own], start, end } = report;
      const all = Math.max(own.requests + own.failed_connections, own.requests > 0 ? 0 : own.connections);
      const href = queryAddress(state, [
        queriesOf(own, report).sum(own.requests > 0 ? "requests" : "failed_connections", {}, "code"),
      ]);
      const rows = groups.slice(0, maximumRows).map(({ code, words, count, is_failure: isFailure }) =>
        h(
          "tr",
          {},
          h("th", { scope: "row", className: isFailure ? "failing" : "" }, h("code", {}, code)),
          h("td", {}, words),
          h("td.number", {}, volumeText({ requests: count / (end - start) })),
          h("td.number", {}, shareText(count / all)),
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
