// The rows of the page of runs, made from executions, the queue, records of missed runs and steps of chain runs. Pure.

import { jobPage, pipelinePage } from './address.js';
import { missedWords } from './missed.js';
import { waitWords } from './status.js';
import { instant } from './time.js';
import { isWide } from './wide-runs.js';
import { number, say } from './words.js';

/**
 * @typedef {import('./runs-address.js').Run} Run
 * @typedef {Run & {resumable?: boolean, zone?: string, timezone?: string}} Started
 * @typedef {{job_name: string, chain_run?: string, count?: number, at: string, chain_started_at: string, resumable: boolean, group?: string, message?: string}} Step
 * @typedef {object} Unstarted one run without an execution, or several in a row
 * @property {string} job_name
 * @property {string} state
 * @property {string} why
 * @property {string} href
 * @property {number} first
 * @property {number} last Infinity while it is queued
 * @property {string} [id]
 * @property {string} [at] the instant that it works for
 * @property {boolean} [due] whether first and last are the instants that its runs work for
 * @property {string} [zone] of these instants
 * @property {string} [trigger]
 * @property {string} [started_by]
 */

const SAME_INSTANT = 60_000;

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
        first: Number(instant(miss.first)), last: Number(instant(miss.last)), due: true,
    };
}

/**
 * @param {Step} step
 * @returns {Unstarted}
 */
export function unreachedRun(step) {
    const start = Number(instant(step.chain_started_at));
    const { job_name: job, chain_run: run, count = 1, message = '', at } = step;
    return {
        job_name: job, state: 'not_reached', why: count > 1 ? say('runs.unreached.many', number(count), message) : message,
        href: run ? pipelinePage({ run, step: job }) : `${jobPage(job)}?at=${encodeURIComponent(at)}`, first: start, last: start, at,
    };
}

/**
 * Marks the last attempt of each failed step whose chain run can be resumed.
 * @param {Run[]} runs newest first
 * @param {Step[]} failed
 * @returns {Started[]}
 */
export function markResumable(runs, failed) {
    const marked = new Set(failed.filter((step) => step.resumable).map((step) =>
        runs.find((run) => run.job_name === step.job_name && run.group === step.group && run.state !== 'success')));
    return runs.map((run) => ({ ...run, resumable: marked.has(run) }));
}

/** The instant that a run works for; null if its start tells it. @param {Started|Unstarted} row */
export function ownInstant(row) {
    const [at, start] = 'why' in row ? [instant(row.at), row.first] : [instant(row.at ?? row.scheduled_at), groupTime(row)];
    return at === null || Math.abs(start - at) < SAME_INSTANT ? null : at;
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

/**
 * Replaces the executions of each run on many nodes by one list of them.
 * @template {Started|Unstarted} T
 * @param {T[]} rows
 * @returns {(T|Started[])[]}
 */
export function foldWideRuns(rows) {
    /** @type {Map<unknown, T[]>} */
    const byRun = new Map();
    for (const row of rows) {
        const key = 'why' in row ? row : `${row.job_name} ${row.group}`;
        byRun.set(key, byRun.get(key) ?? []).get(key)?.push(row);
    }
    return [...byRun.values()].flatMap((own) => {
        const members = /** @type {Started[]} */ (own);
        return /** @type {(T|Started[])[]} */ (isWide(members) ? [members] : own);
    });
}
