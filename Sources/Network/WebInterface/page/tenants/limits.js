import { ask } from "../data/client.js";
import { copyButton } from "../frame/copy.js";
import { fill, h } from "../frame/elements.js";
import { facts } from "../frame/facts.js";
import { zone } from "../frame/settings.js";
import { currentTenant } from "../frame/tenant.js";
import { isoText } from "../text/times.js";
import { limitForm } from "./limit-form.js";

/** @typedef {[string, {value: unknown, source: string, changeable?: boolean}]} Limit */

/** Where a limit comes from, in words. */
/** @type {Record<string, string>} */
const sources = { default: "default", file: "overrides file", api: "set here", hard_limit: "hard limit" };

/** The limits that are in force, and who changed them. */
export function limitsTable() {
  const find = h("input", { type: "search", placeholder: "Find a limit", "aria-label": "Find a limit", input: list });
  const table = h("table");
  const command = h("div");
  const changes = h("div");
  const title = h("div.title", {}, h("h2", {}, "Limits"), find);
  const element = h("section", { "aria-label": "Limits" }, title, command, table, changes);
  /** @type {Limit[]} */
  let limits = [];
  /** Whether the caller may see the history, and so change limits. */
  let isOperator = false;
  /** The limit that is being changed. */
  let open = "";

  function list() {
    const words = find.value.toLowerCase().split(/\s+/).filter(Boolean);
    const found = limits.filter(([name]) => words.every((word) => name.includes(word)))
      // Those that somebody has set come first.
      .sort((a, b) => Number(a[1].source === "default") - Number(b[1].source === "default"));
    const fixed = found.find(([, { changeable }]) => !changeable);
    fill(command, isOperator && fixed && howToChange(fixed));
    fill(
      table,
      h("thead", {}, h("tr", {}, ["Limit", "Value", "From"].map((title) => h("th", { scope: "col" }, title)))),
      h("tbody", {}, found.map(row)),
    );
  }

  /** @param {Limit} limit */
  function row([name, { value, source, changeable }]) {
    const text = valueText(value);
    const close = (/** @type {boolean} */ isChanged) => {
      open = "";
      if (isChanged) load();
      else list();
    };
    return h(
      "tr",
      {},
      h("td", {}, h("code.name", {}, name)),
      h(
        "td",
        { colSpan: open === name ? 2 : 1 },
        open === name ? limitForm(name, value, close) : isOperator && changeable
          ? h("button.plain", {
            type: "button",
            title: `Change ${name}`,
            click: () => {
              open = name;
              list();
            },
          }, text)
          : text,
      ),
      open !== name && h("td.grey", {}, sources[source] ?? source),
    );
  }

  async function load() {
    limits = Object.entries(await ask("api/v1/user_limits", { sources: "1", changeable: "1" }));
    /** @type {{data: any[]} | undefined} */
    const history = await ask("api/v1/user-overrides/history", { limit: 20 }).catch(() => undefined);
    isOperator = history !== undefined;
    list();
    fill(changes, history && history.data.length > 0 && h("h2", {}, "Changes of limits"), history?.data.map(change));
  }

  return { element, load };
}

/**
 * The command for a limit that the overrides file does not allow to change here.
 * @param {Limit} limit
 */
function howToChange([name, { value }]) {
  const word = (/** @type {string} */ text) => /^[\w.-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
  const store = facts.takesWrites ? "" : " --store-url URL";
  const text = `engram tenants overrides set ${word(currentTenant() || "anonymous")} ` +
    word(JSON.stringify({ [name]: value })) + store;
  return [
    h(
      "p.grey",
      {},
      "Only limits in ",
      h("code", {}, "api_allowed_limits"),
      " of the overrides file can be changed here. Change the others in a terminal",
      facts.takesWrites ? ", with the --data-directory or --store-url of the server:" : ":",
    ),
    h("div.code", {}, h("pre", { textContent: text }), copyButton("Copy", () => text)),
  ];
}

/** @param {{version: number, changedAt: number, author: string, comment: string, changes: any[]}} change */
function change({ version, changedAt, author, comment, changes }) {
  const words = [isoText(changedAt, zone()), `version ${version}`, author, comment].filter(Boolean).join(" · ");
  const list = changes.map(({ limit, from, to }) => `${limit}: ${valueText(from)} → ${valueText(to)}`);
  return h("p", {}, words, h("br"), h("code", {}, list.join(", ")));
}

/** @param {unknown} value */
function valueText(value) {
  if (value === null) return "default";
  if (value === 0 || value === "0" || (Array.isArray(value) && value.length === 0)) return "none";
  return typeof value === "number" ? value.toLocaleString() : typeof value === "string" ? value : JSON.stringify(value);
}
