import { copyButton } from "../frame/copy.js";
import { h } from "../frame/elements.js";
import { facts } from "../frame/facts.js";
import { currentTenant } from "../frame/tenant.js";

/**
 * The command that sets a limit of the tenant, to copy.
 * @param {string} name
 * @param {unknown} value
 */
export function limitCommand(name, value) {
  const word = (/** @type {string} */ text) => /^[\w.-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
  const text = `engram tenants overrides set ${word(currentTenant() || "anonymous")} ` +
    word(JSON.stringify({ [name]: value })) + (facts.takesWrites ? "" : " --store-url URL");
  return [
    h("div.code", {}, h("pre", { textContent: text }), copyButton("Copy", () => text)),
    facts.takesWrites && h("small", {}, "Add the --data-directory or --store-url of the server."),
  ];
}
