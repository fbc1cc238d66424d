import { traceLink } from "../../explore/trace-link.js";
import { fill, h } from "../../frame/elements.js";
import { facts } from "../../frame/facts.js";
import { zone } from "../../frame/settings.js";
import { matchersOf } from "../../promql/matchers.js";
import { selectorText } from "../../promql/selector.js";
import { clockText } from "../../text/times.js";
import { ownCalls, ownLabels } from "../mesh.js";
import { durationOf } from "../words.js";
import { searchAddress } from "./jaeger.js";

/** @typedef {import("../mesh.js").Node} Node */
/** @typedef {import("../table.js").View} View */
/** @typedef {import("../../data/exemplars.js").Exemplar} Exemplar */

/** Traces of each list. */
const maximumRows = 3;

/**
 * The exemplars of the durations of a node.
 * @param {Node} node
 * @param {import("../reader.js").Reader} reader
 * @param {import("../sources/source.js").Matcher[][]} [alternatives] An exemplar has to match one of these too.
 */
export async function exemplarsOf(node, { source, exemplars }, alternatives = [[]]) {
  const own = [...source.scope, ...matchersOf(ownLabels(source, node))];
  const selectors = [source.durations?.native, source.durations?.classic]
    .flatMap((metric) => metric ? alternatives.map((more) => selectorText(metric, [...own, ...more])) : []);
  return selectors.length > 0 ? await exemplars(selectors.join(" or ")) : { shown: [], all: 0 };
}

/** The latest failed and the slowest traces of a workload, and searches for more. */
export function traceList() {
  const body = h("div");
  const element = h("section.traces", {}, h("h2", {}, "Traces"), body);

  /**
   * @param {Node} node
   * @param {View} view
   */
  async function load(node, { reader }) {
    const { source } = reader;
    const [all, failed, [p99]] = await Promise.all([
      exemplarsOf(node, reader),
      exemplarsOf(node, reader, source.failing.map((matcher) => [matcher])),
      reader.durations([ownLabels(source, node)], 0.99),
    ]);
    /** @type {(title: string, list: Exemplar[]) => HTMLElement[]} */
    const rows = (title, list) =>
      // Caller and callee report the same trace.
      [...Map.groupBy(list.filter(({ trace }) => trace), ({ trace }) => trace).values()].slice(0, maximumRows)
        .map(([{ trace, value, time, series }]) =>
          h(
            "tr",
            {},
            h("th", { scope: "row" }, title),
            h("td", {}, traceLink(trace)),
            h("td", {}, h("code", {}, source.response(series).code)),
            h("td.number", {}, durationOf(value, source)),
            h("td.number.grey.wide-only", {}, clockText(time, Date.now() / 1000, zone())),
          )
        );
    const latest = failed.shown.toSorted((a, b) => b.time - a.time);
    const listed = latest.slice(0, maximumRows).map(({ trace }) => trace);
    const found = [
      ...rows("Failed", latest),
      ...rows("Slowest", all.shown.filter(({ trace }) => !listed.includes(trace)).sort((a, b) => b.value - a.value)),
    ];
    const links = searches(node, reader, p99);
    fill(
      body,
      found.length > 0
        ? h("table", { "aria-label": "Traces" }, h("tbody", {}, found))
        : h("p.grey", {}, "No exemplars in this time range."),
      links.length > 0 && h("p.searches", {}, "Search in Jaeger:", links),
      links.length > 0 && found.length === 0 &&
        h("p.grey", {}, "A search may find nothing: meshes often trace only 1 % of the requests."),
      !facts.traceLink && h("p.grey", {}, "For links to traces, set ", h("code", {}, "ui.traceLink"), "."),
    );
  }

  let shownKey = "";
  return {
    element,
    /** @type {(...parameters: Parameters<typeof load>) => void} */
    show(node, view) {
      if (node.key !== shownKey) fill(body);
      shownKey = node.key;
      view.awaits(load(node, view));
    },
  };
}

/**
 * @param {Node} node
 * @param {import("../reader.js").Reader} reader
 * @param {number} p99
 */
function searches(node, { source, span }, p99) {
  // A host has no spans, and requests that never arrived are only in those of the caller.
  const calls = ownCalls(node).toSorted((a, b) => b.failures - a.failures || b.requests - a.requests);
  const caller = calls[0]?.from?.type === "workload" ? calls[0].from : undefined;
  const owner = node.type === "workload" ? node : caller;
  if (!owner) return [];
  const neverArrived = caller && calls[0].failures > 0 && calls[0].response.neverArrived;
  const slowerThan = p99 * (source.durations?.unit === "seconds" ? 1000 : 1);
  /** @type {(title: string, party: Node, more: object) => HTMLElement[]} */
  const link = (title, party, more) => {
    const href = searchAddress(facts.traceLink, { service: source.traceService(party), ...span, ...more });
    const text = party === node ? title : `${title} from ${party.name}`;
    return href ? [h("a", { href, target: "_blank", rel: "noopener noreferrer" }, `${text} ↗`)] : [];
  };
  return [
    ...link("all", owner, {}),
    ...link("failed", neverArrived ? caller : owner, { tags: { error: "true" } }),
    ...(slowerThan > 0 ? link("slower than p99", owner, { slowerThan }) : []),
  ];
}
