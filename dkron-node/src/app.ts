/** An application: its functions, and the way to its servers. */

import { checkedName, declare, type JobOptions, type PipelineOptions, type TaskOptions } from './declarations.js';
import { DkronError } from './errors.js';
import { type Declaring, type Handler, Job, Pipeline, Registry, split, Task } from './functions.js';
import { type ConnectionOptions, connectionOf, FailoverClient } from './http.js';
import { Inline } from './inline.js';
import { Outbox, type Pool } from './outbox.js';
import { type Backends, refuseUnknown, TaskQueue } from './queue.js';
import type { Run } from './run.js';
import { HttpBackend } from './tasks.js';
import { type Duration, millis } from './values.js';
import { type Logger, Worker, type WorkOptions } from './worker/worker.js';

export interface AppOptions extends ConnectionOptions {
    /** Of your release, by default from DKRON_VERSION. */
    version?: string;
    /** How long a request is repeated while no server responds; 30 seconds by default. */
    retryFor?: Duration;
    /** The pool of the PostgreSQL database that has the table dkron_outbox. */
    outbox?: Pool;
    /** Gets the worker's log and each failure; `console` by default. */
    logger?: Logger;
}

/** With the name of its application. While one is open, no App of this process reaches a server. */
const openInlines = new Map<Inline, string>();

/** Its function `mail` becomes the job `NAME-mail`. Settings that are left out come from the environment. */
export class App {
    /** @internal */
    readonly registry: Registry;
    readonly #options: AppOptions;
    readonly #inlineForAllTests: Inline;
    #remote?: { client: FailoverClient; servers: HttpBackend; outbox?: Outbox };

    constructor(
        readonly name: string,
        options: AppOptions = {},
    ) {
        if (typeof name !== 'string' || !/^[a-z0-9][a-z0-9_-]{0,62}$/.test(name)) {
            throw new TypeError(`the name of an application must be 1 to 63 of a-z, 0-9, _ and -, not ${name}`);
        }
        const known = ['servers', 'token', 'caFile', 'version', 'retryFor', 'outbox', 'logger'];
        refuseUnknown(Object.fromEntries(Object.entries(options).filter(([option]) => !known.includes(option))));
        this.registry = new Registry(name);
        this.#options = options;
        this.#inlineForAllTests = new Inline(this.registry, { remembersKeys: false, propagate: true }, () => {});
    }

    /** Declares a function that runs once for each task. */
    task<P = void, R = unknown>(name: string, ...given: Declaring<TaskOptions, Handler<P, R>>): Task<P, R> {
        const [options, handler] = split(name, given);
        // A server's own default of 10 would leave the slots of workers idle.
        const declaration = declare(this.name, name, options, { parallel: 500 });
        this.registry.addFunction(declaration, options.isolate, (run) => handler(run.payload as P, run));
        return new Task(this.#backends, name);
    }

    /** Declares a function that runs on a schedule, after other jobs, or when it is started. */
    job<R>(name: string, ...given: Declaring<JobOptions, (run: Run) => R | Promise<R>>): Job<R> {
        const [options, handler] = split(name, given);
        this.registry.addFunction(declare(this.name, name, options), options.isolate, handler);
        return new Job(this.#backends, name);
    }

    pipeline<P = void, R = Record<string, unknown>>(name: string, options: PipelineOptions = {}): Pipeline<P, R> {
        return new Pipeline(this.#backends, this.registry, name, options);
    }

    /** The tasks of a function whose code this process does not have. */
    queue<P = unknown, R = Record<string, unknown>>(name: string): TaskQueue<P, R> {
        return new TaskQueue(this.#backends, checkedName(name));
    }

    /** Runs the declared functions in this process, until SIGTERM, SIGINT or the worker's `stop`. */
    work(options: WorkOptions = {}): Worker {
        if (isAlwaysInline()) {
            throw new DkronError(
                'DKRON_INLINE is for tests; with it, the tasks that functions add would bypass the servers',
            );
        }
        const { client, outbox } = this.#connect();
        const { version = process.env.DKRON_VERSION ?? '', logger = console } = this.#options;
        return new Worker({ registry: this.registry, connection: client.connection, version, outbox, logger }, options);
    }

    /** For tests: until it is closed, tasks run as they are added. With `propagate`, a failed one throws there. */
    inline({ propagate = true } = {}): Inline {
        const inline: Inline = new Inline(this.registry, { remembersKeys: true, propagate }, () =>
            openInlines.delete(inline),
        );
        openInlines.set(inline, this.name);
        return inline;
    }

    readonly #backends: Backends = (transaction) => {
        if (transaction && !this.#options.outbox) {
            throw new DkronError('a task in a transaction needs the option outbox of the App, or nobody would send it');
        }
        if (transaction && typeof transaction.query !== 'function') {
            throw new TypeError('transaction must be an object with a method query(sql, values)');
        }
        if (openInlines.size > 0 || isAlwaysInline()) {
            return [...openInlines].findLast(([, app]) => app === this.name)?.[0] ?? this.#inlineForAllTests;
        }
        const { servers, outbox } = this.#connect();
        return outbox ?? servers;
    };

    /** At first use, so that a program can load its environment after it has imported the application. */
    #connect() {
        if (!this.#remote) {
            const { retryFor = '30s', outbox: pool, logger = console } = this.#options;
            const client = new FailoverClient(connectionOf(this.#options));
            const servers = new HttpBackend(this.name, client, millis(retryFor));
            const outbox = pool && new Outbox(pool, servers, new HttpBackend(this.name, client, 0), logger);
            this.#remote = { client, servers, outbox };
        }
        return this.#remote;
    }
}

function isAlwaysInline(): boolean {
    const value = (process.env.DKRON_INLINE ?? '').toLowerCase();
    if (!['', '0', 'false', '1', 'true'].includes(value)) {
        throw new DkronError(`DKRON_INLINE: must be true or false, not ${value}`);
    }
    return value === '1' || value === 'true';
}

/** The one application that a module exports. */
export async function importApp(url: string): Promise<App> {
    const apps = new Set(Object.values(await import(url)).filter((value) => value instanceof App));
    if (apps.size !== 1) {
        throw new DkronError(`${url} must export one App of this installation of dkron, and exports ${apps.size}`);
    }
    return [...apps][0]!;
}
