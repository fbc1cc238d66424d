import { ranks } from "../cluster/findings.js";
import { count } from "../text/numbers.js";
import { visible } from "../text/visible.js";
import { h } from "./elements.js";

/**
 * Puts a mark beside a link of the navigation if somebody should look there: the number of firing alerts, or a dot.
 * @param {HTMLAnchorElement} link
 * @param {string} page
 * @param {import("../cluster/watch.js").Report} report
 */
export function mark(link, page, { findings, firing }) {
  if (!["alerts", "tenants", "cluster"].includes(page)) return;
  const worst = findings.find((finding) => finding.page === page);
  link.querySelector("b")?.remove();
  if (!worst) return link.removeAttribute("title");
  // Screen readers say the title.
  link.title = visible(worst.text);
  const className = worst.rank < ranks.warning ? "mark grave" : "mark";
  link.append(h("b", { className }, page === "alerts" && firing > 0 && ` ${count(firing)}`));
}
