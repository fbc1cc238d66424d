import assert from "node:assert/strict";
import { test } from "node:test";
import { csv } from "../../../Sources/Network/WebInterface/page/text/csv.js";
import { measure, number, rough } from "../../../Sources/Network/WebInterface/page/text/numbers.js";
import {
  ago,
  clockText,
  durationText,
  isoText,
  parseDuration,
  parseTime,
} from "../../../Sources/Network/WebInterface/page/text/times.js";
import { visible } from "../../../Sources/Network/WebInterface/page/text/visible.js";

test("numbers have a unit and few digits", () => {
  const texts = [
    [1280.7],
    [0.04321],
    [1.5, "seconds"],
    [0.0021, "seconds"],
    [250, "milliseconds"],
    [5 * 2 ** 20, "bytes"],
    [
      0.256,
      "ratio",
    ],
    [0, "bytes"],
    [Infinity],
  ].map(([value, unit]) => number(Number(value), /** @type {any} */ (unit)));
  assert.deepEqual(texts, ["1,281", "0.04321", "1.5 s", "2.1 ms", "250 ms", "5 MiB", "25.6 %", "0", "+Inf"]);
  assert.equal(rough(1_234_567), "1.23 M");
});

test("durations are those of PromQL", () => {
  assert.equal(parseDuration("1h30m"), 5400);
  assert.equal(parseDuration("1.5h"), undefined);
  assert.equal(durationText(5400), "1h30m");
  assert.equal(ago(7200), "2 h ago");
});

test("times are read and shown in the chosen zone, also when clocks change", () => {
  for (
    const [text, utc] of [["2026-07-01 14:05:00", "12:05"], ["2026-12-01 14:05:00", "13:05"], [
      "2026-10-25 04:00:00",
      "03:00",
    ]]
  ) {
    const time = parseTime(text, "Europe/Berlin") ?? 0;
    assert.equal(new Date(time * 1000).toISOString().slice(11, 16), utc);
    assert.equal(isoText(time, "Europe/Berlin"), text);
  }
  assert.equal(parseTime("yesterday", "UTC"), undefined);
});

test("a table of text is not taken for formulas", () => {
  assert.equal(csv([["=1+1", "-5", 'a"b', "x,y", 3]]), '\'=1+1,-5,"a""b","x,y",3\r\n');
});

test("characters that nobody sees are shown as their code", () => {
  assert.equal(visible("a\u202eb\u0000c"), "a\\u202eb\\u0000c");
  assert.equal(visible("Grüße <b>"), "Grüße <b>");
});

test("rough amounts are right on both sides of each prefix", () => {
  const texts = [9999, 1e4, 204_002, 999_499, 999_999, 1e6, 999e6, 1e9, 999e9, 1e12, 999e12, 1e15, 999e15, 1e18, -2e4];
  assert.equal(
    texts.map(rough).join("; "),
    "9,999; 10 k; 204 k; 999 k; 1 M; 1 M; 999 M; 1 G; 999 G; 1 T; 999 T; 1 P; 999 P; 1 E; -20 k",
  );
  assert.deepEqual([number(1e19), number(1e30), number(2 ** 50, "bytes")], ["10 E", "1.00e+30", "1 PiB"]);
});

test("rates are per second, and times since 1970 are dates", () => {
  assert.equal(measure(283_136, { unit: "bytes", isRate: true }), "276.5 KiB/s");
  assert.equal(number(1_798_249_200, "time"), "2026-12-26 01:40:00 UTC");
  assert.equal(number(0.25, "time"), "250 ms");
  assert.equal(clockText(1_798_249_440, 1_798_250_000, "UTC"), "01:44");
  assert.equal(clockText(1_798_249_440, 1_798_350_000, "UTC"), "2026-12-26 01:44");
});

test("a cell stays one cell, whatever splits cells", () => {
  assert.equal(
    csv([["1\n", "a;=1+1", "a\tb", " =1", "0x10", "-1.5e-7"]]),
    '"1\n","a;=1+1","a\tb",\' =1,0x10,-1.5e-7\r\n',
  );
});
