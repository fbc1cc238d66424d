import { ask, ServerError } from "../data/client.js";
import { note, onConnection } from "../data/connection.js";
import { fill, h } from "./elements.js";
import { facts } from "./facts.js";
import { zone } from "./settings.js";
import { isoText } from "../text/times.js";

/** Seconds between reconnection attempts; the last value repeats. */
const pauses = [2, 2, 5];

/**
 * The banners above every page.
 * @param {() => void} onReady Called once the server is ready, if it was not when the page was opened.
 */
export function notices(onReady) {
  const away = h("p.notice", { hidden: true });
  const version = h("p.notice", { hidden: true });
  let isWaiting = false;

  /** A server that starts accepts requests before it can answer queries, so pages repeat theirs only once it is ready. */
  async function waitUntilReady() {
    isWaiting = true;
    for (let tries = 0; isWaiting; tries++) {
      await new Promise((resolve) => setTimeout(resolve, pauses[Math.min(tries, pauses.length - 1)] * 1000));
      try {
        await ask("ready", {}, { isText: true });
        isWaiting = false;
      } catch (error) {
        if (!(error instanceof ServerError)) continue;
        // A proxy may refuse the path, although it passes queries on.
        isWaiting = error.status >= 500;
        showNotReady(error);
      }
    }
    note(true);
    away.hidden = true;
    dispatchEvent(new Event("reachable"));
    lookForVersion();
  }

  /** @param {ServerError} error */
  function showNotReady(error) {
    away.hidden = false;
    fill(away, `The server is not ready (${error.message}). Trying again by itself.`);
  }

  // Pages load without waiting for this check, because the page Cluster explains why a server is not ready.
  ask("ready", {}, { isText: true, isOptional: true }).catch((error) => {
    if (error.status !== 503) return;
    showNotReady(error);
    addEventListener("reachable", onReady, { once: true });
    if (!isWaiting) waitUntilReady();
  });

  onConnection((since) => {
    if (since === undefined) return;
    away.hidden = false;
    fill(away, `The server is not reachable since ${isoText(since / 1000, zone()).slice(11)}. Trying again by itself.`);
    if (!isWaiting) waitUntilReady();
  });

  async function lookForVersion() {
    const response = await fetch(location.pathname, { headers: { Accept: "text/html" } }).catch(() => undefined);
    const text = response?.ok ? await response.text() : "";
    // The script's URL changes whenever any of our files does.
    const script = text.match(/"(files\/[^"]*main\.js)"/)?.[1];
    if (!script || document.querySelector(`script[src="${script}"]`)) return;
    version.hidden = false;
    fill(
      version,
      "There is a new version of this page. ",
      h("button.plain", { type: "button", click: () => location.reload() }, "Reload"),
    );
  }
  // Somebody who comes back to the tab is about to use it.
  addEventListener("focus", lookForVersion);

  return h(
    "div",
    { role: "status" },
    facts.notice && h("p.notice.calm", {}, facts.notice),
    away,
    version,
    ignoredTenants(),
  );
}

/** Says that tenants are not separated, if requests expect it. */
function ignoredTenants() {
  const names = facts.ignoredTenants ?? [];
  if (names.length === 0) return null;
  const shown = names.slice(0, 5).join(", ") + (names.length > 5 ? ` and ${names.length - 5} more` : "");
  return h(
    "p.notice",
    {},
    `Requests name tenants (${shown}), but all data are stored together and cannot be separated later. `,
    "To separate new data, set ",
    h("code", {}, "auth.mode: header"),
    ".",
  );
}
