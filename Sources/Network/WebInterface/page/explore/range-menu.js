import { h } from "../frame/elements.js";
import { menu } from "../frame/menu.js";
import { zone } from "../frame/settings.js";
import { isoText, parseDuration, parseTime, spokenDuration } from "../text/times.js";
import { span } from "./state.js";

/** @typedef {import("./state.js").State} State */

/** @type {Record<string, string>} */
const ranges = {
  "15m": "Last 15 minutes",
  "1h": "Last hour",
  "3h": "Last 3 hours",
  "6h": "Last 6 hours",
  "12h": "Last 12 hours",
  "1d": "Last day",
  "2d": "Last 2 days",
  "7d": "Last 7 days",
  "30d": "Last 30 days",
  "90d": "Last 90 days",
  "180d": "Last 180 days",
  "1y": "Last year",
};

/** @type {Record<string, string>} */
const comparisons = { "": "nothing", "1h": "an hour before", "1d": "a day before", "7d": "a week before" };

/**
 * The menu for the time range, with the time zone beside it.
 * @param {() => State} state
 * @param {(change: Partial<State>) => void} change
 */
export function rangeMenu(state, change) {
  const own = menu("", () => {
    const { range, before } = state();
    /** @param {Partial<State>} wanted */
    const choose = (wanted) => () => {
      own.close();
      change(wanted);
    };
    return [
      h(
        "div.choices",
        {},
        Object.entries(ranges).map(([one, name]) =>
          h("button", {
            type: "button",
            "aria-pressed": String(one === range),
            click: choose({ range: one, start: 0, end: 0, time: 0, step: 0 }),
          }, name)
        ),
      ),
      fixedRange(state(), choose),
      h("p.grey", {}, "Compare with"),
      h(
        "div.choices",
        {},
        Object.entries(comparisons).map(([one, name]) =>
          h("button", {
            type: "button",
            "aria-pressed": String(one === before),
            click: choose({ before: one }),
          }, name)
        ),
      ),
    ];
  });
  const zoneName = h("small", { title: "Time zone" });
  return {
    element: h("span.range", {}, own.element, zoneName),
    update() {
      zoneName.textContent = zone().replaceAll("_", " ");
      const { range, start, end } = state();
      const from = isoText(start, zone());
      const to = isoText(end, zone());
      const isOneDay = from.slice(0, 10) === to.slice(0, 10);
      own.label = range
        ? ranges[range] ?? `Last ${spokenDuration(parseDuration(range) ?? 0)}`
        : `${from.slice(0, 16)} – ${isOneDay ? to.slice(11, 16) : to.slice(0, 16)}`;
    },
  };
}

/**
 * @param {State} state
 * @param {(wanted: Partial<State>) => () => void} choose
 */
function fixedRange(state, choose) {
  const { start, end } = span(state, Date.now() / 1000);
  const from = h("input", { value: isoText(start, zone()), "aria-label": "From", size: 19 });
  const to = h("input", { value: isoText(end, zone()), "aria-label": "To", size: 19 });
  return h(
    "form.fixed-range",
    {
      submit: (/** @type {Event} */ event) => {
        event.preventDefault();
        const [start, end] = [from, to].map((field) => parseTime(field.value, zone()));
        from.setCustomValidity(start === undefined ? "A time is like 2026-12-23 20:05" : "");
        to.setCustomValidity(end === undefined || end <= (start ?? 0) ? "The end is a time after the start" : "");
        if (!from.form?.reportValidity()) return;
        choose({ range: "", start, end, time: 0, step: 0, isLive: false })();
      },
      input: () => [from, to].forEach((field) => field.setCustomValidity("")),
    },
    from,
    h("span.grey", {}, "to"),
    to,
    h("button", {}, "Show"),
  );
}
