import { data } from "../data/client.js";
import { copyButton } from "../frame/copy.js";
import { h } from "../frame/elements.js";
import { quoted } from "../promql/tokens.js";
import { limitCommand } from "../tenants/command.js";
import { retentionOfTenant } from "../tenants/retention.js";
import { count, number } from "../text/numbers.js";
import { recordedSums } from "./rules.js";

const period = "14d";

/**
 * How to keep a metric for two weeks, and its sums as long as all other series.
 * @param {string} metric
 * @param {string[]} labels The labels to aggregate away.
 * @param {"rates" | "values" | undefined} adding
 * @param {AbortSignal} signal
 */
export async function shorterView(metric, labels, adding, signal) {
  const known = (await retentionOfTenant(signal))?.retention_rules;
  if (!known) return [h("p.red", {}, "This page cannot see the retention of the tenant.")];
  // The new rule goes last, so that existing rules with a longer retention still win.
  const rules = [...known, { selector: `{__name__=${quoted(metric)}}`, period }];
  const proposed = { retention_rules: JSON.stringify(rules) };
  const preview = await data("retention/dry_run", proposed, { method: "POST", signal });
  const { samples, bytes } = preview.rules[known.length];
  // The sums get a name prefix, so that a selector such as {__name__=~"istio_.*"} does not match them.
  const sums = adding && labels.length > 0 ? recordedSums(metric, labels, adding, "sum:") : undefined;
  const text = sums?.lines.join("\n") + "\n";
  return [
    ...sums
      ? [
        h("p", {}, `First record the sums as ${sums.name}, and fill in their past with engram rules backfill:`),
        h("div.code", {}, h("pre", { textContent: text }), copyButton("Copy", () => text)),
      ]
      : [adding && h("p.grey", {}, "Tick labels first to keep the sums without them.")],
    h(
      "p",
      {},
      `This keeps the metric for ${period}${known.length > 0 ? ", unless one of the present rules matches" : ""}. `,
      samples > 0
        ? `It would remove ${count(samples)} samples (${number(bytes, "bytes", 3)}):`
        : "It would remove nothing from blocks yet:",
    ),
    ...limitCommand("retention_rules", rules),
  ];
}
