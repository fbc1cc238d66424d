import { createHeatmap } from "../chart/heatmap.js";
import { trimmed } from "../data/buckets.js";
import { exemplars } from "../data/exemplars.js";
import { queryRange } from "../data/query.js";
import { fill, h } from "../frame/elements.js";
import { quantileName, usualQuantiles } from "../promql/histogram.js";
import { selectors } from "../promql/selector.js";
import { withoutComments } from "../promql/tokens.js";
import { unitOfName } from "../promql/unit.js";

/**
 * The heatmap of a query, with its exemplars and, on demand, its quantiles.
 * @param {Parameters<typeof createHeatmap>[0]} handlers
 */
export function bucketsView(handlers) {
  const heatmap = createHeatmap(handlers);
  const source = h("p.grey");
  return {
    element: h("div", {}, heatmap.element, source),
    /**
     * @param {{query: string, frame: import("../data/range.js").Frame, buckets: import("../data/range.js").Buckets}} answer
     * @param {{hasQuantiles: boolean, isNamed: boolean}} options `isNamed` writes the query below the heatmap.
     * @param {AbortSignal} signal
     * @returns {Promise<unknown>} Ends when exemplars and quantiles are there too.
     */
    draw({ query, frame, buckets }, { hasQuantiles, isNamed }, signal) {
      const { start, step, count } = frame;
      heatmap.draw(frame, trimmed(buckets, count), unitOfName(selectors(query)[0]?.name ?? ""));
      source.hidden = !isNamed;
      fill(source, "Buckets of ", h("code", {}, query));
      const all = frame.buckets ? `sum by (le) (${withoutComments(query)})` : withoutComments(query);
      const lines = (hasQuantiles ? usualQuantiles : []).map(async (quantile) => {
        const { values } = await queryRange(`histogram_quantile(${quantile}, ${all})`, { start, step, count }, signal);
        return { name: quantileName(quantile), values };
      });
      return Promise.all([
        exemplars(query, { start, end: start + step * (count - 1) }, signal)
          .then((points) => signal.aborted || heatmap.mark(points)),
        Promise.all(lines).then((found) => signal.aborted || heatmap.overlay(found)),
      ]);
    },
  };
}
