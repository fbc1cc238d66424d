import { h } from "./elements.js";

/**
 * Copies a text, even over plain HTTP, where browsers offer no Clipboard API.
 * @param {string} text
 * @returns {Promise<boolean>} Whether it was copied.
 */
export async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    const field = h("textarea", { className: "unseen", value: text });
    document.body.append(field);
    field.select();
    const isCopied = document.execCommand("copy");
    field.remove();
    return isCopied;
  }
}

/**
 * A button that copies, and says so only if it did.
 * @param {string} label
 * @param {() => string} text
 */
export function copyButton(label, text) {
  const button = h("button.plain", { type: "button", click: press }, label);
  async function press() {
    button.textContent = (await copy(text())) ? "Copied" : "Not copied: select the text";
    setTimeout(() => button.textContent = label, 2000);
  }
  return button;
}
