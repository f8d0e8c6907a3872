// A job's situation as the server explains it, and the links that its reasons lead to. Pages derive no state themselves.

import { jobPage, pipelinePage, runPage, tasksPage } from './address.js';
import { bdi, el } from './dom.js';
import { instant } from './time.js';
import { say } from './words.js';

/**
 * @typedef {{state: string, code?: string, message: string, advice?: string, since?: string, jobs?: string[], pool?: string, calendar?: string,
 *     suspension?: string, queue_id?: string, chain_run?: string, resumable?: boolean, group?: string, execution?: string, backfill?: string,
 *     settle?: {job: string, execution: string, overdue?: boolean}}} Reason
 * @typedef {{state: string, message: string, reasons: Reason[], next_run: string|null, next_message?: string, next_retry?: string|null,
 *     last_run?: {at: string, finished_at?: string|null, status: string, group: string}|null, queued?: number, timezone?: string,
 *     schedule_description?: string, tasks?: {message: string, first_due_at: string|null}}} Situation
 */

/** The states in which something keeps a job from running, so that their word alone does not say enough. */
export const HELD = ['quarantined', 'retrying', 'waiting', 'queued', 'suspended', 'not_reached', 'missed', 'skipped'];

const MAX_JOB_LINKS = 3;
const part = encodeURIComponent;

/**
 * @param {string} href
 * @param {...unknown} content
 * @returns {HTMLElement}
 */
export function smallLink(href, ...content) {
    return el('a', { class: 'button small', href }, el('span', {}, content));
}

/** When the last run ended, or else began. @param {NonNullable<Situation['last_run']>} run */
export function lastRunTime(run) {
    return instant(run.finished_at ?? run.at);
}

/** Opens the dialog that resumes a chain run. @param {string} run @param {string} [step] */
export function resumeLink(run, step) {
    return el('a', { class: 'button small resume', href: `${pipelinePage({ run, step })}&resume` }, say('chain.resume'));
}

/**
 * The link for the first chain run that the server offers this caller to resume.
 * @param {string} job
 * @param {{chain_run?: string, resumable?: boolean}[]} reasons
 */
export function resumeLinks(job, reasons) {
    const id = reasons.find((reason) => reason.resumable)?.chain_run;
    return id ? [resumeLink(id, job)] : [];
}

/**
 * Links to what the reason names, the most useful first.
 * @param {string} job
 * @param {Reason} reason
 */
export function reasonLinks(job, reason) {
    const { chain_run: chainRun, execution, group, pool, calendar, backfill, jobs = [] } = reason;
    const targets = {
        pipeline: chainRun && pipelinePage({ run: chainRun, step: job }),
        run: execution ? runPage(job, execution) : group && jobPage(job, group),
        queue: pool ? `/ui/queue?pool=${part(pool)}` : reason.queue_id && `/ui/queue?job=${part(job)}`,
        calendar: calendar && `/ui/calendars?name=${part(calendar)}`,
        backfill: backfill && `${jobPage(job)}?backfill=${part(backfill)}`,
        tasks: reason.code?.startsWith('tasks-') && !chainRun && tasksPage(job), // items have a chain run
    };
    return [...resumeLinks(job, [reason]),
        ...Object.entries(targets).flatMap(([name, href]) => (href ? smallLink(href, say(`situation.show.${name}`)) : [])),
        ...jobs.slice(0, MAX_JOB_LINKS).map((name) => smallLink(jobPage(name), say('situation.show.job'), ' ', bdi(name)))];
}
