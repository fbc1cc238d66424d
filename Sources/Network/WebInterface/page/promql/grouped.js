/**
 * Puts the parts of classic histograms into one entry each.
 * @param {string[]} names
 * @returns {{name: string, members: string[]}[]} The buckets of a histogram are its first member.
 */
export function grouped(names) {
  const all = new Set(names);
  const result = [];
  for (const name of names) {
    const base = name.replace(/_(bucket|sum|count)$/, "");
    if (base !== name && all.has(base + "_bucket")) {
      if (!name.endsWith("_bucket")) continue;
      const members = [name, base + "_sum", base + "_count"].filter((member) => all.has(member));
      result.push({ name: base, members });
    } else {
      result.push({ name, members: [name] });
    }
  }
  return result;
}
