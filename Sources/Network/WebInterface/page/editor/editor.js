import { fill, h } from "../frame/elements.js";
import { contextAt } from "../promql/context.js";
import { coloured } from "./coloured.js";
import { completionList } from "./completion.js";
import { suggestions } from "./suggestions.js";

/**
 * @typedef {object} Handlers
 * @property {() => void} run
 * @property {() => void} cancel
 * @property {() => void} input
 * @property {() => string | undefined} older The query before this one, for ↑ in an empty field.
 * @property {() => {start: number, end: number}} range The shown time range.
 */

/**
 * @typedef {object} Editor
 * @property {HTMLElement} element
 * @property {string} value
 * @property {boolean} isCompleting Whether the list of completions is open.
 * @property {(index: number | undefined) => void} showErrorAt Underlines a character.
 * @property {() => void} focus
 */

/**
 * A field for PromQL: a text area over a coloured copy of its text.
 * @param {Handlers} handlers
 * @returns {Editor}
 */
export function createEditor(handlers) {
  const copy = h("pre", { "aria-hidden": "true" });
  const field = h("textarea", {
    rows: 1,
    spellcheck: false,
    autocapitalize: "off",
    autocomplete: "off",
    "aria-label": "PromQL query",
    "aria-describedby": "query-error",
    placeholder: "Type a metric",
    input: changed,
    keydown: pressed,
    blur: close,
    click: close,
  });
  const list = completionList(accept);
  field.setAttribute("aria-controls", list.element.id);
  const element = h("div.editor", {}, copy, field, list.element);
  /** @type {number | undefined} */
  let errorAt;
  /** @type {AbortController | undefined} */
  let asking;
  let isInserting = false;

  function paint() {
    fill(copy, coloured(field.value, errorAt));
  }

  function close() {
    asking?.abort();
    list.close();
    field.removeAttribute("aria-activedescendant");
  }

  /** @param {Event} event */
  function changed(event) {
    errorAt = undefined;
    paint();
    handlers.input();
    if (isInserting || !(event instanceof InputEvent) || event.inputType.startsWith("history")) close();
    else complete();
  }

  async function complete() {
    asking?.abort();
    asking = new AbortController();
    const { signal } = asking;
    const found = field.selectionStart === field.selectionEnd && contextAt(field.value, field.selectionStart);
    if (!found) return close();
    const entries = await suggestions(found, handlers.range(), signal).catch(() => []);
    if (signal.aborted || document.activeElement !== field) return;
    list.show(entries, placeOf(found.from));
    field.setAttribute("aria-activedescendant", list.selectedID);
  }

  /**
   * Where a character is, relative to the editor.
   * @param {number} index
   */
  function placeOf(index) {
    const range = document.createRange();
    let rest = index;
    const walker = document.createTreeWalker(copy, NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) {
      const text = /** @type {Text} */ (walker.currentNode);
      if (rest <= text.length) {
        range.setStart(text, rest);
        break;
      }
      rest -= text.length;
    }
    const place = range.getBoundingClientRect();
    const own = element.getBoundingClientRect();
    return { left: Math.min(place.left - own.left, Math.max(0, own.width - 320)), top: place.bottom - own.top + 6 };
  }

  /** @param {import("./suggestions.js").Suggestion} suggestion */
  function accept(suggestion) {
    // The text may have changed since the list was made.
    const context = contextAt(field.value, field.selectionStart);
    if (!context) return;
    const { kind, from, to } = context;
    const rest = field.value.slice(to);
    let text = suggestion.text;
    if (kind === "value") {
      const quote = field.value[from - 1];
      if (rest[0] === quote) field.setSelectionRange(from, to + 1);
      else field.setSelectionRange(from, to);
      text += quote;
      if (!/^["'`]?[^{]*}/.test(rest)) text += "}";
    } else {
      field.setSelectionRange(from, to);
    }
    close();
    insert(text);
    // Put the cursor before the brace, ready for another matcher.
    if (text.endsWith("}")) field.setSelectionRange(field.selectionEnd - 1, field.selectionEnd - 1);
  }

  /**
   * Replaces the selection so that undo works.
   * @param {string} text
   */
  function insert(text) {
    isInserting = true;
    if (!document.execCommand("insertText", false, text)) {
      field.setRangeText(text, field.selectionStart, field.selectionEnd, "end");
      field.dispatchEvent(new Event("input"));
    }
    isInserting = false;
  }

  /** @param {KeyboardEvent} event */
  function pressed(event) {
    if (event.isComposing) return;
    const isOpen = list.isOpen;
    const actions = {
      Tab: () => isOpen && !event.shiftKey && list.choose(),
      Enter: () => {
        if (event.shiftKey) return false;
        if (isOpen && list.hasMoved) return list.choose();
        close();
        handlers.run();
      },
      Escape: () => isOpen ? close() : handlers.cancel(),
      ArrowDown: () => isOpen && list.move(1),
      ArrowUp: () => isOpen ? list.move(-1) : field.value === "" && recall(),
    };
    const action = actions[/** @type {keyof typeof actions} */ (event.key)];
    if (action && action() !== false) event.preventDefault();
    if (list.isOpen) field.setAttribute("aria-activedescendant", list.selectedID);
  }

  function recall() {
    const query = handlers.older();
    if (query) insert(query);
    close();
  }

  paint();
  return {
    element,
    get value() {
      return field.value;
    },
    set value(text) {
      if (text === field.value) return;
      field.value = text;
      errorAt = undefined;
      paint();
    },
    get isCompleting() {
      return list.isOpen;
    },
    showErrorAt(index) {
      errorAt = index;
      field.setAttribute("aria-invalid", String(index !== undefined));
      paint();
    },
    focus() {
      field.focus();
    },
  };
}
