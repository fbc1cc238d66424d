/**
 * An annotation in one line; it often has the line breaks of its YAML file.
 * @param {string} [text]
 */
export const prose = (text = "") => text.replace(/[\n\r\t]+/g, " ").trim();
