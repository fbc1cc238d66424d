import { lineColours } from "../chart/colours.js";
import { seriesText } from "../promql/selector.js";

/**
 * Gives each series a colour that survives refreshes; the largest series get the first colours.
 */
export function colourKeeper() {
  /** @type {Map<string, number>} */
  let colours = new Map();
  let known = "";

  /**
   * @param {import("../data/range.js").Frame} frame
   * @param {string} query
   * @param {number[]} [owners] For each series, the number of its query; several can have the same labels.
   * @returns {(series: number) => number}
   */
  return (frame, query, owners = []) => {
    if (query !== known) colours = new Map();
    known = query;
    const names = frame.labels.map((labels, series) => `${owners[series] ?? 0} ${seriesText(labels)}`);
    const order = names.map((_, series) => series)
      .sort((a, b) => (frame.summaries[b].mean || 0) - (frame.summaries[a].mean || 0));
    for (const series of order) {
      if (!colours.has(names[series])) colours.set(names[series], colours.size % lineColours);
    }
    return (series) => colours.get(names[series]) ?? 0;
  };
}
