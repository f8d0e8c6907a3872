/** What a function can learn about its run, and how its end becomes a report. */

import { format } from 'node:util';
import type { Declaration, Named } from './declarations.js';
import { NoRetryError, RetryAtError } from './errors.js';
import { isPlainObject, parse, type Result, resultOf, type Texts, valuesOf } from './values.js';

/** A run that a server has given to this worker. */
export interface Grant {
    id: string;
    method: string;
    job: string;
    run_id: string;
    attempt: number;
    last_attempt?: boolean;
    scheduled_at: string;
    scheduled_date: string;
    timeout_ms: number;
    params?: Texts;
    upstream?: Record<string, Texts>;
    parent_states?: Texts;
    chain_run?: string;
    traceparent?: string;
    task?: { key: string; payload: string };
    item?: { index: number; value: string };
    workspace?: { id: string; new?: boolean };
}

export interface Report {
    state: 'success' | 'failed' | 'cancelled';
    result?: Texts;
    error?: string;
    reason?: string;
    retry?: boolean;
    retry_at?: string;
    begun?: boolean;
    late?: boolean;
    workspace_gone?: boolean;
    duration_ms?: number;
}

export interface Outcome {
    report: Report;
    failure?: unknown;
    /** Whether the function has looked at its signal, and so may have returned early because of a stop. */
    sawSignal?: boolean;
}

/** A declared function, as workers and the inline mode need it. */
export interface Definition {
    declaration: Declaration;
    isolate: boolean;
    call(run: Run): unknown;
}

export interface RunContext {
    signal: AbortSignal;
    workspace?: string;
    output(text: string): void;
    progress(share: number, message: string): void;
}

/** Carries the type of a function's result to its followers. */
export interface Parent<R> extends Named {
    readonly returns?: R;
}

/** One attempt of a job or a task. */
export class Run {
    readonly job: string;
    /** All attempts share it. */
    readonly id: string;
    readonly attempt: number;
    readonly isLastAttempt: boolean;
    /** The time that the run is for. Retries and backfills get the same, however late they run. */
    readonly scheduledAt: Date;
    /** The date of `scheduledAt` in the job's time zone, as in `2030-01-02`. */
    readonly scheduledDate: string;
    readonly params: Texts;
    readonly taskKey?: string;
    readonly itemIndex?: number;
    readonly chainRun?: string;
    readonly traceparent?: string;
    /** @internal */
    sawSignal = false;
    readonly #grant: Grant;
    readonly #declaration: Declaration;
    readonly #context: RunContext;

    constructor(grant: Grant, declaration: Declaration, context: RunContext) {
        [this.#grant, this.#declaration, this.#context] = [grant, declaration, context];
        [this.job, this.id, this.attempt] = [grant.job, grant.run_id, grant.attempt];
        [this.scheduledAt, this.scheduledDate] = [new Date(grant.scheduled_at), grant.scheduled_date];
        [this.isLastAttempt, this.params] = [grant.last_attempt ?? false, grant.params ?? {}];
        [this.taskKey, this.itemIndex] = [grant.task?.key, grant.item?.index];
        [this.chainRun, this.traceparent] = [grant.chain_run, grant.traceparent];
    }

    /** Is aborted by the timeout, a cancellation, or the worker's shutdown timeout. */
    get signal(): AbortSignal {
        this.sawSignal = true;
        return this.#context.signal;
    }

    get payload(): unknown {
        return parse(this.#grant.task?.payload ?? 'null') ?? undefined;
    }

    /** @internal */
    get item(): unknown {
        const item = parse(this.#grant.item?.value ?? 'null');
        return this.#declaration.for_each?.key === 'items' && isPlainObject(item) ? valuesOf(item as Texts) : item;
    }

    /** The folder that the steps of this chain run share. */
    get workspace(): string {
        if (!this.#context.workspace) {
            throw new Error(`${this.job} has no workspace; declare it with workspace: true`);
        }
        return this.#context.workspace;
    }

    /** The jobs of the parents that have failed; with `onFailure`, of all failed steps. */
    get failedSteps(): string[] {
        const states = this.#grant.parent_states ?? {};
        return Object.keys(states)
            .filter((job) => states[job] === 'failed')
            .sort();
    }

    /** Adds a line to the run's output. It takes the arguments of `console.log`. */
    readonly log = (...values: unknown[]): void => this.#context.output(`${format(...values)}\n`);

    /** Sets the progress bar, from 0 to 1, and its status line. */
    readonly progress = (share: number, message = ''): void =>
        this.#context.progress(share > 0 ? Math.min(1, share) : 0, String(message).slice(0, 200).toWellFormed());

    /** The result of a direct parent. It is empty if that has not succeeded. */
    parentResult<R>(parent: Parent<R>): Result<R> {
        return valuesOf(this.#grant.upstream?.[this.#jobOf(parent)]) as Result<R>;
    }

    /** The result of each item of a parent, in the order of the list; null for a failed one. */
    itemResults<R>(parent: Parent<R>): (Result<R> | null)[] {
        const items = this.#grant.upstream?.[this.#jobOf(parent)]?.items;
        if (items === undefined) {
            throw new Error(`${parent.name} has given no results of items`);
        }
        return (JSON.parse(items) as (Texts | null)[]).map((result) => result && (valuesOf(result) as Result<R>));
    }

    /** How a direct parent ended, such as `success`, `tolerated` or `not_needed`. */
    parentState(parent: Named): string | undefined {
        return this.#grant.parent_states?.[this.#jobOf(parent)];
    }

    #jobOf(parent: Named): string {
        const job = this.job.slice(0, -this.#declaration.name.length) + parent.name;
        if (!this.#declaration.needs?.some((need) => need.job === job) && !this.#grant.parent_states?.[job]) {
            throw new Error(`${parent.name ?? parent} is no parent of ${this.job}; add its function to needs`);
        }
        return job;
    }
}

/** Never rejects. The work is done when the function returns, so an invalid result causes no retry. */
export async function invoke(definition: Definition, grant: Grant, context: RunContext): Promise<Outcome> {
    const run = new Run(grant, definition.declaration, context);
    let returned: unknown;
    try {
        returned = await definition.call(run);
    } catch (failure) {
        return failed(failure);
    }
    try {
        const isSmall = grant.item !== undefined || (grant.task !== undefined && !definition.declaration.pipeline);
        return { report: { state: 'success', result: resultOf(returned, isSmall) }, sawSignal: run.sawSignal };
    } catch (cause) {
        return failed(new NoRetryError(`invalid result: ${(cause as Error).message}`));
    }
}

export function failed(failure: unknown): Outcome {
    const report: Report = { state: 'failed', error: messageOf(failure).slice(0, 1000).toWellFormed() };
    if (failure instanceof NoRetryError) {
        report.retry = false;
    } else if (failure instanceof RetryAtError) {
        report.retry_at = failure.at;
    }
    return { report, failure };
}

/** Only a name and a message: other properties, such as those of an HTTP client's errors, often hold credentials. */
function messageOf(failure: unknown): string {
    if (Object(failure) !== failure) {
        return String(failure);
    }
    const { name, message } = failure as Partial<Error>;
    const kind = typeof name === 'string' ? name : 'Error';
    return `${kind}: ${typeof message === 'string' ? message : 'an object without a message was thrown'}`;
}

/** Only stacks, for the same reason. */
export function stackOf(failure: unknown, depth = 5): string {
    if (!Error.isError(failure)) {
        return '';
    }
    const causes = [failure.cause, ...(failure instanceof AggregateError ? failure.errors : [])].slice(0, 5);
    const below = depth > 1 ? causes.map((cause) => stackOf(cause, depth - 1)).filter(Boolean) : [];
    return `${failure.stack}\n${below.map((stack) => `caused by ${stack}`).join('')}`;
}
