import assert from "node:assert/strict";
import { test } from "node:test";
import {
  contributions,
  explain,
  isUsual,
  largestChange,
  movedLines,
} from "../../../Sources/Network/WebInterface/page/changes/causes.js";
import { formsOf } from "../../../Sources/Network/WebInterface/page/changes/form.js";

/** @param {{series: string, sign: number}[]} [list] */
const terms = (list) => list?.map(({ series, sign }) => (sign < 0 ? "-" : "") + series).join(" ");
/** @param {string} query */
const forms = (query) => formsOf(query).map(({ part, whole, quantile }) => [terms(part), terms(whole) ?? quantile]);
/** @type {(labels: Record<string, string>, before: number, after: number) => any} */
const means = (labels, before, after) => ({ labels, before, after });
/** @param {ReturnType<typeof explain>} found */
const path = (found) => found.path.map(({ values }) => values.join("+"));

test("a query is taken apart into series that have all their labels", () => {
  const cases = {
    "up": [["up", undefined]],
    "rate(a[5m]) * 8 # bits": [["rate(a[5m])", undefined]],
    "sum by (job) (rate(a{x=')'}[5m])) > bool 3": [["rate(a{x=')'}[5m])", undefined]],
    "topk(3, sum(a or on (x) b) without (pod))": [["a or on (x) b", undefined]],
    "100 * (sum(a) or vector(0)) / on (job) group_left sum(b)": [["a", "b"]],
    "1 - (sum(a) - sum(b)) / ignoring (x) group_left (y) (sum(a))": [["a -b", "a"]],
    "sum(a) ^ 2": [["sum(a) ^ 2", undefined]],
    "sum(a) OR ON () vector(0)": [["a", undefined], ["vector(0)", undefined]],
    "a / b": [["a", "b"]],
    "avg by (job) (a)": [["a", "(a) * 0 + 1"]],
    "histogram_count(sum(rate(h[5m])))": [["histogram_count(rate(h[5m]))", undefined]],
    "histogram_quantile(0.99, sum(h)) or histogram_quantile(0.9, sum by (le) (b)) / 1000": [["h", 0.99], ["b", 0.9]],
  };
  for (const [query, expected] of Object.entries(cases)) assert.deepEqual(forms(query), expected, query);
});

test("every beginning of a query has a form", () => {
  const query = "1 - histogram_quantile(0.9, sum by (le) (a{b='c'} or -d)) / on (x) group_left (y) avg(count(e))";
  for (let end = 0; end <= query.length; end++) assert.ok(formsOf(query.slice(0, end)).length > 0);
});

test("the workload that began to fail has all of the rise of a ratio", () => {
  const { before, after, entries } = contributions(
    [means({ job: "a" }, 1, 1), means({ job: "b" }, 0, 20)],
    [means({ job: "a" }, 100, 100), means({ job: "b" }, 100, 100)],
  );
  assert.deepEqual([before, after], [0.005, 0.105]);
  const found = explain(entries);
  assert.deepEqual(path(found), ["b"]);
  assert.deepEqual(Math.round(found.path[0].share * 100), 100);
});

test("more traffic at the old ratio is no cause", () => {
  const { entries } = contributions(
    [means({ job: "a" }, 10, 100), means({ job: "b" }, 10, 50)],
    [means({ job: "a" }, 100, 1000), means({ job: "b" }, 100, 100)],
  );
  assert.deepEqual(path(explain(entries)), ["b"]);
});

test("a change of all series in proportion is everywhere alike", () => {
  const series = [5, 1, 30].map((value, index) => means({ job: `j${index}`, code: `${index}` }, value, 2 * value));
  assert.deepEqual(explain(contributions(series).entries), { ranked: [], path: [] });
});

test("the path names the place, then code and flag, and labels of the same series stand once", () => {
  /** @type {(workload: string, code: string, flags: string, before: number, after: number) => any} */
  const series = (workload, response_code, response_flags, before, after) =>
    means(
      { destination_workload: workload, pod: `${workload}-1`, response_code, response_flags, reporter: workload },
      before,
      after,
    );
  const failures = [series("ratings-v2", "503", "UF", 0, 23), series("details", "500", "-", 1, 3)];
  const others = [series("ratings-v2", "200", "-", 50, 27), series("details", "200", "-", 200, 198)];
  const found = explain(contributions(failures, [...failures, ...others]).entries, ["response_code"]);
  assert.deepEqual(path(found), ["ratings-v2", "503", "UF"]);
  assert.deepEqual(Math.round(found.path[2].share * 100), 92);
  assert.deepEqual(found.ranked.map(({ label, equals }) => [label, ...equals.map((one) => one.label)]), [[
    "response_flags",
  ], [
    "destination_workload",
    "pod",
  ]]);
});

test("pods that were replaced rank last", () => {
  const series = [
    means({ job: "a", pod: "a1" }, 100, 0),
    means({ job: "a", pod: "a2" }, 0, 100),
    means({ job: "b", pod: "b1" }, 20, 40),
  ];
  const { ranked } = explain(contributions(series).entries);
  assert.deepEqual(ranked.map(({ label, isChurn }) => [label, isChurn]), [["job", false], ["pod", true]]);
});

test("a fall has causes too", () => {
  const series = [means({ job: "a" }, 100, 99), means({ job: "b" }, 20, 0)];
  assert.deepEqual(path(explain(contributions(series).entries)), ["b"]);
});

test("what is new altogether is named by its narrowest label", () => {
  assert.deepEqual(path(explain(contributions([means({ job: "j", instance: "b" }, 0, 1)]).entries)), ["b"]);
});

test("a shift from one line to another is found, and noise is not", () => {
  const [a, b] = [{ job: "j", version: "a" }, { job: "j", version: "b" }];
  const moved = movedLines([means(a, 50, 0), means(b, 10, 0), means(a, 0, 10), means(b, 0, 50)]);
  assert.deepEqual(moved, [means({ version: "b" }, 10, 50), means({ version: "a" }, 50, 10)]);
  assert.deepEqual(movedLines([means(a, 50, 45), means(b, 0, 0.1)]), []);
});

test("a factor is kept", () => {
  assert.deepEqual(["sum(a) * 60", "2 * (a / 8)", "1 / a"].map((query) => formsOf(query)[0].factor), [60, 0.25, 1]);
});

test("a value is usual within the middle of the earlier ones", () => {
  const earlier = [NaN, 9, 10, 11, 10, 9, 11, 10, 10, 10, 40];
  assert.deepEqual([10.5, 12, 8].map((value) => isUsual(value, earlier)), [true, false, false]);
  assert.deepEqual(isUsual(1, []), false);
});

test("the largest change of a line begins where it rises", () => {
  assert.deepEqual(largestChange([...Array(40).fill(1), ...Array(8).fill(9)]), { first: 40, last: 47 });
});
