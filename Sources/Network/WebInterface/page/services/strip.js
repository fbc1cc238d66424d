import { clock } from "./sentence.js";
import { viewAddress, zoomed } from "./state.js";
import { svg } from "./svg.js";

/** The class and the words for each letter of a strip. @type {Record<string, string[]>} */
const states = {
  f: ["failing", "Failing"],
  s: ["slow", "Slow"],
  w: ["warning", "Some errors"],
  h: ["healthy", "Healthy"],
  i: ["idle", "No requests"],
  "-": ["unsampled", "No samples"],
};

/**
 * When a row was healthy; a click opens that time. The list of incidents offers the same to the keyboard.
 * @param {import("./report.js").Row} row
 * @param {import("./report.js").View} view
 */
export function strip(row, { report: { cells }, state }) {
  const x = (/** @type {number} */ time) => 100 * (time - cells[0]) / (cells[cells.length - 1] - cells[0]);
  const runs = [...row.strip.matchAll(/(.)\1*/g)].map(({ 0: run, index }) => {
    const [[name, words], start, end] = [states[run[0]], cells[index], cells[index + run.length]];
    const party = row.party && row.party.type !== "unknown" ? row.party : state.party;
    // The height tells the states apart without their colours.
    const height = /[fs]/.test(run[0]) ? 8 : run[0] === "w" ? 5 : run[0] === "h" ? 3 : 1;
    return svg(
      "a",
      { href: viewAddress(state, { party, time: zoomed(state, start, end) }), tabindex: -1, class: name },
      svg("title", {}, `${words} from ${clock(start)} to ${clock(end)}`),
      svg("rect", { x: `${x(start)}%`, width: `${x(end) - x(start)}%`, y: 8 - height, height }),
    );
  });
  return svg("svg", { class: "health-strip", height: 8, "aria-hidden": "true" }, runs);
}
