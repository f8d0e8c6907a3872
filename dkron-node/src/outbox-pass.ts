/** Sends the rows of the outbox to the servers. */

import { checkedName } from './declarations.js';
import { ApiError } from './errors.js';
import { batches, checkedKey, type HttpBackend, taskJson, type TaskRequest } from './tasks.js';
import { isPlainObject } from './values.js';

const REFUSED_FOR_GOOD = [400, 413, 422];
const LIMIT_REACHED = 429;
const PENDING = 'FROM dkron_outbox WHERE app = $1 AND refusal IS NULL';

interface Client {
    query(sql: string, values?: unknown[]): Promise<{ rows: unknown[] }>;
}

/** A pool of connections to PostgreSQL, as in the package pg. */
export interface Pool extends Client {
    on?: Listen;
    connect(): Promise<Client & { release(isBroken?: boolean): void; on?: Listen; off?: Listen }>;
}

type Listen = (event: 'error', listener: (error: Error) => void) => unknown;

export interface Row {
    id: string;
    name: string;
    task_key: string;
    request: string;
    refusal: string | null;
}

/** What a row does. With `damage`, it does nothing; without a task, it cancels. */
export interface Change {
    row: bigint;
    name: string;
    key: string;
    requestId: string;
    written?: number;
    task?: TaskRequest;
    overrides: boolean;
    damage?: string;
}

export function parseRow({ id, name, task_key: key, request }: Row): Change {
    const row = { row: BigInt(id), name, key, requestId: '', overrides: false };
    try {
        checkedName(name);
        checkedKey(key);
        const { cancel = false, replace = false, id: requestId, written, fields = {}, payload } = JSON.parse(request);
        if (
            typeof cancel !== 'boolean' ||
            typeof replace !== 'boolean' ||
            !isPlainObject(fields) ||
            'payload' in fields
        ) {
            throw new Error('cancel and replace must be true or false, and fields an object without the payload');
        }
        if ((cancel || replace) && !(typeof requestId === 'string' && /^[\x21-\x7e]+$/.test(requestId))) {
            throw new Error('a cancellation or replacement needs an id, such as a UUID');
        }
        if (!cancel && typeof payload !== 'string') {
            throw new Error('payload must be a string that holds JSON, such as "null"');
        }
        JSON.parse(cancel ? 'null' : payload); // other text could add fields to the request
        const task = cancel ? undefined : { key, payload, fields };
        return { ...row, requestId, written: Date.parse(written) || undefined, task, overrides: cancel || replace };
    } catch (error) {
        return { ...row, damage: (error as Error).message };
    }
}

/**
 * Sends each row once, and those of a key or partition in the order of their ids. For one use.
 *
 * Several processes may do this at once. An addition is sent and then deleted, without a lock: a second copy of it
 * changes nothing, however late it arrives. A cancellation or replacement could undo a later one, so it is deleted first,
 * and that is committed once a server has it. After a crash in between, its request id marks the repeat.
 *
 * A row that has to wait holds back the later rows of its key, and those of its partition that are not due before it.
 */
export class OutboxPass {
    readonly #start = Date.now();
    readonly #lastOverrides = new Map<string, bigint>();
    readonly #superseded = new Map<string, Change[]>();
    readonly #partitionTimes = new Map<string, number>();
    readonly #waitingFrom = new Map<string, number>(); // by queue
    readonly #waitingJobs = new Set<string>();
    readonly #fullJobs = new Set<string>();
    readonly #problems = new Map<string, string>(); // by job
    /** The first row whose key needs another pass. */
    skipped?: bigint;

    constructor(
        private readonly pool: Pool,
        private readonly servers: HttpBackend,
        private readonly logger: Pick<Console, 'error'>,
    ) {}

    /** Gives why the remaining rows wait. Throws if no server responds. */
    async run(): Promise<string> {
        // Without this bound, a page could have the successor of a row that was uncommitted when its own was read.
        const [{ last }] = (await this.#select(`SELECT max(id) AS last ${PENDING}`)) as [{ last: string | null }];
        for (let after = 0n; after < BigInt(last ?? 0);) {
            const sql = `SELECT * ${PENDING} AND id > $2 AND id <= $3 AND name <> ALL($4) ORDER BY id LIMIT 500`;
            const page = ((await this.#select(sql, `${after}`, last, [...this.#waitingJobs])) as Row[]).map(parseRow);
            after = page.at(-1)?.row ?? BigInt(last!);
            const later = `SELECT * ${PENDING} AND id > $2 AND task_key = ANY($3) ORDER BY id`;
            const rest = (
                (await this.#select(
                    later,
                    `${after}`,
                    page.map(({ key }) => key),
                )) as Row[]
            ).map(parseRow);
            for (const change of [...page, ...rest].filter(({ overrides }) => overrides)) {
                this.#lastOverrides.set(queuesOf(change)[0]!, change.row);
            }
            for (const changes of Map.groupBy(page, ({ name }) => name).values()) {
                await this.#sendRows(changes);
            }
        }
        return [...this.#problems.values()].slice(0, 10).join('; ');
    }

    async #select(sql: string, ...values: unknown[]): Promise<unknown[]> {
        return (await this.pool.query(sql, [this.servers.app, ...values])).rows;
    }

    /** Takes rows of one job. Additions share a request while they follow each other. */
    async #sendRows(changes: Change[]): Promise<void> {
        const additions = new Map<string, Change>();
        for (const change of changes) {
            if (change.overrides || additions.has(change.key)) {
                await this.#add([...additions.values()]);
                additions.clear();
            }
            if (change.damage) {
                await this.#refuse(change, `the row cannot be read: ${change.damage}`);
            } else if (this.#isSuperseded(change)) {
                this.#superseded.getOrInsert(queuesOf(change)[0]!, []).push(change);
            } else if (change.overrides) {
                await this.#override(change);
            } else {
                additions.set(change.key, change);
            }
        }
        await this.#add([...additions.values()]);
    }

    /** Sending it would let an overdue task begin before the later row arrives. A cancellation is always sent. */
    #isSuperseded(change: Change): boolean {
        return change.task !== undefined && (this.#lastOverrides.get(queuesOf(change)[0]!) ?? 0n) > change.row;
    }

    async #add(changes: Change[]): Promise<void> {
        for (const [all] of batches(changes, (change) => taskJson(change.task!))) {
            const batch = all.filter((change) => !this.#waits(change));
            try {
                if (batch.length > 0) {
                    await this.servers.add(
                        batch[0]!.name,
                        batch.map((change) => this.#ordered(change)),
                        false,
                    );
                    await this.#delete(batch);
                }
            } catch (error) {
                if (
                    batch.length > 1 &&
                    error instanceof ApiError &&
                    [...REFUSED_FOR_GOOD, LIMIT_REACHED].includes(error.status)
                ) {
                    await this.#add(batch.slice(0, batch.length >> 1)); // to find the row to blame, or as many as fit
                    await this.#add(batch.slice(batch.length >> 1));
                } else {
                    await this.#refused(batch, error);
                }
            }
        }
    }

    async #delete(changes: Change[]): Promise<void> {
        // One that another process has locked is that one's to delete.
        const sql = `DELETE FROM dkron_outbox WHERE id IN (SELECT id ${PENDING} AND id = ANY($2) FOR UPDATE SKIP LOCKED)`;
        await this.#select(
            sql,
            changes.map(({ row }) => `${row}`),
        );
    }

    /** The superseded rows are deleted together with it, since they count again if a server refuses it. */
    async #override(change: Change): Promise<void> {
        const { name, key, task, requestId } = change;
        if (!this.#waits(change)) {
            const superseded = this.#superseded.get(queuesOf(change)[0]!)?.splice(0) ?? [];
            const send = async (client: Client) => {
                if (superseded.length > 0) {
                    await client.query('DELETE FROM dkron_outbox WHERE id = ANY($1)', [
                        superseded.map(({ row }) => `${row}`),
                    ]);
                }
                await (task
                    ? this.servers.replace(name, this.#ordered(change), requestId)
                    : this.servers.cancel(name, key, undefined, requestId));
            };
            if (await this.#locked(change, 'COMMIT', send).catch((error: unknown) => this.#refused([change], error))) {
                return;
            }
            this.skipped ??= change.row; // it was refused, or another process has it
            this.#holdBack(change);
        }
        // In a full job, a replacement may wait behind an addition for the room that its own task takes. So that task is
        // cancelled, and the row schedules it again in its turn. Not if the row has created it: a repeat changes nothing.
        if (task && this.#fullJobs.has(name)) {
            await this.#locked(change, 'ROLLBACK', async () => {
                const old = await this.servers.find(name, key, true, { requestId, replaces: true });
                if (old?.changed === false && ['scheduled', 'failed'].includes(old.state)) {
                    await this.servers.cancel(name, key, undefined, `${requestId}-room`);
                }
            });
        }
    }

    /** Does the work while the row is deleted in an open transaction. Gives false if it could not be locked. */
    async #locked(
        change: Change,
        end: 'COMMIT' | 'ROLLBACK',
        work: (client: Client) => Promise<unknown>,
    ): Promise<boolean> {
        const client = await this.pool.connect();
        const ignore = () => {}; // without a listener, a lost connection ends the process; the next query fails anyway
        client.on?.('error', ignore);
        let isClean = false;
        try {
            await client.query('BEGIN ISOLATION LEVEL READ COMMITTED');
            const free = `SELECT id ${PENDING} AND id = $2 FOR UPDATE SKIP LOCKED`;
            const sql = `DELETE FROM dkron_outbox WHERE id IN (${free}) RETURNING id`;
            const isMine = (await client.query(sql, [this.servers.app, `${change.row}`])).rows.length > 0;
            if (isMine) {
                await work(client);
            }
            await client.query(end);
            isClean = true;
            return isMine;
        } finally {
            isClean ||= await client.query('ROLLBACK').then(
                () => true,
                () => false,
            );
            client.off?.('error', ignore);
            client.release(!isClean);
        }
    }

    /** A task without a time takes its place in its partition from when its row was written, and never an earlier one. */
    #ordered(change: Change): TaskRequest {
        const [task, partition] = [change.task!, queuesOf(change)[1]];
        if (!partition || task.fields.at || task.fields.in) {
            return task;
        }
        const at = Math.max(change.written ?? this.#start, this.#partitionTimes.get(partition) ?? 0);
        this.#partitionTimes.set(partition, at);
        return { ...task, fields: { ...task.fields, at: new Date(at).toISOString() } };
    }

    /** A job that is full still takes cancellations and replacements. */
    #waits(change: Change): boolean {
        const at = Date.parse(change.task?.fields.at ?? '') || Date.now();
        const waits =
            this.#waitingJobs.has(change.name) ||
            (this.#fullJobs.has(change.name) && !change.overrides) ||
            queuesOf(change).some((queue) => at >= (this.#waitingFrom.get(queue) ?? Infinity));
        if (waits) {
            this.#holdBack(change);
        }
        return waits;
    }

    #holdBack(change: Change): void {
        queuesOf(change).forEach((queue, isPartition) => {
            const from = (isPartition && Date.parse(change.task?.fields.at ?? '')) || -Infinity;
            this.#waitingFrom.set(queue, Math.min(from, this.#waitingFrom.get(queue) ?? from));
        });
    }

    async #refused(changes: Change[], error: unknown): Promise<void> {
        const first = changes[0]!;
        if (!(error instanceof ApiError)) {
            throw error;
        }
        if (REFUSED_FOR_GOOD.includes(error.status)) {
            return this.#refuse(first, error.message);
        }
        (error.status === LIMIT_REACHED ? this.#fullJobs : this.#waitingJobs).add(first.name);
        this.#problems.getOrInsert(first.name, `id=${first.row} name=${first.name}: ${error.message}`);
        changes.forEach((change) => this.#holdBack(change));
    }

    async #refuse(change: Change, reason: string): Promise<void> {
        const text = JSON.stringify(reason).slice(1, -1).slice(0, 1000);
        await this.#select('UPDATE dkron_outbox SET refusal = $3 WHERE app = $1 AND id = $2', `${change.row}`, text);
        this.logger.error(`task change refused, and kept in dkron_outbox id=${change.row}: ${text}`);
    }
}

/** Those in which it must not overtake earlier rows: that of its key, and that of its partition if it has one. */
function queuesOf({ name, key, task }: Change): string[] {
    return [`${name}/key/${key}`, ...(task?.fields.partition ? [`${name}/partition/${task.fields.partition}`] : [])];
}
