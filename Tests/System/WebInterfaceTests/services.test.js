import assert from "node:assert/strict";
import { test } from "node:test";
import { overviewGraph, selectionGraph } from "../../../Sources/Network/WebInterface/page/services/map/graph.js";
import { arrange, extend } from "../../../Sources/Network/WebInterface/page/services/map/layout.js";
import { meshOf } from "../../../Sources/Network/WebInterface/page/services/map/mesh.js";
import { shareText } from "../../../Sources/Network/WebInterface/page/services/words.js";
import { searchAddress } from "../../../Sources/Network/WebInterface/page/services/workload/trace-search.js";

/** @param {string} text Such as `ab bc` for a calling b and b calling c. */
const linksOf = (text) => text.split(" ").map(([from, to]) => ({ from, to }));

/** @param {[string, string, number?][]} calls Caller and callee as `namespace/name`, and the share that fails. */
function mesh(calls) {
  const names = [...new Set(calls.flatMap(([from, to]) => [from, to]))];
  const traffic = (failed = 0) => ({
    requests: 1,
    bytes: 0,
    connections: 0,
    failed,
    health: failed > 0 ? "failing" : "",
  });
  const rows = names.map((full) => {
    const [namespace, name] = full.split("/");
    const party = { type: "workload", name, namespace, cluster: "" };
    return { party, is_waypoint: name === "way", ...traffic(calls.find(([, to]) => to === full)?.[2]) };
  });
  const edges = calls.map(([from, to, failed]) => ({
    from: names.indexOf(from),
    to: names.indexOf(to),
    ...traffic(failed),
  }));
  return meshOf(/** @type {any} */ ({ start: 0, end: 1, rows, edges }));
}

test("a column is the longest path from an entry, and cycles do not count", () => {
  const places = arrange([..."dcbaxy"], linksOf("ab bc ac cd db dd xy yx"));
  assert.deepEqual([..."abcdxy"].map((name) => places.get(name)?.column), [0, 1, 2, 3, 0, 1]);
});

test("rows follow their neighbours, so that lines do not cross", () => {
  const places = arrange([..."abyz"], linksOf("az by"));
  assert.deepEqual([..."azby"].map((name) => places.get(name)?.row), [0, 0, 1, 1]);
});

test("in random maps no two nodes share a place, the order of the input does not matter, and old nodes stay", () => {
  let seed = 7;
  const below = (/** @type {number} */ limit) => (seed = seed * 48_271 % 2_147_483_647) % limit;
  for (let round = 0; round < 200; round++) {
    const nodes = Array.from({ length: 2 + below(50) }, (_, index) => `n${index}`);
    const links = Array.from(
      { length: below(120) },
      () => ({ from: nodes[below(nodes.length)], to: nodes[below(nodes.length)] }),
    );
    assert.deepEqual(arrange(nodes.toReversed(), links.toReversed()), arrange(nodes, links));
    const old = nodes.filter(() => below(3) > 0);
    const before = arrange(old, links.filter(({ from, to }) => old.includes(from) && old.includes(to)));
    const after = extend(before, nodes, links);
    assert.equal(new Set([...after.values()].map(({ column, row }) => `${column} ${row}`)).size, nodes.length);
    assert.ok([...after.values()].every(({ column, row }) => column >= 0 && column < 6 && row >= 0));
    for (const [name, place] of before) assert.deepEqual(after.get(name), place);
  }
});

test("a large namespace shows its worst workloads and counts the rest", () => {
  const large = mesh(
    Array.from({ length: 100 }, (_, index) => ["edge/gate", `shop/w${index}`, index === 99 ? 0.5 : 0]),
  );
  const folded = overviewGraph(large, { find: "" });
  assert.deepEqual(folded.boxes.map(({ name, note }) => `${name}: ${note}`), [
    "edge: 1 workload",
    "shop: 1 of 100 failing",
  ]);
  assert.deepEqual(folded.edges.map(({ traffic }) => [traffic.requests, traffic.failed]), [[100, 0.5]]);
  const names = overviewGraph(large, { find: "", open: "shop" }).boxes.map(({ name }) => name);
  assert.deepEqual([names.length, names.includes("w99"), names[40], names[41]], [42, true, "60 more", "edge"]);
  const around = selectionGraph([...large.nodes.values()][0]).boxes.map(({ name }) => name);
  assert.deepEqual([around.length, around.includes("w99"), around.at(-1)], [17, true, "85 more"]);
});

test("a share is only 100 % or 0 % if it is that", () => {
  assert.deepEqual([1, 0.999999, 0.9995, 0.702, 1e-6, 0, NaN].map(shareText), [
    "100 %",
    "> 99.99 %",
    "99.95 %",
    "70.2 %",
    "< 0.01 %",
    "0 %",
    "–",
  ]);
});

test("a search follows its template, or else a link of Jaeger's form", () => {
  const search = { service: "cart.a&b", start: 1, end: 3, duration: 0.0002 };
  assert.equal(
    searchAddress({ traceLink: "https://j.example/x/trace/{trace_id}" }, { ...search, only: "slow" }),
    "https://j.example/x/search?service=cart.a%26b&start=1000000&end=3000000&lookback=custom&limit=20&minDuration=1ms",
  );
  for (const traceLink of ["", "javascript:a/trace/{trace_id}", "https://t.example/?id={trace_id}"]) {
    assert.equal(searchAddress({ traceLink }, search), undefined);
  }
  const facts = { traceLink: "", traceSearch: "https://z.example/?s={service}&back={length}{failed:&error}" };
  assert.equal(searchAddress(facts, { ...search, only: "failed" }), "https://z.example/?s=cart.a%26b&back=2000&error");
  assert.equal(searchAddress(facts, { ...search, only: "slow" }), undefined);
});

test("only a search shows a waypoint", () => {
  const through = mesh([["a/web", "a/cart"], ["a/web", "a/way"], ["a/way", "a/cart"]]);
  const names = (find = "") => overviewGraph(through, { find }).boxes.map(({ name }) => name).join(" ");
  assert.deepEqual([names(), names("way")], ["web cart", "way"]);
});
