// Lists the plan of a repair by job, which keeps a plan of many days short enough to show all of it. Pure.

import { clock, dateWords } from './time.js';

/**
 * @typedef {{job: string, at: string, day: string, state: string, message?: string, conditional?: boolean}} Item
 * @typedef {{job: string, state: string, message?: string, days: string[]}} Line
 */

/** @param {Item[]} items @param {(item: Item) => string} keyOf @returns {Item[][]} */
function grouped(items, keyOf) {
    /** @type {Map<string, Item[]>} */
    const groups = new Map(items.map((item) => [keyOf(item), []]));
    items.forEach((item) => groups.get(keyOf(item))?.push(item));
    return [...groups.values()];
}

/** @param {Item[]} items of one job @param {string} [zone] if their times are wanted */
function daysOf(items, zone) {
    return grouped([...items].sort((a, b) => Date.parse(a.at) - Date.parse(b.at)), ({ day }) => day).map((ofDay) => {
        const date = dateWords(ofDay[0].day, { day: 'numeric', month: 'short' });
        return zone ? `${date} (${ofDay.map(({ at }) => clock(Date.parse(at), zone).replace(/:00$/, '')).join(', ')})` : date;
    });
}

/**
 * @param {Item[]} items
 * @param {Map<string, string>} zones of the jobs whose instants a day does not tell apart
 * @returns {Line[]}
 */
export function planLines(items, zones) {
    return grouped(items, ({ job, state, message }) => JSON.stringify([job, state, message]))
        .map((same) => ({ job: same[0].job, state: same[0].state, message: same[0].message, days: daysOf(same, zones.get(same[0].job)) }));
}
