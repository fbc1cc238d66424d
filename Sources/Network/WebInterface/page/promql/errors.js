/**
 * Where an error of the parser is in the text.
 *
 * The server counts columns in bytes of UTF-8.
 * @param {string} message Such as `1:17: parse error: unexpected …`.
 * @param {string} query
 * @returns {{index: number | undefined, reason: string}}
 */
export function located(message, query) {
  if (message.includes('"string" for range query')) {
    return { index: undefined, reason: "A text in quotes has no graph. Write the name of a metric without them." };
  }
  const match = message.match(/(\d+):(\d+): (?:parse error: )?([^]*)$/);
  if (!match) return { index: undefined, reason: message };
  const [, line, column, reason] = match;
  const lines = query.split("\n");
  const before = lines.slice(0, Number(line) - 1).join("\n").length + (Number(line) > 1 ? 1 : 0);
  const bytes = new TextEncoder().encode(lines[Number(line) - 1] ?? "").slice(0, Number(column) - 1);
  return { index: before + new TextDecoder().decode(bytes).length, reason };
}
