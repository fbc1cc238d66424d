import { changesPanel } from "../changes/panel.js";
import { createChart } from "../chart/chart.js";
import { stepFor } from "../chart/scale.js";
import { data } from "../data/client.js";
import { queryRange } from "../data/query.js";
import { colourKeeper } from "../explore/line-colours.js";
import { namesOf } from "../explore/names.js";
import { readState, span, writeState } from "../explore/state.js";
import { fill, h } from "../frame/elements.js";
import { addressOf } from "../frame/router.js";
import { unitOf } from "../promql/unit.js";
import { count, measure } from "../text/numbers.js";
import { parseDuration, spokenDuration } from "../text/times.js";
import { clock } from "./clock.js";
import { conditionOf, ownLine } from "./condition.js";
import { fired } from "./fired.js";
import { latest } from "./latest.js";

/** @typedef {import("./choice.js").Choice} Choice */

const ranges = ["1h", "3h", "12h", "2d", "7d", "30d"];
const seconds = (/** @type {string} */ range) => parseDuration(range) ?? 0;

/**
 * The parameters of an address for a fixed time range.
 * @param {number} start
 * @param {number} end
 */
export const between = (start, end) => ({ range: "", start: String(Math.floor(start)), end: String(Math.ceil(end)) });

/**
 * Graphs a rule's query with its threshold, highlights the alert's series, and shades when it fired.
 * @param {(range: Record<string, string>) => void} change
 */
export function ruleGraph(change) {
  const chart = createChart({ zoom: select }, "alert-graph");
  const changes = changesPanel(
    () => change({ changed: "" }),
    (start, end) => change({ ...between(start, end), changed: "" }),
  );
  /** The times of the graph. */
  let drawn = { start: 0, end: 0 };
  const colours = colourKeeper();
  const buttons = ranges.map((range) => {
    return h(
      "button",
      { type: "button", click: () => change({ range, start: "", end: "" }) },
      spokenDuration(seconds(range)),
    );
  });
  const fixed = h("span.grey");
  const link = h("a", {}, "Open the graph in Explore");
  const note = h("p.grey");
  const choices = h("div.choices", { role: "group", "aria-label": "Time range" }, buttons);
  const element = h(
    "section",
    { "aria-label": "Values" },
    h("div.tools", {}, choices, fixed, link),
    chart.element,
    note,
    changes.element,
  );
  const work = latest();

  /**
   * Opens *What changed?* for the range, or zooms out if it is wider than the graph.
   * @param {number} start
   * @param {number} end
   */
  function select(start, end) {
    const isWider = end - start > drawn.end - drawn.start;
    change(isWider ? between(start, end) : { changed: [start, end].map(Math.round).join() });
  }

  /**
   * @param {Choice} choice
   * @param {import("./spans.js").Span} shown
   * @param {AbortSignal} signal
   */
  async function draw(choice, shown, signal) {
    const { rule } = choice.rule;
    const { query, limit, isPart } = watched(choice);
    const step = stepFor(shown.end - shown.start, element.clientWidth);
    // The last value is at the very end, so that an alert that has just begun is in the graph.
    const steps = Math.max(1, Math.floor((shown.end - shown.start) / step));
    const [frame, threshold, past] = await Promise.all([
      queryRange(query, { start: Math.floor(shown.end) - steps * step, step, count: steps + 1 }, signal),
      limit === undefined ? undefined : data("query", { query: limit }, { signal }).then(({ result }) => +result[1]),
      rule.type === "alerting" ? fired(choice, shown, step, signal, true) : undefined,
    ]);
    if (signal.aborted) return;
    chart.element.hidden = frame.labels.length === 0;
    const labels = choice.labels ?? (choice.alerts.length === 1 ? choice.alerts[0].labels : undefined);
    const front = labels && ownLine(frame.labels, labels, rule.labels ?? {});
    const shaded = past?.lanes.flatMap(({ spans }) => spans) ?? [];
    const name = namesOf(frame.labels, frame.labels.map(() => query)).of;
    const meaning = unitOf(query);
    const others = frame.labels.length - 1;
    const sentences = frame.labels.length === 0 ? ["The expression has no values in this time range."] : [
      front !== undefined && others > 0 && `In front: ${name(front)}. Pale: ${count(others)} more.`,
      labels && front === undefined && "The labels of the alert do not name one of the lines in this time range.",
      threshold !== undefined && `Dashed: the threshold, ${measure(threshold, meaning)}.`,
      shaded.length > 0 && "Shaded: when it fired.",
      "Drag over a bump to see what changed.",
      isPart && "The rule has further conditions.",
      past && limit === undefined && "This is the whole expression: a line is there only while it is true.",
    ];
    fill(note, [...sentences, ...frame.warnings].filter(Boolean).join(" "));
    if (frame.labels.length === 0) return;
    drawn = shown;
    chart.draw({ frame, ...meaning, isLog: false, threshold, front, shaded, name, colour: colours(frame, query) });
  }

  return {
    element,
    /**
     * @param {Choice} choice
     * @param {URLSearchParams} parameters
     */
    show(choice, parameters) {
      const now = Date.now() / 1000;
      const asked = span(readState(parameters), now);
      const isPossible = asked.start > 0 && asked.end < 2 * now;
      const state = readState(isPossible ? parameters : new URLSearchParams());
      if (state.range && state.range !== parameters.get("range")) {
        // The beginning of the alert is in sight, and some time before it.
        const age = choice.alert ? now - choice.alert.since : 0;
        state.range = ranges.find((range) => seconds(range) > 1.5 * age) ?? "30d";
      }
      ranges.forEach((range, index) => buttons[index].setAttribute("aria-pressed", String(range === state.range)));
      fixed.hidden = ranges.includes(state.range);
      const shown = span(state, now);
      fill(fixed, `${clock(shown.start)} – ${clock(shown.end)}`);
      link.href = addressOf("explore", writeState({ ...state, queries: [watched(choice).query] }));
      const [start, end] = (parameters.get("changed") ?? "").split(",").map(Number);
      if (0 < start && start < end && end < 2 * now) changes.show({ query: watched(choice).query, start, end });
      else changes.hide();
      const subject = [choice.rule.name, choice.rule.query, choice.labels, state.range, state.start, state.end];
      work.run(subject, state.range ? Math.max(25, seconds(state.range) / 500) : Infinity, (signal, isNew) => {
        chart.element.classList.toggle("waiting", isNew);
        if (isNew) fill(note, "Loading…");
        return draw(choice, shown, signal).then(() =>
          void (signal.aborted || chart.element.classList.remove("waiting"))
        );
      }, (message) => {
        chart.element.hidden = true;
        fill(note, h("span.red", {}, `The graph cannot be drawn: ${message}`));
      });
    },
    stop() {
      work.stop();
      changes.hide();
    },
  };
}

/**
 * @param {Choice} choice
 * @returns {ReturnType<typeof conditionOf>}
 */
function watched({ rule: { rule, query } }) {
  return rule.type === "alerting" ? conditionOf(query) : { query };
}
