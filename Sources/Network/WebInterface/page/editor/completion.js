import { fill, h } from "../frame/elements.js";

/** @typedef {import("./suggestions.js").Suggestion} Suggestion */

/** A counter that gives each list a unique ID. */
let lists = 0;

/**
 * The list below the cursor.
 * @param {(suggestion: Suggestion) => void} onChoose
 */
export function completionList(onChoose) {
  const id = `completion-${++lists}`;
  const element = h("ul.completion", { role: "listbox", id, "aria-label": "Completions", hidden: true });
  /** @type {Suggestion[]} */
  let shown = [];
  let selected = 0;
  let hasMoved = false;

  function mark() {
    [...element.children].forEach((row, index) => {
      row.setAttribute("aria-selected", String(index === selected));
      if (index === selected) row.scrollIntoView({ block: "nearest" });
    });
  }

  return {
    element,
    get isOpen() {
      return !element.hidden;
    },
    /** Whether somebody has chosen an entry with the arrows. */
    get hasMoved() {
      return hasMoved;
    },
    /**
     * @param {Suggestion[]} suggestions
     * @param {{left: number, top: number}} place
     */
    show(suggestions, place) {
      shown = suggestions;
      selected = 0;
      hasMoved = false;
      element.hidden = shown.length === 0;
      element.style.left = `${place.left}px`;
      element.style.top = `${place.top}px`;
      fill(
        element,
        shown.map((suggestion, index) =>
          h(
            "li",
            {
              role: "option",
              id: `${id}-${index}`,
              // The field keeps the focus.
              mousedown: (/** @type {Event} */ event) => {
                event.preventDefault();
                onChoose(suggestion);
              },
            },
            h("span", {}, suggestion.name),
            suggestion.note && h("small", {}, suggestion.note),
          )
        ),
      );
      mark();
    },
    close() {
      element.hidden = true;
    },
    /** @param {number} by */
    move(by) {
      selected = (selected + by + shown.length) % shown.length;
      hasMoved = true;
      mark();
    },
    choose() {
      onChoose(shown[selected]);
    },
    get selectedID() {
      return element.hidden ? "" : `${id}-${selected}`;
    },
  };
}
