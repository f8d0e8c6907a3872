// Settles lost runs, or one that does not stop. The server leaves the job's other runs alone.

import { about } from './actions.js';
import { jobApi } from './address.js';
import { request } from './api.js';
import { needsLeader } from './cluster.js';
import { el } from './dom.js';
import { formDialog } from './form-dialog.js';
import { note } from './news.js';
import { say } from './words.js';

/**
 * @typedef {{job: string, execution?: string, job_deleted?: boolean, overdue?: boolean}} Target without an execution, all lost
 *     runs of the job
 */

/**
 * Asks for a confirmation, which offers to run them again, and settles them.
 * @param {Target} target
 */
export function settleRuns({ job, execution, job_deleted: deleted, overdue }) {
    const single = overdue ? 'settle.overdue' : 'settle';
    const words = execution ? single : 'settle.all';
    const retry = el('input', { type: 'checkbox' });
    const choice = deleted || overdue ? [] : [el('label', { class: 'choice' }, retry, el('span', {}, say(`${words}.retry`)))];
    const send = async () => {
        const query = new URLSearchParams({ retry: String(retry.checked), ...(execution ? { execution } : {}) });
        const { data } = await request(`${jobApi(job, 'settle')}?${query}`, { method: 'POST' });
        note('done', about(data.length === 0 ? 'settle.none' : `${words}.done`, job));
    };
    formDialog(say(`${words}.title`), [el('p', {}, about(`${words}.effect`, job)), ...choice], say(`${words}.go`), send);
}

/**
 * @param {Target} target
 * @returns {HTMLElement}
 */
export function settleButton(target) {
    return needsLeader(el('button', { type: 'button', class: 'button small settle', on: { click: () => settleRuns(target) } },
        say(target.execution ? 'settle.go' : 'settle.all.go')));
}
