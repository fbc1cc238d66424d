/// <reference lib="deno.unstable" />
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

const folder = new URL("../../../Sources/Network/WebInterface/page/", import.meta.url);

/** @type {Deno.lint.Plugin} */
const plugin = {
  name: "bundle",
  rules: {
    lines: {
      create: (context) => ({
        TemplateElement(node) {
          if (node.raw.includes("\n")) context.report({ node, message: node.raw });
        },
      }),
    },
  },
};

/** @param {string} code */
const longTexts = (code) => Deno.lint.runPlugin(plugin, "module.js", code).map(({ message }) => message);

// The server drops the indentation of all lines, and those that look like comments.
test("no text of a template literal spans lines", () => {
  assert.deepEqual(longTexts("`a\n b`; `${\n1\n}`;"), ["a\n b"]);
  for (const path of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
    if (path.endsWith(".js")) assert.deepEqual(longTexts(readFileSync(new URL(path, folder), "utf8")), [], path);
  }
});
