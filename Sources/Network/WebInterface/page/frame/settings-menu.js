import { forgetQueries } from "../explore/history.js";
import { h } from "./elements.js";
import { facts } from "./facts.js";
import { menu } from "./menu.js";
import { browserZone, change, current } from "./settings.js";
import { toggle } from "./toggle.js";
import { setToken, token } from "./token.js";

/** The menu of user preferences. */
export function settingsMenu() {
  return menu("Settings", () => {
    const { zone, theme, raw } = current();
    const zones = [
      ["", `Browser (${browserZone})`],
      ["UTC", "UTC"],
      ...Intl.supportedValuesOf("timeZone").map((name) => [name, name]),
    ];
    const zoneField = select("Time zone", zones, zone, (zone) => change({ zone }));
    const themeField = select(
      "Colours",
      [["system", "As the system"], ["light", "Light"], ["dark", "Dark"]],
      theme,
      (theme) => change({ theme: /** @type {"system" | "light" | "dark"} */ (theme) }),
    );
    return [
      zoneField,
      themeField,
      toggle("Numbers with all digits", raw, (raw) => change({ raw })),
      h("button.plain", { type: "button", click: forgetQueries }, "Forget my queries"),
      token() !== "" && h("button.plain", { type: "button", click: signOut }, "Sign out"),
      h("p.grey", {}, `Engram ${facts.version}`),
    ];
  }).element;
}

function signOut() {
  setToken("");
  location.reload();
}

/**
 * @param {string} label
 * @param {string[][]} options Values and their names.
 * @param {string} value
 * @param {(value: string) => void} choose
 */
function select(label, options, value, choose) {
  const field = h(
    "select",
    { change: () => choose(field.value) },
    options.map(([value, name]) => h("option", { value }, name)),
  );
  field.value = value;
  return h("label.choice", {}, label, field);
}
