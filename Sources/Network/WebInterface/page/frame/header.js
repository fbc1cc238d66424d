import { followCaller, watch } from "../cluster/watch.js";
import { mark } from "./marks.js";
import { addressOf, go, place } from "./router.js";
import { settingsMenu } from "./settings-menu.js";
import { currentTenant } from "./tenant.js";
import { tenantMenu } from "./tenant-menu.js";

/**
 * The part of the document that is there before any script has run.
 * @param {string} selector
 */
const part = (selector) => /** @type {HTMLElement} */ (document.querySelector(selector));

/** The line at the top of every page; the document has its links. */
export function startHeader() {
  const links = [/** @type {HTMLAnchorElement} */ (part(".brand")), ...part("nav").querySelectorAll("a")];
  const names = links.map((link) => link.getAttribute("href") ?? "");
  const tenant = tenantMenu();
  part(".account").append(tenant.element, settingsMenu());
  document.addEventListener("click", follow);
  watch((report) => links.forEach((link, index) => mark(link, names[index], report)));
  /** What Explore showed last, and for whom. */
  let explored = { tenant: "", parameters: new URLSearchParams() };
  return {
    update() {
      const { page, parameters } = place();
      followCaller();
      if (page === "explore") explored = { tenant: currentTenant(), parameters };
      // From another page the link leads back to the query; on Explore itself it starts anew.
      const leadsBack = page !== "explore" && explored.tenant === currentTenant();
      links.forEach((link, index) => {
        const isInNavigation = index > 0;
        const isBack = isInNavigation && leadsBack && names[index] === "explore";
        link.href = addressOf(names[index], isBack ? explored.parameters : {});
        if (isInNavigation && names[index] === page) link.setAttribute("aria-current", "page");
        else link.removeAttribute("aria-current");
      });
      tenant.update(page);
    },
  };
}

/**
 * Goes to another of our pages without loading the document again.
 * @param {MouseEvent} event
 */
function follow(event) {
  const link = /** @type {Element} */ (event.target).closest?.("a[href]:not([target], [download], .skip)");
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey || event.defaultPrevented) return;
  // A link to one of our pages is a single relative path segment.
  const [, name, parameters] = link.getAttribute("href")?.match(/^([a-z]+)(?:#(.*))?$/) ?? [];
  if (!name) return;
  event.preventDefault();
  go(name, new URLSearchParams(parameters));
}
