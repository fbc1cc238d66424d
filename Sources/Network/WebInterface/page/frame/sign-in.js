import { h } from "./elements.js";
import { facts } from "./facts.js";
import { go, place } from "./router.js";
import { chooseTenant } from "./tenant.js";
import { setToken, token } from "./token.js";

const creation = "engram tokens create --tenant NAME --scope read";

/** @type {Promise<boolean> | undefined} */
let open;

/**
 * Prompts for the missing access token or tenant name.
 * @param {string} reason The server's error message.
 * @returns {Promise<boolean>} Whether there is something new to try.
 */
export function signIn(reason) {
  open ??= show(reason, facts.authentication === "token").finally(() => open = undefined);
  return open;
}

/** Prompts for a tenant when the token is valid for all tenants. */
export const askForTenant = () => show("The access token is for all tenants.", false);

/**
 * @param {string} reason
 * @param {boolean} needsToken
 * @returns {Promise<boolean>}
 */
function show(reason, needsToken) {
  const input = h("input", {
    type: needsToken ? "password" : "text",
    id: "credential",
    autocomplete: "off",
    spellcheck: false,
    required: true,
  });
  const isFirstVisit = needsToken ? !token() : reason === "no org id";
  const hint = needsToken
    ? "It stays in this tab, until you sign out."
    : "This server keeps the data of tenants apart.";
  const note = h("p.grey", {}, isFirstVisit ? hint : reason);
  const dialog = h(
    "dialog.sign-in",
    { "aria-labelledby": "sign-in-title" },
    h(
      "form",
      { method: "dialog" },
      h("h2", { id: "sign-in-title" }, needsToken ? "Sign in" : "Choose a tenant"),
      h("label", { htmlFor: "credential" }, needsToken ? "Access token" : "Tenant"),
      input,
      note,
      needsToken && h("p.grey", {}, "An operator makes one with ", h("code", {}, creation), "."),
      h("button.primary", { value: "submitted" }, needsToken ? "Sign in" : "Show its data"),
    ),
  );
  document.body.append(dialog);
  dialog.showModal();
  return new Promise((resolve) => {
    dialog.addEventListener("close", () => {
      // Escape closes it too.
      const value = dialog.returnValue ? input.value.trim() : "";
      dialog.remove();
      if (value && needsToken) {
        setToken(value);
      } else if (value) {
        chooseTenant(value);
        go(place().page, place().parameters, { isSameStep: true });
      }
      resolve(value !== "");
    });
  });
}
