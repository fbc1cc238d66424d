import { h } from "../../frame/elements.js";
import {
  haveEnded,
  healthOf,
  isMostlyRefused,
  isSender,
  mainFailure,
  ownCalls,
  servedHosts,
  trafficOf,
} from "../mesh.js";
import { viewAddress } from "../state.js";
import { periodOf, shareText, volumeText } from "../words.js";
import { ownServices } from "./neighbours.js";

/** @typedef {import("../mesh.js").Node} Node */
/** @typedef {import("../mesh.js").Call} Call */
/** @typedef {import("../../frame/elements.js").Child} Child */

/** A caller is named if it has so much of the failures. */
const mainShare = 0.67;
/** Most workloads that are named for a host. */
const maximumLinks = 3;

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
      ` failed at ${failures} before they reached a workload`,
      ...how(service.incoming),
      ".",
    ];
  });
  const period = periodOf(view.reader);
  const serving = new Set(
    node.type === "service" ? servedHosts(view.reader.source, view.mesh).get(node.name)?.map(({ to }) => to) : [],
  );
  const ending = [
    ...lost,
    ...[...serving].slice(0, maximumLinks).flatMap((to) => [" The host belongs to ", link(to), "."]),
  ];
  if (traffic.refusals > 0 && traffic.requests === 0) {
    return [`${shareText(traffic.failed)} of its connections failed ${period}`, ...how(calls), ".", ...ending];
  }
  if (traffic.requests === 0) {
    const silence = calls.length === 0 || haveEnded(calls)
      ? `No samples of its requests ${period}.`
      : `No requests ${period}.`;
    return [traffic.bytes > 0 ? "Only TCP, which has no success rate." : silence, ...ending];
  }
  const subject = isSender(node) ? "the requests that it sends" : "its requests";
  if (isMostlyRefused(traffic)) {
    const { code, words } = mainFailure(calls, ({ clientErrors }) => clientErrors)[0].response;
    const share = shareText(traffic.clientErrors / traffic.requests);
    ending.unshift(` ${share} got client errors, most often `, h("code", {}, code), words && ` (${words})`, ".");
  }
  if (!healthOf(traffic)) return [`${shareText(traffic.failed)} of ${subject} failed ${period}.`, ...ending];
  const callers = Map.groupBy(calls, ({ from }) => from);
  const [caller, fromCaller = []] = mostFailing(callers) ?? [];
  const isMainCaller = caller && callers.size > 1 && trafficOf(fromCaller).failures >= mainShare * traffic.failures;
  const [callee, toCallee = []] =
    mostFailing(Map.groupBy(node.outgoing.filter(({ to }) => to !== node), ({ to }) => to)) ?? [];
  const onward = trafficOf(toCallee);
  return [
    `${shareText(traffic.failed)} of ${subject} failed ${period}`,
    ...how(calls),
    ".",
    ...(isMainCaller ? [" Most of them came from ", link(caller), "."] : []),
    ...(callee && healthOf(onward)
      ? [` ${shareText(onward.failed)} of its calls to `, link(callee), " failed", ...how(toCallee), "."]
      : []),
    ...ending,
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
  const isAll = trafficOf(main).failures >= 0.99 * trafficOf(calls).failures;
  return [isAll ? " with " : ", most often with ", h("code", {}, code), words && ` (${words})`];
}
