import { createChart } from "../chart/chart.js";
import { queryRange } from "../data/query.js";
import { fill, h } from "../frame/elements.js";
import { count } from "../text/numbers.js";

/** @typedef {import("../data/range.js").Frame} Frame */

/** Engram's own count of received samples. */
const received = "sum(engram_distributor_samples_received_total)";
const rate = "sum(rate(engram_distributor_samples_received_total[1m]))";

/** Seconds that the graph shows. */
const shownSeconds = 300;
const step = 2;
/** The minimum number of steps shown, even if the server has just started. */
const fewest = 30;

/** The live ingestion graph, shown before the first query. */
export function ownGraph() {
  const title = h("h1.sentence", {}, "Engram runs.");
  const caption = h("p.grey", { hidden: true });
  const chart = createChart({});
  chart.element.hidden = true;
  return {
    element: h("div", {}, title, chart.element, caption),
    /** @param {boolean} isAlone Whether only Engram's own metrics exist; then the total is shown, not the rate. */
    async draw(isAlone) {
      const start = Math.floor(Date.now() / 1000) - shownSeconds;
      const answer = await queryRange(isAlone ? received : rate, { start, step, count: shownSeconds / step + 1 });
      const hasValues = answer.labels.length > 0;
      chart.element.hidden = caption.hidden = !hasValues;
      if (!hasValues) return;
      const frame = cropped(answer);
      const { last, mean } = frame.summaries[0];
      chart.draw({ frame, unit: "", isRate: true, isLog: false, name: () => "samples", colour: () => 0 });
      caption.textContent = isAlone ? "Samples stored since the start" : "Samples stored, per second";
      const stored = isAlone ? `${count(last)} samples about itself` : `${count(mean * 60)} samples a minute`;
      fill(title, "Engram runs. ", h("span.grey", {}, isAlone ? `It has stored ${stored}.` : `It stores ${stored}.`));
    },
  };
}

/**
 * Trims the steps before the first value.
 * @param {Frame} frame The answer of one series.
 * @returns {Frame}
 */
function cropped(frame) {
  const first = Math.min(frame.values.findIndex((value) => !Number.isNaN(value)), frame.count - fewest);
  if (first <= 0) return frame;
  return {
    ...frame,
    start: frame.start + first * frame.step,
    count: frame.count - first,
    values: frame.values.subarray(first),
  };
}
