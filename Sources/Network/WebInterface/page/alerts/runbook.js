import { fill, h, renew } from "../frame/elements.js";
import { latest } from "./latest.js";
import { sectionOf } from "./markdown.js";

const script = /** @type {HTMLScriptElement} */ (document.querySelector("script"));

/**
 * Returns a link if the text is an HTTP(S) URL, otherwise plain text.
 * @param {string} text
 * @param {string} [label]
 */
export function linked(text, label = text) {
  const isAddress = /^https?:\/\/\S+$/i.test(text) && URL.canParse(text);
  return isAddress ? h("a", { href: text, target: "_blank", rel: "noreferrer" }, label) : label;
}

/** What to do about an alert: a link, or the text of our own runbook. */
export function runbook() {
  const [own, body] = [h("div.prose"), h("div.prose")];
  const work = latest();

  /**
   * @param {string} address
   * @param {AbortSignal} signal
   */
  async function load(address, signal) {
    const anchor = address.match(/^docs\/alerts\.md#(.+)$/)?.[1];
    fill(body, address && h("p", {}, linked(address)));
    if (!anchor) return;
    const response = await fetch(new URL("runbook.md", script.src), { signal });
    if (!response.ok) throw new Error(`status ${response.status}`);
    const text = await response.text();
    const section = sectionOf(text, anchor);
    if (!section) throw new Error("it has no such section");
    // Linked sections are appended.
    const targets = new Set(section.paragraphs.flat().flatMap(({ target }) => target?.match(/^#(.+)/)?.[1] ?? []));
    const further = [...targets].flatMap((target) => sectionOf(text, target) ?? []);
    fill(
      body,
      section.paragraphs.map(paragraph),
      further.flatMap(({ title, paragraphs }) => [h("h3", {}, title), ...paragraphs.map(paragraph)]),
    );
  }

  return {
    element: h("section", { "aria-label": "Runbook" }, h("h2", {}, "Runbook"), own, body),
    /**
     * @param {string} address The annotation `runbook_url`.
     * @param {string} text The annotation `runbook`.
     */
    show(address, text) {
      renew(
        own,
        text ? h("p", {}, linked(text)) : !address && h("p.grey", {}, "The rule has no annotation runbook_url."),
      );
      work.run(address, Infinity, (signal) => load(address, signal), (message) => {
        body.append(h("p.red", {}, `The runbook cannot be shown: ${message}.`));
      });
    },
  };
}

/** @param {import("./markdown.js").Piece[]} pieces */
function paragraph(pieces) {
  const parts = pieces.flatMap(({ text, isCode, target }) => {
    if (!target) return [isCode ? h("code", {}, text) : text];
    // Other documents are not served, so show their path instead of a link.
    const isDocument = /^[\w/-]+\.md/.test(target);
    return [linked(target, text), isDocument && h("span.grey", {}, ` (docs/${target})`)];
  });
  return h("p", {}, parts);
}
