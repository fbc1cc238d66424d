const units = /** @type {const} */ ({ ms: 1e-3, s: 1, m: 60, h: 3600, d: 86400, w: 604800, y: 31536000 });

/**
 * The seconds of a duration such as `1h30m`; undefined if it is none.
 * @param {string} text
 */
export function parseDuration(text) {
  if (!/^(\d+(ms|[smhdwy]))+$/.test(text)) return undefined;
  let seconds = 0;
  for (const [, digits, unit] of text.matchAll(/(\d+)(ms|[smhdwy])/g)) {
    seconds += Number(digits) * units[/** @type {keyof typeof units} */ (unit)];
  }
  return seconds;
}

/**
 * Seconds as a duration of PromQL, such as `1h30m`.
 * @param {number} seconds
 */
export function durationText(seconds) {
  let rest = Math.round(seconds * 1000);
  let text = "";
  for (const unit of /** @type {const} */ (["d", "h", "m", "s", "ms"])) {
    const size = units[unit] * 1000;
    const amount = Math.floor(rest / size);
    if (amount > 0) text += amount + unit;
    rest -= amount * size;
  }
  return text || "0s";
}

/**
 * Seconds for people, such as `30 s` or `1 h 30 min`.
 * @param {number} seconds
 */
export function spokenDuration(seconds) {
  return durationText(seconds).replace(/(\d+)(ms|[dhms])/g, (_, digits, unit) => {
    return `${digits} ${unit === "m" ? "min" : unit} `;
  }).trim();
}

/**
 * How long ago a time was, in one unit.
 * @param {number} seconds
 */
export function ago(seconds) {
  if (seconds < 5) return "now";
  for (const [size, name] of /** @type {[number, string][]} */ ([[86400, "days"], [3600, "h"], [60, "min"]])) {
    if (seconds >= size * (name === "days" ? 2 : 1)) return `${Math.floor(seconds / size)} ${name} ago`;
  }
  return `${Math.floor(seconds)} s ago`;
}

/** @type {Map<string, Intl.DateTimeFormat>} */
const formats = new Map();

/**
 * The parts of a time in a zone, each with its leading zeros.
 * @param {number} time Seconds since 1970.
 * @param {string} zone
 */
function parts(time, zone) {
  let format = formats.get(zone);
  if (!format) {
    format = new Intl.DateTimeFormat("en-GB", {
      timeZone: zone,
      hourCycle: "h23",
      weekday: "short",
      year: "numeric",
      month: "2-digit",
      day: "2-digit",
      hour: "2-digit",
      minute: "2-digit",
      second: "2-digit",
    });
    formats.set(zone, format);
  }
  /** @type {Record<string, string>} */
  const result = {};
  for (const part of format.formatToParts(time * 1000)) result[part.type] = part.value;
  return result;
}

/**
 * Seconds that the clocks of a zone are ahead of UTC.
 * @param {number} time
 * @param {string} zone
 */
export function zoneOffset(time, zone) {
  const { year, month, day, hour, minute, second } = parts(time, zone);
  const shown = Date.UTC(+year, +month - 1, +day, +hour, +minute, +second) / 1000;
  return Math.round(shown - Math.floor(time));
}

/**
 * A time as in `2026-12-23 20:05:00`.
 * @param {number} time
 * @param {string} zone
 */
export function isoText(time, zone) {
  const { year, month, day, hour, minute, second } = parts(time, zone);
  return `${year}-${month}-${day} ${hour}:${minute}:${second}`;
}

/**
 * A time as in `01:44`, with its date unless that is today.
 * @param {number} time
 * @param {number} now
 * @param {string} zone
 */
export function clockText(time, now, zone) {
  const text = isoText(time, zone);
  return text.slice(text.slice(0, 10) === isoText(now, zone).slice(0, 10) ? 11 : 0, 16);
}

const months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ");

/**
 * A time as in `Fri 18 Dec, 21:00:00`.
 * @param {number} time
 * @param {string} zone
 */
export function timeText(time, zone) {
  const { weekday, month, day, hour, minute, second } = parts(time, zone);
  return `${weekday} ${+day} ${months[+month - 1]}, ${hour}:${minute}:${second}`;
}

/**
 * The time that a text such as `2026-12-23 20:05` means in a zone; undefined if it is no time.
 * @param {string} text
 * @param {string} zone
 */
export function parseTime(text, zone) {
  const match = text.trim().match(/^(\d{4})-(\d\d)-(\d\d)(?:[ T](\d\d):(\d\d)(?::(\d\d))?)?$/);
  if (!match) return undefined;
  const [year, month, day, hour, minute, second] = match.slice(1).map((part) => Number(part ?? 0));
  const shown = Date.UTC(year, month - 1, day, hour, minute, second) / 1000;
  if (!Number.isFinite(shown)) return undefined;
  // The offset may change between the first guess and the time that is meant.
  const guess = shown - zoneOffset(shown, zone);
  return shown - zoneOffset(guess, zone);
}

/**
 * A label of the time axis: the day at midnight, otherwise hours and minutes.
 * @param {number} time
 * @param {string} zone
 * @param {number} step Seconds between labels.
 */
export function axisText(time, zone, step) {
  const { month, day, hour, minute, second } = parts(time, zone);
  if (hour + minute + second === "000000") return `${+day} ${months[+month - 1]}`;
  return step < 60 ? `${hour}:${minute}:${second}` : `${hour}:${minute}`;
}
