import { h } from "../../frame/elements.js";
import { healthOf, isSender, mainFailure, ownCalls, trafficOf } from "../mesh.js";
import { viewAddress } from "../state.js";
import { shareText, volumeText } from "../words.js";
import { ownServices } from "./neighbours.js";

/** @typedef {import("../mesh.js").Node} Node */
/** @typedef {import("../mesh.js").Call} Call */
/** @typedef {import("../../frame/elements.js").Child} Child */

/** A caller is named if it has so much of the failures. */
const mainShare = 0.67;

/**
 * How much fails and how, who sees it, and which callee fails too.
 * @param {Node} node
 * @param {import("../table.js").View} view
 * @returns {Child[]}
 */
export function summary(node, view) {
  const calls = ownCalls(node);
  const traffic = trafficOf(calls);
  /** @param {Node} party */
  const link = (party) =>
    party.type === "unknown" ? party.name : h("a", { href: viewAddress(view.state, { party }) }, party.name);
  const lost = ownServices(node, view).filter(({ incoming }) => trafficOf(incoming).failures > 0).flatMap((service) => {
    const failures = volumeText({ requests: trafficOf(service.incoming).failures, bytes: 0 });
    return [
      " Requests to ",
      link(service),
      ` fail at ${failures} before they reach a workload`,
      ...how(service.incoming),
      ".",
    ];
  });
  if (traffic.requests === 0) {
    return [traffic.bytes > 0 ? "Only TCP, which has no success rate." : "No requests at this time.", ...lost];
  }
  const subject = isSender(node) ? "the requests that it sends" : "its requests";
  if (!healthOf(traffic)) return [`${shareText(1 - traffic.failed)} of ${subject} succeed.`, ...lost];
  const callers = Map.groupBy(calls, ({ from }) => from);
  const [caller, fromCaller = []] = mostFailing(callers) ?? [];
  const isMainCaller = caller && callers.size > 1 && trafficOf(fromCaller).failures >= mainShare * traffic.failures;
  const [callee, toCallee = []] =
    mostFailing(Map.groupBy(node.outgoing.filter(({ to }) => to !== node), ({ to }) => to)) ?? [];
  const onward = trafficOf(toCallee);
  return [
    `${shareText(traffic.failed)} of ${subject} fail`,
    ...how(calls),
    ".",
    ...(isMainCaller ? [" Most of them come from ", link(caller), "."] : []),
    ...(callee && healthOf(onward)
      ? [` ${shareText(onward.failed)} of its calls to `, link(callee), " fail", ...how(toCallee), "."]
      : []),
    ...lost,
  ];
}

/**
 * @template Key
 * @param {Map<Key, Call[]>} groups
 */
const mostFailing = (groups) => [...groups].sort(([, a], [, b]) => trafficOf(b).failures - trafficOf(a).failures).at(0);

/**
 * The most frequent failure in words, as the end of a sentence.
 * @param {Call[]} calls
 */
function how(calls) {
  const main = mainFailure(calls);
  const { code = "", words = "" } = main[0]?.response ?? {};
  if (!code) return [];
  const isAll = trafficOf(main).failures > 0.99 * trafficOf(calls).failures;
  return [isAll ? " with " : ", most often with ", h("code", {}, code), words && ` (${words})`];
}
