/**
 * A piece of a paragraph.
 * @typedef {{text: string, isCode?: boolean, target?: string}} Piece
 */

/**
 * The section of an alert in our runbook, which has only paragraphs with code and links.
 * @param {string} document
 * @param {string} anchor
 * @returns {{title: string, paragraphs: Piece[][]} | undefined}
 */
export function sectionOf(document, anchor) {
  const section = document.split(/^#+ /m).find((text) => text.toLowerCase().startsWith(`${anchor.toLowerCase()}\n`));
  if (!section) return undefined;
  const [title, ...paragraphs] = section.trim().split(/\n\n+/);
  return { title, paragraphs: paragraphs.map((text) => pieces(text.replaceAll("\n", " "))) };
}

/**
 * @param {string} paragraph
 * @returns {Piece[]}
 */
function pieces(paragraph) {
  return [...paragraph.matchAll(/`([^`]+)`|\[([^\]]+)\]\(([^)]+)\)|[^][^`[]*/g)].map(([text, code, label, target]) => {
    return code ? { text: code, isCode: true } : label ? { text: label.replaceAll("`", ""), target } : { text };
  });
}
