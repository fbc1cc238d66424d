import { api, ask, ServerError } from "../../data/client.js";
import { traceOf } from "../../data/exemplars.js";
import { traceLink } from "../../explore/trace-link.js";
import { fill, h } from "../../frame/elements.js";
import { facts } from "../../frame/facts.js";
import { currentTenant } from "../../frame/tenant.js";
import { clock } from "../sentence.js";
import { durationOf, shareText } from "../words.js";
import { searchAddress } from "./trace-search.js";

/** @typedef {import("../report.js").View} View */

/**
 * @typedef {{id: string, time: number, seconds: number, code?: string, cause?: string, operation?: string,
 *   share?: number, is_unanswered?: boolean}} Trace
 */

/** The maximum number of traces per list. */
const maximumRows = 3;

/** The latest failed and the slowest traces of a workload, and searches for more. */
export function traceList() {
  const body = h("div");
  const element = h("section.traces", {}, h("h2", {}, "Traces"), body);
  /** What Jaeger has answered last stays until its next answer. */
  let found = { key: "", lists: /** @type {Trace[][]} */ ([[], []]), note: "", isAsking: false };

  /** @param {View} view */
  function paint(view) {
    const exemplars = view.report.traces.exemplars.map((one) => ({ ...one, id: traceOf(one.labels) }));
    /** Caller and callee report the same trace. @type {(all: Trace[], others: Trace[]) => Trace[]} */
    const first = (all, others) =>
      all.filter(({ id }, index) => id && ![...others, ...all.slice(0, index)].some((one) => one.id === id)).slice(
        0,
        maximumRows,
      );
    const failed = first([...found.lists[0], ...exemplars.filter((one) => one.is_failure).reverse()], []);
    const slow = first([...found.lists[1], ...exemplars.sort((a, b) => b.seconds - a.seconds)], failed);
    const rows = [...failed.map((one) => row("Failed", one)), ...slow.map((one) => row("Slowest", one))];
    const links = searches(view);
    fill(
      body,
      rows.length > 0 && h("table", { "aria-label": "Traces" }, h("tbody", {}, rows)),
      found.note && h("p.grey", {}, found.note),
      links.length > 0 && h("p.searches", {}, "Search:", links),
      !facts.traceLink && h("p.grey", {}, "For links to traces, set ", h("code", {}, "ui.traceLink"), "."),
    );
  }

  return {
    element,
    /** The page does not wait for Jaeger, and a refresh does not cancel its search. @param {View} view */
    async show(view) {
      const key = JSON.stringify([view.state.party, view.state.time, view.report.kind, currentTenant()]);
      if (key !== found.key) found = { key, lists: [[], []], note: "Searching…", isAsking: false };
      const own = found;
      paint(view);
      if (own.isAsking) return;
      own.isAsking = true;
      Object.assign(own, await askJaeger(view), { isAsking: false });
      if (own === found) paint(view);
    },
  };
}

/**
 * @param {View} view
 * @returns {Promise<{lists: Trace[][], note: string}>}
 */
async function askJaeger({ report: { traces }, span }) {
  if (!traces.service) return { lists: [[], []], note: "It has no spans of its own, and no known caller." };
  try {
    const answers = await Promise.all(
      [{ service: traces.failed_service, failed: 1 }, { service: traces.service }]
        .map((search) => ask(api + "services/traces", { ...search, ...span }, { isOptional: true })),
    );
    const lists = answers.map(({ data }) => data ?? []);
    const nothing = answers[0].data
      ? `Jaeger has no traces of ${traces.service} in this range. Meshes often trace only 1 % of the requests, and ui.traceService sets the name.`
      : "No exemplars in this range; Istio's proxies send none. With ui.jaegerURLs, traces are found in Jaeger.";
    return {
      lists,
      note: lists.flat().length + traces.exemplars.length === 0 ? nothing : answers[1].warnings?.join(" ") ?? "",
    };
  } catch (error) {
    const isDenied = error instanceof ServerError && [400, 401, 403].includes(error.status);
    return {
      lists: [[], []],
      note: isDenied ? "Jaeger is searched only for one whole tenant." : /** @type {Error} */ (error).message,
    };
  }
}

/**
 * @param {string} title
 * @param {Trace} trace
 */
function row(title, { id, time, seconds, code, cause, operation, share, is_unanswered: isUnanswered }) {
  const what = title === "Slowest"
    ? `took ${shareText(share ?? NaN)}`
    : isUnanswered
    ? "failed a call"
    : "failed first";
  return h(
    "tr",
    {},
    h("th", { scope: "row" }, title),
    h("td", {}, traceLink(id)),
    h("td", { title: operation ?? "" }, cause ? `${cause} ${what}` : h("code", {}, code)),
    h("td.number", {}, durationOf(seconds)),
    h("td.number.grey.wide-only", {}, clock(time)),
  );
}

/** @param {View} view */
function searches({ report: { traces, rows: [{ p99 }] }, span }) {
  /** @type {(title: string, service?: string, only?: "slow" | "failed") => HTMLElement[]} */
  const link = (title, service, only) => {
    const href = service && searchAddress(facts, { service, ...span, only, duration: p99 ?? 0 });
    const text = service === traces.service ? title : `${title} from ${service}`;
    return href ? [h("a", { href, target: "_blank", rel: "noopener noreferrer" }, `${text} ↗`)] : [];
  };
  return [
    ...link("all", traces.service),
    ...link("failed", traces.failed_service, "failed"),
    ...(p99 ? link("slower than p99", traces.service, "slow") : []),
  ];
}
