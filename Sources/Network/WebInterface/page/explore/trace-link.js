import { h } from "../frame/elements.js";
import { facts } from "../frame/facts.js";

/**
 * A link to a trace, or its ID where no tracing system is set.
 * @param {string} id
 */
export function traceLink(id) {
  if (!id) return undefined;
  if (!/^https?:\/\//.test(facts.traceLink)) return h("div", {}, `Trace ${id}`);
  return h("a", {
    href: facts.traceLink.replace("{trace_id}", encodeURIComponent(id)),
    target: "_blank",
    rel: "noopener noreferrer",
  }, `Trace ${id.length > 14 ? id.slice(0, 12) + "…" : id} ↗`);
}
