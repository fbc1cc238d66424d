import { selectors } from "../promql/selector.js";

/** The maximum `n` of `{n}` in a Prometheus regular expression. */
const maximumRepeat = 1000;
/** The longest limit for which a rule is still readable. */
const maximumLength = 20 * maximumRepeat;

/**
 * The `write_relabel_configs` that stop Prometheus from sending a refused series.
 *
 * The rule matches only series that are refused anyway. One that removed or shortened the label would mix series that
 * differ only in it, and one for the whole metric would drop series that are stored today.
 * @param {import("./refusals.js").Refusal} refusal
 * @returns {string | undefined} Undefined if no rule can tell the refused series from the others.
 */
export function senderRule({ reason, series = "", message }) {
  const [, label, limit] = message.match(/"([a-zA-Z_]\w*)" has \d+ bytes, limit (\d+)$/) ?? [];
  const metric = refusedMetric(series);
  if (!label || !/^[\w:]+$/.test(metric)) return undefined;
  const isValue = reason === "label_value_too_long" && Number(limit) <= maximumLength;
  if (!isValue && reason !== "label_name_too_long") return undefined;
  const longest = isValue ? Number(limit) : 0;
  const value = `.{${maximumRepeat}}`.repeat(Math.floor(longest / maximumRepeat)) +
    (longest % maximumRepeat > 0 ? `.{${longest % maximumRepeat}}` : "");
  return [
    "write_relabel_configs:",
    `  - source_labels: [__name__, ${label}]`,
    `    regex: '${metric};(?s:${value}.+)'`,
    "    action: drop",
  ].join("\n") + "\n";
}

/**
 * The metric of a refused series; empty if it has none.
 * @param {string} series
 */
export const refusedMetric = (series) => selectors(series)[0]?.name ?? "";
