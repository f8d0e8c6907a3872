// The rows of the page of runs, made from executions, the queue, records of missed runs and steps of chain runs. Pure.

import { jobPage } from './address.js';
import { missedWords } from './missed.js';
import { waitWords } from './status.js';
import { instant } from './time.js';
import { number, say } from './words.js';

/**
 * @typedef {import('./runs-address.js').Run} Run
 * @typedef {Run & {resume?: string}} Started `resume` is the address that resumes its chain run
 * @typedef {{job_name: string, chain_run: string, at: string, chain_started_at: string, resumable: boolean, group?: string, message?: string}} Step
 * @typedef {object} Unstarted one run without an execution, or several in a row
 * @property {string} job_name
 * @property {string} state
 * @property {string} why
 * @property {string} href
 * @property {number} first
 * @property {number} last Infinity while it is queued
 * @property {string} [id]
 * @property {string} [at] the instant that it works for
 * @property {string} [trigger]
 * @property {string} [started_by]
 */

/**
 * @param {{id: string, job: string, trigger: string, queued_at: string, waits_for: string[], at?: string, started_by?: string}} run
 * @returns {Unstarted}
 */
export function queuedRun({ id, job, trigger, queued_at: since, waits_for: reasons, at, started_by }) {
    return {
        id, job_name: job, state: 'queued', why: reasons.length > 0 ? say('runs.waitsFor', waitWords(reasons)) : '',
        href: `/ui/queue?job=${encodeURIComponent(job)}`, first: Number(instant(since)), last: Infinity, at, trigger, started_by,
    };
}

/**
 * @param {{job_name: string, kind: string, reason: string, count: number, count_in_period: number, first: string, last: string, made_up?: boolean}} miss
 * @param {boolean} wholeRange whether the period that it was read for is the user's range
 * @returns {Unstarted}
 */
export function missedRun(miss, wholeRange) {
    const why = wholeRange && miss.count_in_period < miss.count ? say('runs.inPeriod', missedWords(miss), number(miss.count_in_period)) : missedWords(miss);
    return {
        job_name: miss.job_name, state: miss.made_up ? 'made_up' : miss.kind, why, href: jobPage(miss.job_name),
        first: Number(instant(miss.first)), last: Number(instant(miss.last)),
    };
}

/**
 * @param {Step} step
 * @returns {Unstarted}
 */
export function unreachedRun(step) {
    const start = Number(instant(step.chain_started_at));
    return { job_name: step.job_name, state: 'not_reached', why: step.message ?? '', href: stepPage(step), first: start, last: start, at: step.at };
}

/** @param {Step} step */
function stepPage({ chain_run: run, job_name: step }) {
    return `/ui/pipelines?${new URLSearchParams({ run, step })}`;
}

/**
 * Gives the last attempt of each failed step its link.
 * @param {Run[]} runs newest first
 * @param {Step[]} failed
 * @returns {Started[]}
 */
export function resumeLinks(runs, failed) {
    const links = new Map(failed.filter((step) => step.resumable).map((step) =>
        [runs.find((run) => run.job_name === step.job_name && run.group === step.group && run.state !== 'success'), `${stepPage(step)}&resume`]));
    return runs.map((run) => ({ ...run, resume: links.get(run) }));
}

/** The start of an execution's group in milliseconds, by which the server orders them. @param {Run} run */
export function groupTime({ group }) {
    return Number(BigInt(group) / 1_000_000n);
}

/**
 * Queued runs in their order, then all others, newest first.
 * @param {Started[]} runs
 * @param {Unstarted[]} unstarted
 */
export function inOrder(runs, unstarted) {
    const time = (/** @type {Started|Unstarted} */ row) => ('why' in row ? Math.min(row.last, Number.MAX_VALUE) : groupTime(row));
    return [...runs, ...unstarted].sort((a, b) => time(b) - time(a));
}
