/** Matches a JSON key that objects inherit, such as `constructor`. */
const inheritedKey = new RegExp(`"(${Object.getOwnPropertyNames(Object.prototype).join("|")})":`);

/**
 * Parses JSON. If a key matches `inheritedKey`, all objects get a null prototype.
 * @param {string} text
 * @returns {any}
 */
export function parsed(text) {
  // A reviver takes several times as long.
  if (!inheritedKey.test(text)) return JSON.parse(text);
  return JSON.parse(
    text,
    (_, value) =>
      value && typeof value === "object" && !Array.isArray(value) ? Object.setPrototypeOf(value, null) : value,
  );
}
