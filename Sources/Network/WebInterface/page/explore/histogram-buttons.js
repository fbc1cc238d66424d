import { h } from "../frame/elements.js";
import { quantileName, usualQuantiles } from "../promql/histogram.js";

/**
 * Buttons that show a histogram as a quantile or as a heatmap.
 * @param {{graph: (query: string) => void, heatmap: () => void}} handlers
 */
export function histogramButtons({ graph, heatmap }) {
  /** @type {import("../promql/histogram.js").Histogram | undefined} */
  let shown;
  const quantiles = usualQuantiles.map((quantile) => {
    const click = () => shown && graph(shown.withQuantile(quantile));
    return h("button.split", { type: "button", click }, quantileName(quantile));
  });
  const buckets = h("button.split", { type: "button", click: heatmap }, "Heatmap");
  const element = h("span.quantiles", { role: "group", "aria-label": "Histogram", hidden: true }, quantiles, buckets);
  return {
    element,
    /**
     * @param {import("../promql/histogram.js").Histogram | undefined} histogram
     * @param {boolean} isHeatmap
     */
    update(histogram, isHeatmap) {
      shown = histogram;
      element.hidden = !histogram;
      buckets.ariaPressed = String(isHeatmap);
      quantiles.forEach((button, index) => {
        button.ariaPressed = String(!isHeatmap && usualQuantiles[index] === histogram?.quantile);
      });
    },
  };
}
