/** Adds, cancels and awaits tasks. */

import { randomBytes } from 'node:crypto';
import { addAbortListener } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import * as errors from './errors.js';
import { pause } from './http.js';
import {
    type Backend,
    checkedKey,
    type Queryable,
    type Receipt,
    type StoredTask,
    type TaskRequest,
    type TaskStatus,
} from './tasks.js';
import { type Duration, millis, paramsOf, type Result, stringify, valuesOf } from './values.js';

const MAX_PAYLOAD = 64 * 1024;
const MIN_READ_TIME = 2000;

export interface NewTask<P> {
    payload: P;
    /** Random by default. Adding a known key changes nothing. */
    key?: string;
    delay?: Duration;
    at?: Date;
    /** Tasks of one partition run one at a time, in their order. */
    partition?: string;
    params?: Record<string, unknown>;
}

export interface AddOptions {
    /** Gives a known key this time and payload. */
    replace?: boolean;
    /** The connection with whose open transaction the task is committed. It needs the application's `outbox`. */
    transaction?: Queryable;
}

/** Gives the backend as it is now, since the inline mode replaces it. */
export type Backends = (transaction?: Queryable) => Backend;

/** Refers to a task by its key. */
export class TaskHandle<R = unknown> {
    /** Whether its key was new; unknown with an outbox, and if this handle has not added it. */
    readonly created?: boolean;
    readonly #backend: Backend;
    readonly #backends: Backends;
    readonly #receipt: Receipt;

    constructor(
        backends: Backends,
        readonly name: string,
        readonly key: string,
        receipt: Receipt = {},
    ) {
        this.created = receipt.created;
        this.#backend = backends();
        this.#backends = backends;
        this.#receipt = receipt;
    }

    async status(): Promise<TaskStatus<Result<R>>> {
        const { key, state, attempts, progress, message, result, reason, error } = await this.#read(false);
        return {
            key,
            state,
            attempts,
            progress,
            message,
            reason,
            error,
            result: result && (valuesOf(result) as Result<R>),
        };
    }

    /** Cancels the task, and stops it if it runs. One that has succeeded stays as it is. */
    async cancel({ transaction, ...rest }: Pick<AddOptions, 'transaction'> = {}): Promise<void> {
        refuseUnknown(rest);
        await (transaction ? this.#backends(transaction) : this.#backend).cancel(this.name, this.key, transaction);
    }

    /** Gives the result once the task has succeeded, and throws if it ends in another way. Outlasts outages. */
    async wait({ timeout = Infinity, signal, ...rest }: { timeout?: Duration; signal?: AbortSignal } = {}) {
        refuseUnknown(rest);
        const deadline = performance.now() + millis(timeout);
        for (let polls = 0; ; polls++) {
            const task = await within(deadline, signal, this.#read(true)).catch((error: unknown) =>
                error instanceof errors.UnavailableError ? error : Promise.reject(error),
            );
            if (!(task instanceof Error) && !['scheduled', 'running'].includes(task.state)) {
                return this.#resultOf(task);
            }
            const left = deadline - performance.now();
            if (left <= 0) {
                const situation = task instanceof Error ? task.message : `it is ${task.state}`;
                throw new errors.WaitTimeoutError(`${this} has not ended in time: ${situation}`);
            }
            await sleep(Math.min(left, pause(polls, 20, 1000)), undefined, { signal });
        }
    }

    toString(): string {
        return `the task ${this.key} of ${this.name}`;
    }

    async #read(isWaiting: boolean): Promise<StoredTask> {
        const task = await this.#backend.find(this.name, this.key, isWaiting, this.#receipt);
        if (!task) {
            throw new errors.TaskNotFoundError(
                `${this} is unknown: not committed, superseded before it was sent, or forgotten a day after its end`,
            );
        }
        return task;
    }

    #resultOf(task: StoredTask): Result<R> {
        if (task.state === 'cancelled') {
            throw new errors.TaskCancelledError(`${this} was cancelled`);
        }
        if (task.state === 'failed') {
            throw new errors.TaskFailedError(`${this} has failed in attempt ${task.attempts}: ${task.error}`);
        }
        if (task.result_omitted) {
            throw new errors.DkronError(`${this} has succeeded, but the server has not kept its result`);
        }
        return valuesOf(task.result) as Result<R>;
    }
}

/** A read can hang, as on a locked table. Even after the deadline it gets a moment, so that a short wait sees the state. */
function within<T>(deadline: number, signal: AbortSignal | undefined, read: Promise<T>): Promise<T> {
    const { promise, reject } = Promise.withResolvers<never>();
    const left = Math.min(Math.max(deadline - performance.now(), MIN_READ_TIME), 2 ** 31 - 1);
    const timer = setTimeout(() => reject(new errors.UnavailableError('its state could not be read')), left);
    const abort = signal && addAbortListener(signal, () => reject(signal.reason));
    return Promise.race([read, promise]).finally(() => {
        clearTimeout(timer);
        abort?.[Symbol.dispose]();
    });
}

/** The tasks of one function or pipeline. It needs only its name, not its code. */
export class TaskQueue<P = unknown, R = unknown> {
    constructor(
        protected readonly backends: Backends,
        readonly name: string,
    ) {}

    async add(payload: P, options: Omit<NewTask<P>, 'payload'> & AddOptions = {}): Promise<TaskHandle<R>> {
        const { replace, transaction, ...task } = options;
        return (await this.addMany([{ ...task, payload }], { replace, transaction }))[0]!;
    }

    /** Adds them in batches. To add the missing ones after a failure, give them keys and call it again. */
    async addMany(tasks: Iterable<NewTask<P>>, options: AddOptions = {}): Promise<TaskHandle<R>[]> {
        const { replace = false, transaction, ...rest } = options;
        refuseUnknown(rest);
        const requests = Array.from(tasks, requestOf);
        if (new Set(requests.map((task) => task.key)).size < requests.length) {
            throw new TypeError('two of these tasks have the same key');
        }
        const receipts = await this.backends(transaction).add(this.name, requests, replace, transaction);
        return requests.map((task, index) => new TaskHandle(this.backends, this.name, task.key, receipts[index]));
    }

    /** The task with this key, such as one that another process has added. */
    handle(key: string): TaskHandle<R> {
        return new TaskHandle(this.backends, this.name, checkedKey(key));
    }

    async cancel(key: string, options?: Pick<AddOptions, 'transaction'>): Promise<void> {
        await this.handle(key).cancel(options);
    }
}

/** Without this, BullMQ's `jobId` would add a task twice, and a misspelt `transaction` would add it too early. */
export function refuseUnknown(options: object): void {
    if (Object.keys(options).length > 0) {
        throw new TypeError(`there is no option ${Object.keys(options).join(', ')}`);
    }
}

function requestOf({ payload, key, delay, at, partition, params, ...rest }: NewTask<unknown>): TaskRequest {
    refuseUnknown(rest);
    const json = stringify(payload);
    if (Buffer.byteLength(json) > MAX_PAYLOAD) {
        throw new RangeError(`the payload takes ${Buffer.byteLength(json)} bytes as JSON; the limit is ${MAX_PAYLOAD}`);
    }
    if (at !== undefined && (delay !== undefined || !(at instanceof Date))) {
        throw new TypeError('give either at, as a Date, or delay');
    }
    if (partition !== undefined && (typeof partition !== 'string' || partition.length > 200)) {
        throw new TypeError('a partition must be a text of at most 200 characters');
    }
    const wait = Math.ceil(millis(delay ?? 0));
    return {
        // Keys that rise take less space in the store.
        key: key === undefined ? `${Date.now().toString(16)}-${randomBytes(8).toString('hex')}` : checkedKey(key),
        payload: json,
        fields: {
            at: at?.toISOString(),
            in: wait ? `${wait}ms` : undefined,
            partition,
            params: params && paramsOf(params),
        },
    };
}
