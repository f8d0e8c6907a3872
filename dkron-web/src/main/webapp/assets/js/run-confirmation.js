// The question before jobs are started manually. It names them, and lists what already runs or is queued.

import { jobApi, runPage } from './address.js';
import { ApiError, get } from './api.js';
import { needsOf } from './chain-model.js';
import { confirmAction } from './dialog.js';
import { bdi, el } from './dom.js';
import { HELD } from './situation.js';
import { chip } from './status.js';
import { instant, wholeSpan } from './time.js';
import { say, sayCount } from './words.js';

/**
 * @typedef {{name: string, displayname?: string, concurrency?: string, overlap?: string, disabled?: boolean, dependent_jobs?: string[]|null,
 *     parent_job?: string, needs?: unknown}} Job
 * @typedef {import('./runs-address.js').Run} Run
 * @typedef {import('./situation.js').Reason & {name?: string}} Hold
 */

const MAX_LISTED = 12;
const MAX_RUNS = 1000; // the API's limit
const PENDING = ['queued', 'waiting', 'retrying']; // a run exists, and starts by itself
const CHECK_TIMEOUT = 10_000;

let asking = false;

/**
 * Resolves to whether the user agrees.
 * @param {Job[]} jobs at least one
 * @param {number} [disabled] how many further jobs were selected that cannot start
 * @param {{node: Node, send: () => Promise<boolean>}} [form] shown first; the dialog stays open until it was sent
 * @param {(force: boolean) => void} [onForce] offers to ignore the job's `overlap`, and receives each change of that choice
 */
export async function confirmRun(jobs, disabled = 0, form, onForce) {
    if (asking) {
        return false; // the second click of a double click
    }
    asking = true;
    try {
        const [active, held] = await Promise.all([orUnknown((signal) => readActive(jobs, signal)), orUnknown((signal) => readHeld(jobs, signal))]);
        const pending = held?.some(({ state }) => PENDING.includes(state));
        const busy = new Set(active?.map((run) => run.job_name));
        const forbidding = jobs.filter((job) => job.concurrency === 'forbid' && !job.overlap && (active === null || busy.has(job.name)));
        const followed = jobs.some((job) => job.dependent_jobs?.length);
        const single = jobs.length === 1;
        const started = single && pending ? active?.filter(({ state }) => state !== 'waiting') ?? null : active; // the others are listed as held
        const [before, after] = say('confirm.run.title').split('{0}');
        return await confirmAction({
            title: single ? [before, bdi(jobs[0].displayname || jobs[0].name), after] : sayCount('confirm.run.many', jobs.length),
            effect: el('div', { class: 'run-confirmation' },
                single && !jobs[0].displayname ? null : list(jobs, (job) => bdi(job.name, { class: 'mono' }), 'names'),
                followerWarning(jobs),
                form?.node,
                disabled > 0 ? el('p', {}, sayCount('confirm.run.disabled', disabled)) : null,
                pending && started?.length === 0 ? null : activeRuns(started, single),
                heldRuns(held, pending),
                forbidding.length > 0 ? forbidWarning(forbidding, single) : null,
                single && jobs[0].overlap ? overlapChoice(jobs[0].overlap, onForce) : null,
                followed ? el('p', { class: 'muted' }, say('confirm.run.dependents')) : null),
            send: form?.send,
            go: say(((busy.size > 0 || pending) && !(single && jobs[0].overlap)) || forbidding.length > 0 ? 'confirm.run.anyway' : 'action.run'),
            look: forbidding.length > 0 ? 'danger' : 'primary',
        });
    } finally {
        asking = false;
    }
}

/**
 * The running and waiting executions of these jobs, and a single job's newest one if it is lost; null if they are not known.
 * @param {Job[]} jobs
 * @param {AbortSignal} signal
 * @returns {Promise<Run[]|null>}
 */
async function readActive(jobs, signal) {
    const names = new Set(jobs.map((job) => job.name));
    const query = `_end=${MAX_RUNS}&output_size_limit=0`;
    /** @type {Run[][]} */
    const answers = await Promise.all(jobs.length === 1
        ? [get(`${jobApi(jobs[0].name, 'executions')}?${query}`, { signal })]
        : ['running', 'waiting'].map((state) => get(`/v1/executions?state=${state}&${query}`, { signal })));
    const active = answers.flat().filter((run) => names.has(run.job_name) && (['running', 'waiting'].includes(run.state) || (run.state === 'lost' && run === answers[0][0])));
    return active.length === 0 && answers.some((runs) => runs.length >= MAX_RUNS) ? null : active;
}

/**
 * All that holds a single job back; of several jobs, their queued runs.
 * @param {Job[]} jobs
 * @param {AbortSignal} signal
 * @returns {Promise<Hold[]>}
 */
async function readHeld(jobs, signal) {
    if (jobs.length === 1) {
        /** @type {{reasons: Hold[]}} */
        const { reasons } = await get(jobApi(jobs[0].name, 'explain'), { signal });
        return reasons.filter(({ state }) => HELD.includes(state));
    }
    /** @type {{name: string, situation?: {reasons: Hold[]}}[]} */
    const queued = await get('/v1/jobs?situation=queued&explain', { signal });
    return queued.filter(({ name }) => jobs.some((job) => job.name === name)).flatMap(({ name, situation }) =>
        (situation?.reasons ?? []).filter(({ state }) => state === 'queued').map((reason) => ({ ...reason, name })));
}

/**
 * Resolves to null if the server refuses or is too slow.
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} read
 */
async function orUnknown(read) {
    const signal = AbortSignal.timeout(CHECK_TIMEOUT);
    try {
        return await read(signal);
    } catch (failure) {
        if (!(failure instanceof ApiError) && !signal.aborted) {
            throw failure;
        }
        return null;
    }
}

/**
 * @param {Hold[]|null} held
 * @param {boolean} [pending]
 */
function heldRuns(held, pending) {
    if (held === null) {
        return el('p', {}, say('confirm.run.unknownQueue'));
    }
    return held.length === 0 ? null : el('div', {}, pending ? el('p', { class: 'strong' }, say('confirm.run.pending')) : null,
        list(held, ({ state, name, message }) => [chip(state), name ? bdi(name, { class: 'mono' }) : null, bdi(message)], 'held-runs'));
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

/** @param {Job[]} jobs */
function followerWarning(jobs) {
    const followers = jobs.filter((job) => needsOf(job).length > 0).length;
    return followers === 0 ? null : el('p', { class: 'banner' }, jobs.length === 1 ? say('confirm.run.follower') : sayCount('confirm.run.followers', followers));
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
 * Shown for an idle job too, since its `overlap` can also cover the runs of its followers.
 * @param {string} overlap
 * @param {(force: boolean) => void} [onForce]
 */
function overlapChoice(overlap, onForce) {
    const box = el('input', { type: 'checkbox', on: { change: () => onForce?.(box.checked) } });
    return el('div', { class: 'overlap-choice' }, el('p', {}, say(`confirm.run.overlap.${overlap}`)),
        onForce ? el('label', { class: 'choice' }, box, el('span', {}, say('confirm.run.force'))) : null);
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
