import assert from "node:assert/strict";
import { test } from "node:test";
import { flattened, matches, timing } from "../../../Sources/Network/WebInterface/page/alerts/rows.js";
import { addition, ruleWithout } from "../../../Sources/Network/WebInterface/page/cardinality/rules.js";
import { trace } from "../../../Sources/Network/WebInterface/page/chart/lines.js";
import { logScale, stepFor, timeTicks, valueScale } from "../../../Sources/Network/WebInterface/page/chart/scale.js";
import { stateOf } from "../../../Sources/Network/WebInterface/page/cluster/state.js";
import { troubles } from "../../../Sources/Network/WebInterface/page/cluster/troubles.js";
import { bucketsOf } from "../../../Sources/Network/WebInterface/page/data/buckets.js";
import { parsed } from "../../../Sources/Network/WebInterface/page/data/json.js";
import { columns, lastValue } from "../../../Sources/Network/WebInterface/page/data/range.js";
import { stacked } from "../../../Sources/Network/WebInterface/page/data/stack.js";
import { lastUse } from "../../../Sources/Network/WebInterface/page/metrics/last-use.js";
import { best, similar } from "../../../Sources/Network/WebInterface/page/editor/ranking.js";
import { colourKeeper } from "../../../Sources/Network/WebInterface/page/explore/line-colours.js";
import { namesOf } from "../../../Sources/Network/WebInterface/page/explore/names.js";
import { gridOf, readState, writeState } from "../../../Sources/Network/WebInterface/page/explore/state.js";
import { grouped } from "../../../Sources/Network/WebInterface/page/promql/grouped.js";
import { senderRule } from "../../../Sources/Network/WebInterface/page/tenants/advice.js";
import { refusedByTenant, usageByTenant } from "../../../Sources/Network/WebInterface/page/tenants/usage.js";

const grid = { start: 100, step: 10, count: 5 };

test("an answer becomes columns with gaps where it has no values", () => {
  const result = [{ metric: { a: "b" }, values: /** @type {[number, string][]} */ ([[100, "1"], [130, "3"]]) }];
  const { values, summaries } = columns({ result }, grid);
  assert.deepEqual([...values], [1, NaN, NaN, 3, NaN]);
  assert.deepEqual(summaries, [{ last: 3, mean: 2, highest: 3, lowest: 1 }]);
});

test("cumulative buckets become observations of each bucket", () => {
  const series = [["+Inf", "9"], ["1", "2"], ["5", "7"]].map(([le, value]) => ({
    metric: { le },
    values: /** @type {[number, string][]} */ ([[100, value]]),
  }));
  const frame = /** @type {any} */ ({ ...grid, count: 1, ...columns({ result: series }, { ...grid, count: 1 }) });
  const buckets = bucketsOf(frame);
  assert.deepEqual(buckets?.upper, [1, 5, Infinity]);
  assert.deepEqual([...buckets?.counts ?? []], [2, 5, 2]);
});

test("lines are put one on the other, and a gap stays a gap", () => {
  const frame = /** @type {any} */ ({ count: 2, labels: [{}, {}, {}], values: Float64Array.of(1, 2, NaN, 3, 4, 5) });
  assert.deepEqual([...stacked(frame)], [1, 2, NaN, 5, 5, 10]);
});

test("a gap is a gap, and a lone value a dot", () => {
  /** @type {string[]} */
  const calls = [];
  const context = /** @type {any} */ ({
    moveTo: (/** @type {number} */ x) => calls.push(`move ${Math.round(x)}`),
    lineTo: (/** @type {number} */ x) => calls.push(`line ${Math.round(x)}`),
  });
  const area = { left: 0, top: 0, width: 60, height: 10 };
  trace(context, Float64Array.of(1, 1, NaN, 1, NaN, 1, 1), valueScale(0, 1, 2), area);
  assert.deepEqual(calls, ["move 0", "line 10", "move 30", "line 30", "move 50", "line 60"]);
});

test("axes begin at zero, unless the values lie high and close together", () => {
  assert.deepEqual(valueScale(30, 1281, 5).ticks, [0, 500, 1000, 1500]);
  assert.equal(valueScale(1000, 1010, 5).min, 1000);
  assert.deepEqual(logScale(0.5, 900).ticks, [0.1, 1, 10, 100, 1000]);
  assert.equal(stepFor(3 * 3600, 1200), 30);
});

test("times on the axis are round in the zone of the viewer", () => {
  const start = Date.UTC(2026, 11, 23, 12, 7) / 1000;
  const texts = timeTicks(start, start + 3 * 3600, 6, "Asia/Kolkata").map(({ text }) => text);
  assert.deepEqual(texts, ["18:00", "18:30", "19:00", "19:30", "20:00", "20:30"]);
});

test("an address has the whole state, and links of Prometheus are understood", () => {
  const parameters = new URLSearchParams(
    "q=a&q=b&start=2026-12-23T12:00:00Z&end=2026-12-23T13:00:00Z&view=table&scale=log",
  );
  const state = readState(parameters);
  const written = new URLSearchParams();
  for (const [name, value] of Object.entries(writeState(state))) {
    for (const one of [value].flat()) if (one) written.append(name, one);
  }
  assert.deepEqual(readState(written), state);
  const linked = readState(new URLSearchParams("g0.expr=up&g0.range_input=2h&g1.expr=down&g0.tab=1"));
  assert.deepEqual([linked.queries, linked.range, linked.view], [["up", "down"], "2h", "table"]);
  assert.deepEqual(gridOf({ start: 95, end: 131 }, 10), { start: 100, step: 10, count: 4 });
});

test("long steps end with the range, unless somebody chose them", () => {
  assert.deepEqual(gridOf({ start: 100, end: 21_000.5 }, 7200), { start: 13_800, step: 7200, count: 2 });
  assert.equal(gridOf({ start: 100, end: 21_000.5 }, 7200, true).start, 7200);
});

test("words that begin with what is typed come first", () => {
  assert.deepEqual(best(["xab", "x_ab", "abc", "ab", "b"], "ab"), ["abc", "x_ab", "xab"]);
});

test("the parts of a classic histogram are one metric", () => {
  assert.deepEqual(grouped(["a_bucket", "a_count", "a_sum", "b_sum"]).map(({ name }) => name), ["a", "b_sum"]);
});

test("the worst problem of a cluster comes first", () => {
  const member = { instance: "one", zone: "", heartbeat_age_ms: 60_000 };
  const parts = { compaction: { queue_days: 0 }, readiness: "" };
  assert.equal(
    stateOf({ ...parts, members: [{ ...member, state: "ACTIVE" }] }).summary,
    "All is well. 1 ingester, nothing waits to be merged.",
  );
  const states = [{ ...member, state: "LEAVING" }, { ...member, instance: "two", state: "UNHEALTHY" }];
  const { problems } = stateOf({ ...parts, members: states });
  assert.deepEqual(problems, ["two does not answer: its last heartbeat was 1 min ago.", "one is leaving."]);
  const old = { ...member, state: "ACTIVE", unstored_age_ms: 5 * 3600 * 1000 };
  assert.deepEqual(stateOf({ ...parts, members: [old], hasStore: false }).problems, [
    "The database does not answer. New samples wait in the ingesters.",
    "one has samples of 5 h ago that are in no block.",
  ]);
});

test("an ingester without a connection comes first, before its heartbeat is too old", () => {
  const well = { instance: "one", state: "ACTIVE", zone: "", heartbeat_age_ms: 1000 };
  const members = [{ ...well, state: "LEAVING" }, { ...well, instance: "two", unreachable: "connection refused" }];
  const { problems } = stateOf({ members, compaction: undefined, readiness: "" });
  assert.deepEqual(problems, [
    "two cannot be reached: connection refused; its last heartbeat was just now.",
    "one is leaving.",
  ]);
});

test("the last use of a metric is that of any of its members", () => {
  const uses = { since: 1000, times: new Map([["a_sum", 4600], ["a_count", 8140]]) };
  assert.equal(lastUse(uses, ["a_sum", "a_count"], 8200, "UTC"), "1 min ago");
  assert.equal(lastUse(uses, ["b"], 8200, "UTC"), "not since 00:16");
  assert.equal(lastUse(uses, ["b"], 90_000, "UTC"), "not since 1 Jan");
  assert.equal(lastUse(undefined, ["b"], 1001, "UTC"), "");
});

test("rules without labels add up series that become one", () => {
  assert.match(ruleWithout("a_total", ["pod"], "rates", true)?.text ?? "", /target_label: pod/);
  const text = ruleWithout("a_total", ["pod", "b"], "rates", false)?.text ?? "";
  assert.match(text, /expr: "sum without \(pod, b\) \(rate\(a_total\[5m\]\)\)"/);
});

test("broken rules come first, and a filter looks at everything", () => {
  const rows = flattened([{
    name: "g",
    rules: [
      { type: "recording", name: "r", query: "up", health: "ok" },
      {
        type: "alerting",
        name: "a",
        query: "x > 1",
        health: "ok",
        alerts: [{ labels: { pod: "p" }, state: "firing", value: "2" }],
      },
      { type: "alerting", name: "b", query: "(", health: "err", lastError: "no" },
    ],
  }]);
  assert.deepEqual(rows.map(({ state }) => state), ["broken", "firing", "recording"]);
  assert.ok(matches(rows[1], "POD=p X") && !matches(rows[1], "other"));
});

test("the statistics of tenants count each series once", () => {
  const usage = usageByTenant([{ userID: "a", numSeries: 30, ingestionRate: 6 }], 3);
  assert.deepEqual([...usage], [["a", { series: 10, rate: 2 }]]);
});

test("refused samples are added up by tenant", () => {
  const samples = ["1", "2"].map((reason) => ({
    name: "engram_distributor_samples_discarded_total",
    labels: { tenant: "a", reason },
    value: 2,
  }));
  assert.deepEqual([...refusedByTenant(samples)], [["a", 4]]);
});

test("series are named by the labels in which they differ, and else by their query", () => {
  const [a, b] = [{ job: "x", pod: "a" }, { job: "x", pod: "b" }];
  /** @param {Record<string, string>[]} labels @param {string[]} queries */
  const names = (labels, queries) => labels.map((_, series) => namesOf(labels, queries).of(series));
  assert.deepEqual(names([a, b], ["up", "up"]), ["a", "b"]);
  assert.deepEqual(names([{}], ["sum(up)"]), ["sum(up)"]);
  assert.deepEqual(names([{ constructor: "c" }, a], ["up", "up"]), ["c · – · –", "– · x · a"]);
  assert.deepEqual(names([{ pod: "a" }, { pod: "b" }, {}], ["up", "up", "sum(up)"]), ["a", "b", "sum(up)"]);
  assert.deepEqual(names([a, b, a], ["up", "up", "down"]), ["a · up", "b", "a · down"]);
});

test("a series that has ended has no current value, but one that is NaN has not ended", () => {
  /** @type {[number, string][][]} */
  const lines = [[[100, "5"], [110, "5"]], [[130, "1"], [140, "NaN"]], []];
  const result = lines.map((values) => ({ metric: {}, values }));
  const frame = /** @type {any} */ ({ ...grid, ...columns({ result }, grid) });
  assert.deepEqual(lines.map((_, series) => lastValue(frame, series)), [
    { value: 5, endedAt: 110 },
    { value: NaN, endedAt: undefined },
    undefined,
  ]);
});

test("two queries with the same labels have two colours", () => {
  const frame = /** @type {any} */ ({ labels: [{ a: "b" }, { a: "b" }], summaries: [{ mean: 2 }, { mean: 1 }] });
  assert.deepEqual([0, 1].map(colourKeeper()(frame, "both", [0, 1])), [0, 1]);
});

test("a name has only labels that its series has", () => {
  /** @type {Record<string, string>[]} */
  const labels = [{ __name__: "x", a: "1" }, { __name__: "y", b: "2", c: "3", d: "4" }];
  assert.equal(namesOf(labels, ["q", "q"]).of(0), 'x{a="1"}');
});

test("the name with the fewest typing errors is offered first", () => {
  const names = ["istio_request_bytes_sum", "istio_request_tcp", "istio_requests_total", "up"];
  assert.equal(similar(names, "istio_request_total")[0], "istio_requests_total");
  assert.deepEqual(similar(["200", "404", "500"], "503")[0], "500");
});

test("a cluster is not called well if a part of it was not seen", () => {
  const parts = { members: [], compaction: undefined, readiness: "" };
  assert.equal(stateOf({ ...parts, unseen: ["the ring"] }).summary, "This page cannot tell whether all is well.");
  assert.match(stateOf({ ...parts, isAlone: false }).summary, /^This querier sees no problem/);
  const members = ["a", "b"].map((instance) => ({
    instance,
    address: "x:1",
    state: "ACTIVE",
    zone: "",
    heartbeat_age_ms: 0,
  }));
  assert.deepEqual(stateOf({ ...parts, members, troubles: ["t"] }).problems, [
    "a and b have the same address x:1.",
    "t",
  ]);
});

test("an ingester without a share of the ring or without a zone is a problem", () => {
  const usual = { state: "ACTIVE", zone: "z", tokens: 512, ownership: 0.5, heartbeat_age_ms: 0 };
  const members = [
    { ...usual, instance: "a" },
    { ...usual, instance: "b", zone: "" },
    { ...usual, instance: "c", ownership: 0 },
  ];
  assert.deepEqual(stateOf({ members, compaction: undefined, readiness: "" }).problems, [
    "c has the tokens of another ingester, and gets no samples.",
    "Some ingesters have a zone, but not b.",
  ]);
});

test("lost samples and a database that went back or has two primaries are troubles", () => {
  const values = { data_losses: 2, store_surplus_primaries: 1, store_went_back_timestamp_seconds: 5000 };
  const samples = Object.entries(values).map(([name, value]) => ({ name: `engram_${name}`, labels: {}, value }));
  assert.deepEqual(troubles(samples, () => "01:23", 5060), [
    "Samples are lost: engram losses lists 2 losses.",
    "More than one database server accepts writes.",
    "The database went back to an earlier state at 01:23.",
  ]);
  assert.equal(troubles(samples, String, 9000).length, 2);
});

test("failing flushes, alerts that are not delivered and failing rules are troubles", () => {
  /** @type {[string, number, Record<string, string>?][]} */
  const lines = [
    ["rules_failing", 2],
    ["rules_groups_waiting", 0],
    ["rules_alerts_waiting", 26, { alertmanager: "http://a" }],
    ["rules_alerts_failing_since_timestamp_seconds", 70, { alertmanager: "http://a" }],
    ["rules_alerts_waiting", 1, { webhook: "http://w" }],
    ["rules_alerts_sent_total", 9, { webhook: "http://w" }],
    ["rules_alerts_dropped_timestamp_seconds", 0, { alertmanager: "http://a" }],
    ["rules_alerts_dropped_timestamp_seconds", 9e9, { webhook: "http://w" }],
    ["ingester_flushes_failing_since_timestamp_seconds", 50],
    ["ingester_flush_error_info", 1, { error: "no space" }],
  ];
  const samples = lines.map(([name, value, labels = {}]) => ({ name: `engram_${name}`, value, labels }));
  assert.deepEqual(troubles(samples, String), [
    "Flushes fail since 50: no space",
    "Alerts are not delivered to the Alertmanager http://a since 70; 26 are waiting.",
    "Alerts for the webhook http://w were dropped at 9000000000; the log says why.",
    "2 rules of all tenants cannot be evaluated.",
  ]);
});

test("the time in which an alert was pending does not count as firing", () => {
  const alerts = ["firing", "pending"].map((state) => ({ labels: { state }, state, activeAt: "1970-01-01T01:00:00Z" }));
  const rule = { type: "alerting", name: "a", query: "x", duration: 600, health: "err", lastError: "no", alerts };
  const [broken, firing, pending] = flattened([{ name: "g", rules: [rule] }]);
  assert.equal(broken.problem, "no");
  assert.deepEqual(timing(firing, 4201), { short: "now", long: "now, true for 10 min" });
  assert.deepEqual(timing(firing, 4380), { short: "3 min", long: "for 3 min, true for 13 min" });
  assert.equal(timing(pending, 3960).short, "fires in 4 min");
});

test("series are added up only if that is known to be right", () => {
  const type = (/** @type {string} */ type) => [{ type, help: "" }];
  const metadata = { gc: type("summary"), heat: type("gauge"), open_count: type("gauge"), used_bytes: type("gauge") };
  for (
    const [metric, label] of [["gc", "quantile"], ["x", "quantile"], ["heat"], ["open_count"], ["x_count"], ["a:b:p99"]]
  ) {
    assert.equal(addition(metric, [label], metadata), undefined, metric);
  }
  assert.equal(ruleWithout("gc", ["pod"], undefined, false), undefined);
  assert.deepEqual(
    ["gc_count", "x_total", "x_bucket", "used_bytes", "a:x_bucket:rate5m"].map((name) =>
      addition(name, ["le"], metadata)
    ),
    ["rates", "rates", "rates", "values", "values"],
  );
});

test("a rule for the sender matches only what is refused anyway", () => {
  const refusal = { series: 'a{path="x…', count: 1, lastTime: 0 };
  const message = 'value of label "path" has 3000 bytes, limit 2048';
  const rule = senderRule({ ...refusal, reason: "label_value_too_long", message }) ?? "";
  assert.match(rule, /source_labels: \[__name__, path\]\n.*\n +action: drop\n$/);
  const pattern = new RegExp(`^${rule.match(/regex: '(.*)'/)?.[1]}$`);
  const texts = ["a;" + "x".repeat(2049), "a;" + "x".repeat(2048), "b;" + "x".repeat(2049), "a;"];
  assert.deepEqual(texts.map((text) => pattern.test(text)), [true, false, false, false]);
  for (const reason of ["per_user_series_limit", "per_metric_series_limit", "max_label_names_per_series"]) {
    assert.equal(senderRule({ ...refusal, reason, message: "limit 5" }), undefined);
  }
});

test("a series lacks the label constructor although another one has it", () => {
  const [one, other] = parsed('[{"constructor":"a","__proto__":"b"},{"job":"c"}]');
  assert.deepEqual(Object.entries(one), [["constructor", "a"], ["__proto__", "b"]]);
  assert.deepEqual([other.constructor, other.__proto__, other.job], [undefined, undefined, "c"]);
});
