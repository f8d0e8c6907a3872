/** Turns the options of a function into job fields, as a server takes them. */

import { type Duration, millis } from './values.js';

const DURATIONS = ['timeout', 'retry_delay', 'retry_max_delay', 'lost_after', 'chain_timeout', 'queue_timeout'];

/** A declared function or pipeline. */
export interface Named {
    readonly name: string;
}

export type Need = Named | { job: Named; on?: 'success' | 'failure' | 'always'; optional?: boolean; when?: object };

/** The fields of declared jobs, in camel case. A server checks them when the worker starts. */
export interface JobOptions {
    schedule?: string;
    timezone?: string;
    retries?: number;
    timeout?: Duration;
    retryDelay?: Duration;
    retryMaxDelay?: Duration;
    onLost?: 'fail' | 'retry';
    lostAfter?: Duration;
    params?: Record<string, { default?: unknown; [rule: string]: unknown }>;
    needs?: Need | readonly Need[];
    /** Runs each attempt in a child process, which a timeout or a cancellation kills. */
    isolate?: boolean;
    /** Any further job fields, named as in the API. */
    fields?: Record<string, unknown>;
}

export interface TaskOptions extends JobOptions {
    parallel?: number;
    rate?: string;
    limit?: number;
}

export interface StepOptions extends JobOptions {
    workspace?: boolean;
    onFailure?: boolean;
}

export interface PipelineOptions extends Pick<TaskOptions, 'schedule' | 'timezone' | 'params' | 'fields' | 'needs'> {
    /** It runs once for each task. */
    tasks?: boolean;
    parallel?: number;
    rate?: string;
    workspace?: boolean;
}

export interface Declaration {
    name: string;
    pipeline?: string;
    tasks?: object;
    needs?: { job: string; on?: string }[];
    for_each?: { job: string; key: string };
    params?: JobOptions['params'];
    retries?: number;
    timezone?: string;
    workspace?: boolean;
    on_failure?: boolean;
    [field: string]: unknown;
}

export function checkedName(name: unknown): string {
    if (typeof name !== 'string' || !/^[a-z0-9_-]{1,128}$/.test(name)) {
        throw new TypeError(`the name of a function must be 1 to 128 of a-z, 0-9, _ and -, not ${String(name)}`);
    }
    return name;
}

/** @param policy the defaults of the field `tasks`, if the job has that */
export function declare(app: string, name: string, options: TaskOptions & StepOptions, policy?: object): Declaration {
    const { parallel, rate, limit, needs, fields, isolate: _, ...others } = options;
    const limits = Object.entries({ parallel, rate, limit }).filter(([, value]) => value !== undefined);
    if (limits.length > 0 && !policy) {
        throw new TypeError(`${name}: parallel, rate and limit are only for tasks and items`);
    }
    const declared: Declaration = { name: checkedName(name) };
    for (const [option, value] of Object.entries({ ...fields, ...others })) {
        const field = option.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
        if (value !== undefined && field !== 'name') {
            declared[field] =
                DURATIONS.includes(field) && typeof value === 'number' ? `${Math.ceil(millis(value))}ms` : value;
        }
    }
    if (policy) {
        declared.tasks = { ...policy, ...declared.tasks, ...Object.fromEntries(limits) };
    }
    if (needs !== undefined) {
        declared.needs = [needs].flat().map((need) => {
            const edge = typeof need === 'object' && 'job' in need ? need : { job: need };
            if (typeof edge.job?.name !== 'string') {
                throw new TypeError(`${name}: needs takes declared functions, not ${String(edge.job)}`);
            }
            return { ...edge, job: `${app}-${edge.job.name}` };
        });
    }
    return declared;
}
