import assert from "node:assert/strict";
import { test } from "node:test";
import { frameOf } from "../../../Sources/Network/WebInterface/page/objectives/history.js";
import { workloadPath, yamlOf } from "../../../Sources/Network/WebInterface/page/objectives/yaml.js";

test("uneven ends of a history do not move the points between them, and an unknown budget is a gap", () => {
  const { start, step, values } = frameOf([[230, null], [600, 1], [900, 0.5], [1200, 0], [1400, -1]]);
  assert.deepEqual([start, step, [...values]], [300, 300, [NaN, 1, 0.5, 0, -1]]);
});

test("text cannot become structure in YAML", () => {
  assert.equal(
    yamlOf({ name: "null", kind: false, workload: "a\nb: c", target: "99.9" }),
    'objectives:\n  - name: "null"\n    workload: "a\\nb: c"\n    target: 99.9\n',
  );
});

test("the path of a workload keeps its parts apart", () => {
  const paths = [["", "", "a"], ["", "n", "a"], ["c", "", "a"], ["", "n", "a/b"]]
    .map(([cluster, namespace, name]) => workloadPath({ type: "workload", cluster, namespace, name }));
  assert.deepEqual(paths, ["a", "n/a", "c//a", "/n/a/b"]);
});
