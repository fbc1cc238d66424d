// The access token stays in this tab: no address, log or other tab ever has it.
const key = "engram.token";

export const token = () => sessionStorage.getItem(key) ?? "";

/** @param {string} value */
export function setToken(value) {
  if (value) sessionStorage.setItem(key, value);
  else sessionStorage.removeItem(key);
}
