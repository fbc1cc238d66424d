/** @typedef {{start: number, end: number}} Span In seconds since 1970. */

/**
 * When an alert fired.
 * @typedef {{labels: Record<string, string>, spans: Span[]}} Lane
 */

/**
 * Appends times to `runs`; a run is a span of times that are one step apart.
 * @param {Span[]} runs Modified in place.
 * @param {number[]} times Ascending, and later than all runs.
 * @param {number} step
 */
export function extend(runs, times, step) {
  for (const time of times) {
    const last = runs[runs.length - 1];
    if (last && time - last.end < 1.5 * step) last.end = time;
    else runs.push({ start: time, end: time });
  }
  return runs;
}

/**
 * When an alert fires, as the server decides it.
 * @param {Span[]} runs The evaluations at which its condition is true.
 * @param {{step: number, pendingSeconds: number, keepSeconds: number}} rule
 * @returns {Span[]} Each from the evaluation at which it fires to that at which it is resolved.
 */
export function firings(runs, { step, pendingSeconds, keepSeconds }) {
  const [pending, kept] = [pendingSeconds, keepSeconds].map((seconds) => Math.ceil(seconds / step) * step);
  /** @type {Span[]} */
  const spans = [];
  for (const { start, end } of runs) {
    const last = spans[spans.length - 1];
    const resolved = end + step + kept;
    if (last && start <= last.end) last.end = resolved;
    else if (start + pending <= end) spans.push({ start: start + pending, end: resolved });
  }
  return spans;
}

/**
 * Joins spans that overlap, or have less than a gap between them.
 * @param {Span[]} spans
 * @param {number} gap
 */
export function merged(spans, gap) {
  /** @type {Span[]} */
  const result = [];
  for (const { start, end } of spans.toSorted((a, b) => a.start - b.start)) {
    const last = result[result.length - 1];
    if (last && start - last.end <= gap) last.end = Math.max(last.end, end);
    else result.push({ start, end });
  }
  return result;
}
