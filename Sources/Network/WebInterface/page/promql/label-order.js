/** Labels that explain a difference, the most telling first: the outcome, who was called, who called, and what for. */
const telling = [
  /(^|[_.])code$|^(status|outcome|result|reason|error|le|quantile)$/,
  /^(destination_workload|workload|service|service_name|server)$/,
  /^(source_workload|client)$/,
  /^(response_flags|destination_version|version)$/,
  /(^|[_.])(status|method|route|handler|operation|mode|state|span_name)$/,
  /^(destination_service|namespace|cluster|job|reporter)$/,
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
