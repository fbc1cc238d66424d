import { fill, h } from "./elements.js";
import { menu } from "./menu.js";
import { go } from "./router.js";
import { canTypeTenant, chooseTenant, currentTenant, hasTenants, knownTenants } from "./tenant.js";

/** Chooses whose data the pages show. */
export function tenantMenu() {
  const label = h("span.grey", {}, "Tenant ");
  const element = h("span.tenant", { hidden: !hasTenants() });
  let page = "explore";

  /** @param {string} name */
  function choose(name) {
    own.close();
    if (!name || name === currentTenant()) return;
    chooseTenant(name);
    go(page);
  }

  const own = menu("none", () => {
    const field = h("input", { placeholder: "Another tenant", "aria-label": "Another tenant", spellcheck: false });
    return [
      h(
        "div.choices",
        {},
        knownTenants().map((name) =>
          h(
            "button",
            { type: "button", "aria-pressed": String(name === currentTenant()), click: () => choose(name) },
            name,
          )
        ),
      ),
      canTypeTenant() && h(
        "form",
        {
          submit: (/** @type {Event} */ event) => {
            event.preventDefault();
            choose(field.value.trim());
          },
        },
        field,
      ),
    ];
  });
  fill(element, label, own.element);
  return {
    element,
    /** @param {string} shown */
    update(shown) {
      page = shown;
      own.label = currentTenant() || "none";
    },
  };
}
