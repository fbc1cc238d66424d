import { storedTenants } from "../data/catalog.js";
import { ask, ServerError } from "../data/client.js";
import { ownMetrics } from "../data/exposition.js";
import { fill, h, renew } from "../frame/elements.js";
import { facts } from "../frame/facts.js";
import { longTable } from "../frame/long-table.js";
import { refreshed } from "../frame/refreshed.js";
import { go } from "../frame/router.js";
import { chooseTenant, currentTenant, hasTenants, knownTenants } from "../frame/tenant.js";
import { count } from "../text/numbers.js";
import { deletions } from "./deletions.js";
import { limitsTable } from "./limits.js";
import { memoryByTenant, memoryCells } from "./memory.js";
import { refusals } from "./refusals.js";
import { pendingChange, retentionOfTenant } from "./retention.js";
import { refusedByTenant, usageByTenant } from "./usage.js";

/** @typedef {{name: string, usage: import("./usage.js").Usage, refused: number}} Tenant */

/** The search field appears from this many tenants on. */
const fewTenants = 20;

/** Only processes that accept writes count refused samples. */
const knowsRefused = facts.takesWrites;

/** How much tenants send, what was refused, and what they may do. */
export function tenantsPage() {
  const title = h("h1.sentence");
  const find = h("input", {
    type: "search",
    placeholder: "Find a tenant",
    "aria-label": "Find a tenant",
    input: filter,
  });
  const limits = limitsTable();
  const refused = refusals(limits);
  const deleted = deletions();
  const pending = h("div");
  /** @type {Tenant[]} */
  let tenants = [];
  /** @type {Map<string, import("./memory.js").Memory> | undefined} */
  let memory;
  let maximum = 0;
  let hasLimits = false;
  const table = longTable({
    name: "Tenants",
    head: () => [
      h("th", { scope: "col" }, "Tenant"),
      ["Series", "Samples/s", knowsRefused && "Refused"].map((title) =>
        title && h("th.number", { scope: "col" }, title)
      ),
      memory && [
        h("th.number", { scope: "col" }, facts.takesWrites ? "Memory" : "Memory in this querier"),
        h("th.wide-only.uses", { scope: "col" }, "Held for"),
      ],
    ],
    row: ({ name, usage, refused }) => {
      const isOwn = name === currentTenant() || !hasTenants();
      return h(
        "tr",
        { "aria-selected": String(isOwn && tenants.length > 1) },
        h(
          "td",
          {},
          hasTenants() ? h("button.series", { type: "button", click: () => choose(name) }, h("span", {}, name)) : name,
        ),
        h("td.number", {}, count(usage.series), isOwn && maximum > 0 && h("span.grey", {}, ` of ${count(maximum)}`)),
        h("td.number", {}, count(usage.rate)),
        knowsRefused && h("td", { className: refused > 0 ? "number red" : "number" }, count(refused)),
        memory && memoryCells(memory.get(name)),
      );
    },
  });
  const element = h(
    "div",
    {},
    h("section", { "aria-label": "Tenants" }, h("div.title", {}, title, find), table.element),
    refused.element,
    deleted.element,
    pending,
    limits.element,
  );

  /** @param {AbortSignal} signal */
  async function load(signal) {
    const [usage, refusedSamples, stored, held] = await Promise.all([
      usageOfTenants(signal),
      knowsRefused ? ownMetrics(signal).then(refusedByTenant, unlessRefused) : undefined,
      // Only operators may see other tenants.
      hasTenants() ? storedTenants().catch(() => []) : [],
      memoryByTenant(signal).catch(unlessRefused),
    ]);
    memory = held;
    const names = new Set([
      ...usage.keys(),
      ...stored,
      ...(hasTenants() ? held?.keys() ?? [] : []),
      ...(hasTenants() ? knownTenants() : []),
    ]);
    tenants = [...names].map((name) => ({
      name,
      usage: usage.get(name) ?? { series: 0, rate: 0 },
      refused: refusedSamples?.get(name) ?? 0,
    })).sort((a, b) => b.refused - a.refused || b.usage.series - a.usage.series || (a.name < b.name ? -1 : 1));
    fill(
      title,
      hasTenants() ? `${count(tenants.length)} ${tenants.length === 1 ? "tenant" : "tenants"}` : "Usage and limits",
    );
    find.hidden = tenants.length < fewTenants;
    filter();
    // Do not prompt for a tenant if the table offers some.
    const own = await ask("api/v1/user_limits", {}, { signal, isOptional: tenants.length > 0 }).catch(unlessRefused);
    if (!own) return;
    maximum = own.max_global_series_per_user || own.max_series_per_user;
    filter();
    if (!hasLimits) await limits.load();
    hasLimits = true;
    const [retention] = await Promise.all([retentionOfTenant(signal), refused.load(signal), deleted.load(signal)]);
    renew(pending, pendingChange(retention));
  }

  function filter() {
    const word = find.value.trim().toLowerCase();
    table.show(tenants.filter(({ name }) => name.toLowerCase().includes(word)));
  }

  /** @param {string} name */
  function choose(name) {
    chooseTenant(name);
    go("tenants");
  }

  const turns = refreshed(5, load);
  let isShown = false;
  return {
    title: "Tenants",
    element,
    show() {
      if (isShown) return;
      isShown = true;
      turns.start();
    },
    leave() {
      isShown = false;
      turns.stop();
    },
  };
}

/**
 * What tenants use, as far as the caller may know it.
 * @param {AbortSignal} signal
 */
async function usageOfTenants(signal) {
  /** @type {import("./usage.js").Statistics[] | undefined} */
  const all = await ask("all_user_stats", {}, { signal }).catch(unlessRefused);
  if (all) return usageByTenant(all, facts.replicationFactor);
  const userID = currentTenant();
  const own = userID && await ask("api/v1/user_stats", {}, { signal }).catch(unlessRefused);
  return usageByTenant(own ? [{ ...own, userID }] : [], 1);
}

/** @param {unknown} error */
function unlessRefused(error) {
  if (!(error instanceof ServerError)) throw error;
  return undefined;
}
