import { h } from "../frame/elements.js";
import { zone } from "../frame/settings.js";
import { clockText } from "../text/times.js";
import { viewAddress } from "./state.js";

/** @param {number} time */
export const clock = (time) => clockText(time, Date.now() / 1000, zone());

/**
 * A sentence of the server, with links to the parties in it.
 * @param {import("./report.js").Sentence} parts
 * @param {import("./state.js").State} state
 */
export const sentence = (parts, state) =>
  parts.map((part) => {
    if (typeof part === "string") return part;
    const { party, code, time = 0 } = part;
    return party
      ? h("a", { href: viewAddress(state, { party }) }, party.name)
      : code
      ? h("code", {}, code)
      : clock(time);
  });
