// Control characters, and those that change the direction of text, could make a name look like another one.
// deno-lint-ignore no-control-regex
const invisible = /[\u0000-\u001f\u007f-\u009f\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g;

/**
 * Replaces invisible characters with escape sequences such as `\u202e`.
 * @param {string} text
 */
export function visible(text) {
  return text.replace(
    invisible,
    (character) => "\\u" + character.charCodeAt(0).toString(16).padStart(4, "0"),
  );
}
