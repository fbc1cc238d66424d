import { ask, data, ServerError } from "../data/client.js";
import { createEditor } from "../editor/editor.js";
import { fill, h } from "../frame/elements.js";
import { located } from "../promql/errors.js";
import { tokens } from "../promql/tokens.js";
import { recentQueries } from "./history.js";

/** How long somebody pauses before the text is checked, in milliseconds. */
const pause = 300;

/** @typedef {import("../editor/editor.js").Editor} Editor */

/**
 * The fields for queries, one below the other.
 * @param {object} handlers
 * @param {() => void} handlers.run
 * @param {() => void} handlers.cancel
 * @param {() => void} handlers.changed
 * @param {(before: string[]) => void} handlers.formatted
 * @param {() => {start: number, end: number}} handlers.range
 */
export function queryFields(handlers) {
  const fields = h("div.fields");
  const problem = h("p.problem", { id: "query-error", role: "alert", hidden: true });
  const element = h("div.queries", {}, fields, problem);
  /** @type {Editor[]} */
  let editors = [];
  /** @type {Set<Editor>} */
  let muted = new Set();
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  let checks = 0;
  /** Whether the problem that is shown came from running the queries, not from typing. */
  let isRefused = false;

  /** @type {Map<Editor, HTMLButtonElement>} */
  const muteButtons = new Map();
  const formatButton = h("button.plain", { type: "button", click: format }, "Format");
  const filled = () => editors.filter((editor) => editor.value.trim());

  function add() {
    let recalled = 0;
    const editor = createEditor({
      run: handlers.run,
      cancel: handlers.cancel,
      range: handlers.range,
      older: () => recentQueries()[recalled++],
      input: () => {
        clear();
        offer();
        timer = setTimeout(() => check(editor), pause);
      },
    });
    editors.push(editor);
    return editor;
  }

  /** Brings the buttons in line with the fields. */
  function offer() {
    // The server would drop comments.
    formatButton.hidden = editors.some(({ value }) => tokens(value).some(({ kind }) => kind === "comment"));
    for (const [editor, button] of muteButtons) {
      const isMuted = muted.has(editor);
      button.ariaPressed = String(isMuted);
      button.disabled = !isMuted && (!editor.value.trim() || filled().every((one) => one === editor || muted.has(one)));
      editor.element.classList.toggle("muted", isMuted);
    }
  }

  async function format() {
    const own = filled();
    const before = own.map(({ value }) => value);
    const texts = await Promise.all(
      own.map((editor) =>
        data("format_query", { query: editor.value }, { method: "POST" }).catch((error) => {
          if (error instanceof ServerError) show(editor, error.message);
        })
      ),
    );
    // The text may have changed meanwhile.
    if (texts.includes(undefined) || own.some(({ value }, index) => value !== before[index])) return;
    own.forEach((editor, index) => editor.value = texts[index]);
    handlers.formatted(before.map((text) => text.trim()));
  }

  /**
   * @param {Editor} editor
   * @param {number} index
   */
  function muteButton(editor, index) {
    const click = () => {
      if (!muted.delete(editor)) muted.add(editor);
      offer();
      handlers.run();
    };
    const button = h("button.split", { type: "button", "aria-label": `Mute query ${index + 1}`, click }, "Mute");
    muteButtons.set(editor, button);
    return button;
  }

  function layOut() {
    muteButtons.clear();
    fill(
      fields,
      editors.map((editor, index) =>
        h(
          "div.field",
          {},
          editor.element,
          editors.length > 1 && muteButton(editor, index),
          editors.length > 1 && h("button.plain", {
            type: "button",
            "aria-label": `Remove query ${index + 1}`,
            click: () => {
              editors = editors.filter((other) => other !== editor);
              layOut();
              handlers.run();
            },
          }, "Remove"),
        )
      ),
    );
    offer();
  }

  function clear() {
    clearTimeout(timer);
    checks += 1;
    isRefused = false;
    problem.hidden = true;
  }

  /** @param {Editor} editor */
  async function check(editor) {
    // Postpone syntax errors while the completion list is open.
    if (editor.isCompleting) return void (timer = setTimeout(() => check(editor), pause));
    const own = ++checks;
    const error = await parseError(editor.value);
    if (error && own === checks) show(editor, error);
    if (own === checks) handlers.changed();
  }

  /**
   * @param {Editor} editor
   * @param {string} message
   */
  function show(editor, message) {
    const { index, reason } = located(message, editor.value);
    editor.showErrorAt(index);
    problem.textContent = reason;
    problem.hidden = false;
  }

  add();
  layOut();
  return {
    element,
    formatButton,
    /** The indices of the muted ones among `values`. */
    get muted() {
      return filled().flatMap((editor, index) => muted.has(editor) ? [index] : []);
    },
    /** @param {number[]} indices */
    set muted(indices) {
      muted = new Set(filled().filter((_, index) => indices.includes(index)));
      offer();
    },
    /** The texts that are not empty. */
    get values() {
      return filled().map((editor) => editor.value.trim());
    },
    /** @param {string[]} queries */
    set values(queries) {
      const wanted = Math.max(1, queries.length);
      if (editors.length !== wanted) {
        editors = editors.slice(0, wanted);
        while (editors.length < wanted) add();
        layOut();
      }
      editors.forEach((editor, index) => editor.value = queries[index] ?? "");
      clear();
    },
    addField() {
      add();
      layOut();
      editors[editors.length - 1].focus();
    },
    /**
     * Shows the server's error for the queries.
     * @param {string} message
     */
    async refuse(message) {
      const own = ++checks;
      const active = filled().filter((one) => !muted.has(one));
      let editor = active[0] ?? editors[0];
      // With several fields, an error with a position belongs to the first that does not parse.
      if (active.length > 1 && located(message, "").index !== undefined) {
        const errors = await Promise.all(active.map((one) => parseError(one.value)));
        const index = errors.findIndex(Boolean);
        if (index >= 0) [editor, message] = [active[index], errors[index]];
      }
      if (own !== checks) return;
      show(editor, message);
      isRefused = true;
    },
    /** Takes back what `refuse` has shown. */
    accept() {
      if (isRefused) clear();
    },
    focus() {
      editors[0].focus();
    },
  };
}

/**
 * The server's parse error; empty if the query is valid or the server is unreachable.
 * @param {string} query
 * @returns {Promise<string>}
 */
async function parseError(query) {
  if (query.trim() === "") return "";
  return await ask("prometheus/api/v1/parse_query", { query }, { method: "POST" })
    .then(() => "", (error) => error instanceof ServerError ? error.message : "");
}
