// Finds the chain run in which a follower's newest run has failed, so that its page can offer to resume it there.

import { ApiError } from './api.js';
import { needsOf } from './chain-model.js';
import { groups } from './patch.js';

/**
 * @typedef {{name: string, parent_job?: string, needs?: unknown, recent?: object[]}} Job
 * @typedef {{group: string, chainRun: string}} Failure
 */

const REFRESH_INTERVAL = 5000; // no event tells that a chain run has ended, or that its step was marked

export class ResumeOffer {
    /** @type {string|undefined} the run group that was last asked about */
    #group;
    #resumable = false;
    #next = 0;

    /** Its id, or null if there is nothing to resume. @param {Job} job @param {object[]} executions */
    chainRun(job, executions) {
        const failure = newestFailure(job, executions);
        return failure && this.#resumable && failure.group === this.#group ? failure.chainRun : null;
    }

    /**
     * @param {Job} job
     * @param {object[]} executions
     * @returns {Promise<boolean>} whether it has read the chain run
     */
    async refresh(job, executions) {
        const failure = newestFailure(job, executions);
        if (!failure || (failure.group === this.#group && Date.now() < this.#next)) {
            return false;
        }
        this.#resumable &&= failure.group === this.#group;
        this.#group = failure.group;
        this.#next = Infinity;
        try {
            const { findChainRun } = await import(`./chain-resume.js`); // backticks: not preloaded
            const run = await findChainRun(failure.chainRun);
            if (failure.group === this.#group) {
                this.#resumable = run !== null && isStillFailed(run, job.name, failure.group);
            }
            return true;
        } catch (error) {
            if (!(error instanceof ApiError)) {
                throw error;
            }
            return false; // the last answer stays until the next try
        } finally {
            this.#next = Date.now() + REFRESH_INTERVAL;
        }
    }
}

/** @param {Job} job @param {object[]} executions @returns {Failure|null} */
function newestFailure(job, executions) {
    const [newest] = needsOf(job).length > 0 ? groups(executions.filter((each) => !('item' in each)), job.recent) : [];
    const chainRun = newest?.members[0].chain_run;
    return chainRun && ['failed', 'partially_failed'].includes(newest.status) ? { group: newest.group, chainRun } : null;
}

/**
 * A chain run that began at the follower itself has no results of its parents either.
 * @param {import('./pipeline-model.js').ChainRun} run
 * @param {string} job
 * @param {string} group
 */
function isStillFailed({ state, repeated, root, task, jobs }, job, group) {
    return state !== 'running' && !repeated && !task && root !== job && jobs.some((step) => step.name === job && String(step.group) === group && step.state === 'failed');
}
