/** Stores changes of tasks in PostgreSQL, in the application's transactions. The format is in docs/6-reference/outbox.md. */

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ApiError, UnavailableError } from './errors.js';
import { pause } from './http.js';
import { type Change, OutboxPass, parseRow, type Pool, type Row } from './outbox-pass.js';
import type { Report } from './run.js';
import type { Backend, HttpBackend, Queryable, Receipt, StoredTask, TaskRequest } from './tasks.js';
import { millis, type Texts } from './values.js';

export type { Pool };

const POLL_INTERVAL = 250;
const PAUSE_AFTER_PROBLEM = 1000;
const MAX_HOLD = 5000;
const STALL = 10_000;

/** `servers` repeats a request for the caller. `atOnce` tries each server only once, for the relay. */
export class Outbox implements Backend {
    #pass?: Promise<boolean>;
    #isWoken = false;
    #warned = -Infinity;
    #unfinishedSince = Infinity;
    #skipped?: bigint;

    constructor(
        private readonly pool: Pool,
        private readonly servers: HttpBackend,
        private readonly atOnce: HttpBackend,
        private readonly logger: Pick<Console, 'warn' | 'error'>,
    ) {
        // Without a listener, a restart of the database ends the process while a connection is idle.
        pool.on?.('error', (error) => logger.warn(`a connection of the outbox's pool was lost: ${error.message}`));
    }

    async add(name: string, tasks: TaskRequest[], replace: boolean, transaction?: Queryable): Promise<Receipt[]> {
        const ids = await this.#insert(
            name,
            transaction,
            tasks.map(({ key, payload, fields: { in: delay, ...fields } }) => {
                // A delay becomes a time, so that it does not move while the row waits.
                const at = delay ? new Date(Date.now() + millis(delay)).toISOString() : fields.at;
                return [key, { payload, replace, fields: { ...fields, at } }];
            }),
        );
        return ids.map((requestId) => ({ requestId, replaces: replace }));
    }

    async cancel(name: string, key: string, transaction?: Queryable): Promise<void> {
        await this.#insert(name, transaction, [[key, { cancel: true }]]);
    }

    start(name: string, params: Texts, at?: string): Promise<void> {
        return this.servers.start(name, params, at);
    }

    /** Reads the table first: a row disappears only after a server has stored it. */
    async find(name: string, key: string, isWaiting: boolean, own: Receipt = {}): Promise<StoredTask | undefined> {
        const rows = await this.#rowsOf(name, key);
        const refused = rows.findLast(
            (row) => row.refusal !== null && (!own.requestId || row.requestId === own.requestId),
        );
        const pending = rows.findLast((row) => row.refusal === null);
        if (!(refused && own.requestId)) {
            const task = pending?.task ? undefined : await this.servers.find(name, key, isWaiting, own);
            // If the replacement is uncommitted or was superseded, the server's result belongs to other work.
            if (task && (task.changed !== false || task.state === 'cancelled')) {
                return task;
            }
            if (pending) {
                return { key, attempts: 0, state: pending.overrides && !pending.task ? 'cancelled' : 'scheduled' };
            }
        }
        if (refused) {
            throw new ApiError(`the task ${key} stays in dkron_outbox: ${refused.refusal}`, 400, 'invalid-task');
        }
        return undefined;
    }

    /** Sends the rows of all writers, until the signal is aborted. */
    async keepRelaying(signal: AbortSignal): Promise<void> {
        while (!signal.aborted) {
            await sleep((await this.#relay()) ? POLL_INTERVAL : PAUSE_AFTER_PROBLEM, undefined, { ref: false });
        }
    }

    /**
     * The report of a granted task whose cancellation or replacement has been committed; nothing if it may begin.
     *
     * A row cannot decide that, since it may be the replacement that created this very task. So this waits until the key
     * has no such row, and then asks the server. After some seconds it gives the task back, which frees the slot.
     */
    async verdict(name: string, key: string): Promise<Report | undefined> {
        const deadline = performance.now() + MAX_HOLD;
        for (let tries = 0; ; tries++) {
            let obstacle = 'a change of the task waits in dkron_outbox';
            try {
                if (!(await this.#rowsOf(name, key)).some((row) => row.overrides && row.refusal === null)) {
                    const task = await this.atOnce.find(name, key, true);
                    if (task?.cancel_requested || task?.successor_at) {
                        return { state: 'cancelled', error: 'cancelled' };
                    }
                    return task?.state === 'running' ? undefined : notBegun('the attempt is out of date');
                }
            } catch (error) {
                obstacle = `changes of the task cannot be looked up: ${error}`;
            }
            if (performance.now() >= deadline) {
                return notBegun(obstacle);
            }
            await sleep(pause(tries, 10, 500));
        }
    }

    /** Gives the request id of each row. */
    async #insert(name: string, transaction: Queryable | undefined, changes: [string, object][]): Promise<string[]> {
        const [ids, written] = [changes.map(() => randomUUID()), new Date().toISOString()];
        const rows = changes.map(([key, change], index) => [
            key,
            JSON.stringify({ ...change, id: ids[index], written }),
        ]);
        // Only texts as values, since clients differ in how they send arrays and JSON.
        await (transaction ?? this.pool).query(
            `INSERT INTO dkron_outbox (app, name, task_key, request) SELECT $1::text, $2::text, change->>0, change->>1
             FROM json_array_elements($3::text::json) WITH ORDINALITY AS changes (change, place) ORDER BY place`,
            [this.servers.app, name, JSON.stringify(rows)],
        );
        if (!transaction) {
            void this.#relay();
        }
        return ids;
    }

    async #rowsOf(name: string, key: string): Promise<(Change & Pick<Row, 'refusal'>)[]> {
        const sql = 'SELECT * FROM dkron_outbox WHERE task_key = $1 AND app = $2 AND name = $3 ORDER BY id';
        const { rows } = await this.pool
            .query(sql, [key, this.servers.app, name])
            .catch((cause: Error & { code?: string }) => {
                // These classes of SQLSTATE are wrong credentials, and a missing database, table or right.
                throw /^(28|3D|42)/.test(cause.code ?? '')
                    ? cause
                    : new UnavailableError(`dkron_outbox cannot be read: ${cause.message}`);
            });
        return (rows as Row[]).map((row) => ({ ...parseRow(row), refusal: row.refusal }));
    }

    /** One pass at a time. Never rejects, and gives false if rows remain. */
    #relay(): Promise<boolean> {
        this.#isWoken = true;
        return (this.#pass ??= this.#sendAll().finally(() => (this.#pass = undefined)));
    }

    async #sendAll(): Promise<boolean> {
        let problem = '';
        while (this.#isWoken && !problem) {
            this.#isWoken = false;
            this.#unfinishedSince = Math.min(this.#unfinishedSince, performance.now());
            const watchdog = setInterval(() => this.#checkStall(), 1000).unref();
            const pass = new OutboxPass(this.pool, this.atOnce, this.logger);
            problem = await pass.run().catch(String);
            clearInterval(watchdog);
            if (problem || pass.skipped === undefined || pass.skipped !== this.#skipped) {
                this.#unfinishedSince = Infinity;
            }
            this.#isWoken ||= pass.skipped !== undefined && pass.skipped !== this.#skipped;
            this.#skipped = pass.skipped;
            this.#checkStall();
        }
        if (problem) {
            this.#warn(problem);
        }
        return !problem;
    }

    /** Only warns. Giving up on a query would leave it waiting in the database, and use up its connections. */
    #checkStall(): void {
        if (performance.now() - this.#unfinishedSince > STALL) {
            this.#warn(`sending has taken more than ${STALL / 1000} s; is the table or one of its rows locked?`);
        }
    }

    #warn(problem: string): void {
        if (performance.now() - this.#warned >= 60_000) {
            this.#warned = performance.now();
            this.logger.warn(`task changes wait in dkron_outbox: ${problem}`);
        }
    }
}

export function notBegun(reason: string): Report {
    return { state: 'failed', begun: false, error: `the function was not called: ${reason}`.slice(0, 1000) };
}
