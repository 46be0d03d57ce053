// @ts-check
// The node's time, which dates every fact. A phone's own clock may be wrong by hours, so only its offset from the node's is used.

/** Each sample widens the bounds by this much first, so that they follow a clock that drifts. */
const DRIFT_MS = 2;
/** How much longer than the fastest response a line of a stream may take. */
const JITTER_MS = 250;

/** @type {{ low: number, high: number } | null} Bounds on the node's time minus the device's. */
let bounds = null;
let offsetMs = 0;
let latest = 0;

export const clockOffset = () => offsetMs;

/** @param {number} ms The offset that an earlier page load measured. */
export function restoreClock(ms) {
  offsetMs = ms;
}

/**
 * The node read its clock at some moment between the request and the response.
 * @type {(nodeTime: string, sentAt: number, receivedAt: number) => void}
 */
export function sampleClock(nodeTime, sentAt, receivedAt) {
  const sample = { low: Date.parse(nodeTime) - receivedAt, high: Date.parse(nodeTime) - sentAt };
  const both = bounds && { low: Math.max(sample.low, bounds.low - DRIFT_MS), high: Math.min(sample.high, bounds.high + DRIFT_MS) };
  const agrees = both !== null && both.low <= both.high;
  // One of the clocks was set, so the times that were derived from the old offset must not hold back new ones.
  if (!agrees && latest > Date.now() + sample.high) latest = 0;
  bounds = agrees ? both : sample;
  offsetMs = Math.round((bounds.low + bounds.high) / 2);
}

/**
 * Whatever the user does after seeing a movement is dated after it.
 * @param {string} at
 */
export function observeTime(at) {
  latest = Math.max(latest, Date.parse(at));
}

export const nodeTimeMs = () => Date.now() + offsetMs;

/**
 * Whether a line that has just arrived can have been sent at this time.
 * @param {string} nodeTime
 */
export function agreesWithClock(nodeTime) {
  const sample = Date.parse(nodeTime) - Date.now();
  return bounds !== null && sample <= bounds.high + DRIFT_MS && sample >= bounds.low - JITTER_MS;
}

/** The present in RFC 3339. Each result is later than the one before, so a device's facts keep their order. */
export function now() {
  latest = Math.max(latest + 1, nodeTimeMs());
  return new Date(latest).toISOString();
}
