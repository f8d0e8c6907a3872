// The steps of a chain run, their times and their critical path. Pure.

import { needsRepair } from './grid-model.js';
import { instant } from './time.js';

/**
 * @typedef {import('./chain-model.js').Need} Need
 * @typedef {{jobs: {name: string, head?: string, needs: Need[], join: string, disabled: boolean, suspended?: boolean, on_failure?: boolean}[]}} Pipeline
 * @typedef {{count: number, succeeded: number}} ItemCount
 * @typedef {{name: string, state: string, needs: Need[], join?: string, reason?: string, message?: string, group?: string,
 *     items?: ItemCount, workspace?: string, on_failure?: boolean,
 *     needed?: boolean, tolerated?: boolean, suspended?: boolean, started_at?: string, finished_at?: string|null}} Step its state is empty if it takes no part in the chain run
 * @typedef {{id: string, state: string, root?: string, backfill?: string, task?: string, at: string, started_at: string, finished_at: string|null,
 *     timezone?: string, resumes: number, hidden_undone?: boolean, repeated?: boolean, restarts?: string[], changed?: {at: string, day: string}, jobs: Step[]}} ChainRun
 * @typedef {{ready: number, start: number, end: number, after?: Timing, critical: boolean}} Timing after: the step that made it ready
 * @typedef {{names: string[], head?: string, first?: string, has: (job: string) => boolean}} Subject
 *     head: only if it is one of several connected pipelines; first: the job that a backfill starts, if there is exactly one
 */

const RESUMABLE = ['failed', 'cancelled', 'skipped'];
const MAX_DRAWN = 200;
const MAX_ARROW_SPAN = 1500;

/** Gives steps that were not needed, such as handlers of failures, and tolerated failures states of their own. @param {ChainRun} run @returns {ChainRun} */
export function withStepStates(run) {
    const stateOf = (/** @type {Step} */ { state, needed, tolerated, reason }) => (needed === false ? 'not_needed' : tolerated ? 'tolerated' : reason === 'started' ? reason : state);
    return { ...run, jobs: run.jobs.map((step) => ({ ...step, state: stateOf(step) })) };
}

/** Whether the server offers this caller a resume. @param {ChainRun|null} [run] */
export function isResumable(run) {
    return Boolean(run?.restarts?.length);
}

/** @param {Pipeline} pipeline */
export function rootsOf({ jobs }) {
    return jobs.filter(({ needs }) => needs.length === 0).map(({ name }) => name);
}

/** The jobs that have a page of their own: the first jobs, and the heads that follow other jobs. @param {Pipeline} pipeline */
export function entriesOf({ jobs }) {
    return jobs.filter(({ name, head, needs }) => name === head || needs.length === 0).map(({ name }) => name);
}

/**
 * What the page of this job is about. Connected pipeline files share a graph and a grid, but each has its own title, headline and buttons.
 * @param {Pipeline} pipeline all connected jobs
 * @param {string} job
 * @returns {Subject}
 */
export function subjectOf(pipeline, job) {
    const head = pipeline.jobs.find(({ name }) => name === job)?.head;
    const roots = rootsOf(pipeline);
    if (!head || entriesOf(pipeline).length === 1) {
        return { names: roots, first: roots.length === 1 ? roots[0] : undefined, has: () => true };
    }
    const own = new Set(pipeline.jobs.filter((each) => each.head === head).map(({ name }) => name));
    return { names: [head], head, first: roots.includes(head) ? head : undefined, has: (name) => own.has(name) };
}

/**
 * The pipeline's jobs with their states in the chain run, and the steps that no longer belong to it.
 * @param {Pipeline} pipeline
 * @param {ChainRun|null} run
 */
export function stepsOf({ jobs }, run) {
    /** @type {Map<string, Step>} */
    const steps = new Map(jobs.map((job) => [job.name, { ...job, state: run ? '' : job.disabled ? 'disabled' : 'not_run' }]));
    run?.jobs.forEach((step) => steps.set(step.name, { ...steps.get(step.name), ...step }));
    return [...steps.values()];
}

/**
 * The first steps, as many as can be laid out in about a second. That time grows with the levels that the arrows span.
 * @param {Step[]} steps each after its parents
 * @returns {Map<string, number>} their levels, from 0
 */
export function drawableLevels(steps) {
    const levels = new Map();
    let spanned = 0;
    for (const { name, needs } of steps.slice(0, MAX_DRAWN)) {
        const above = needs.flatMap(({ job }) => levels.get(job) ?? []);
        const level = Math.max(-1, ...above) + 1;
        spanned += above.reduce((sum, parent) => sum + level - parent, 0);
        if (spanned > MAX_ARROW_SPAN) {
            break;
        }
        levels.set(name, level);
    }
    return levels;
}

/** Whether it should have succeeded, and did not. @param {Step} step */
export function isBroken({ state, reason }) {
    return RESUMABLE.includes(state) && reason !== 'inactive' && reason !== 'deleted';
}

/**
 * The chain run that stands for the pipeline: the newest, unless the newest fresh one of any root did not succeed.
 * @param {Pipeline} pipeline
 * @param {ChainRun[]} all newest first
 * @returns {ChainRun|undefined}
 */
export function notableRun(pipeline, all) {
    const runs = all.every(({ task }) => task) ? all.slice(0, 1) : all.filter(({ task }) => !task); // a task has no day
    const newest = new Set([runs[0], ...rootsOf(pipeline).map((name) => runs.find(({ root, backfill }) => root === name && !backfill))]);
    return runs.find((run) => newest.has(run) && run.state !== 'success' && !run.repeated) ?? runs[0];
}

/**
 * The verdict that a headline shows in place of this chain run's state. A success may be for another day or other parameters.
 * @param {ChainRun|null|undefined} run
 * @param {import('./grid-model.js').Undone} [undone] of the newest day
 */
export function headlineVerdict(run, undone) {
    return !run || run.state === 'success' ? undone : undefined;
}

/**
 * Like headlineVerdict, where nobody has chosen the chain run. The newest day then also comes before a run that has ended for another day.
 * @param {ChainRun|null|undefined} run
 * @param {import('./grid-model.js').Undone} [undone] of the newest day
 */
export function leadingVerdict(run, undone) {
    return needsRepair(undone) && run?.state !== 'running' && run?.id !== undone?.chain_run ? undone : headlineVerdict(run, undone);
}

/** The step that says most about the chain run's state. @param {{jobs: Step[]}} run */
export function notableStep({ jobs }) {
    return jobs.find(({ state }) => state === 'failed') ?? jobs.find(isBroken) ?? jobs.find(({ state }) => state === 'running' || state === 'queued');
}

/** Whether the chain run can be run again from this step. @param {Step} step */
export function wasReached({ group, state }) {
    return Boolean(group) || RESUMABLE.includes(state);
}

/**
 * When each step that was started or queued could start, did start, and ended.
 * @param {ChainRun} run
 * @param {Step[]} steps its steps with their `join`
 * @param {number} now
 */
export function timingsOf(run, steps, now) {
    const byName = new Map(steps.map((step) => [step.name, step]));
    /** @type {Map<string, Timing>} */
    const timings = new Map();
    /** @type {Map<string, Timing|undefined>} a step that did not run has ended with its last parent */
    const ends = new Map();
    const begin = Number(instant(run.started_at));
    const latest = instant(run.finished_at) ?? now;
    for (const { name, needs, state, started_at: startedAt, finished_at: finishedAt } of run.jobs) {
        const start = instant(startedAt) ?? latest;
        const any = byName.get(name)?.join === 'any' && !['not_reached', 'not_needed'].includes(state);
        const parents = needs.filter((need) => !any || mayBeMet(need, byName.get(need.job)?.state))
            .flatMap(({ job }) => ends.get(job) ?? []).filter(({ end }) => end <= start).sort((a, b) => a.end - b.end);
        const after = parents.at(any ? 0 : -1);
        if (startedAt || state === 'queued') {
            timings.set(name, { ready: after?.end ?? Math.min(begin, start), start, end: Math.max(start, instant(finishedAt) ?? latest), after, critical: false });
        }
        ends.set(name, timings.get(name) ?? after);
    }
    for (let last = [...timings.values()].sort((a, b) => a.end - b.end).at(-1); last; last = last.after) {
        last.critical = true;
    }
    return timings;
}

/** A chain run does not show exit codes. @param {Need} need @param {string} [state] of the parent */
function mayBeMet({ on = 'success' }, state) {
    return on === 'always' || state === 'tolerated' || state === 'started' || state === (on === 'success' || on === 'exit:0' ? 'success' : 'failed');
}
