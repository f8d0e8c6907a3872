// Lets the server check the job while the user types: faults, warnings, upcoming runs, matching nodes.

import { ApiError, request } from './api.js';
import { chosen, mapOf, runsOnAllNodes } from './definition.js';
import { jobFields } from './job-fields.js';
import { isHead } from './job-permissions.js';

const PAUSE = 200;
const AGAIN = 2000;
const FIRINGS = 6;
const REFUSALS = [400, 403, 404, 409, 413, 422];
const SCHEDULE_GROUPS = ['schedule', 'calendars'];

/** The faults {field, message} in an ApiError; empty if the error is not about the job. */
export function faultsOf(failure) {
    return (failure.problem?.errors ?? []).filter(({ field }) => typeof field === 'string');
}

/**
 * Runs one check at a time; a new one cancels the one before. Calls back with
 * {faults, warnings, schedule, targets, failure, refusal}: schedule and targets are null if unknown, failure is an
 * ApiError or null, refusal is why a save would be refused although no field is invalid, or empty. A check that the server could not answer is repeated.
 */
export class Check {
    #job;
    #isNew;
    #executors;
    #done;
    #timer = null;
    #asking = null;
    #unanswered = false;

    /**
     * @param job returns the present job
     * @param executors those of the cluster, each with its members
     * @param isNew returns whether a save would add the safe values
     */
    constructor(job, done, executors = [], isNew = () => false) {
        this.#executors = executors;
        this.#job = job;
        this.#isNew = isNew;
        this.#done = done;
    }

    /** Checks once the user pauses typing. */
    soon() {
        this.#after(PAUSE);
    }

    #after(millis) {
        clearTimeout(this.#timer);
        this.#timer = setTimeout(() => {
            this.#timer = null;
            this.#ask();
        }, millis);
    }

    async #ask() {
        this.#asking?.abort();
        const asking = new AbortController();
        this.#asking = asking;
        this.#unanswered = false;
        try {
            const job = this.#job();
            const [answer, targets] = await Promise.all([this.#validate(job, asking.signal), this.#match(job, asking.signal)]);
            if (!asking.signal.aborted) {
                if (this.#unanswered && this.#timer === null) {
                    this.#after(AGAIN);
                }
                this.#done({ ...answer, targets });
            }
        } catch (failure) {
            if (!asking.signal.aborted) {
                throw failure;
            }
        }
    }

    async #post(url, body, signal) {
        try {
            return await request(url, { method: 'POST', body: JSON.stringify(body), headers: { 'Content-Type': 'application/json' }, signal });
        } catch (failure) {
            this.#unanswered ||= failure instanceof ApiError && (failure.status === 0 || failure.status >= 500);
            throw failure;
        }
    }

    async #validate(job, signal) {
        const clean = { faults: [], warnings: [], schedule: null, failure: null, refusal: '' };
        try {
            const { data } = await this.#post(`/v1/jobs/validate?count=${FIRINGS}${this.#isNew() ? '&safe_values' : ''}`, job, signal);
            return { ...clean, warnings: data.field_warnings, schedule: job.disabled ? await this.#preview({ ...job, disabled: false }, signal) : data.schedule };
        } catch (failure) {
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
            const faults = faultsOf(failure);
            if (faults.length === 0 && !REFUSALS.includes(failure.status)) {
                return { ...clean, failure };
            }
            return { ...clean, faults, schedule: await this.#schedule(job, faults, signal), refusal: faults.length > 0 ? '' : failure.message };
        }
    }

    /** The upcoming runs of a job with faults, if its schedule is valid. */
    async #schedule(job, faults, signal) {
        const wrong = new Set(faults.map(({ field }) => field.split(/[.[]/)[0]));
        const fields = jobFields().fields.filter(({ group }) => SCHEDULE_GROUPS.includes(group)).map(({ name }) => name);
        if (fields.some((field) => wrong.has(field))) {
            return null;
        }
        const only = Object.fromEntries(fields.map((field) => [field, job[field]]));
        const tags = wrong.has('tags') ? undefined : job.tags; // a grant may demand them
        return this.#preview({ ...only, name: wrong.has('name') ? 'preview' : job.name, tags }, signal);
    }

    async #preview(job, signal) {
        try {
            return (await this.#post(`/v1/jobs/validate?count=${FIRINGS}`, job, signal)).data.schedule;
        } catch (failure) {
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
            return null; // the job's check reports what is wrong
        }
    }

    /** Only some nodes run containers, and those with kubernetes-only run nothing else. */
    #takes(node, executor) {
        const offered = this.#executors.filter(({ members = [] }) => members.includes(node)).map(({ name }) => name);
        return offered.includes(executor) || !(['docker', 'kubernetes'].includes(executor) || offered.join() === 'kubernetes');
    }

    async #match(job, signal) {
        if (isHead(job) || (job.executor === 'worker' && mapOf(job.executor_config).app)) {
            return null; // neither runs on a node
        }
        try {
            const { data } = await this.#post('/v1/members/match', mapOf(job.tags), signal);
            const names = data.filter((name) => this.#takes(name, job.executor));
            const getsOne = this.#isNew() && runsOnAllNodes(job) && !(job.all_nodes ?? job.wave);
            return { names, run: chosen(job.tags, getsOne ? Math.min(1, names.length) : names.length) };
        } catch (failure) {
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
            return null; // the job's check reports invalid tags
        }
    }
}
