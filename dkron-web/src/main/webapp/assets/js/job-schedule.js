// The panel with a job's schedule and its upcoming runs.

import { bdi, el, timeNode } from './dom.js';
import { parentLinks } from './facts.js';
import { icon } from './icons.js';
import { dateWords, instant, knownZone, stamp, viewerZone } from './time.js';
import { say } from './words.js';

/**
 * @typedef {{name: string, schedule: string, timezone: string, disabled: boolean, parent_job?: string}} Job
 * @typedef {{description?: string, next?: {utc: string, note?: string, moved_from?: string}[]}} Schedule
 */

export const UPCOMING = 10;

/**
 * The job's schedule with the runs that will really start: its own list ignores suspensions and jitter.
 * @param {Schedule} schedule
 * @param {{upcoming?: string[], reasons: {state: string}[]}} [situation] missing if it could not be read
 * @returns {Schedule}
 */
export function effectiveSchedule(schedule, situation) {
    const notes = situation?.reasons.some(({ state }) => state === 'suspended') ? [] : schedule.next;
    return situation?.upcoming ? { ...schedule, next: situation.upcoming.map((utc, i) => ({ ...notes?.[i], utc })) } : schedule;
}

/**
 * @param {Job} job
 * @param {Schedule} schedule
 * @param {string} [nextMessage] of the situation
 */
export function scheduleNodes(job, schedule, nextMessage) {
    return [
        el('div', { class: 'panel-head' }, el('h2', { id: 'h-schedule' }, say('job.schedule'))),
        schedule.description && schedule.description !== job.schedule
            ? el('p', { class: 'schedule-words strong' }, bdi(schedule.description)) : null,
        el('p', {}, job.schedule ? bdi(job.schedule, { class: 'mono' }) : [say('schedule.after'), ' ', parentLinks(job)],
            job.timezone ? el('span', { class: 'muted' }, ' \u00b7 ', bdi(job.timezone)) : null),
        el('h3', { class: 'firings-title muted' }, say('job.next.title')), firings(job, schedule, nextMessage),
    ].filter(Boolean);
}

/**
 * @param {Job} job
 * @param {Schedule} schedule
 * @param {string} [nextMessage] of the situation
 */
function firings(job, schedule, nextMessage) {
    if (job.disabled) {
        return el('p', { class: 'muted' }, say('job.next.disabled'));
    }
    const next = schedule.next ?? [];
    if (next.length === 0) {
        return el('p', { class: 'muted' }, bdi(nextMessage ?? say('jobs.next.none')));
    }
    const other = job.timezone && knownZone(job.timezone) && job.timezone !== viewerZone();
    return el('ol', { class: 'firings' }, next.map((firing) => {
        const at = instant(firing.utc);
        return el('li', {},
            timeNode(at, job.timezone), other ? el('span', { class: 'muted' }, say('job.theirs', stamp(at, Date.now(), job.timezone))) : null,
            el('span', { class: 'muted grow right', 'data-until': at }), firing.note ? el('span', { class: 'chip is-waiting', title: say(`firing.${firing.note}.why`) }, icon('clock'), say(`firing.${firing.note}`)) : null,
            firing.moved_from ? el('span', { class: 'chip is-waiting' }, say('firing.moved', dateWords(firing.moved_from))) : null);
    }));
}
