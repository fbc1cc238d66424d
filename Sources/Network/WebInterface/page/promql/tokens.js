/**
 * A lexical token of PromQL.
 * @typedef {object} Token
 * @property {"space" | "comment" | "string" | "number" | "duration" | "name" | "symbol"} kind
 * @property {string} text
 * @property {number} from
 * @property {number} to The end offset, exclusive.
 */

const pattern = new RegExp(
  [
    /(?<space>\s+)/,
    /(?<comment>#[^\n]*)/,
    /(?<string>"(?:\\[^]|[^"\\\n])*"?|'(?:\\[^]|[^'\\\n])*'?|`[^`]*`?)/,
    /(?<duration>(?:\d+(?:ms|[smhdwy]))+(?![\w.]))/,
    /(?<number>0[xX][\da-fA-F]+|(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)/,
    /(?<name>[\p{L}_:][\p{L}\p{N}_:.]*)/u,
    /(?<symbol>=~|!~|!=|==|>=|<=|[^])/,
  ].map((part) => part.source).join("|"),
  "gu",
);

/**
 * Splits an expression into tokens; every character belongs to one.
 * @param {string} text
 * @returns {Token[]}
 */
export function tokens(text) {
  return [...text.matchAll(pattern)].map((match) => {
    const groups = match.groups ?? {};
    const kind = Object.keys(groups).find((key) => groups[key] !== undefined) ?? "symbol";
    return {
      kind: /** @type {Token["kind"]} */ (kind),
      text: match[0],
      from: match.index,
      to: match.index + match[0].length,
    };
  });
}

/**
 * The tokens without spaces and comments.
 * @param {string} text
 */
export function meaningful(text) {
  return tokens(text).filter(({ kind }) => kind !== "space" && kind !== "comment");
}

/**
 * The text within quotes.
 * @param {string} quoted
 */
export function unquoted(quoted) {
  const quote = quoted[0];
  const inner = quoted.slice(1, quoted.length > 1 && quoted.endsWith(quote) ? -1 : undefined);
  return quote === "`" ? inner : inner.replace(/\\(?:u([\da-fA-F]{4})|(.))/gs, (_, code, character) => {
    if (code) return String.fromCharCode(parseInt(code, 16));
    return { b: "\b", f: "\f", n: "\n", t: "\t", r: "\r" }[/** @type {string} */ (character)] ?? character;
  });
}

/**
 * The text as a string literal. The server takes an unescaped U+FFFD for invalid UTF-8.
 * @param {string} text
 */
export function quoted(text) {
  return JSON.stringify(text).replaceAll("\ufffd", "\\ufffd");
}

/**
 * Strips comments, so that the expression can be embedded in another.
 * @param {string} text
 */
export function withoutComments(text) {
  return tokens(text).filter(({ kind }) => kind !== "comment").map(({ text }) => text).join("").trim();
}
