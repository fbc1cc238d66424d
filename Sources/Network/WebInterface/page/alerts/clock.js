import { zone } from "../frame/settings.js";
import { clockText } from "../text/times.js";

/**
 * A time in the viewer's zone, with its date unless that is today.
 * @param {number} time Seconds since 1970.
 */
export const clock = (time) => clockText(time, Date.now() / 1000, zone());
