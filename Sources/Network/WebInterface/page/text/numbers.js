/** @typedef {"" | "seconds" | "milliseconds" | "bytes" | "ratio" | "time"} Unit */

const whole = new Intl.NumberFormat(undefined, { maximumFractionDigits: 0 });
const significant = [0, 1, 2, 3, 4].map((digits) => {
  return new Intl.NumberFormat(undefined, { maximumSignificantDigits: digits || 1 });
});

/** @type {Record<string, [number, string][]>} */
const scales = {
  "": [[1e18, "E"], [1e15, "P"], [1e12, "T"], [1e9, "G"], [1e6, "M"], [1e3, "k"]],
  bytes: [[2 ** 60, "EiB"], [2 ** 50, "PiB"], [2 ** 40, "TiB"], [2 ** 30, "GiB"], [2 ** 20, "MiB"], [1024, "KiB"], [
    1,
    "B",
  ]],
  seconds: [[86400, "d"], [3600, "h"], [60, "min"], [1, "s"], [1e-3, "ms"], [1e-6, "µs"], [
    1e-9,
    "ns",
  ]],
};

/**
 * Whether seconds can be meant as a time since 1970; names such as `…_time_seconds` are used for durations too.
 * @param {number} seconds
 */
export const isDate = (seconds) => seconds >= 1e9 && seconds < 1e10;

/**
 * A count with all its digits, such as 100,280.
 * @param {number} value
 */
export function count(value) {
  return whole.format(value);
}

/**
 * A value with its unit, rounded for people.
 * @param {number} value
 * @param {Unit} [unit]
 * @param {number} [digits] Up to four.
 * @returns {string}
 */
export function number(value, unit = "", digits = 4) {
  if (!Number.isFinite(value)) {
    return Number.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "−Inf";
  }
  if (value === 0) return "0";
  if (unit === "time") {
    if (!isDate(value)) return number(value, "seconds", digits);
    return new Date(value * 1000).toISOString().slice(0, 19).replace("T", " ") + " UTC";
  }
  if (unit === "milliseconds") return number(value / 1000, "seconds", digits);
  if (unit === "ratio") return significant[digits].format(value * 100) + " %";
  const size = Math.abs(value);
  if (unit === "" && size < 1e6) {
    return size >= 1000 ? whole.format(value) : size < 1e-4 ? value.toPrecision(3) : significant[digits].format(value);
  }
  return scaled(value, unit, digits);
}

/**
 * A value as `number` writes it, with `/s` if it is a rate.
 * @param {number} value
 * @param {{unit: Unit, isRate: boolean}} meaning
 */
export function measure(value, { unit, isRate }) {
  return number(value, unit) + (isRate && Number.isFinite(value) ? "/s" : "");
}

/**
 * A rough amount, such as 230 k.
 * @param {number} value
 */
export function rough(value) {
  return Math.abs(value) < 1e4 ? whole.format(value) : scaled(value, "", 3);
}

/**
 * @param {number} value
 * @param {Unit} unit
 * @param {number} digits
 */
function scaled(value, unit, digits) {
  // Rounded first, so that 999,999 is 1 M and not 1,000 k.
  const size = Math.abs(unit === "" ? Number(value.toPrecision(digits || 1)) : value);
  if (size >= 1e21) return value.toExponential(2) + (unit === "" ? "" : unit === "bytes" ? " B" : " s");
  const list = scales[unit];
  const [divisor, name] = list.find(([limit]) => size >= limit) ?? list[list.length - 1];
  return significant[digits].format(value / divisor) + " " + name;
}
