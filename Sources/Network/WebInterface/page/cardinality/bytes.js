import { ask, data } from "../data/client.js";
import { fill, h } from "../frame/elements.js";
import { longTable } from "../frame/long-table.js";
import { addressOf, go } from "../frame/router.js";
import { save } from "../frame/save.js";
import { hasTenants } from "../frame/tenant.js";
import { pendingChange, periodList, retentionOfTenant } from "../tenants/retention.js";
import { csv } from "../text/csv.js";
import { count, number } from "../text/numbers.js";

/** @typedef {{name: string, bytes: number, samples: number}} Row */

/** The maximum number of listed metrics, and of tenants per request. */
const mostRows = 10000;

/** The bytes of each metric and tenant, and how long they are kept. */
export function bytesView() {
  const title = h("h1");
  const summary = h("span.grey");
  const month = h("input", {
    type: "month",
    min: "2000-01",
    placeholder: "YYYY-MM",
    change: () => month.validity.valid && go("cardinality", { view: "bytes", month: month.value }),
  });
  const metrics = ranking("Metric", "Metrics by bytes");
  const tenants = ranking("Tenant", "Tenants by bytes");
  const kept = h("section", { "aria-label": "Retention" });
  const element = h(
    "div",
    {},
    h(
      "div.title",
      {},
      h("div", {}, title, summary),
      h(
        "div.choices",
        {},
        h("a", { href: addressOf("cardinality", {}) }, "Series"),
        h("label.grey", {}, "Month (UTC) ", month),
      ),
    ),
    h("div.columns", {}, metrics.element, h("div", {}, kept, tenants.element)),
  );
  let asking = new AbortController();

  /**
   * @param {string} text The month; empty for all times.
   * @param {AbortSignal} signal
   */
  async function load(text, signal) {
    const range = monthRange(text);
    const [own, all, retention] = await Promise.all([
      data("cardinality/bytes", { ...range, limit: mostRows }, { signal }),
      // Only operators may see other tenants.
      hasTenants() ? allTenants(range, signal).catch(() => []) : [],
      retentionOfTenant(signal),
    ]);
    signal.throwIfAborted();
    fill(title, own.bytes > 0 ? number(own.bytes, "bytes") : "No blocks");
    const amount = own.metric_count === 1 ? "1 metric" : `${count(own.metric_count)} metrics`;
    fill(summary, `of ${amount}${text ? ` in ${text}` : ""}, without the samples that are only in memory`);
    /** @type {Row[]} */
    const rows = own.metrics.map((/** @type {any} */ one) => ({ ...one, name: one.metric_name }));
    /** @type {{samples: number}[]} */
    const owners = own.tenants;
    const samples = samplesOf(owners) - samplesOf(rows);
    metrics.show(own.other_bytes > 0 ? [...rows, { name: "(all others)", bytes: own.other_bytes, samples }] : rows);
    tenants.show(all.sort((a, b) => b.bytes - a.bytes));
    fill(kept, retention ? [h("h2", {}, "Kept"), periodList(retention), ...pendingChange(retention)] : []);
  }

  return {
    element,
    /** @param {string} text */
    async show(text) {
      asking.abort();
      const { signal } = asking = new AbortController();
      month.value = text;
      fill(title, "Counting bytes…");
      try {
        await load(text, signal);
      } catch (error) {
        if (signal.aborted) return;
        fill(title, "Bytes");
        fill(summary, h("span.red", { role: "alert" }, /** @type {Error} */ (error).message));
        for (const table of [metrics, tenants]) table.show([]);
      }
    },
    leave: () => asking.abort(),
  };
}

/** @param {{samples: number}[]} rows */
const samplesOf = (rows) => rows.reduce((sum, { samples }) => sum + samples, 0);

/**
 * A table that can be saved; hidden without rows.
 * @param {string} subject
 * @param {string} name
 */
function ranking(subject, name) {
  /** @type {Row[]} */
  let rows = [];
  let total = 0;
  const table = longTable({
    name,
    head: () => [
      h("th", { scope: "col" }, subject),
      ["Bytes", "Share"].map((title) => h("th.number", { scope: "col" }, title)),
    ],
    row: (/** @type {Row} */ { name, bytes }) =>
      h(
        "tr",
        {},
        h("td.mono", { title: name }, name),
        h("td.number", { title: count(bytes) }, number(bytes, "bytes", 3)),
        h("td.number", {}, number(Math.round(bytes / total * 1e4) / 1e4, "ratio", 3)),
      ),
  });
  const kind = subject.toLowerCase();
  const text = () => csv([[kind, "bytes", "samples"], ...rows.map((one) => [one.name, one.bytes, one.samples])]);
  const click = () => save(`bytes-by-${kind}.csv`, text(), "text/csv");
  const element = h(
    "div",
    { hidden: true },
    h("p.tools", {}, h("button.plain", { type: "button", click }, `Save the ${kind}s as CSV`)),
    table.element,
  );
  return {
    element,
    /** @param {Row[]} next */
    show(next) {
      rows = next;
      total = rows.reduce((sum, { bytes }) => sum + bytes, 0);
      element.hidden = rows.length === 0;
      table.show(rows);
    },
  };
}

/**
 * @param {{start?: number, end?: number}} range
 * @param {AbortSignal} signal
 */
async function allTenants(range, signal) {
  /** @type {Row[]} */
  const rows = [];
  for (;;) {
    const parameters = { ...range, after: rows.at(-1)?.name, limit: mostRows };
    const { data } = await ask("api/v1/tenants/bytes", parameters, { signal, isOptional: true });
    rows.push(...data.map((/** @type {any} */ one) => ({ ...one, name: one.tenant })));
    if (data.length < mostRows) return rows;
  }
}

/**
 * The first and the last moment of a month in UTC, in seconds; neither for an empty text.
 * @param {string} text
 * @returns {{start?: number, end?: number}}
 */
function monthRange(text) {
  if (!text) return {};
  const [, year, month] = (/^(\d{4})-(0[1-9]|1[0-2])$/.exec(text) ?? []).map(Number);
  if (!month) throw new Error(`"${text}" is not a month such as 2026-03`);
  return { start: Date.UTC(year, month - 1) / 1000, end: (Date.UTC(year, month) - 1) / 1000 };
}
