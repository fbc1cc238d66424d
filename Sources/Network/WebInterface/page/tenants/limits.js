import { ask } from "../data/client.js";
import { fill, h } from "../frame/elements.js";
import { zone } from "../frame/settings.js";
import { isoText } from "../text/times.js";
import { limitCommand } from "./command.js";
import { limitForm } from "./limit-form.js";

/** @typedef {[string, {value: unknown, source: string, changeable?: boolean, key?: string, help?: string}]} Limit */

/** Where a limit comes from, in words. */
/** @type {Record<string, string>} */
const sources = { default: "default", file: "overrides file", api: "API or command", hard_limit: "hard limit" };

/** The full help is shown if at most this many limits match. */
const fewLimits = 3;

/** @type {(text: string, words: string[]) => boolean} */
const hasAll = (text, words) => words.every((word) => text.toLowerCase().includes(word));

/** The limits that are in force, and who changed them. */
export function limitsTable() {
  const find = h("input", { type: "search", placeholder: "Find a limit", "aria-label": "Find a limit", input: list });
  const table = h("table.limits");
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
    const named = limits.filter(([name, { key }]) => hasAll(`${name} ${key}`, words));
    const found = (named.length > 0 ? named : limits.filter(([, { help = "" }]) => hasAll(help, words)))
      // Limits that have been set come before limits that use the default.
      .sort((a, b) => Number(a[1].source === "default") - Number(b[1].source === "default"));
    const fixed = found.find(([, { changeable }]) => !changeable);
    fill(command, isOperator && fixed && howToChange(fixed));
    fill(
      table,
      h("thead", {}, h("tr", {}, ["Limit", "Value", "From"].map((title) => h("th", { scope: "col" }, title)))),
      h("tbody", {}, found.map((limit) => row(limit, found.length <= fewLimits))),
    );
  }

  /**
   * @param {Limit} limit
   * @param {boolean} isExplained Whether there is room for more than the first sentence of its help.
   */
  function row([name, { value, source, changeable, help = "" }], isExplained) {
    // The help is Markdown, and names other limits by their keys.
    const plain = withNames(help).replace(/\[([^\]]*)\]\([^)]*\)/g, "$1").replaceAll("`", "");
    const text = valueText(value);
    const close = (/** @type {boolean} */ isChanged) => {
      open = "";
      if (isChanged) load();
      else list();
    };
    return h(
      "tr",
      {},
      h("td", {}, h("code.name", {}, name), h("small", {}, isExplained ? plain : plain.split(/(?<=\.)\s/)[0])),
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
    limits = Object.entries(await ask("api/v1/user_limits", { sources: "1", changeable: "1", help: "1" }));
    /** @type {{data: any[]} | undefined} */
    const history = await ask("api/v1/user-overrides/history", { limit: 20 }).catch(() => undefined);
    isOperator = history !== undefined;
    list();
    fill(changes, history && history.data.length > 0 && h("h2", {}, "Changes of limits"), history?.data.map(change));
  }

  /**
   * A text in which limits have the names of this table, and not their keys such as `limits.lateWindow`.
   * @param {string} text
   */
  function withNames(text) {
    return text.replace(/limits\.\w+/g, (word) => limits.find(([, { key }]) => key === word)?.[0] ?? word);
  }

  /** @param {string} name The limit to bring into sight. */
  function reveal(name) {
    find.value = name;
    list();
    find.focus();
    element.scrollIntoView({ block: "nearest" });
  }

  return { element, load, withNames, reveal };
}

/**
 * The command for a limit that the overrides file does not allow to change here.
 * @param {Limit} limit
 */
function howToChange([name, { value }]) {
  return [
    h(
      "p.grey",
      {},
      "Only limits in ",
      h("code", {}, "api_allowed_limits"),
      " of the overrides file can be changed here. Change the others in a terminal:",
    ),
    ...limitCommand(name, value),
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
