import { createEditor } from "../editor/editor.js";
import { fill, h } from "../frame/elements.js";
import { go } from "../frame/router.js";
import { parseDuration } from "../text/times.js";
import { replay } from "./replay.js";

/** A rule that somebody types in, and when it would have fired. */
export function ruleTrial() {
  /** The address that the fields were filled from. */
  let known = "";
  const past = replay(cancel);
  const editor = createEditor({
    run,
    cancel,
    input: () => {},
    older: () => undefined,
    range: () => ({ start: Date.now() / 1000 - 3600, end: Date.now() / 1000 }),
  });
  const [pending, keep] = [h("input", { placeholder: "0s" }), h("input", { placeholder: "0s" })];
  const error = h("p.red", { id: "query-error", role: "alert" });
  const form = h(
    "form.tools.fields",
    {
      submit: (/** @type {Event} */ event) => {
        event.preventDefault();
        run();
      },
    },
    h("label", {}, h("code", {}, "for"), pending),
    h("label", {}, h("code", {}, "keep_firing_for"), keep),
    h("button.primary", {}, "Replay 30 days"),
  );
  const element = h(
    "div.rule",
    {},
    h("h1.sentence", { tabIndex: -1 }, "Try a rule"),
    h("p.grey", {}, "When would this expression have fired last month? Nothing is saved, and nothing is sent."),
    [editor.element, form, error, past.element],
  );
  const typed = () => ({ view: "try", q: editor.value, for: pending.value.trim(), keep: keep.value.trim() });

  function run() {
    past.stop();
    go("alerts", { ...typed(), replay: "1" });
  }

  function cancel() {
    go("alerts", typed(), { isSameStep: true });
  }

  return {
    element,
    /** @param {URLSearchParams} parameters */
    show(parameters) {
      const [query, ...times] = ["q", "for", "keep"].map((name) => parameters.get(name) ?? "");
      if (known !== String(parameters)) [editor.value, pending.value, keep.value] = [query, ...times];
      known = String(parameters);
      const [pendingSeconds, keepSeconds] = times.map((text) => /^0?$/.test(text) ? 0 : parseDuration(text));
      const isValid = pendingSeconds !== undefined && keepSeconds !== undefined;
      const problem = !isValid
        ? "A duration is like 5m or 1h30m."
        : query.trim()
        ? ""
        : "Type an expression, such as up == 0.";
      const isAsked = parameters.has("replay");
      if (error.textContent !== (isAsked ? problem : "")) fill(error, isAsked && problem);
      if (isAsked && isValid && !problem) past.show({ query, pendingSeconds, keepSeconds });
      else past.stop();
    },
    stop: past.stop,
  };
}
