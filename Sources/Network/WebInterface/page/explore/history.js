import { facts } from "../frame/facts.js";
import { currentTenant } from "../frame/tenant.js";

/** The maximum number of stored queries per tenant. */
const maximum = 100;

const key = () => `engram.history.${currentTenant()}`;

/**
 * The newest queries of this tenant, the newest first.
 * @returns {string[]}
 */
export function recentQueries() {
  try {
    return JSON.parse(localStorage.getItem(key()) ?? "[]");
  } catch {
    return [];
  }
}

/** @param {string[]} queries */
export function remember(queries) {
  // With tokens, store nothing: another user may share this browser.
  if (facts.authentication === "token") return;
  const wanted = queries.filter(Boolean);
  const others = recentQueries().filter((query) => !wanted.includes(query));
  localStorage.setItem(key(), JSON.stringify([...wanted, ...others].slice(0, maximum)));
}

/** Forgets the queries of all tenants. */
export function forgetQueries() {
  for (const name of Object.keys(localStorage)) {
    if (name.startsWith("engram.history.")) localStorage.removeItem(name);
  }
}
