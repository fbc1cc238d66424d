import { latest } from "../alerts/latest.js";
import { api, ask } from "../data/client.js";
import { copyButton } from "../frame/copy.js";
import { fill, h } from "../frame/elements.js";
import { go } from "../frame/router.js";
import { browserZone } from "../frame/settings.js";
import { problems } from "./budget.js";
import { periodTable } from "./periods.js";
import { workloadPath, yamlOf } from "./yaml.js";

const namespace = "objectives";
const path = `prometheus/config/v1/rules/${namespace}`;
/** Milliseconds without typing before a preview is requested. */
const typingPause = 300;

/**
 * Previews and saves an objective of a workload.
 * @param {import("../services/report.js").Party} party
 * @param {string} kind The kind of its metrics.
 * @param {boolean} isCaller Whether it only sends requests, as a gateway does.
 */
export function objectiveForm(party, kind, isCaller) {
  const indicator = select([["availability", "Availability"], ["latency", "Latency"]]);
  const period = select([...[30, 28, 7, 90].map((days) => [`${days}d`, `Last ${days} days`]), [
    "month",
    "Calendar month",
  ]]);
  const [latency, target] = ["250ms", "99.9"].map((value) => h("input", { value, size: 7, required: true }));
  const name = h("input", { size: 32 });
  const fields = Object.entries({
    Indicator: indicator,
    "At most": latency,
    "Target in %": target,
    Period: period,
    Name: name,
  })
    .map(([title, field]) => h("label", {}, h("span.grey", {}, title), field));
  const [preview, code, outcome] = [h("div"), h("pre"), h("div", { role: "alert" })];
  const button = h("button.primary", { type: "button", click: () => save(false) }, "Save");
  const element = h(
    "form.objective-form",
    { "aria-label": "Objective", input: update },
    h("div.tools", {}, fields),
    h("h2", {}, "How the last periods would have gone"),
    preview,
    h("div.code", {}, code, copyButton("Copy", yaml)),
    h(
      "div.tools",
      {},
      button,
      h("span.grey", {}, "Saving also adds alerts that fire if the budget is used up too fast."),
    ),
    outcome,
  );
  const work = latest();
  const chosenName = () => name.value.trim() || name.placeholder;

  function yaml() {
    return yamlOf({
      name: chosenName(),
      [isCaller ? "caller" : "workload"]: workloadPath(party),
      kind: kind !== "istio" && kind,
      latency: indicator.value === "latency" && latency.value,
      target: target.value,
      period: period.value,
      time_zone: period.value === "month" && browserZone,
    });
  }

  function update() {
    name.placeholder = [party.namespace, party.name, indicator.value].filter(Boolean).join("-");
    latency.parentElement?.toggleAttribute("hidden", indicator.value !== "latency");
    code.textContent = yaml();
    fill(outcome);
    work.run(yaml(), 0, async (signal) => {
      preview.setAttribute("aria-busy", "true");
      await new Promise((resolve) => setTimeout(resolve, typingPause));
      const { data: [budget], warnings = [] } = await ask(api + "objectives", { preview: yaml() }, { signal });
      const all = [budget.warnings ?? [], budget.earlier_warnings ?? [], warnings].flat();
      const table = budget.periods ? periodTable([budget, ...budget.periods]) : [];
      showPreview([...table, ...problems({ error: budget.error, warnings: all })]);
    }, (error) => showPreview(problems({ error })));
  }

  /** @param {import("../frame/elements.js").Child[]} children */
  function showPreview(children) {
    fill(preview, children);
    preview.removeAttribute("aria-busy");
  }

  /** @param {boolean} mayReplace */
  async function save(mayReplace) {
    const [name, text] = [chosenName(), yaml()];
    button.disabled = true;
    fill(outcome);
    try {
      const existing = mayReplace ? undefined : await stored(name);
      // The form may have changed meanwhile, and the question would then be about another name.
      if (existing) return name === chosenName() && askToReplace(existing);
      await ask(path, {}, { method: "POST", yaml: text });
      if (element.isConnected) go("objectives", { namespace, name });
    } catch (error) {
      fill(outcome, h("p.red", {}, `Saving failed: ${/** @type {Error} */ (error).message}`));
    } finally {
      button.disabled = false;
    }
  }

  /** @param {string} existing */
  function askToReplace(existing) {
    fill(
      outcome,
      h("p.amber", {}, "This name is taken by the definition below. Choose another name, or replace it."),
      h("div.code", {}, h("pre", { textContent: existing })),
      h("p", {}, h("button", { type: "button", click: () => save(true) }, "Replace it")),
    );
  }

  fill(preview, h("p.grey", {}, "Loading…"));
  update();
  return { element, stop: work.stop };
}

/** @param {string[][]} options Pairs of a value and its title. */
const select = (options) => h("select", {}, options.map(([value, title]) => h("option", { value }, title)));

/**
 * The YAML of the objective or group that has a name; undefined if the name is free.
 * @param {string} name
 * @returns {Promise<string | undefined>}
 */
function stored(name) {
  return ask(`${path}/${encodeURIComponent(name)}`, {}, { isText: true }).catch((error) => {
    if (error.status !== 404) throw error;
  });
}
