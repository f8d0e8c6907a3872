// Settles lost runs, or one that does not stop. The server leaves the job's other runs alone.

import { about, doing } from './actions.js';
import { jobApi } from './address.js';
import { get, request } from './api.js';
import { needsLeader } from './cluster.js';
import { bdi, el } from './dom.js';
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
export async function settleRuns({ job, execution, job_deleted: deleted, overdue }) {
    /** @type {string[] | null} */
    const ids = execution ? [execution] : await doing(null, 'settle.failed', job, () => readLost(job));
    if (ids === null) {
        return;
    }
    const single = overdue ? 'settle.overdue' : 'settle';
    const words = execution ? single : 'settle.all';
    const retry = el('input', { type: 'checkbox' });
    const choice = deleted || overdue ? [] : [el('label', { class: 'choice' }, retry, el('span', {}, say(`${words}.retry`)))];
    const send = async () => {
        let settled = 0;
        for (const id of ids) { // one by one, since a run that was lost while the dialog was open may still be running
            const query = new URLSearchParams({ retry: String(retry.checked), execution: id });
            settled += (await request(`${jobApi(job, 'settle')}?${query}`, { method: 'POST' })).data.length;
        }
        note('done', about(settled === 0 ? 'settle.none' : `${words}.done`, job));
    };
    const listed = execution ? [] : [el('ul', { class: 'names' }, ids.map((id) => el('li', {}, bdi(id, { class: 'mono' }))))];
    formDialog(say(`${words}.title`), [el('p', {}, about(`${words}.effect`, job)), ...listed, ...choice], say(`${words}.go`), send);
}

/**
 * @param {string} job
 * @returns {Promise<string[]>} the ids of its lost executions
 */
async function readLost(job) {
    const alerts = await get(`/v1/alerts?open&kind=run_lost&job=${encodeURIComponent(job)}`);
    return [...new Set(alerts.flatMap((/** @type {{lost_executions: string[]}} */ alert) => alert.lost_executions))];
}

/**
 * @param {Target} target
 * @returns {HTMLElement}
 */
export function settleButton(target) {
    return needsLeader(el('button', { type: 'button', class: 'button small settle', on: { click: () => settleRuns(target) } },
        say(target.execution ? 'settle.go' : 'settle.all.go')));
}
