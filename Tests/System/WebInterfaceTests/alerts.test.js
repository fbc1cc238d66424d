import assert from "node:assert/strict";
import { test } from "node:test";
import { chosen } from "../../../Sources/Network/WebInterface/page/alerts/choice.js";
import { conditionOf, ownLine } from "../../../Sources/Network/WebInterface/page/alerts/condition.js";
import { deliveryOf } from "../../../Sources/Network/WebInterface/page/alerts/delivery.js";
import { sectionOf } from "../../../Sources/Network/WebInterface/page/alerts/markdown.js";
import { sourcesOf } from "../../../Sources/Network/WebInterface/page/alerts/recordings.js";
import { flattened } from "../../../Sources/Network/WebInterface/page/alerts/rows.js";
import { extend, firings, merged } from "../../../Sources/Network/WebInterface/page/alerts/spans.js";
import { findings } from "../../../Sources/Network/WebInterface/page/cluster/findings.js";
import { troubles } from "../../../Sources/Network/WebInterface/page/cluster/troubles.js";

/**
 * An alerting rule as the API has it, with a firing alert for each pod.
 * @param {string} name
 * @param {string} severity
 * @param {string[]} pods
 */
const rule = (name, severity, pods = [], query = "x > 1") => ({
  type: "alerting",
  name,
  query,
  labels: { severity },
  alerts: pods.map((pod) => ({
    labels: { alertname: name, severity, pod },
    annotations: { summary: `${pod} fails` },
    state: "firing",
    activeAt: "1970-01-01T01:00:00Z",
    value: "+Inf",
  })),
});

/** @type {(name: string, value: number, labels?: Record<string, string>) => any} */
const sample = (name, value, labels = {}) => ({ name: `engram_${name}`, value, labels });

test("a threshold is found only where the whole expression is compared with a number", () => {
  assert.deepEqual(conditionOf('(a{b!="c"} > -1e3) # why'), { query: 'a{b!="c"}', limit: "-1e3", isPart: false });
  assert.deepEqual(conditionOf("time() - a > 4 * 3600"), { query: "time() - a", limit: "4 * 3600", isPart: false });
  assert.deepEqual(conditionOf("0.5 < max(a > 0)"), { query: "max(a > 0)", limit: "0.5", isPart: false });
  assert.deepEqual(conditionOf("(a > 1) and on (x) (b > 2)"), { query: "a", limit: "1", isPart: true });
  const others = ["a > 1 or b > 2", "a > b", "a > bool 1", "a > 1 < 5", "absent(a)", "(a > 1 or b) and c", "a >", ""];
  for (const query of others) assert.deepEqual(conditionOf(query), { query });
});

test("the line of an alert is found although its rule replaces a label", () => {
  /** @type {Record<string, string>[]} */
  const series = [{ pod: "a" }, { pod: "b" }, { __name__: "x", pod: "b", zone: "1", severity: "low" }];
  assert.equal(ownLine(series, { pod: "b", zone: "1", severity: "page" }, { severity: "page" }), 2);
  assert.equal(ownLine(series, { pod: "b" }, {}), 1);
  assert.equal(ownLine(series, { pod: "c" }, {}), undefined);
  assert.equal(ownLine([{ pod: "a" }, { pod: "b" }], { pod: "host-b" }, { pod: "host-{{ $labels.pod }}" }), undefined);
});

test("alerts are listed by severity, those of one rule together", () => {
  const rules = [rule("A", "info", ["1"]), rule("B", "warning", ["1", "2"]), rule("C", "critical", ["1"])];
  const rows = flattened([{ name: "g", rules }]);
  assert.deepEqual(rows.map(({ name }) => name), ["C", "B", "B", "A"]);
  assert.equal(rows[0].value, Infinity);
});

test("two rules of one name with the same alert have two addresses", () => {
  const rows = flattened([{ name: "g", rules: [rule("A", "warning", ["p"]), rule("A", "warning", ["p"], "x > 2")] }]);
  const address = new URLSearchParams({ rule: "A", n: "2", labels: JSON.stringify(rows[1].labels) });
  assert.equal(chosen(rows, address)?.alert, rows[1]);
});

test("an address finds its rule among those of one name, also after the alert has ended", () => {
  const rules = [rule("A", "warning", ["p"]), rule("A", "critical", ["p", "q"], "x > 2")];
  const rows = flattened([{ name: "g", rules }]);
  const find = (/** @type {Record<string, string>} */ parameters) => chosen(rows, new URLSearchParams(parameters));
  assert.equal(find({ rule: "A" })?.rule.query, "x > 1");
  assert.equal(find({ rule: "A", n: "2" })?.alerts.length, 2);
  assert.equal(find({ expr: "x>2\n" })?.rule.place, 2);
  assert.equal(find({ rule: "A", labels: '{"pod":"p","severity":"warning"}' })?.alert?.query, "x > 1");
  const ended = find({ rule: "A", labels: '{"pod":"gone","severity":"warning"}' });
  assert.deepEqual([ended?.rule.query, ended?.alert], ["x > 1", undefined]);
  for (const labels of ["{", "null", "[]", '{"a":1}']) assert.equal(find({ rule: "A", labels })?.labels, undefined);
  assert.equal(find({ rule: "B" }), undefined);
});

test("a replay fires exactly when the server would, for each short history", () => {
  for (const [pendingSeconds, keepSeconds] of [[0, 0], [120, 0], [90, 30], [60, 120], [0, 150]]) {
    for (let bits = 0; bits < 1024; bits++) {
      const times = Array.from({ length: 16 }, (_, index) => index * 60);
      const isTrue = (/** @type {number} */ time) => (bits >> time / 60 & 1) === 1;
      let [activeAt, falseSince, isFiring] = [Infinity, Infinity, false];
      const expected = times.filter((time) => {
        falseSince = isTrue(time) ? Infinity : Math.min(falseSince, time);
        if (isTrue(time)) activeAt = Math.min(activeAt, time);
        else if (!isFiring || time - falseSince >= keepSeconds) activeAt = Infinity;
        return isFiring = time - activeAt >= pendingSeconds;
      });
      // The days of a replay come one after the other.
      const runs = extend(extend([], times.slice(0, 5).filter(isTrue), 60), times.slice(5).filter(isTrue), 60);
      const spans = firings(runs, { step: 60, pendingSeconds, keepSeconds });
      assert.deepEqual(times.filter((time) => spans.some(({ start, end }) => start <= time && time < end)), expected);
    }
  }
});

test("spans that overlap count once", () => {
  const spans = [{ start: 5, end: 6 }, { start: 0, end: 10 }, { start: 12, end: 13 }];
  assert.deepEqual(merged(spans, 0), [{ start: 0, end: 10 }, { start: 12, end: 13 }]);
  assert.deepEqual(merged(spans, 2), [{ start: 0, end: 13 }]);
});

test("recordings are followed once each, and not without end", () => {
  const recordings = (/** @type {string[][]} */ pairs) =>
    flattened([{ name: "g", rules: pairs.map(([name, query]) => ({ type: "recording", name, query })) }]);
  const [a] = sourcesOf("a > 1", recordings([["a", "b / a"], ["b", "rate(raw[5m])"]]));
  assert.deepEqual(a.sources.map(({ name, sources }) => [name, sources.length]), [["b", 1], ["a", 0]]);
  assert.equal(a.sources[0].sources[0].recording, undefined);
  let [last] = sourcesOf("r0", recordings(Array.from({ length: 99 }, (_, n) => [`r${n}`, `r${n + 1}`])));
  while (last.sources.length > 0) [last] = last.sources;
  assert.deepEqual([last.name, last.isCut], ["r30", true]);
});

test("delivery is not claimed where it is not known", () => {
  const rows = flattened([{ name: "g", rules: [rule("A", "page", ["p"])] }]);
  const choice = { rule: rows[0], alerts: rows };
  const said = (/** @type {any} */ own) => deliveryOf(choice, own, true, String, 0).map(({ text }) => text).join(" ");
  assert.match(said(undefined), /^No failure .* Whether there is an Alertmanager/);
  assert.match(said([]), /^Nobody is told by this server: [^ ].*webhooks\.$/);
  const webhook = { webhook: "http://w" };
  assert.match(
    said([sample("rules_alerts_sent_total", 7, webhook)]),
    /sent 7 alerts to the webhook .* not for each alert/,
  );
  rows[0].group.deliveryError = "a webhook is away";
  assert.doesNotMatch(said(undefined), /No failure/);
});

test("every section of the runbook has only the forms that the page can show", () => {
  const text = Deno.readTextFileSync(new URL("../../../docs/alerts.md", import.meta.url));
  const names = [...text.matchAll(/^### (.+)/gm)].map(([, name]) => name);
  assert.ok(names.length > 20);
  for (const name of names) {
    const pieces = sectionOf(text, name.toLowerCase())?.paragraphs.flat() ?? [];
    assert.ok(pieces.length > 0, name);
    for (const piece of pieces) if (!piece.isCode) assert.doesNotMatch(piece.text, /[`*|[\]]|^- /, name);
  }
  assert.equal(sectionOf(text, "engram"), undefined);
});

test("what is wrong comes worst first, and each thing once", () => {
  const broken = { type: "recording", name: "r", health: "err", lastError: "no" };
  const rules = [rule("Slow", "warning", ["a"]), rule("Down", "critical", ["a", "b"]), broken];
  const seen = {
    groups: [{ rules, deliveryError: "an Alertmanager is away since 1970-01-01T00:01:00.500Z" }],
    refusals: [9990, 9900, 100].map((lastTime) => ({ reason: "label_value_too_long", lastTime })),
    own: [sample("rules_failing", 1), sample("rules_refused_files", 1)],
    members: [{ instance: "one", state: "LEAVING", zone: "", heartbeat_age_ms: 0 }],
    silentJobs: ["node"],
  };
  assert.deepEqual(findings(seen, 10_000, String).map(({ page, text }) => `${page}: ${text}`), [
    "alerts: This tenant: an Alertmanager is away since 60.5.",
    "alerts: Down fires 2 times, among them: a fails",
    "alerts: The rule r cannot be evaluated: no",
    "tenants: Data of 2 series was refused 10 s ago: label value too long.",
    "cluster: 1 rule file is refused.",
    "cluster: one is leaving.",
    "alerts: Slow fires: a fails",
    "explore: No samples of the job node have arrived for over 5 min.",
  ]);
  assert.deepEqual(findings({}, 0, String), []);
});

test("memory, clocks and certificates are troubles from the limits of the doctor on", () => {
  /** @type {(memory: number, offset: number, end: number) => string[]} */
  const found = (memory, offset, end) =>
    troubles(
      [
        sample("ingester_memory_limit_bytes", 100),
        sample("ingester_memory_bytes", memory),
        sample("store_clock_offset_seconds", offset),
        sample("http_tls_certificate_not_after_seconds", end),
      ],
      String,
      10,
    );
  assert.deepEqual(found(89, 4.9, 10 + 48 * 3600), []);
  assert.deepEqual(found(90, -5, 11), [
    "The samples in memory have 90 % of their limit.",
    "The clocks of this process and of the database differ by 5 s.",
    "The certificate for HTTP ends at 11.",
  ]);
  assert.match(found(100, 0, 9).join(" "), /writes are refused\. The certificate for HTTP ended at 9\.$/);
});
