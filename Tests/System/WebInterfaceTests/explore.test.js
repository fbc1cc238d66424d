import assert from "node:assert/strict";
import { test } from "node:test";
import { trace } from "../../../Sources/Network/WebInterface/page/chart/lines.js";
import { logScale, timeTicks } from "../../../Sources/Network/WebInterface/page/chart/scale.js";
import { heightOf } from "../../../Sources/Network/WebInterface/page/data/buckets.js";
import { activeQueries, readState, writeState } from "../../../Sources/Network/WebInterface/page/explore/state.js";
import { labelLayout, rowsOf, sortedRows } from "../../../Sources/Network/WebInterface/page/explore/table-rows.js";
import { canSplitBy } from "../../../Sources/Network/WebInterface/page/promql/grouping.js";
import { histogramOf } from "../../../Sources/Network/WebInterface/page/promql/histogram.js";
import { labelRank } from "../../../Sources/Network/WebInterface/page/promql/label-order.js";
import { mismatch } from "../../../Sources/Network/WebInterface/page/promql/matching.js";
import { operations } from "../../../Sources/Network/WebInterface/page/promql/operations.js";
import { metadataOf } from "../../../Sources/Network/WebInterface/page/promql/suggested.js";
import { unitOf } from "../../../Sources/Network/WebInterface/page/promql/unit.js";
import { isRangeVector, rateWindows } from "../../../Sources/Network/WebInterface/page/promql/windows.js";

test("buckets become a quantile, with the rate and the sum that they lack", () => {
  for (
    const [query, inner] of [
      ['a_bucket{b="c"} # note', 'sum by (le) (rate(a_bucket{b="c"}[5m]))'],
      ["rate(a_bucket[1m])", "sum by (le) (rate(a_bucket[1m]))"],
      ["sum(increase(a_bucket[1h] offset 1d))", "sum by (le) (increase(a_bucket[1h] offset 1d))"],
      ["sum by (le, pod) (rate(a_bucket[1m]))", "sum by (le, pod) (rate(a_bucket[1m]))"],
      ["job:a_bucket:rate5m", "sum by (le) (job:a_bucket:rate5m)"],
    ]
  ) assert.equal(histogramOf(query)?.withQuantile(0.9), `histogram_quantile(0.9, ${inner})`);
  assert.equal(histogramOf("a", true)?.withQuantile(0.5), "histogram_quantile(0.5, sum(rate(a[5m])))");
});

test("other expressions are not taken for histograms", () => {
  const two = "histogram_quantile(0.9, a) - histogram_quantile(0.5, a)";
  const typed = ["", "histogram_quantile", "histogram_quantile(0.9,"];
  for (const query of ["a", 'a_bucket{le="1"}', "count(a_bucket)", "a_bucket / 2", "a_bucket[1m]", two, ...typed]) {
    assert.equal(histogramOf(query), undefined, query);
  }
});

test("a quantile keeps its text but for the number, and its heatmap adds up all its lines", () => {
  const split = histogramOf("topk(3, histogram_quantile(.95, sum by (le, pod) (rate(a_bucket[5m]))))");
  assert.equal(split?.quantile, 0.95);
  assert.equal(split?.withQuantile(0.5), "topk(3, histogram_quantile(0.5, sum by (le, pod) (rate(a_bucket[5m]))))");
  assert.equal(split?.buckets, "sum by (le) (sum by (le, pod) (rate(a_bucket[5m])))");
  assert.equal(histogramOf("histogram_quantile(0.9, sum(a_bucket) by (le))")?.buckets, "sum(a_bucket) by (le)");
  assert.equal(histogramOf("histogram_quantile(0.9, rate(a[5m]) # why\n)")?.buckets, "sum(rate(a[5m]))");
});

test("exemplars belong only to a quantile on the scale of its observations", () => {
  const quantile = "histogram_quantile(0.9, a)";
  const queries = [quantile, `${quantile} > 5`, `${quantile} / 1000`, `count(${quantile})`, "a_bucket"];
  assert.deepEqual(queries.map((query) => histogramOf(query)?.isObserved), [true, true, false, false, false]);
});

test("a value has its height within its bucket", () => {
  const buckets = { lower: [0, 10], upper: [10, Infinity], counts: new Float64Array() };
  assert.deepEqual([-1, 5, 10, 99].map((value) => heightOf(buckets, value)), [0, 0.25, 0.5, 0.75]);
});

test("outcomes come before workloads, and these before pods", () => {
  const names = ["response_code", "destination_workload", "source_workload", "destination_version", "other", "pod"];
  assert.deepEqual(names.toReversed().sort((a, b) => labelRank(a) - labelRank(b)), names);
});

test("raw samples are told from expressions that only contain a window", () => {
  for (const query of ["up[1m]", "((up[1m] offset 1h))", "rate(a[1m])[1h:]", "(a + b)[5m:1m] @ end()"]) {
    assert.ok(isRangeVector(query) && !canSplitBy(query, "job"), query);
  }
  for (const query of ["", "(", "up", "rate(a[1m])", "(a) + (rate(b[1m]))", 'a{b="[1m]"}', "a # [1m]"]) {
    assert.ok(!isRangeVector(query), query);
  }
});

test("only some functions need two samples in their window", () => {
  assert.deepEqual(rateWindows('irate(a{b="c"}[5s]) + max_over_time(d[5s]) + rate(e[1h:1m])'), [
    { selector: 'a{b="c"}', call: "irate", seconds: 5 },
  ]);
});

test("an expression is split at its operators as the server binds them", () => {
  /** @param {string} query */
  const parts = (query) => operations(query).map(({ left, operator, right }) => `${left}|${operator}|${right}`);
  assert.deepEqual(parts("a - b - c * -d"), ["a|-|b", "c|*|-d", "a - b|-|c * -d"]);
  assert.deepEqual(parts("a ^ b ^ c"), ["b|^|c", "a|^|b ^ c"]);
  assert.deepEqual(parts('topk by (x, y) (3, a{b!="c"} offset -1h / on (x) group_left (y) (b))'), [
    'a{b!="c"} offset -1h|/ on (x) group_left (y)|(b)',
  ]);
  assert.deepEqual(parts("a > bool (b) or c"), ["a|> bool|(b)", "a > bool (b)|or|c"]);
});

test("several selectors keep the unit that they share, and a part of its whole is a ratio", () => {
  const [part, whole] = ['sum(rate(a{b="c"}[5m]) and (rate(a[5m]) or rate(a[5m])))', "sum by (d) (rate(a[5m]))"];
  for (
    const [query, meaning] of [
      ["sum(rate(a_bytes_total[5m]) or on (b, c) rate(a_bytes_total[5m]))", "bytes/s"],
      ["sum(rate(a_bytes_total[5m]) or a_bytes)", ""],
      ["histogram_quantile(0.9, a_seconds) or histogram_quantile(0.9, a_seconds_bucket)", "seconds"],
      ["histogram_quantile(0.9, a_seconds) or rate(b_seconds_total[5m])", ""],
      ["a_bytes and b_seconds", "bytes"],
      ["a_bytes - b_bytes", "bytes"],
      ["a_bytes + b_seconds", ""],
      ["time() - a_time_seconds", "seconds"],
      ["a_time_seconds - b_time_seconds", ""],
      [`(${part}\nor 0 * ${whole})\n/ ${whole}`, "ratio"],
      [`1 - ${part} / ${whole}`, "ratio"],
      [`(${part} / ${whole}) > 0.05`, "ratio"],
      [`100 * ${part} / ${whole}`, ""],
      ["sum(a) / count(a)", ""],
      ["rate(a[5m]) / a", ""],
      ["rate(a_sum[5m]) / rate(a_count[5m])", ""],
    ]
  ) {
    const { unit, isRate } = unitOf(query);
    assert.equal(unit + (isRate ? "/s" : ""), meaning, query);
  }
});

test("the same quantile of a native and of a classic histogram is one histogram", () => {
  /** @param {number} q */
  const both = (q) => `histogram_quantile(${q}, sum(a))\nor histogram_quantile(${q}, sum by (le) (a_bucket))`;
  assert.equal(histogramOf(both(0.99))?.withQuantile(0.5), both(0.5));
  assert.equal(histogramOf(both(0.99))?.buckets, "sum(a) or sum by (le) (a_bucket)");
  assert.equal(histogramOf("histogram_quantile(0.5, a) or histogram_quantile(0.9, a)"), undefined);
});

test("a counter of OpenMetrics has the help of its name without the suffix", () => {
  const all = { a: [{ type: "counter", help: "A" }], b: [{ type: "gauge", help: "B" }] };
  assert.deepEqual(["a_total", "b_total", "b"].map((name) => metadataOf(name, all)?.help), ["A", undefined, "B"]);
});

test("two sides say why they do not match", () => {
  const [left, right] = [[{ __name__: "a", job: "x", pod: "1" }], [{ __name__: "b", job: "y", node: "1" }]];
  assert.equal(mismatch("/", left, right), "only the left side has pod, and only the right side has node");
  assert.equal(mismatch("/ ignoring (pod)", left, right), "only the right side has node");
  assert.equal(mismatch("* on (job) group_left (node)", left, right), "they have no value of job in common");
  assert.equal(mismatch("> on ()", left, right), undefined);
  assert.equal(mismatch("unless", left, right), undefined);
  assert.equal(mismatch("/", left, []), undefined);
});

test("muted queries are in the address, and one always runs", () => {
  const state = readState(new URLSearchParams("q=a&q=b&mute=1&mute=7"));
  assert.deepEqual([activeQueries(state), writeState(state).mute], [["b"], ["1"]]);
  assert.deepEqual(activeQueries(readState(new URLSearchParams("q=a&mute=1"))), ["a"]);
});

test("a table has a row for each raw sample, and sorts what is not a number last", () => {
  const values = [[1, "NaN"], [2, "2"], [3, "+Inf"], [4, "10"]];
  const rows = rowsOf({ resultType: "matrix", result: [{ metric: {}, values }] }, 0);
  assert.deepEqual(sortedRows(rows, ({ number }) => number, true).map(({ time }) => time), [3, 4, 2, 1]);
  assert.deepEqual(sortedRows(rows, ({ number }) => number, false).map(({ time }) => time), [2, 4, 3, 1]);
  const result = [{ metric: {}, histogram: [1, { count: "3", sum: "7" }] }];
  assert.equal(rowsOf({ resultType: "vector", result }, 0)[0].value, "count 3, sum 7");
  assert.deepEqual(labelLayout([{ pod: "1", job: "a", code: "200" }, { pod: "2", job: "a" }]), {
    shared: ["job"],
    differing: ["code", "pod"],
    needed: ["code"],
  });
});

test("zero is a gap on a logarithmic axis", () => {
  let moves = 0;
  const context = /** @type {any} */ ({ moveTo: () => moves++, lineTo() {} });
  trace(context, Float64Array.of(1, 2, 0, 3, 4), logScale(1, 4), { left: 0, top: 0, width: 100, height: 100 });
  assert.equal(moves, 2);
});

test("a year has no more labels than fit", () => {
  assert.ok(timeTicks(0, 365 * 86400, 3, "UTC").length <= 4);
});
