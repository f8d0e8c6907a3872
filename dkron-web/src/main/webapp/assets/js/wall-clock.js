// Converts between instants and what the clocks of a time zone show, written as 2026-12-30T02:00:00. Pure.

const DAY = 86_400_000;

/**
 * @param {number} at
 * @param {string} timeZone
 */
export function wallClock(at, timeZone) {
    return new Date(at).toLocaleString('sv', { timeZone }).replace(' ', 'T'); // Swedish has the order of ISO 8601
}

/**
 * As in java.time, a time that occurs twice is the first one, and one that is skipped moves on by the length of the gap.
 * @param {string} text the seconds are optional
 * @param {string} zone
 */
export function fromWallClock(text, zone) {
    const asUtc = Date.parse(`${text}Z`);
    const offset = (/** @type {number} */ at) => Date.parse(`${wallClock(at, zone)}Z`) - at;
    const candidates = [asUtc - offset(asUtc - DAY), asUtc - offset(asUtc + DAY)];
    return candidates.find((at) => at + offset(at) === asUtc) ?? candidates[0];
}

/**
 * The last instant up to now at which the clocks showed the time of day of the sample.
 * @param {number} sample
 * @param {number} now
 * @param {string} zone
 */
export function lastTimeOfDay(sample, now, zone) {
    const today = Date.parse(wallClock(now, zone).slice(0, 10));
    const on = (/** @type {number} */ day) => fromWallClock(new Date(day).toISOString().slice(0, 10) + wallClock(sample, zone).slice(10), zone);
    return on(today) <= now ? on(today) : on(today - DAY);
}
