import { facts } from "./facts.js";

const key = "engram.tenants";

/** The chosen tenant; empty if the server needs none. */
let tenant = "";

/** The tenants that the caller's token or a proxy allows; undefined if any can be chosen. */
/** @type {string[] | undefined} */
let own;

export const currentTenant = () => tenant;

/** Whether requests may name a tenant. */
export const hasTenants = () => facts.authentication !== "none";

/** @param {string} name */
export function chooseTenant(name) {
  // A proxy that names the tenant does so in each request, whatever the page sends.
  if (facts.authentication === "header" && own && !own.includes(name)) return;
  tenant = name;
  if (name && !own) remember(name);
}

/** @param {string[] | null} tenants */
export function setOwnTenants(tenants) {
  own = tenants ?? undefined;
  if (own && !own.includes(tenant)) tenant = own[0] ?? "";
}

/** The tenants to choose from: those that are allowed, or those that were named here before. */
export function knownTenants() {
  return own ?? remembered();
}

/** Whether another name can be typed. */
export const canTypeTenant = () => own === undefined;

/** @returns {string[]} */
function remembered() {
  // Ignore names stored before tokens were enabled.
  if (facts.authentication === "token") return [];
  try {
    return JSON.parse(localStorage.getItem(key) ?? "[]");
  } catch {
    return [];
  }
}

/** @param {string} name */
function remember(name) {
  // A name is no secret, but a shared browser need not show who has signed in.
  if (facts.authentication === "token") return;
  const names = [name, ...remembered().filter((other) => other !== name)].slice(0, 20);
  localStorage.setItem(key, JSON.stringify(names));
}
