// What a click or a key does to the days of a calendar. Dates are texts such as 2027-03-26.

/** @typedef {{days: string[], weekdays: string[], work: string[]} & Record<string, unknown>} Calendar */
/** @typedef {'whole'|'part'|'work'|undefined} Share how much of a day the calendar lists */

/**
 * The date of a day; months count from 0, and days beyond the month carry over.
 * @param {number} year
 * @param {number} month
 * @param {number} day
 */
export function dateOf(year, month, day) {
    return new Date(Date.UTC(year, month, day)).toISOString().slice(0, 10);
}

/**
 * The list without the item if it has it, otherwise with it.
 * @param {string[]} list
 * @param {string} item
 */
export function toggled(list, item) {
    return list.includes(item) ? list.filter((other) => other !== item) : [...list, item];
}

/**
 * Lists a day, or takes it out. A date that a rule lists (a weekday, holiday, range or yearly day) becomes a working
 * day, so that the rule stays. The share is a guess until the server has applied all rules.
 * @param {Calendar} calendar
 * @param {string} date
 * @param {Share} share that of the date now
 * @param {boolean} yearly whether this day of every year is meant
 * @returns {{calendar: Calendar, share: Share}}
 */
export function toggleDay(calendar, date, share, yearly) {
    const day = yearly ? date.slice(5) : date;
    if (!yearly && (share === 'work' || (share === 'whole' && !calendar.days.includes(date)))) {
        return { calendar: { ...calendar, work: toggled(calendar.work, date) }, share: share === 'work' ? 'whole' : 'work' };
    }
    const days = toggled(calendar.days, day);
    return { calendar: { ...calendar, days }, share: share === 'work' ? share : days.includes(day) ? 'whole' : undefined };
}

/**
 * How many entries were added or removed.
 * @param {Calendar} before
 * @param {Calendar} after
 */
export function changeCount(before, after) {
    const entries = (/** @type {Calendar} */ { days, weekdays, work }) => new Set([...days, ...weekdays, ...work.map((date) => `work ${date}`)]);
    const [old, now] = [entries(before), entries(after)];
    return [...old].filter((entry) => !now.has(entry)).length + [...now].filter((entry) => !old.has(entry)).length;
}

/**
 * The date to which a key moves the focus; undefined for other keys. Weeks begin on Monday.
 * @param {string} date
 * @param {string} key
 * @returns {string|undefined}
 */
export function dateAfterKey(date, key) {
    const [year, month, day] = date.split('-').map(Number);
    const weekday = (new Date(date).getUTCDay() + 6) % 7;
    const days = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7, Home: -weekday, End: 6 - weekday }[key];
    const months = { PageUp: -1, PageDown: 1 }[key];
    if (months !== undefined) {
        return dateOf(year, month - 1 + months, Math.min(day, new Date(Date.UTC(year, month + months, 0)).getUTCDate()));
    }
    return days === undefined ? undefined : dateOf(year, month - 1, day + days);
}
