/**
 * The address of a search in Jaeger; undefined unless links to traces have the form of Jaeger's.
 * @param {string} traceLink See `ui.traceLink`.
 * @param {object} search
 * @param {string} search.service
 * @param {number} search.start Seconds since 1970.
 * @param {number} search.end
 * @param {Record<string, string>} [search.tags]
 * @param {number} [search.slowerThan] Milliseconds.
 */
export function searchAddress(traceLink, { service, start, end, tags = {}, slowerThan }) {
  const [, base] = traceLink.match(/^(https?:\/\/.*)\/trace\/\{trace_id\}$/) ?? [];
  if (!base) return undefined;
  const microseconds = (/** @type {number} */ seconds) => String(Math.round(seconds) * 1e6);
  const parameters = new URLSearchParams({
    service,
    start: microseconds(start),
    end: microseconds(end),
    lookback: "custom",
    limit: "20",
  });
  if (slowerThan) parameters.set("minDuration", `${Math.max(1, Math.round(slowerThan))}ms`);
  if (Object.keys(tags).length > 0) parameters.set("tags", JSON.stringify(tags));
  return `${base}/search?${parameters.toString().replaceAll("+", "%20")}`;
}
