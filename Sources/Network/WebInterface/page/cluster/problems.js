import { fill, h, renew } from "../frame/elements.js";
import { addressOf } from "../frame/router.js";
import { count } from "../text/numbers.js";
import { ranks } from "./findings.js";
import { watch } from "./watch.js";

/** The maximum number of lines in the collapsed list. */
const fewLines = 4;

/** The list of problems, the worst first; hidden while none is known. */
export function problemList() {
  const list = h("ul");
  const more = h("button.plain", { type: "button", click: toggle });
  const element = h("section.wrong", { hidden: true, "aria-label": "What is wrong" }, list, more);
  /** @type {import("./findings.js").Finding[]} */
  let found = [];
  let isOpen = false;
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
      return h(rank < ranks.warning ? "li.grave" : "li", {}, h("a", { href: addressOf(page, parameters) }, text));
    });
    renew(list, lines);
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
