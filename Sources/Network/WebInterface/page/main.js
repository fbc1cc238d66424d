import { problemList } from "./cluster/problems.js";
import { forgetCatalog } from "./data/catalog.js";
import { api, ask, data, ServerError } from "./data/client.js";
import { fill, h } from "./frame/elements.js";
import { facts } from "./frame/facts.js";
import { startHeader } from "./frame/header.js";
import { listenForKeys } from "./frame/keys.js";
import { notices } from "./frame/notices.js";
import { go, place } from "./frame/router.js";
import { applyTheme, onChange } from "./frame/settings.js";
import { askForTenant, signIn } from "./frame/sign-in.js";
import { chooseTenant, currentTenant, hasTenants, knownTenants, setOwnTenants } from "./frame/tenant.js";
import { setToken, token } from "./frame/token.js";
import { stateOf } from "./services/state.js";

/**
 * A page of the interface; it is made when it is first shown.
 * @typedef {object} Page
 * @property {string} title
 * @property {HTMLElement} element
 * @property {(parameters: URLSearchParams) => void} show Called for each change of the address.
 * @property {() => void} leave
 */

/** @type {Record<string, () => Promise<Page>>} */
const pages = {
  services: async () => (await import("./services/page.js")).servicesPage(),
  explore: async () => (await import("./explore/page.js")).explorePage(),
  metrics: async () => (await import("./metrics/page.js")).metricsPage(),
  cardinality: async () => (await import("./cardinality/page.js")).cardinalityPage(),
  alerts: async () => (await import("./alerts/page.js")).alertsPage(),
  objectives: async () => (await import("./objectives/page.js")).objectivesPage(),
  tenants: async () => (await import("./tenants/page.js")).tenantsPage(),
  cluster: async () => (await import("./cluster/page.js")).clusterPage(),
  queries: async () => (await import("./queries/page.js")).queriesPage(),
};

/** @type {Map<string, Promise<Page>>} */
const made = new Map();
/** @type {Page | undefined} */
let shown;
let shownTenant = "";

const main = /** @type {HTMLElement} */ (document.querySelector("main"));
const servicesLink = /** @type {HTMLElement} */ (document.querySelector('nav a[href="services"]'));
const problems = problemList();
/**
 * Whether the tenant has metrics for Services; the answer is undefined if the server does not tell.
 * @type {Promise<boolean | undefined> | undefined}
 */
let services;
/** @type {ReturnType<typeof startHeader>} */
let header;

async function show() {
  const { page: name, parameters } = place();
  const tenant = parameters.get("tenant");
  if (hasTenants() && tenant) chooseTenant(tenant);
  if (currentTenant() !== shownTenant) reset();
  header.update();
  // Without a tenant, nobody can tell which page comes first.
  if (name === "start" && hasTenants() && !currentTenant()) {
    await ask(api + "labels", { limit: 1 }).catch(() => {});
    if (currentTenant()) return;
  }
  const hasServices = showServicesLink();
  if (name === "start") {
    const first = await hasServices ? "services" : "explore";
    if (place().page === name) go(first, parameters, { isSameStep: true });
    return;
  }
  const making = made.get(name) ?? (pages[name] ?? pages.explore)();
  made.set(name, making);
  const page = await making;
  // The page or the tenant may have changed meanwhile.
  if (made.get(name) !== making || place().page !== name) return;
  if (page !== shown) {
    shown?.leave();
    shown = page;
    problems.stop();
    main.replaceChildren(page.element);
    scrollTo(0, 0);
  }
  showProblems(name, parameters);
  document.title = `${page.title} · Engram`;
  page.show(place().parameters);
}

/** Offers Services if the tenant has metrics for it, and after an error, which that page then shows. */
async function showServicesLink() {
  const end = Date.now() / 1000;
  const own = services ??= data("services/kinds", { start: end - 86_400, end }, { isOptional: true })
    .then((found) => found.length > 0, (error) => error.status === 401 ? false : undefined);
  const hasServices = await own;
  // Check again later, as the first metrics may still arrive.
  if (!hasServices) setTimeout(() => services === own && (services = undefined), 30_000);
  servicesLink.hidden = hasServices === false && place().page !== "services";
  return hasServices;
}

/**
 * Shows the problem list above the landing pages.
 * @param {string} name
 * @param {URLSearchParams} parameters
 */
function showProblems(name, parameters) {
  const isFirst = name === "services"
    ? !stateOf(parameters).party
    : name === "explore" && !parameters.has("q") && !parameters.has("g0.expr");
  if (isFirst === problems.element.isConnected) return;
  if (isFirst) main.prepend(problems.element);
  else problems.element.remove();
  problems[isFirst ? "start" : "stop"]();
}

/** Discards all pages and cached data of the previous tenant. */
function reset() {
  shownTenant = currentTenant();
  forgetCatalog();
  services = undefined;
  shown?.leave();
  shown = undefined;
  made.clear();
}

function showAgain() {
  reset();
  show();
}

/** The tenant with the most series; empty if there is none, or if the caller may not know it. */
async function largestTenant() {
  const [first] = await ask("all_user_stats", {}, { isOptional: true }).catch(() => []);
  return first?.userID ?? "";
}

/** Who the caller is; asks again until the server accepts somebody. */
async function caller() {
  for (;;) {
    try {
      return await ask("ui/caller");
    } catch (error) {
      const status = error instanceof ServerError && facts.authentication === "token" ? error.status : 0;
      const { message } = /** @type {Error} */ (error);
      if (status !== 401 && status !== 403) {
        await pressed(`The page cannot start: ${message}.`, "Try again");
        continue;
      }
      const reason = /scope read/.test(message) ? "This token lacks the scope read." : message;
      if (status === 403 && await signIn(reason)) continue;
      setToken("");
      await pressed("This page needs an access token with the scope read.", "Sign in");
    }
  }
}

/**
 * Shows a sentence and a button in the place of a page, until the button is pressed.
 * @param {string} sentence
 * @param {string} label
 */
async function pressed(sentence, label) {
  await new Promise((click) => {
    fill(main, h("h1.sentence", {}, sentence), h("p", {}, h("button.primary", { type: "button", click }, label)));
  });
  fill(main);
}

async function start() {
  applyTheme();
  // No page is shown until the header exists.
  main.before(notices(() => header && showAgain()));
  if (hasTenants()) {
    setOwnTenants((await caller()).tenants);
    chooseTenant(place().parameters.get("tenant") ?? knownTenants()[0] ?? "");
    if (token() && !currentTenant()) chooseTenant(await largestTenant());
    while (token() && !currentTenant() && !(await askForTenant())) {
      await pressed("The access token is for all tenants.", "Choose a tenant");
    }
  }
  header = startHeader();
  addEventListener("popstate", show);
  addEventListener("place", show);
  onChange(showAgain);
  listenForKeys();
  show();
}

start();
