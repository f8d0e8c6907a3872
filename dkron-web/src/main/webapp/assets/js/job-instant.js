// The dialog that asks what became of one instant of a job.

import { jobApi } from './address.js';
import { ApiError, get } from './api.js';
import { openDialog } from './dialog.js';
import { bdi, el } from './dom.js';
import { field } from './form-dialog.js';
import { reasonItem } from './job-situation.js';
import { instant, knownZone } from './time.js';
import { fromWallClock, lastTimeOfDay, wallClock } from './wall-clock.js';
import { say } from './words.js';

/**
 * @param {string} job
 * @param {import('./situation.js').Situation} situation
 * @param {number|null} first the instant that is answered at once; by default the job's usual time in the last 24 hours
 */
export function askAboutInstant(job, { timezone, next_run: next, last_run: last }, first) {
    const zone = timezone && knownZone(timezone) ? timezone : 'UTC';
    const start = first ?? lastTimeOfDay(instant(next ?? last?.at) ?? Date.now(), Date.now(), zone);
    const input = el('input', { type: 'datetime-local', step: '1', min: '1970-01-01T00:00', max: '2200-01-01T00:00', required: true, value: wallClock(start, zone) });
    const result = el('div', { role: 'status' });
    const ask = async (/** @type {number} */ at) => {
        const list = el('ul', { class: 'reasons' }); // one for each question, so that a late answer is not shown
        result.replaceChildren(list);
        list.append(...await readReasons(job, at));
    };
    const submit = (/** @type {Event} */ event) => {
        event.preventDefault();
        ask(fromWallClock(input.value, zone));
    };
    openDialog(say('instant.title'), el('form', { class: 'instant-form', on: { submit } },
        el('div', { class: 'beside' }, field(say('instant.time', zone), input), el('button', { type: 'submit', class: 'button primary' }, say('instant.go'))), result));
    input.focus();
    ask(start);
}

/**
 * @param {string} job
 * @param {number} at
 */
async function readReasons(job, at) {
    try {
        /** @type {{reasons: import('./situation.js').Reason[]}} */
        const { reasons } = await get(`${jobApi(job, 'explain')}?at=${new Date(at).toISOString()}`);
        return reasons.map((reason) => reasonItem(job, reason));
    } catch (failure) {
        if (!(failure instanceof ApiError)) {
            throw failure;
        }
        return [el('li', { class: 'fault' }, bdi(failure.message))];
    }
}
