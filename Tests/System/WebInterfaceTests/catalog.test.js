import assert from "node:assert/strict";
import { test } from "node:test";
import "./browser.js";
import {
  forgetCatalog,
  labelValuesFor,
  metricNamesFor,
} from "../../../Sources/Network/WebInterface/page/data/catalog.js";

test("the server is searched for a metric only if the list of names is cut off", async () => {
  for (const length of [9999, 10_000]) {
    /** @type {string[]} */
    const searches = [];
    globalThis.fetch = (/** @type {unknown} */ url) => {
      const selector = new URL(String(url)).searchParams.get("match[]");
      if (selector) searches.push(selector);
      return Promise.resolve(
        Response.json({ data: selector ? ["z.b"] : Array.from({ length }, (_, index) => `a${index}`) }),
      );
    };
    forgetCatalog();
    const names = await metricNamesFor("z.b", new AbortController().signal);
    const isCut = length === 10_000;
    assert.equal(names.includes("z.b"), isCut);
    assert.deepEqual(searches, isCut ? [String.raw`{__name__=~"(?i).*z\\.b.*"}`] : []);
  }
});

test("a label value is found beyond the first 200", async () => {
  globalThis.fetch = (/** @type {unknown} */ url) => {
    const isSearch = new URL(String(url)).searchParams.get("match[]") === 'up{job="a", pod=~"(?i).*web.*"}';
    return Promise.resolve(
      Response.json({ data: isSearch ? ["web-1"] : Array.from({ length: 200 }, (_, index) => `a${index}`) }),
    );
  };
  const values = await labelValuesFor("web", "pod", 'up{job="a"}', { start: 0, end: 1 }, new AbortController().signal);
  assert.deepEqual(values, ["web-1"]);
});
