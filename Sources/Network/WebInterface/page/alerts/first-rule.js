import { copyButton } from "../frame/copy.js";
import { h } from "../frame/elements.js";
import { facts, root } from "../frame/facts.js";
import { addressOf } from "../frame/router.js";
import { currentTenant } from "../frame/tenant.js";

/** What to do while there are no rules. */
export function firstRule() {
  const words = ["engram rules push rules.yml", `--url ${root}`];
  if (facts.authentication === "header") words.push(`--tenant ${currentTenant()}`);
  if (facts.authentication === "token") words.push("--token-file engram.token");
  const text = words.join(" ");
  return h(
    "section",
    {},
    h("h2", {}, "There are no rules yet. Send a rule file of Prometheus:"),
    h("div.code", {}, h("pre", { textContent: text }), copyButton("Copy", () => text)),
    h("p", {}, h("a", { href: addressOf("alerts", { view: "try" }) }, "Try a rule"), " on the last month first."),
  );
}
