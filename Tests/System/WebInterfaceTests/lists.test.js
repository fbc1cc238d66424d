import assert from "node:assert/strict";
import { test } from "node:test";
import { periodOf, rangeOf } from "../../../Sources/Network/WebInterface/page/cardinality/period.js";
import { families } from "../../../Sources/Network/WebInterface/page/metrics/families.js";
import {
  readableMessage,
  refusalGroups,
  shortened,
} from "../../../Sources/Network/WebInterface/page/tenants/refusal-groups.js";

test("a summary is one metric, and what only looks like one is not", () => {
  const names = ["a", "a_count", "a_sum", "b_count", "b_sum", "c", "c_count", "c_sum", "d_count", "d_sum"];
  const found = families(names, { b: [{ type: "summary", help: "" }], c: [{ type: "gauge", help: "" }] });
  assert.deepEqual(found.map(({ name }) => name), ["a", "b", "c", "c_count", "c_sum", "d_count", "d_sum"]);
  assert.equal(found[0].query, "max by (quantile) (a)");
  assert.equal(found[1].query, "sum(rate(b_sum[5m])) / sum(rate(b_count[5m]))");
});

test("a counter has the help of its stem only if that is a counter", () => {
  const metadata = { a: [{ type: "counter", help: "A" }], b: [{ type: "gauge", help: "B" }] };
  assert.deepEqual(families(["a_total", "b_total"], metadata).map(({ help }) => help), ["A", ""]);
});

test("a day goes from its midnight to just before the next", () => {
  const day = periodOf("1970-01-02");
  assert.deepEqual(day && rangeOf(day), { start: 86400, end: 172799.999 });
  assert.deepEqual(["2026-13-01", "2h", ""].map(periodOf), [undefined, undefined, undefined]);
});

test("many metrics of one reason do not hide another reason", () => {
  const refusal = { message: "", count: 1, lastTime: 0 };
  const many = [..."abcdef"].map((name) => ({ ...refusal, reason: "old", series: `{__name__="${name}"}` }));
  const groups = refusalGroups([...many, { ...refusal, reason: "rate" }]);
  assert.deepEqual(groups.map(({ title }) => title), ["a", "b", "c", "3 more metrics", ""]);
  assert.deepEqual(groups.map(({ members }) => members.length), [1, 1, 1, 3, 1]);
});

test("a refusal has times for people, and short values", () => {
  const said = (/** @type {string} */ message) =>
    readableMessage({ reason: "", message, count: 1, lastTime: 1.8e9 }, "UTC");
  assert.equal(said("timestamp 1800007199000 is"), "timestamp 2027-01-15 09:59:59 (2 h ahead) is");
  assert.equal(said("timestamp 1799999700000 is"), "timestamp 2027-01-15 07:55:00 (5 min old) is");
  assert.equal(said("timestamp 1800000000000000 is"), "timestamp 1800000000000000 is");
  assert.equal(shortened(`{a="<${"x".repeat(500)}>", b="c"}`), `{a="<${"x".repeat(39)}…${"x".repeat(19)}>", b="c"}`);
  const sentence = `timestamp ${"is late ".repeat(20)}`;
  assert.equal(shortened(sentence), sentence);
});
