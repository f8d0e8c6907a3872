// The question before jobs are started manually. It names them, and lists what already runs.

import { jobApi, runPage } from './address.js';
import { ApiError, get } from './api.js';
import { confirmAction } from './dialog.js';
import { bdi, el } from './dom.js';
import { chip } from './status.js';
import { instant, wholeSpan } from './time.js';
import { say, sayCount } from './words.js';

/**
 * @typedef {{name: string, displayname?: string, concurrency?: string, disabled?: boolean, dependent_jobs?: string[]|null}} Job
 * @typedef {import('./runs-address.js').Run} Run
 */

const MAX_LISTED = 12;
const MAX_RUNS = 1000; // the API's limit
const CHECK_TIMEOUT = 10_000;

let asking = false;

/**
 * Resolves to whether the user agrees.
 * @param {Job[]} jobs at least one
 * @param {number} [disabled] how many further jobs were selected that cannot start
 * @param {{node: Node, send: () => Promise<boolean>}} [form] shown first; the dialog stays open until it was sent
 */
export async function confirmRun(jobs, disabled = 0, form) {
    if (asking) {
        return false; // the second click of a double click
    }
    asking = true;
    try {
        const active = await readActive(jobs);
        const busy = new Set(active?.map((run) => run.job_name));
        const forbidding = jobs.filter((job) => job.concurrency === 'forbid' && (active === null || busy.has(job.name)));
        const followed = jobs.some((job) => job.dependent_jobs?.length);
        const single = jobs.length === 1;
        const [before, after] = say('confirm.run.title').split('{0}');
        return await confirmAction({
            title: single ? [before, bdi(jobs[0].displayname || jobs[0].name), after] : sayCount('confirm.run.many', jobs.length),
            effect: el('div', { class: 'run-confirmation' },
                single && !jobs[0].displayname ? null : list(jobs, (job) => bdi(job.name, { class: 'mono' }), 'names'),
                form?.node,
                disabled > 0 ? el('p', {}, sayCount('confirm.run.disabled', disabled)) : null,
                activeRuns(active, single),
                forbidding.length > 0 ? forbidWarning(forbidding, single) : null,
                followed ? el('p', { class: 'muted' }, say('confirm.run.dependents')) : null),
            send: form?.send,
            go: say(busy.size > 0 || forbidding.length > 0 ? 'confirm.run.anyway' : 'action.run'),
            look: forbidding.length > 0 ? 'danger' : 'primary',
        });
    } finally {
        asking = false;
    }
}

/**
 * The running and waiting executions of these jobs, and a single job's newest one if it is lost; null if they are not known.
 * @param {Job[]} jobs
 * @returns {Promise<Run[]|null>}
 */
async function readActive(jobs) {
    const names = new Set(jobs.map((job) => job.name));
    const signal = AbortSignal.timeout(CHECK_TIMEOUT);
    const query = `_end=${MAX_RUNS}&output_size_limit=0`;
    try {
        /** @type {Run[][]} */
        const answers = await Promise.all(jobs.length === 1
            ? [get(`${jobApi(jobs[0].name, 'executions')}?${query}`, { signal })]
            : ['running', 'waiting'].map((state) => get(`/v1/executions?state=${state}&${query}`, { signal })));
        const active = answers.flat().filter((run) => names.has(run.job_name) && (['running', 'waiting'].includes(run.state) || (run.state === 'lost' && run === answers[0][0])));
        return active.length === 0 && answers.some((runs) => runs.length >= MAX_RUNS) ? null : active;
    } catch (failure) {
        if (!(failure instanceof ApiError) && !signal.aborted) {
            throw failure;
        }
        return null;
    }
}

/**
 * @param {Run[]|null} runs
 * @param {boolean} single whether one job is started
 */
function activeRuns(runs, single) {
    if (runs === null || runs.length === 0) {
        return el('p', {}, say(runs === null ? 'confirm.run.unknown' : single ? 'confirm.run.idle' : 'confirm.run.idle.many'));
    }
    const heading = runs.every((run) => run.state === 'lost') ? say('confirm.run.lost') : sayCount('confirm.run.active', runs.length);
    return el('div', {}, el('p', { class: 'strong' }, heading), list(runs, (run) => [
        chip(run.state),
        el('a', { href: runPage(run.job_name, run.id) }, single ? null : [bdi(run.job_name), ' '], say('on'), ' ', bdi(run.node_name)),
        el('span', { class: 'muted' }, say('confirm.run.for', wholeSpan(Math.max(0, Date.now() - Number(instant(run.started_at)))))),
    ], 'active-runs'));
}

/**
 * @param {Job[]} jobs
 * @param {boolean} single
 */
function forbidWarning(jobs, single) {
    return el('div', { class: 'forbid-warning', role: 'alert' },
        el('p', { class: 'strong' }, single ? say('confirm.run.forbid') : sayCount('confirm.run.forbid.many', jobs.length)),
        single ? null : list(jobs, (job) => bdi(job.name, { class: 'mono' }), 'names'),
        el('p', {}, say('confirm.run.forbid.effect')));
}

/**
 * @template T
 * @param {T[]} items
 * @param {(item: T) => unknown} content
 * @param {string} look
 */
function list(items, content, look) {
    return el('ul', { class: look }, items.slice(0, MAX_LISTED).map((item) => el('li', {}, content(item))),
        items.length > MAX_LISTED ? el('li', { class: 'muted' }, sayCount('names.more', items.length - MAX_LISTED)) : null);
}
