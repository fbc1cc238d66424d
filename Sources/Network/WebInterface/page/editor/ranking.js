/** The maximum number of matches. */
const maximum = 50;

/**
 * The words that contain what is typed, those that begin with it first.
 * @param {string[]} words
 * @param {string} typed
 */
export function best(words, typed) {
  const wanted = typed.toLowerCase();
  /** @type {string[][]} */
  const ranks = [[], [], []];
  for (const word of words) {
    const position = word.toLowerCase().indexOf(wanted);
    if (position < 0 || word === typed) continue;
    const isWord = position > 0 && /[_:.\-/]/.test(word[position - 1]);
    ranks[position === 0 ? 0 : isWord ? 1 : 2].push(word);
  }
  // Of the words that fit alike, the shortest are the most general.
  return ranks.flatMap((rank) => rank.sort((a, b) => a.length - b.length)).slice(0, maximum);
}

/** The edit distance compares at most this many characters. */
const comparedLength = 100;

/**
 * Suggestions for an unknown word: those with a small edit distance first, then those that contain its prefix.
 * @param {string[]} words
 * @param {string} wanted
 */
export function similar(words, wanted) {
  const allowed = Math.max(1, Math.floor(Math.min(wanted.length, comparedLength) / 4));
  const near = words.filter((word) => Math.abs(word.length - wanted.length) <= allowed)
    .map((word) => ({ word, edits: distance(word.slice(0, comparedLength), wanted.slice(0, comparedLength)) }))
    .filter(({ edits }) => edits <= allowed).sort((a, b) => a.edits - b.edits).map(({ word }) => word);
  for (let length = Math.min(wanted.length, comparedLength); length > 1; length -= 1) {
    const found = best(words, wanted.slice(0, length));
    if (found.length > 0) return [...new Set([...near, ...found])];
  }
  return [...new Set([...near, ...words])];
}

/**
 * The fewest insertions, removals and replacements that turn one word into another.
 * @param {string} from
 * @param {string} to
 */
function distance(from, to) {
  let above = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (let row = 0; row < from.length; row++) {
    const own = [row + 1];
    for (let column = 0; column < to.length; column++) {
      own.push(Math.min(own[column] + 1, above[column + 1] + 1, above[column] + Number(from[row] !== to[column])));
    }
    above = own;
  }
  return above[to.length];
}
