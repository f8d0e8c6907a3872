// The jobs of a chain as a tree, with what became of each in the chain's latest pass. Pure.

import { instant } from './time.js';

/**
 * @typedef {{job: string, on?: string}} Need
 * @typedef {{name: string, dependents?: Dependent[]}} Dependent
 * @typedef {{name: string, status: string, disabled: boolean, parent_job?: string, last_run?: string, needs?: Need[], join?: string}} ChainJob
 * @typedef {{job: string, parents: string[], dependents: Dependent[], jobs: ChainJob[]}} Chain
 *
 * @typedef {object} Step
 * @property {string} name
 * @property {string} status the job's own, or `disabled`, `not_run`, `waiting`
 * @property {string} lastStatus that of its own last run
 * @property {number|null} lastRun
 * @property {{name: string, status: string, at: number}|null} obstacle the job at which the latest pass stopped, if it did here or before
 * @property {Step|null} parent
 * @property {Step[]} dependents
 */

const MAX_STEPS = 1000;
const STOPPING = ['failed', 'partially_failed', 'cancelled', 'running'];

/**
 * @param {Chain} chain
 * @param {number} [max] number of steps; those nearest to the job are kept
 * @returns {{steps: Step[], more: number}} the first step is the root; more: how many are left out
 */
export function chainSteps(chain, max = MAX_STEPS) {
    const byName = new Map(chain.jobs.map((job) => [job.name, job]));
    /** @type {Map<string, Step>} */
    const all = new Map();
    /** @type {Step|null} */
    let last = null;
    for (const name of [...chain.parents, chain.job]) {
        last = step(byName.get(name) ?? { name, status: '', disabled: false }, last);
        all.set(name, last);
    }
    for (const job of chain.jobs) { // each comes after its parent
        const parent = all.get(job.parent_job ?? '');
        if (parent && !all.has(job.name)) {
            all.set(job.name, step(job, parent));
        }
    }
    const first = Math.max(0, chain.parents.length + 1 - max);
    const steps = [...all.values()].slice(first, first + max);
    steps[0].parent = null;
    steps.forEach((each) => each.parent?.dependents.push(each));
    return { steps, more: all.size - steps.length };
}

/**
 * @param {ChainJob} job
 * @param {Step|null} parent
 * @returns {Step}
 */
function step({ name, status, disabled, last_run: time }, parent) {
    const lastRun = instant(time);
    const own = { name, status: disabled ? 'disabled' : status, lastStatus: status, lastRun, parent, dependents: [] };
    const before = parent?.obstacle;
    if (before && status !== 'running' && (lastRun ?? 0) < before.at) {
        return { ...own, status: disabled ? 'disabled' : before.status === 'running' ? 'waiting' : 'not_run', obstacle: before };
    }
    if (disabled && (lastRun ?? 0) < (parent?.lastRun ?? 0)) {
        return { ...own, obstacle: { name, status: 'disabled', at: Number(parent?.lastRun) } };
    }
    return { ...own, obstacle: STOPPING.includes(status) ? { name, status, at: lastRun ?? 0 } : null };
}

/** The names of all direct and indirect dependents, nearest first. @param {Chain} chain */
export function followers(chain) {
    const above = new Set([...chain.parents, chain.job]);
    return chain.jobs.map(({ name }) => name).filter((name) => !above.has(name));
}

/**
 * All parents of a job: that of parent_job, then those of needs.
 * @param {{parent_job?: unknown, needs?: unknown}} job
 * @returns {Need[]}
 */
export function needsOf({ parent_job: parent, needs }) {
    return [...(parent ? [{ job: String(parent) }] : []), ...(Array.isArray(needs) ? needs.filter((need) => need?.job) : [])];
}
