import { data, ServerError } from "../data/client.js";

/** Milliseconds between two looks. */
const pause = 30_000;

/**
 * Counts the alerts that fire, again and again; a server without rules is asked only once.
 * @param {(firing: number) => void} show
 */
export async function watchAlerts(show) {
  try {
    if (!document.hidden) {
      /** @type {{alerts: {state: string}[]}} */
      const { alerts } = await data("alerts", {}, { isOptional: true });
      show(alerts.filter(({ state }) => state === "firing").length);
    }
  } catch (error) {
    if (error instanceof ServerError && error.status === 404) return;
  }
  setTimeout(() => watchAlerts(show), pause);
}
