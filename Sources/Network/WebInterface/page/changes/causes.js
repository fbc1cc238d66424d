// Finds the label values that account for a change, after Adtributor (Bhagwan and others, NSDI 2014).

/**
 * The mean of a series before and during the range.
 * @typedef {{labels: Record<string, string>, before: number, after: number}} Means
 */

/**
 * A series with its traffic, and with its share of the change; the shares of all series add up to 1.
 * @typedef {Means & {share: number}} Entry
 */

/**
 * The values of one label that account for most of a change.
 * @typedef {object} Cause
 * @property {string} label
 * @property {string[]} values
 * @property {number} share Of the whole change.
 * @property {number} earlier The share of the earlier traffic that these values had.
 * @property {number} surprise 0 if the change is spread as the traffic was, up to 1.
 * @property {boolean} isChurn Whether values only took the place of others, as new pods do.
 * @property {Cause[]} equals Other labels that choose the same series.
 */

const [smallestShare, enoughShare, mostValues, leastSurprise, churn] = [0.1, 0.67, 3, 0.05, 3];

/** Labels that do not tell requests apart. */
const skipped = /^(__name__|le|reporter)$/;
/** Labels that say how a request ended, not where. */
const outcome = /(^|[_.])(code|status|flags)$|^error[_.]type$/;
/** Preferred among equivalent labels, the best known first. */
const familiar = [
  "destination_workload",
  "source_workload",
  "service_name",
  "server",
  "client",
  "job",
  "pod",
  "instance",
];

/**
 * @template Item
 * @param {Item[]} items
 * @param {(item: Item) => number} value
 */
const sum = (items, value) => items.reduce((total, item) => total + value(item), 0);

/**
 * The value of a sum or a ratio before and during the range, and what each series adds to the difference.
 * @param {Means[]} part
 * @param {Means[]} [whole] What a ratio divides by.
 * @returns {{before: number, after: number, entries: Entry[]}}
 */
export function contributions(part, whole) {
  const [first, second] = whole ? [sum(whole, (one) => one.before), sum(whole, (one) => one.after)] : [1, 1];
  const before = sum(part, (one) => one.before) / first;
  const after = sum(part, (one) => one.after) / second;
  const share = (/** @type {Means} */ one) => (one.after / second - one.before / first) / (after - before);
  const entries = part.map((one) => ({
    labels: one.labels,
    before: whole ? 0 : Math.abs(one.before),
    after: whole ? 0 : Math.abs(one.after),
    share: share(one),
  }));
  // More requests at the old ratio change nothing.
  return {
    before,
    after,
    entries: [...entries, ...(whole ?? []).map((one) => ({ ...one, share: -before * share(one) }))],
  };
}

/**
 * Explains a change; both lists are empty if it is everywhere alike.
 * @param {Entry[]} entries
 * @param {string[]} [defining] Labels that define the numerator of a ratio, and so would always win.
 * @returns {{ranked: Cause[], path: Cause[]}} `path` narrows the change down, first to where and then to how requests
 *   ended; the share of its last cause is that of all together.
 */
export function explain(entries, defining = []) {
  const names = new Set();
  for (const { labels } of entries) for (const name in labels) names.add(name);
  const labels = [...names].filter((name) => !skipped.test(name)).sort();
  const isOutcome = (/** @type {string} */ label) => outcome.test(label) || defining.includes(label);
  const ranked = rank(entries, labels.filter((label) => !defining.includes(label)), true);
  const places = labels.filter((label) => !isOutcome(label));
  /** @type {Cause[]} */
  const path = [];
  let rest = entries;
  for (let round = 0; round < 3; round++) {
    const found = (round === 0 ? rank(rest, places, true) : rank(rest, places, false).filter((one) => !one.isChurn))[0];
    if (!found || (round > 0 && found.values.length > 1)) break;
    path.push(found);
    rest = chosen(rest, found);
  }
  for (const label of labels.filter(isOutcome)) {
    const found = causeOf(rest, label, false);
    const isNews = found?.values.length === 1 && !/^-?$/.test(found.values[0]) &&
      (causeOf(entries, label, true)?.surprise ?? 1) >= leastSurprise;
    if (!isNews) continue;
    path.push(found);
    rest = chosen(rest, found);
  }
  return { ranked, path };
}

/**
 * @param {Entry[]} entries
 * @param {Cause} cause
 */
const chosen = (entries, { label, values }) => entries.filter(({ labels }) => values.includes(labels[label] ?? ""));

/**
 * The labels that account for the change of some series, the most surprising first.
 * @param {Entry[]} entries
 * @param {string[]} labels
 * @param {boolean} isAll Whether these are all series.
 */
function rank(entries, labels, isAll) {
  /** Without a past, every label is a surprise, and the narrowest one says most. @param {Cause} cause */
  const place = ({ label, surprise }) =>
    !familiar.includes(label) || (label === "job" && surprise === 1) ? familiar.length : familiar.indexOf(label);
  let left = labels.flatMap((label) => causeOf(entries, label, isAll) ?? [])
    .filter(({ surprise }) => surprise >= leastSurprise)
    .sort((a, b) => Number(a.isChurn) - Number(b.isChurn) || b.surprise - a.surprise);
  /** @type {Cause[]} */
  const ranked = [];
  while (left.length > 0) {
    const [best] = left.filter(({ surprise, isChurn }) =>
      isChurn === left[0].isChurn && surprise >= left[0].surprise * 0.9
    )
      .sort((a, b) => a.values.length - b.values.length || place(a) - place(b));
    const own = chosen(entries, best);
    const same = left.filter((other) => {
      const theirs = chosen(entries, other);
      return theirs.length === own.length && theirs.every((entry, index) => entry === own[index]);
    });
    ranked.push({ ...best, equals: same.filter((other) => other !== best) });
    left = left.filter((other) => !same.includes(other));
  }
  return ranked;
}

/**
 * @param {Entry[]} entries
 * @param {string} label
 * @param {boolean} isAll
 * @returns {Cause | undefined} Undefined if more than `mostValues` values, or small ones, make up the change.
 */
function causeOf(entries, label, isAll) {
  const groups = [...Map.groupBy(entries, ({ labels }) => labels[label] ?? "")].map(([value, own]) => ({
    value,
    before: sum(own, (one) => one.before),
    after: sum(own, (one) => one.after),
    share: sum(own, (one) => one.share),
  })).sort((a, b) => b.share - a.share);
  const all = sum(groups, (group) => group.share);
  /** @type {typeof groups} */
  const taken = [];
  for (const group of groups.slice(0, mostValues)) {
    if (sum(taken, (one) => one.share) < enoughShare * all && group.share >= smallestShare * all) taken.push(group);
  }
  const share = sum(taken, (group) => group.share);
  if (!(share >= enoughShare * all && share > 0)) return undefined;
  const earlier = sum(groups, (group) => group.before);
  // A new version has no earlier traffic, so its current traffic is the baseline.
  const traffic = groups.map((group) => earlier > 0 ? group.before : group.after);
  return {
    label,
    values: taken.map(({ value }) => value),
    share,
    earlier: earlier > 0 ? sum(taken, (group) => group.before) / earlier : 0,
    surprise: earlier === 0 && isAll ? 1 : divergence(traffic, groups.map(({ share }) => Math.max(0, share))),
    isChurn: sum(groups, (group) => Math.abs(group.share)) > churn * all,
    equals: [],
  };
}

/**
 * The Jensen–Shannon divergence of two lists of weights, from 0 for equal shares to 1.
 * @param {number[]} first
 * @param {number[]} second
 */
function divergence(first, second) {
  const [p, q] = [first, second].map((weights) => {
    const total = sum(weights, (weight) => weight);
    return weights.map((weight) => weight / total);
  });
  const half = (/** @type {number} */ own, /** @type {number} */ other) =>
    own > 0 ? own * Math.log2(2 * own / (own + other)) / 2 : 0;
  return sum([...p.keys()], (index) => half(p[index], q[index]) + half(q[index], p[index]));
}

/**
 * Whether a value is one that earlier values had often enough: it lies within the middle 80 % of them.
 * @param {number} value
 * @param {Iterable<number>} earlier
 */
export function isUsual(value, earlier) {
  const sorted = [...earlier].filter(Number.isFinite).sort((a, b) => a - b);
  const outer = Math.floor(sorted.length / 10);
  const margin = Math.abs(value) * 1e-6;
  return value >= sorted[outer] - margin && value <= sorted[sorted.length - 1 - outer] + margin;
}

/**
 * The columns of a line that differ most from as many columns before them.
 * @param {ArrayLike<number>} values A missing value counts as 0.
 * @returns {{first: number, last: number}}
 */
export function largestChange(values) {
  const sums = [0];
  for (const value of Array.from(values)) sums.push(sums[sums.length - 1] + (Number.isFinite(value) ? value : 0));
  let best = { first: Math.floor(values.length / 2), last: values.length - 1, score: 0 };
  for (let length = 2; length * 2 <= values.length; length = Math.ceil(length * 1.2)) {
    for (let first = length; first + length <= values.length; first++) {
      const score = Math.abs(sums[first + length] - 2 * sums[first] + sums[first - length]) / Math.sqrt(length);
      if (score > best.score) best = { first, last: first + length - 1, score };
    }
  }
  return { first: best.first, last: best.last };
}

/**
 * The lines that rose and fell most, if by over half their height, as when traffic is shifted.
 * @param {Means[]} means A line may have several, which are added up.
 * @returns {Means[]} Each with the labels in which the two differ from other lines.
 */
export function movedLines(means) {
  const lines = [...Map.groupBy(means, ({ labels }) => JSON.stringify(labels)).values()].map((own) => {
    return { labels: own[0].labels, before: sum(own, (one) => one.before), after: sum(own, (one) => one.after) };
  }).sort((a, b) => (b.after - b.before) - (a.after - a.before));
  const height = (/** @type {Means} */ { before, after }) => Math.max(Math.abs(before), Math.abs(after));
  const highest = lines.reduce((most, line) => Math.max(most, height(line)), 0);
  const differs = (/** @type {[string, string]} */ [name, value]) => lines.some(({ labels }) => labels[name] !== value);
  return (lines.length > 1 ? [lines[0], lines[lines.length - 1]] : [])
    .filter((line) => Math.abs(line.after - line.before) > Math.max(height(line) / 2, highest / 50))
    .map((line) => ({ ...line, labels: Object.fromEntries(Object.entries(line.labels).filter(differs)) }));
}
