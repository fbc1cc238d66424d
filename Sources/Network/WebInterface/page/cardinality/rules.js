import { quoted } from "../promql/tokens.js";
import { labelName, selectorText } from "../promql/selector.js";
import { recorded } from "../promql/unit.js";

/**
 * @typedef {object} Rule
 * @property {string} where
 * @property {string} text For Prometheus.
 * @property {object[]} [relabeling] The same as the tenant's `metric_relabel_configs`, if those can do it.
 */

/**
 * How series of a metric can be added up: as `rates`, as they are (`values`), or not at all.
 *
 * Such a rule drops the original series, so an uncertain type gives undefined.
 * @param {string} metric
 * @param {string[]} labels The names of its labels.
 * @param {Record<string, import("../promql/suggested.js").Metadata[]>} metadata
 * @returns {"rates" | "values" | undefined}
 */
export function addition(metric, labels, metadata) {
  if (labels.includes("quantile")) return undefined;
  const { metric: source, operations } = recorded(metric);
  if (operations.length > 0) {
    return operations.every((one) => /^(sum|i?rate|increase)(\d+[smhdw])?$/.test(one)) &&
        (operations.some((one) => !one.startsWith("sum")) || source.endsWith("_bytes"))
      ? "values"
      : undefined;
  }
  const known = (/** @type {string} */ name) => metadata[name]?.[0]?.type.replace("unknown", "");
  const family = known(metric.replace(/_(bucket|sum|count|total)$/, ""));
  const type = known(metric) || (family === "gauge" ? "" : family);
  if (type === "counter" || type === "histogram" || type === "summary") return "rates";
  if (!type && (metric.endsWith("_total") || (metric.endsWith("_bucket") && labels.includes("le")))) return "rates";
  return type === "gauge" && metric.endsWith("_bytes") ? "values" : undefined;
}

/**
 * Rules for Prometheus that store a metric without some labels.
 *
 * Dropping labels is enough only if no two series become one. Otherwise they have to be added up: counters as rates,
 * because a sum of counters is wrong whenever one of them resets.
 * @param {string} metric
 * @param {string[]} labels
 * @param {ReturnType<typeof addition>} adding
 * @param {boolean} isSame Whether all series stay distinct.
 * @returns {Rule | undefined} Undefined if series would collide and cannot be summed.
 */
export function ruleWithout(metric, labels, adding, isSame) {
  if (isSame) {
    return {
      where: "In prometheus.yml, in the job that scrapes it:",
      text: [
        "metric_relabel_configs:",
        ...labels.flatMap((label) => [
          "  - source_labels: [__name__]",
          `    regex: ${pattern(metric)}`,
          `    target_label: ${labelName(label)}`,
          '    replacement: ""',
        ]),
      ].join("\n") + "\n",
      relabeling: labels.map((label) => ({ ...matching(metric), target_label: label, replacement: "" })),
    };
  }
  if (!adding) return undefined;
  const { name, lines } = recordedSums(metric, labels, adding);
  return {
    where:
      `A recording rule of Prometheus adds them up as ${name}; the second part keeps the original out of remote write:`,
    text: [
      ...lines,
      "",
      "# prometheus.yml, below remote_write",
      "    write_relabel_configs:",
      ...drop(metric).map((line) => "    " + line),
    ].join("\n") + "\n",
  };
}

/**
 * The lines of a rule file that records a metric without some labels, and the name of the result.
 * @param {string} metric
 * @param {string[]} labels
 * @param {"rates" | "values"} adding
 * @param {string} [prefix] Of the name.
 */
export function recordedSums(metric, labels, adding, prefix = "") {
  const without = `sum without (${labels.map(labelName).join(", ")})`;
  const isGauge = adding === "values";
  const name = prefix + metric.replace(/[^\w:]/g, "_") + (isGauge ? ":sum" : ":rate5m");
  const expression = isGauge
    ? `${without} (${selectorText(metric)})`
    : `${without} (rate(${selectorText(metric)}[5m]))`;
  const rule = [`      - record: ${name}`, `        expr: ${quoted(expression)}`];
  return { name, lines: ["groups:", `  - name: ${name}`, "    rules:", ...rule] };
}

/**
 * A rule that no longer stores a metric.
 * @param {string} metric
 * @returns {Rule}
 */
export function dropRule(metric) {
  return {
    where: "In prometheus.yml, in the job that scrapes it:",
    text: ["metric_relabel_configs:", ...drop(metric)].join("\n") + "\n",
    relabeling: [{ ...matching(metric), action: "drop" }],
  };
}

/** @param {string} metric */
const matching = (metric) => ({ source_labels: ["__name__"], regex: escaped(metric) });

/** @param {string} name */
const escaped = (name) => name.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

/** @param {string} metric */
function drop(metric) {
  return ["  - source_labels: [__name__]", `    regex: ${pattern(metric)}`, "    action: drop"];
}

/**
 * A name as a regular expression in YAML.
 * @param {string} name
 */
function pattern(name) {
  return /^[\w:]+$/.test(name) ? name : quoted(escaped(name));
}
