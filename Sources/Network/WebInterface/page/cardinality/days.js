import { data } from "../data/client.js";
import { h } from "../frame/elements.js";
import { count } from "../text/numbers.js";
import { timeText } from "../text/times.js";

/**
 * The series count of a day; only a lower bound if blocks overlap.
 * @typedef {{day: string, metrics: {series: {at_least: number, exact: boolean}}[]}} Day
 */

/**
 * The series of a metric on each of the last days, one below the other; nothing if there is only one day.
 * @param {string} metric
 * @param {import("./period.js").Period} period The days are those up to its end.
 * @param {(day: string) => void} choose
 * @param {AbortSignal} signal
 */
export async function dayByDay(metric, { end }, choose, signal) {
  /** @type {Day[]} */
  const all = await data("cardinality/days", { "metric_names[]": metric, end }, { signal });
  const days = all.filter(({ metrics: [own] }) => own?.series.at_least > 0);
  if (days.length < 2) return undefined;
  const most = Math.max(...days.map(({ metrics: [own] }) => own.series.at_least));
  return h(
    "table",
    { "aria-label": "Series of each day" },
    h(
      "thead",
      {},
      h("tr", {}, h("th", { scope: "col" }, "Day (UTC)"), h("th.number", { scope: "col" }, "Series"), h("td")),
    ),
    h(
      "tbody",
      {},
      days.map(({ day, metrics: [{ series: { at_least: value, exact } }] }) =>
        h(
          "tr",
          {},
          h(
            "td",
            {},
            h(
              "button.plain",
              { type: "button", click: () => choose(day) },
              timeText(Date.parse(day) / 1000, "UTC").split(",")[0],
            ),
          ),
          h("td.number", {}, exact ? count(value) : `at least ${count(value)}`),
          h("td", { "aria-hidden": "true" }, h("meter", { value, max: most, "aria-label": "Share" })),
        )
      ),
    ),
  );
}
