/** Finds a key that every object seems to have, such as `constructor`. */
const inheritedKey = new RegExp(`"(${Object.getOwnPropertyNames(Object.prototype).join("|")})":`);

/**
 * Parses JSON. If a label or metric is named like a member of all objects, no object inherits anything.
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
