import { data } from "../data/client.js";
import { fill, h } from "../frame/elements.js";
import { budgetAddress, leftClass, leftText, targetText } from "./budget.js";

/** @typedef {import("./budget.js").Budget} Budget */

/** Milliseconds for which the budgets are reused; they change slowly and count long periods. */
const maximumAge = 600_000;

/** The current budgets of all workloads, for Services. Nothing waits for them. */
export function workloadBudgets() {
  /** @type {Budget[]} */
  let budgets = [];
  /** @type {Promise<void> | undefined} */
  let pending;
  let [controller, readAt] = [new AbortController(), 0];

  async function read() {
    readAt = Date.now();
    const { signal } = controller = new AbortController();
    // The server refuses tokens with a selector, and several tenants. Services works without budgets.
    const rows = await data("objectives", { workloads: "true" }, { signal, isOptional: true }).catch(() => []);
    if (!signal.aborted) [budgets, pending] = [rows, undefined];
  }

  return {
    /**
     * Links to the budgets of a workload, which appear when the response arrives.
     * @param {import("../services/report.js").Party} party
     */
    links({ name, namespace, cluster }) {
      if (Date.now() - readAt > maximumAge) pending = read();
      const element = h("small.budget-links");
      const isOwn = (/** @type {Budget} */ { workload }) =>
        workload?.name === name && workload.namespace === namespace &&
        (!workload.cluster || !cluster || workload.cluster === cluster);
      const paint = () => fill(element, budgets.filter(isOwn).map(link));
      paint();
      pending?.then(paint);
      return element;
    },
    forget() {
      controller.abort();
      [budgets, readAt] = [[], 0];
    },
  };
}

/** @param {Budget} budget */
function link(budget) {
  const href = budgetAddress(budget);
  const title = [`${budget.name}: ${targetText(budget)}.`, budget.error, ...budget.warnings ?? []].join(" ");
  const text = `${budget.latency ? "Latency" : "Error"} budget left now: ${leftText(budget)}`;
  return h("a", { href, title, className: leftClass(budget), "data-key": href }, text);
}
