import { root } from "../frame/facts.js";
import { signIn } from "../frame/sign-in.js";
import { currentTenant } from "../frame/tenant.js";
import { token } from "../frame/token.js";
import { note } from "./connection.js";
import { parsed } from "./json.js";

/** The server answered with an error. */
export class ServerError extends Error {
  /**
   * @param {string} message
   * @param {number} status
   */
  constructor(message, status) {
    super(message);
    this.status = status;
  }
}

/** The server could not be reached. */
export class Unreachable extends Error {}

/** The path of Prometheus' API. */
export const api = "prometheus/api/v1/";

/** @typedef {Record<string, string | number | string[] | undefined>} Parameters */

/**
 * The request headers, including `Authorization` and `X-Scope-OrgID`.
 * @param {boolean} [isOverview] Marks an automatic query, which does not count as a use of its metrics.
 * @returns {Record<string, string>}
 */
export function headers(isOverview) {
  /** @type {Record<string, string>} */
  const result = { "X-Requested-With": "engram" };
  if (isOverview) result["X-Engram-Overview"] = "1";
  if (currentTenant()) result["X-Scope-OrgID"] = currentTenant();
  if (token()) result.Authorization = `Bearer ${token()}`;
  return result;
}

/** @param {Parameters} parameters */
export function form(parameters) {
  const result = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) {
    for (const one of Array.isArray(value) ? value : [value]) {
      if (one !== undefined && one !== "") result.append(name, String(one));
    }
  }
  return result;
}

/**
 * Sends a request; on status 401, prompts for a token or tenant and retries.
 * @template Result
 * @param {() => Promise<Result>} send
 * @param {boolean} [isOptional] If true, status 401 is thrown without a prompt.
 * @returns {Promise<Result>}
 */
export async function signedIn(send, isOptional = false) {
  for (;;) {
    const used = JSON.stringify(headers());
    try {
      const result = await send();
      note(true);
      return result;
    } catch (error) {
      if (error instanceof Unreachable) note(false);
      if (!(error instanceof ServerError) || error.status !== 401 || isOptional) throw error;
      // Skip the prompt if the credentials have changed meanwhile.
      if (used === JSON.stringify(headers()) && !(await signIn(error.message))) throw error;
    }
  }
}

/**
 * Sends a request; the response is parsed as JSON unless `isText` is set.
 * @param {string} path Relative to the root of the server.
 * @param {Parameters} [parameters] In the address, or with POST in a form.
 * @param {{method?: string, signal?: AbortSignal, isText?: boolean, json?: unknown, yaml?: string, isOverview?: boolean,
 *   isOptional?: boolean}} [options] `json` or `yaml` is sent in the place of a form; see `headers` for `isOverview`
 *   and `signedIn` for `isOptional`.
 * @returns {Promise<any>}
 */
export function ask(
  path,
  parameters = {},
  { method = "GET", signal, isText, json, yaml, isOverview, isOptional } = {},
) {
  const values = form(parameters);
  const content = yaml ?? JSON.stringify(json);
  const isForm = method !== "GET" && content === undefined;
  const url = root + path + (!isForm && values.size > 0 ? `?${values}` : "");
  const body = isForm ? values : content;
  return signedIn(async () => {
    const type = content === undefined ? undefined : { "Content-Type": yaml ? "application/yaml" : "application/json" };
    const response = await fetch(url, { method, signal, headers: { ...headers(isOverview), ...type }, body }).catch(
      (error) => {
        throw error.name === "AbortError" ? error : new Unreachable("the server cannot be reached");
      },
    );
    const text = await response.text();
    if (!response.ok) throw new ServerError(reason(text, response.status), response.status);
    return isText ? text : text ? parsed(text) : undefined;
  }, isOptional);
}

/**
 * The `data` field of a Prometheus API response.
 * @param {string} path Relative to the API.
 * @param {Parameters} [parameters]
 * @param {{method?: string, signal?: AbortSignal, isOverview?: boolean, isOptional?: boolean}} [options]
 */
export async function data(path, parameters, options) {
  return (await ask(api + path, parameters, options)).data;
}

/**
 * The message of an error response, which may be JSON or plain text.
 * @param {string} text
 * @param {number} status
 * @returns {string}
 */
export function reason(text, status) {
  try {
    return JSON.parse(text).error ?? text;
  } catch {
    // Proxies send HTML, which is not shown.
    const hasWords = text.trim() && !text.trimStart().startsWith("<");
    return hasWords ? text.trim() : `the answer has status ${status}`;
  }
}
