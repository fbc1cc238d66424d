import assert from "node:assert/strict";
import { test } from "node:test";
import { queries, strokes } from "./browser.js";
import { createChart } from "../../../Sources/Network/WebInterface/page/chart/chart.js";
import { sparkline } from "../../../Sources/Network/WebInterface/page/metrics/sparkline.js";

/** @type {(pods: string[]) => any} */
const frameOf = (pods) => ({
  start: 0,
  step: 60,
  count: 2,
  labels: pods.map((pod) => ({ pod })),
  values: new Float64Array(2 * pods.length).fill(1),
  summaries: pods.map(() => ({ lowest: 1, highest: 1 })),
});

test("an earlier line has the colour of its current series, and is grey without one", () => {
  createChart({}).draw({
    frame: frameOf(["a", "b"]),
    before: frameOf(["b", "gone"]),
    unit: "",
    isRate: false,
    isLog: false,
    name: String,
    colour: (series) => series,
  });
  assert.deepEqual(strokes.filter(({ layer }) => layer === "lines").map(({ colour }) => colour), [
    "var(--line-2)",
    "var(--grey)",
    "var(--line-1)",
    "var(--line-2)",
  ]);
});

test("a small graph is cached for a minute", async () => {
  const original = globalThis.setTimeout;
  /** @type {Set<{run: () => unknown, at: number}>} */
  const timers = new Set();
  let now = 0;
  /** @type {(run: () => unknown, delay: number) => unknown} */
  const schedule = (run, delay) => timers.add({ run, at: now + delay });
  /** @param {number} milliseconds */
  async function pass(milliseconds) {
    now += milliseconds;
    for (const timer of timers) if (timer.at <= now && timers.delete(timer)) await timer.run();
  }
  Object.assign(globalThis, { setTimeout: schedule });
  try {
    for (const [pause, sent] of [[0, 1], [59_000, 1], [1000, 2]]) {
      await pass(pause);
      sparkline("up");
      await pass(100);
      assert.equal(queries.length, sent);
    }
  } finally {
    globalThis.setTimeout = original;
  }
});
