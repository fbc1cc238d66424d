import { ask } from "../data/client.js";
import { copyButton } from "../frame/copy.js";
import { h } from "../frame/elements.js";
import { limitCommand } from "../tenants/command.js";

const limit = "metric_relabel_configs";

/**
 * A rule to copy: for Prometheus, and as a limit of the tenant.
 * @param {import("./rules.js").Rule} rule
 * @param {AbortSignal} signal
 */
export async function ruleView({ where, text, relabeling }, signal) {
  const forSender = [
    h("p", {}, where),
    h("div.code", {}, h("pre", { textContent: text }), copyButton("Copy", () => text)),
  ];
  if (!relabeling) return forSender;
  // The command replaces the whole list, so it repeats the rules that are in force.
  const known = await ask("api/v1/user_limits", {}, { signal }).then((limits) => limits[limit], () => undefined);
  return [
    ...forSender,
    h(
      "p",
      {},
      "Or in Engram, for all senders of the tenant. ",
      known ? "Its present rules are kept:" : `This replaces its ${limit}, which this page cannot see; add them:`,
    ),
    ...limitCommand(limit, [...known ?? [], ...relabeling]),
  ];
}
