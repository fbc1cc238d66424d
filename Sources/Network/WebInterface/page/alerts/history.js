import { ServerError } from "../data/client.js";
import { fill, h, renew } from "../frame/elements.js";
import { addressOf } from "../frame/router.js";
import { ruleParameters } from "./choice.js";
import { spokenDuration } from "../text/times.js";
import { fired, mostAlerts } from "./fired.js";
import { latest } from "./latest.js";
import { howOften, month, timeline } from "./timeline.js";

/** In seconds; a month stays within the limit of 11,000 steps per query. */
const step = 300;

/** History lengths in days, tried in order, as a tenant limit may refuse the longer ones. */
const lengths = [30, 7, 1];

/** When an alert, or the alerts of a rule, fired in the last month. */
export function firingHistory() {
  const element = h("div");
  const work = latest();

  /**
   * @param {import("./choice.js").Choice} choice
   * @param {AbortSignal} signal
   * @param {number[]} [choices] The numbers of days that are left to try.
   * @param {string} [refusal] Why no more days are read.
   * @returns {Promise<void>}
   */
  async function load(choice, signal, choices = lengths, refusal = "") {
    const [days, ...fewer] = choices;
    const end = Date.now() / 1000;
    const whole = { start: end - month, end };
    let found;
    try {
      // Start one step later: the first step's window also counts toward the limit.
      found = await fired(choice, { start: end - days * 86400 + step, end }, step, signal);
    } catch (error) {
      if (!(error instanceof ServerError) || fewer.length === 0 || ![400, 422].includes(error.status)) throw error;
      return load(choice, signal, fewer, error.message);
    }
    if (signal.aborted) return;
    const { lanes, isCut } = found;
    const period = days > 1 ? `the last ${days} days` : "the last day";
    const rounding = ` Past times are rounded outward to ${spokenDuration(step)}.`;
    renew(
      element,
      lanes.length === 0
        ? h("p", {}, `The series ALERTS has no time in ${period} at which it fired.`)
        : h("p", {}, `In ${period} it fired ${howOften(lanes)}.`, h("span.grey", {}, rounding)),
      refusal && h("p.red", {}, `Earlier days cannot be read: ${refusal}`),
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
