/**
 * Rows as CSV (RFC 4180).
 *
 * Spreadsheets treat a cell that begins with `=` as a formula, so such text gets a leading apostrophe.
 * @param {(string | number)[][]} rows
 */
export function csv(rows) {
  return rows.map((row) => row.map(cell).join(",") + "\r\n").join("");
}

/** @param {string | number} value */
function cell(value) {
  if (typeof value === "number" || /^[+-]?\d+(\.\d+)?(e[+-]?\d+)?$/i.test(value)) return String(value);
  const text = /^(\s*[=+\-@]|[\t\r\n])/.test(value) ? "'" + value : value;
  // Some programs split cells at semicolons or tabs.
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
