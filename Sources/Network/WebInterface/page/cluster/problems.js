import { fill, h } from "../frame/elements.js";
import { addressOf } from "../frame/router.js";
import { count } from "../text/numbers.js";
import { ranks } from "./findings.js";
import { watch } from "./watch.js";

/** Lines that the list has until somebody asks for all. */
const fewLines = 4;

/** What is wrong, the worst first; hidden while nothing is known to be. */
export function problemList() {
  const list = h("ul");
  const more = h("button.plain", { type: "button", click: toggle });
  const element = h("section.wrong", { hidden: true, "aria-label": "What is wrong" }, list, more);
  /** @type {import("./findings.js").Finding[]} */
  let found = [];
  let isOpen = false;
  let painted = "";
  let end = () => {};

  function toggle() {
    isOpen = !isOpen;
    paint();
  }

  function paint() {
    element.hidden = found.length === 0;
    more.hidden = found.length <= fewLines;
    more.setAttribute("aria-expanded", String(isOpen));
    fill(more, isOpen ? "Show fewer" : `${count(found.length - fewLines)} more`);
    const lines = (isOpen ? found : found.slice(0, fewLines)).map(({ text, rank, page, parameters }) => {
      return { text, className: rank < ranks.warning ? "grave" : "", href: addressOf(page, parameters) };
    });
    // A link keeps the focus while nothing changes.
    if (painted === JSON.stringify(lines)) return;
    painted = JSON.stringify(lines);
    fill(list, lines.map(({ text, className, href }) => h("li", { className }, h("a", { href }, text))));
  }

  return {
    element,
    start() {
      end();
      end = watch((report) => {
        found = report.findings;
        paint();
      }, true);
    },
    stop: () => end(),
  };
}
