import { watchAlerts } from "./attention.js";
import { addressOf, go, place } from "./router.js";
import { settingsMenu } from "./settings-menu.js";
import { tenantMenu } from "./tenant-menu.js";

/**
 * The part of the document that is there before any script has run.
 * @param {string} selector
 */
const part = (selector) => /** @type {HTMLElement} */ (document.querySelector(selector));

/** The line at the top of every page; the document has its links. */
export function startHeader() {
  const links = [...part("nav").querySelectorAll("a")];
  const names = links.map((link) => link.getAttribute("href") ?? "");
  const tenant = tenantMenu();
  part(".account").append(tenant.element, settingsMenu());
  document.addEventListener("click", (event) => follow(event, names));
  watchAlerts((firing) => {
    // A number only where somebody should look.
    part("nav b").textContent = firing > 0 ? String(firing) : "";
    showCurrent();
  });
  return {
    update() {
      const { page } = place();
      links.forEach((link, index) => {
        link.href = addressOf(names[index]);
        if (names[index] === page) link.setAttribute("aria-current", "page");
        else link.removeAttribute("aria-current");
      });
      showCurrent();
      tenant.update(page);
    },
  };
}

/** Scrolls the links sideways, which do not fit on a phone. */
function showCurrent() {
  const nav = part("nav");
  const link = /** @type {HTMLElement | null} */ (nav.querySelector("[aria-current]"));
  if (link) nav.scrollLeft = link.offsetLeft - nav.offsetLeft - (nav.clientWidth - link.offsetWidth) / 2;
}

/**
 * Goes to another of our pages without loading the document again.
 * @param {MouseEvent} event
 * @param {string[]} pages
 */
function follow(event, pages) {
  const link = /** @type {Element} */ (event.target).closest?.("a");
  const isPlain = !event.ctrlKey && !event.metaKey && !event.shiftKey;
  if (!link || !isPlain || link.target || link.hasAttribute("download") || link.classList.contains("skip")) return;
  const url = new URL(link.href);
  const name = pages.find((page) => url.origin + url.pathname === new URL(page, document.baseURI).href);
  if (!name) return;
  event.preventDefault();
  go(name, new URLSearchParams(url.hash.slice(1)));
}
