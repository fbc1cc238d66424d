import { fill, h, renew } from "../frame/elements.js";
import { addressOf } from "../frame/router.js";
import { ruleParameters } from "./choice.js";
import { spokenDuration } from "../text/times.js";
import { fired, mostAlerts } from "./fired.js";
import { latest } from "./latest.js";
import { howOften, month, timeline } from "./timeline.js";

/** Seconds; a month of these is within the 11,000 steps of a query. */
const step = 300;

/** When an alert, or the alerts of a rule, fired in the last month. */
export function firingHistory() {
  const element = h("div");
  const work = latest();

  /**
   * @param {import("./choice.js").Choice} choice
   * @param {AbortSignal} signal
   */
  async function load(choice, signal) {
    const end = Date.now() / 1000;
    const whole = { start: end - month, end };
    const { lanes, isCut } = await fired(choice, whole, step, signal);
    if (signal.aborted) return;
    const rounding = ` Past times are rounded outward to ${spokenDuration(step)}.`;
    renew(
      element,
      lanes.length === 0
        ? h("p", {}, "The series ALERTS has no time in the last 30 days at which it fired.")
        : h("p", {}, `In the last 30 days it fired ${howOften(lanes)}.`, h("span.grey", {}, rounding)),
      isCut && h("p.red", {}, `The rule had more alerts; only ${mostAlerts} of them are counted.`),
      timeline(lanes, whole, (labels, range) => {
        return addressOf("alerts", { ...ruleParameters(choice.rule), labels: JSON.stringify(labels), ...range });
      }),
    );
  }

  return {
    element,
    /** @param {import("./choice.js").Choice} choice */
    show(choice) {
      const isFiring = choice.alerts.some(({ state }) => state === "firing");
      const subject = [choice.rule.name, choice.rule.place, choice.labels, choice.alert?.state ?? isFiring];
      work.run(subject, 120, (signal, isNew) => {
        if (isNew) fill(element, h("p.grey", {}, "Loading…"));
        return load(choice, signal);
      }, (message) => fill(element, h("p.red", {}, `The history cannot be read: ${message}`)));
    },
    stop: work.stop,
  };
}
