/** Tasks as the API has them, and the routes that change them. */

import { randomUUID } from 'node:crypto';
import { ApiError, UnavailableError } from './errors.js';
import type { FailoverClient } from './http.js';
import type { Texts } from './values.js';

const MAX_BATCH = 1000;
const MAX_BATCH_BYTES = 512 * 1024; // half of a server's default limit for a request

/** A connection to PostgreSQL, such as a client of the package pg. */
export interface Queryable {
    query(sql: string, values: unknown[]): Promise<unknown>;
}

export interface TaskRequest {
    key: string;
    /** As JSON. It is not parsed again, so that the numbers of other writers of the outbox keep their digits. */
    payload: string;
    fields: { at?: string; in?: string; partition?: string; params?: Texts };
}

/** A task as a server sees it. `error`, `reason` and `result` are those of the last attempt that has ended. */
export interface TaskStatus<R = Texts> {
    key: string;
    state: 'scheduled' | 'running' | 'success' | 'failed' | 'cancelled';
    attempts: number;
    progress?: number;
    message?: string;
    result?: R;
    reason?: string;
    error?: string;
}

export interface StoredTask extends TaskStatus {
    result_omitted?: boolean;
    cancel_requested?: boolean;
    successor_at?: string;
    changed?: boolean;
}

/** What adding a task has told. A server says whether the key was new, and the outbox gives its row's request id. */
export interface Receipt {
    created?: boolean;
    requestId?: string;
    replaces?: boolean;
}

/** Where tasks go. Each method takes the short name of their function. */
export interface Backend {
    add(name: string, tasks: TaskRequest[], replace: boolean, transaction?: Queryable): Promise<Receipt[]>;
    cancel(name: string, key: string, transaction?: Queryable): Promise<void>;
    start(name: string, params: Texts, at?: string): Promise<void>;
    /** `isWaiting` says that the caller waits for the task's end, and repeats the call after a failure. */
    find(name: string, key: string, isWaiting: boolean, receipt?: Receipt): Promise<StoredTask | undefined>;
}

export function checkedKey(key: unknown): string {
    if (typeof key !== 'string' || !/^(?!\.+$)[\w.:@=+~-]{1,200}$/.test(key)) {
        const given = `the ${typeof key} ${String(key).slice(0, 60)}`;
        throw new TypeError(`a key is a string of 1 to 200 letters, digits and ._:@=+~-, not only dots; got ${given}`);
    }
    return key;
}

export function taskJson({ key, payload, fields }: TaskRequest): string {
    return `${JSON.stringify({ ...fields, key }).slice(0, -1)},"payload":${payload}}`;
}

/** Splits the items into as few requests as a server takes. */
export function* batches<T>(items: Iterable<T>, json: (item: T) => string, max = MAX_BATCH): Generator<[T[], string]> {
    let [batch, parts, size] = [[] as T[], [] as string[], 0];
    for (const item of items) {
        const part = json(item);
        const bytes = Buffer.byteLength(part);
        if (batch.length === max || (batch.length > 0 && size + bytes > MAX_BATCH_BYTES)) {
            yield [batch, `[${parts.join()}]`];
            [batch, parts, size] = [[], [], 0];
        }
        batch.push(item);
        parts.push(part);
        size += bytes;
    }
    if (batch.length > 0) {
        yield [batch, `[${parts.join()}]`];
    }
}

export class HttpBackend implements Backend {
    constructor(
        readonly app: string,
        private readonly client: FailoverClient,
        private readonly retryFor: number,
    ) {}

    async add(name: string, tasks: TaskRequest[], replace: boolean): Promise<Receipt[]> {
        const receipts: Receipt[] = [];
        for (const [batch, body] of batches(tasks, taskJson)) {
            const which = `the task ${batch[0]!.key}${batch.length > 1 ? ` and ${batch.length - 1} more` : ''}`;
            const what = `adding ${which}${receipts.length ? ` (the ${receipts.length} tasks before were added)` : ''}`;
            const path = `${name}/tasks${replace ? '?replace' : ''}`;
            receipts.push(
                ...(await this.#change<Receipt[]>(what, 'POST', path, body)).map(({ created }) => ({ created })),
            );
        }
        return receipts;
    }

    async replace(name: string, task: TaskRequest, id: string): Promise<void> {
        await this.#change(`replacing ${task.key}`, 'PUT', `${taskPath(name, task.key)}?replace`, taskJson(task), {
            'Idempotency-Key': id,
        });
    }

    async cancel(name: string, key: string, _?: Queryable, id: string = randomUUID()): Promise<void> {
        try {
            await this.#change(`cancelling ${key}`, 'DELETE', taskPath(name, key), undefined, {
                'Idempotency-Key': id,
            });
        } catch (error) {
            const isConflict = error instanceof ApiError && error.kind === 'task-conflict';
            if (!isConflict || (await this.find(name, key, false))?.state !== 'success') {
                throw error;
            }
        }
    }

    async start(name: string, params: Texts, at?: string): Promise<void> {
        await this.#change(`starting ${name}`, 'POST', `${name}/run`, { params, at }, { Prefer: 'respond-async' });
    }

    /** Reads from the leader: a follower's copy could lack the task, or show the end of the one that it has replaced. */
    async find(
        name: string,
        key: string,
        isWaiting: boolean,
        { requestId = '', replaces }: Receipt = {},
    ): Promise<StoredTask | undefined> {
        const query = `?consistent${replaces ? `&changed_by=${encodeURIComponent(requestId)}` : ''}`;
        const path = `/v1/jobs/${this.app}-${taskPath(name, key)}${query}`;
        try {
            return await this.client.sendWithRetries<StoredTask>('GET', path, {}, isWaiting ? 0 : this.retryFor);
        } catch (error) {
            if (error instanceof ApiError && error.kind === 'not-found') {
                return undefined;
            }
            throw error;
        }
    }

    async #change<T>(what: string, method: string, path: string, body: unknown, headers: Texts = {}): Promise<T> {
        const request = { body, headers: { 'Idempotency-Key': randomUUID(), ...headers } };
        try {
            return await this.client.sendWithRetries<T>(method, `/v1/jobs/${this.app}-${path}`, request, this.retryFor);
        } catch (error) {
            if (error instanceof ApiError) {
                const hint = error.status === 404 ? ' Start a worker that has the function first.' : '';
                throw new ApiError(`${what} was refused: ${error.message}${hint}`, error.status, error.kind);
            }
            throw error instanceof UnavailableError
                ? new UnavailableError(`${what} may or may not have worked: ${error.message}`)
                : error;
        }
    }
}

function taskPath(name: string, key: string): string {
    return `${name}/tasks/${encodeURIComponent(key)}`;
}
