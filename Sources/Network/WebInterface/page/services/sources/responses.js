/**
 * How a request ended.
 * @typedef {object} Response
 * @property {string} code As in `503 UF`.
 * @property {string} words
 * @property {boolean} isClientError
 * @property {boolean} [neverArrived] Whether the caller's proxy did not reach the destination.
 */

/** @type {Record<string, string>} */
const codes = {
  0: "no response",
  400: "bad request",
  401: "not authenticated",
  403: "forbidden",
  404: "not found",
  408: "request timeout",
  409: "conflict",
  413: "request too large",
  429: "too many requests",
  500: "internal server error",
  501: "not implemented",
  502: "bad gateway",
  503: "service unavailable",
  504: "gateway timeout",
};

/** By the first digit of a code. */
const classes = ["", "informational", "success", "redirection", "client error", "server error"];

/** By their numbers. */
const statuses = ("OK,cancelled,unknown error,invalid argument,deadline exceeded,not found,already exists," +
  "permission denied,resource exhausted,failed precondition,aborted,out of range,not implemented,internal error," +
  "unavailable,data loss,not authenticated").split(",");

/** What Envoy's response flags say. @type {Record<string, string>} */
const flags = {
  CONNECT: "the connection to the destination failed",
  DC: "the caller closed the connection",
  DENY: "a policy denied it",
  DF: "the host name was not resolved",
  DI: "a delay was injected",
  DO: "the proxy dropped it under overload",
  DPE: "the request broke the protocol",
  DR: "the caller reset the request",
  DT: "the request or connection lasted too long",
  FI: "a fault was injected",
  IH: "a header was invalid",
  LH: "the local service failed its health check",
  LR: "the proxy reset the connection",
  NC: "the proxy does not know the destination",
  NFCF: "the configuration of a filter was missing",
  NR: "no route matches",
  OM: "the proxy was overloaded",
  RFCF: "the response came from a cache",
  RL: "a rate limit refused it",
  RLSE: "the rate limit service failed",
  SI: "the stream was idle too long",
  UAEX: "external authorization denied it",
  UC: "the destination closed the connection",
  UF: "the connection to the destination failed",
  UH: "the destination has no healthy pod",
  UMSDR: "the stream lasted too long",
  UO: "a circuit breaker refused it",
  UPE: "the response broke the protocol",
  UR: "the destination reset the request",
  URX: "all retries failed",
  UT: "the destination did not respond in time",
};

/**
 * An HTTP code, a gRPC status and Envoy's flags in words; each may be missing.
 * @param {string} [code]
 * @param {string} [status]
 * @param {string} [flagList] Joined by commas; `-` if there are none.
 * @returns {Response}
 */
export function responseOf(code = "", status = "", flagList = "") {
  const own = flagList.split(",").filter((flag) => flag && flag !== "-");
  const isGRPC = status !== "" && code === "200";
  const known = Object.hasOwn(codes, code) ? codes[code] : classes[Number(code[0])];
  const meaning = isGRPC ? statuses[Number(status)] : known;
  const reasons = own.filter((flag) => Object.hasOwn(flags, flag)).map((flag) => flags[flag]);
  return {
    code: [isGRPC ? `gRPC ${status}` : code, own.join(",")].filter(Boolean).join(" "),
    words: [meaning, reasons.join("; ")].filter(Boolean).join(": "),
    isClientError: isGRPC ? status !== "0" : code.startsWith("4"),
    neverArrived: own.some((flag) => /^(DF|FI|NC|NR|UF|UH|UO|URX|CONNECT|DENY)$/.test(flag)),
  };
}
