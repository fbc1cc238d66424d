import assert from "node:assert/strict";
import { test } from "node:test";
import { adviceOn } from "../../../Sources/Network/WebInterface/page/promql/advice.js";
import { contextAt } from "../../../Sources/Network/WebInterface/page/promql/context.js";
import { located } from "../../../Sources/Network/WebInterface/page/promql/errors.js";
import { canSplitBy, isSplitBy, toggleLabel } from "../../../Sources/Network/WebInterface/page/promql/grouping.js";
import { restrict, selectors, seriesText } from "../../../Sources/Network/WebInterface/page/promql/selector.js";
import { suggestedQuery, typeOf } from "../../../Sources/Network/WebInterface/page/promql/suggested.js";
import { quoted, tokens, unquoted } from "../../../Sources/Network/WebInterface/page/promql/tokens.js";
import { unitOf } from "../../../Sources/Network/WebInterface/page/promql/unit.js";
import { shortWindows, widened } from "../../../Sources/Network/WebInterface/page/promql/windows.js";

test("every character of an expression belongs to one word", () => {
  for (const text of ['sum by (a) (rate(x{a="b\\"", c=~\'d\'}[5m])) > 1e3 # why', '"open', "ä{ö=", "1h30m 0x1F .5"]) {
    assert.equal(tokens(text).map((token) => token.text).join(""), text);
  }
  assert.deepEqual(tokens("1h30m 12 x5m").map(({ kind }) => kind), ["duration", "space", "number", "space", "name"]);
});

test("a quoted text is read back, and has no unescaped U+FFFD", () => {
  for (const text of ["a\ufffdb", "\\ufffd", "\u0001\b\f\n", '"é😀']) {
    assert.equal(unquoted(quoted(text)), text);
    assert.ok(!quoted(text).includes("\ufffd"));
  }
});

test("selectors are found, also while they are typed", () => {
  const found = selectors(
    'sum by (job) (rate(a{x="1", y!~"2"}[5m])) / on (job) {__name__="b"} + {"c.d", e="f"} + g{h="',
  );
  assert.deepEqual(found.map(({ name }) => name), ["a", "b", "c.d", "g"]);
  assert.deepEqual(found[0].matchers.map(({ name, operator, value }) => name + operator + value), ["x=1", "y!~2"]);
});

/** @type {[string, object | undefined][]} `|` is the cursor. */
const contexts = [
  ["istio_req|", { kind: "metric", typed: "istio_req" }],
  ["sum(ra|)", { kind: "metric", typed: "ra" }],
  ["a{|", { kind: "label", typed: "", selector: "a" }],
  ['a{b="c", d|}', { kind: "label", typed: "d", selector: 'a{b="c"}' }],
  ['a{b="c", d="|"}', { kind: "value", label: "d", typed: "", selector: 'a{b="c"}' }],
  ['a{b="|', { kind: "value", label: "b", typed: "", selector: "a" }],
  ['{b="x|', { kind: "value", label: "b", typed: "x", selector: "" }],
  ["rate(a[5|", { kind: "duration", typed: "5" }],
  ['sum by (p|) (a{b="c"})', { kind: "label", typed: "p", selector: 'a{b="c"}' }],
  ["a + |", undefined],
  ["a # no|", undefined],
  ['a{b="c"|}', undefined],
];

test("the cursor decides what can be completed", () => {
  for (const [text, expected] of contexts) {
    const found = contextAt(text.replace("|", ""), text.indexOf("|"));
    if (!expected) assert.equal(found, undefined, text);
    else assert.deepEqual({ ...found, ...expected }, found, text);
  }
});

test("a label is added to an aggregation, and taken away again", () => {
  for (
    const [before, after] of [
      ["sum(rate(a[5m]))", "sum by (x) (rate(a[5m]))"],
      ["sum by (b) (a)", "sum by (b, x) (a)"],
      ["sum(a) by (b)", "sum(a) by (b, x)"],
      ["histogram_quantile(0.9, sum by (le) (rate(a[5m])))", "histogram_quantile(0.9, sum by (le, x) (rate(a[5m])))"],
      ["a", "sum by (x) (a)"],
    ]
  ) {
    assert.equal(toggleLabel(before, "x"), after);
    assert.ok(isSplitBy(after, "x") && !isSplitBy(before, "x"));
  }
  assert.equal(toggleLabel("sum by (x) (a)", "x"), "sum(a)");
  assert.equal(toggleLabel("a # why", "x"), "sum by (x) (a)");
});

test("a matcher restricts every selector", () => {
  const query = 'rate(a{b="c"}[5m]) / sum(d)';
  const matcher = { name: "e", operator: "!=", value: 'f"' };
  assert.equal(restrict(query, matcher), 'rate(a{b="c", e!="f\\""}[5m]) / sum(d{e!="f\\""})');
  assert.equal(seriesText({ __name__: "my.metric", "a b": "c" }), '{"my.metric", "a b"="c"}');
});

test("errors are found at their character, although the server counts bytes", () => {
  const query = 'up{a="äöü"} +* 2';
  const { index, reason } = located('invalid parameter "query": 1:17: parse error: unexpected <op:*>', query);
  assert.equal(query[index ?? -1], "*");
  assert.equal(reason, "unexpected <op:*>");
  assert.equal(located("2:3: parse error: x", "a +\n  *").index, 6);
  assert.equal(located("too many samples", "a").index, undefined);
});

test("the type of a metric decides its first query", () => {
  assert.equal(suggestedQuery("a_total", typeOf("a_total", undefined)), "sum(rate(a_total[5m]))");
  assert.match(suggestedQuery("a_bucket", typeOf("a_bucket", undefined)), /^histogram_quantile\(0.95, sum by \(le\)/);
  assert.equal(suggestedQuery("b c", typeOf("b c", { type: "gauge", help: "" })), 'avg({"b c"})');
});

test("units are carried through rates and sums", () => {
  assert.deepEqual(unitOf("sum(rate(a_bytes_total[5m]))"), { unit: "bytes", isRate: true });
  assert.deepEqual(unitOf("rate(a_cpu_seconds_total[5m])"), { unit: "", isRate: false });
  assert.deepEqual(unitOf("avg(a_seconds)"), { unit: "seconds", isRate: false });
  assert.deepEqual(unitOf("a_seconds / b_seconds"), { unit: "", isRate: false });
  assert.deepEqual(unitOf("histogram_quantile(0.9, sum by (le) (rate(a_seconds_bucket[5m])))"), {
    unit: "seconds",
    isRate: false,
  });
});

test("likely mistakes are offered a way out", () => {
  for (
    const [query, better] of [
      ["a_total", "rate(a_total[5m])"],
      ['sum(a_total{b="c"})', 'sum(rate(a_total{b="c"}[5m]))'],
      ["rate(a_total)", "rate(a_total[5m])"],
      ["histogram_quantile(0.9, sum(rate(a_bucket[5m])))", "histogram_quantile(0.9, sum by (le) (rate(a_bucket[5m])))"],
      ["rate(a_total[5m])", undefined],
      ["a_gauge", undefined],
      ["histogram_quantile(0.9, sum without (pod) (rate(a_bucket[5m])))", undefined],
    ]
  ) {
    assert.equal(adviceOn(query ?? "", {})?.query, better);
  }
});

test("both sides of a share are split and joined alike", () => {
  for (
    const [before, after] of [
      ['sum(rate(a{c="5"}[5m])) / sum(rate(a[5m]))', 'sum by (x) (rate(a{c="5"}[5m])) / sum by (x) (rate(a[5m]))'],
      ["sum by (j) (a) / on (j) sum by (j) (b)", "sum by (j, x) (a) / on (j, x) sum by (j, x) (b)"],
      ["sum(a) by (j) / sum(b) by (j)", "sum(a) by (j, x) / sum(b) by (j, x)"],
      ["sum(a) / scalar(sum(b))", "sum by (x) (a) / scalar(sum(b))"],
      ["topk(5, sum(a))", "topk(5, sum by (x) (a))"],
      ["sum without (x) (a)", "sum without () (a)"],
      ["max(sum by (x) (a))", "max by (x) (sum by (x) (a))"],
    ]
  ) {
    assert.equal(toggleLabel(before, "x"), after);
    assert.equal(toggleLabel(after, "x"), before);
  }
  assert.equal(toggleLabel("max(sum by (p) (a))", "x"), "max by (x) (sum by (p, x) (a))");
});

test("no split is offered that takes buckets away, or adds up shares or quantiles", () => {
  const quantile = "histogram_quantile(0.9, sum by (le) (rate(a_bucket[5m])))";
  assert.ok(!canSplitBy(quantile, "le") && canSplitBy(quantile, "pod") && canSplitBy("a_duration_seconds", "pod"));
  for (const query of ["a / b", "histogram_quantile(0.9, a_bucket)", "job:a:ratio_rate5m", "job:a:p99_rate5m"]) {
    assert.ok(!canSplitBy(query, "pod"), query);
  }
});

test("a unit is shown only where it is known, also for recordings", () => {
  for (
    const [query, meaning] of [
      ["count_over_time(a_bytes_total[10m])", ""],
      ["changes(a_seconds[10m])", ""],
      ["a_bytes > bool 5", ""],
      ["count by (job) (a_bytes)", ""],
      ["sum by (count) (a_bytes)", "bytes"],
      ["rate(a_bytes_bucket[1m])", "/s"],
      ["node_boot_time_seconds", "time"],
      ["workload:istio_request_duration_milliseconds:p99_rate5m", "milliseconds"],
      ["workload:istio_request_errors:ratio_rate5m", "ratio"],
      ["sum(workload:istio_tcp_sent_bytes:rate5m)", "bytes/s"],
      ["workload:istio_request_duration_milliseconds_bucket:rate5m", "/s"],
      ["histogram_quantile(0.99, workload:istio_request_duration_milliseconds_bucket:rate5m)", "milliseconds"],
      ["job:a_bytes:count", ""],
    ]
  ) {
    const { unit, isRate } = unitOf(query);
    assert.equal(unit + (isRate ? "/s" : ""), meaning, query);
  }
});

test("recorded buckets open as a heatmap, and a summary with a line for each quantile", () => {
  const name = "workload:a_seconds_bucket:rate5m";
  assert.equal(suggestedQuery(name, typeOf(name, undefined)), `sum by (le) (${name})`);
  assert.equal(suggestedQuery("a", "summary"), "max by (quantile) (a)");
});

test("windows that leave out time between steps are found and widened", () => {
  const query = 'rate(a{b="[1m]"}[5m]) / rate(c[1d])';
  assert.deepEqual(shortWindows(query, 7200).map(({ seconds }) => seconds), [300]);
  assert.equal(widened(query, 7200), 'rate(a{b="[1m]"}[2h]) / rate(c[1d])');
  assert.deepEqual(shortWindows(query, 300), []);
  assert.deepEqual(shortWindows("max_over_time(rate(a[5m])[2h:1m])", 7200), []);
});
