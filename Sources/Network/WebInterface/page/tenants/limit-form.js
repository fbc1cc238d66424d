import { ask } from "../data/client.js";
import { h } from "../frame/elements.js";

/**
 * Changes one limit of the tenant.
 * @param {string} name
 * @param {unknown} value
 * @param {(isChanged: boolean) => void} close
 */
export function limitForm(name, value, close) {
  const text = typeof value === "string" ? value : JSON.stringify(value);
  const field = h("input", { value: text, "aria-label": `New value of ${name}`, size: 10 });
  const comment = h("input", { placeholder: "Why", "aria-label": "Why", size: 18 });
  const problem = h("p.red", { role: "alert" });

  /** @param {unknown} next Null goes back to the default. */
  async function save(next) {
    try {
      await ask("api/v1/user-overrides", { comment: comment.value }, { method: "POST", json: { [name]: next } });
      close(true);
    } catch (error) {
      problem.textContent = /** @type {Error} */ (error).message;
    }
  }

  return h(
    "form.limit",
    {
      submit: (/** @type {Event} */ event) => {
        event.preventDefault();
        save(parsed(field.value));
      },
    },
    field,
    comment,
    h("button.primary", {}, "Save"),
    h("button", { type: "button", click: () => save(null) }, "Default"),
    h("button.plain", { type: "button", click: () => close(false) }, "Cancel"),
    problem,
  );
}

/**
 * A number, list or truth value as JSON, anything else as text, such as `24h`.
 * @param {string} text
 */
function parsed(text) {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
