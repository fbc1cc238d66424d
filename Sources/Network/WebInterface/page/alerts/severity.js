/**
 * How urgent an alert is by its label `severity`: 0 wakes somebody, 1 can wait, 2 only informs.
 * @param {Record<string, string>} labels
 */
export function urgency({ severity = "" }) {
  if (/^(critical|page|error|fatal|emergency|high)$/i.test(severity)) return 0;
  return /^(info|none|notice|low)$/i.test(severity) ? 2 : 1;
}
