const jaeger = "/search?service={service}&start={start}000&end={end}000&lookback=custom&limit=20" +
  "{slow:&minDuration={duration}ms}{failed:&tags=%7B%22error%22%3A%22true%22%7D}";

/**
 * The address of a search for traces; undefined if the template cannot express it, or if there is none.
 * @param {{traceLink: string, traceSearch?: string}} facts Without a template, a link of Jaeger's form implies one.
 * @param {{service: string, start: number, end: number, only?: "slow" | "failed", duration?: number}} search In seconds.
 */
export function searchAddress({ traceLink, traceSearch }, { service, start, end, only, duration = 0 }) {
  const template = traceSearch || traceLink.replace(/\/trace\/\{trace_id\}$/, jaeger);
  if (!/^https?:\/\/.*\{service\}/.test(template) || (only && !template.includes(`{${only}:`))) return undefined;
  /** @type {Record<string, number>} */
  const seconds = { start, end, length: end - start, duration: Math.max(0.001, duration) };
  // Some templates put the name between quotes of their own.
  const name = encodeURIComponent(service.replace(/["\\]/g, ""));
  return template.replace(/\{(start|end|length|duration)\}/g, (_, key) => String(Math.round(1000 * seconds[key])))
    .replaceAll("{service}", name).replace(/\{(slow|failed):([^}]*)\}/g, (_, key, text) => key === only ? text : "");
}
