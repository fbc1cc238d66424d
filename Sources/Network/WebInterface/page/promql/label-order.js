/** Labels that explain a difference, the most telling first: the outcome, who was called, what for, and who called. */
const telling = [
  /(^|[_.])(code|status)$|^(outcome|result|reason|error|le|quantile)$/,
  /^(destination_)?(workload|service|service_name)$|^response_flags$/,
  /^(destination_)?version$|(^|[_.])(method|route|handler|operation|mode|state|span_name)$/,
  /^(source_workload|client|server|namespace|cluster|job)$/,
];

/** Labels that only name a process, or repeat what others say. */
const incidental = /^(pod|pod_name|instance|id|uid|container_id)$|_(hash|principal)$|canonical/;

/**
 * The place of a label among those to split by or to name a series with; the lowest comes first.
 * @param {string} name
 */
export function labelRank(name) {
  const rank = telling.findIndex((pattern) => pattern.test(name));
  return rank >= 0 ? rank : telling.length + Number(incidental.test(name));
}
