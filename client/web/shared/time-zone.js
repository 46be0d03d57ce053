// @ts-check
// The time zone in which a page shows times and reads dates. The back office uses the chain's, so that a date is the same day of the
// books in every browser. A store's phone shows the time of the place where it is.

const DAY_MS = 86_400_000;

export const deviceZone = () => Intl.DateTimeFormat().resolvedOptions().timeZone;

let current = deviceZone();

export const pageZone = () => current;

/** @param {string} zone */
export const setPageZone = (zone) => void (current = zone);

/** @type {Map<string, Intl.DateTimeFormat>} Creating a format is slow, and a download converts every cell. */
const offsetFormats = new Map();

/** @type {(ms: number, zone: string) => number} How far the zone's clocks are ahead of UTC at that time. */
function offsetMs(ms, zone) {
  const format = offsetFormats.get(zone) ?? new Intl.DateTimeFormat("en", { timeZone: zone, timeZoneName: "longOffset" });
  offsetFormats.set(zone, format);
  const [, sign, hours = 0, minutes = 0, seconds = 0] = /GMT([+−-])(\d+):(\d+)(?::(\d+))?/.exec(format.format(ms)) ?? [];
  return (sign === "+" ? 1000 : -1000) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds));
}

/** @param {string} zone An old browser lacks the newest zones. */
export function isKnownZone(zone) {
  try {
    offsetMs(0, zone);
    return true;
  } catch {
    return false;
  }
}

/** @type {(time: Date | string | number, zone?: string) => string} What the zone's clocks show, as `2026-11-24T09:30:00`. */
export function localTime(time, zone = current) {
  const ms = new Date(time).getTime();
  return new Date(ms + offsetMs(ms, zone)).toISOString().slice(0, 19);
}

/** @type {(time: Date | string | number, zone?: string) => string} As `2026-11-24`. */
export const localDate = (time, zone) => localTime(time, zone).slice(0, 10);

/** @type {(date: string, days: number) => string} */
export const addDays = (date, days) => new Date(Date.parse(date) + days * DAY_MS).toISOString().slice(0, 10);

/**
 * The inverse of `localTime`, or an invalid date. As in the cluster, a time that occurs twice is the earlier one, and a time that the
 * clocks skip is moved forward.
 * @type {(local: string, zone?: string) => Date}
 */
export function instantOf(local, zone = current) {
  const wall = Date.parse(`${local}Z`);
  if (Number.isNaN(wall)) return new Date(NaN);
  const candidates = [wall - DAY_MS, wall + DAY_MS].map((near) => wall - offsetMs(near, zone));
  return new Date(candidates.find((ms) => ms + offsetMs(ms, zone) === wall) ?? candidates[0]);
}
