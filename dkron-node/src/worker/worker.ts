/** A worker's part on the main thread: it runs the granted functions, and shuts down. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { Worker as Thread } from 'node:worker_threads';
import { DkronError } from '../errors.js';
import type { Registry } from '../functions.js';
import type { Connection } from '../http.js';
import { notBegun, type Outbox } from '../outbox.js';
import { refuseUnknown } from '../queue.js';
import { type Definition, failed, type Grant, invoke, type Outcome, type Report, stackOf } from '../run.js';
import { type Duration, millis } from '../values.js';
import { KILL_AFTER, killChildren, runIsolated } from './isolation.js';
import { LoopClock } from './loop-clock.js';
import { type FromThread, LEFT, type ThreadSetup, TICKS, type ToThread } from './messages.js';
import { Workspaces } from './workspaces.js';

const CANCELLED: Report = { state: 'cancelled', error: 'cancelled' };
const TIMED_OUT: Report = { state: 'failed', reason: 'timeout', error: 'timeout: the function was stopped' };
const SHUT_DOWN: Report = {
    state: 'failed',
    reason: 'node-stopped',
    error: "the worker's shutdown stopped the function",
};
const SIGNALS = ['SIGTERM', 'SIGINT'] as const;
const PREPARE_TIMEOUT = 60_000;
const EXIT_TIMEOUT = 10_000;

/** The signal handlers of all workers in this process, as opposed to the application's own. */
const handlers = new WeakSet<object>();

export type Logger = Pick<Console, 'info' | 'warn' | 'error'>;

export interface WorkOptions {
    /** How many functions run at once; by default DKRON_SLOTS, or 20. */
    slots?: number;
    /** How long they may go on once the worker stops; by default DKRON_SHUTDOWN_TIMEOUT, or 20 seconds. */
    shutdownTimeout?: Duration;
    /** For functions with `isolate`: the URL of the module that exports the App. */
    module?: string | URL;
    /** Logs no line for a run that succeeds. */
    quiet?: boolean;
}

export interface Application {
    registry: Registry;
    connection: Connection;
    version: string;
    outbox?: Outbox;
    logger: Logger;
}

class Attempt {
    readonly controller = new AbortController();
    hasBegun = false;
    stopReason?: Report;
    /** An error that nobody has caught. The attempt fails with it, once its function has ended. */
    unhandled?: Outcome;

    constructor(readonly grant: Grant) {}

    stop(reason: Report): void {
        this.stopReason ??= reason;
        this.controller.abort(new DOMException(reason.error, reason === TIMED_OUT ? 'TimeoutError' : 'AbortError'));
    }
}

export class Worker implements AsyncDisposable {
    /** Resolves when the worker has stopped. Rejects if a server refuses it, or if it could not report all runs. */
    readonly done: Promise<void>;
    readonly #app: Application;
    readonly #options: WorkOptions;
    readonly #shutdownTimeout: number;
    readonly #thread: Thread;
    readonly #workspaces?: Workspaces;
    readonly #shared = new Int32Array(new SharedArrayBuffer(8));
    readonly #clock = new LoopClock(() => Atomics.add(this.#shared, TICKS, 1));
    readonly #attempts = new Map<string, Attempt>();
    readonly #current = new AsyncLocalStorage<Attempt>();
    readonly #ended = new AbortController();
    #stage: 'working' | 'draining' | 'stopping' = 'working';
    #ownsProcess = false;

    /** @internal */
    constructor(app: Application, options: WorkOptions) {
        const { slots = Number(process.env.DKRON_SLOTS || 20), shutdownTimeout, module, quiet: _, ...rest } = options;
        refuseUnknown(rest);
        const functions = [...app.registry.functions.values()];
        check(Number.isInteger(slots) && slots >= 1 && slots <= 10_000, 'slots must be a whole number from 1 to 10000');
        check(functions.length > 0, `${app.registry.app} has no jobs or tasks; import the modules that declare them`);
        check(module || !functions.some((each) => each.isolate), 'a function with isolate needs the option module');
        check(!process.env._DKRON_CHILD, 'the module of functions with isolate must not start a worker itself');
        [this.#app, this.#options] = [app, options];
        this.#shutdownTimeout = millis(shutdownTimeout ?? (process.env.DKRON_SHUTDOWN_TIMEOUT || '20s'));
        const jobs = app.registry.declarations();
        this.#workspaces = Workspaces.fromEnvironment(
            jobs.some((job) => job.workspace),
            app.logger,
        );
        const registration = {
            version: app.version,
            jobs: JSON.parse(JSON.stringify(jobs)),
            workspace_volume: this.#workspaces?.volume,
        };
        const setup: ThreadSetup = {
            app: app.registry.app,
            connection: app.connection,
            slots,
            registration,
            shared: this.#shared,
        };
        // Without the application's preloads and loaders, which could start its code there.
        this.#thread = new Thread(new URL('protocol.js', import.meta.url), { workerData: setup, execArgv: [] });
        this.done = this.#work();
        app.logger.info(
            `worker starts app=${setup.app} slots=${slots} functions=${jobs.map((job) => job.name).join()}`,
        );
    }

    /** Takes no more runs, and resolves when all have ended. After the shutdown timeout, their signals are aborted. */
    stop(): Promise<void> {
        if (this.#stage === 'working') {
            this.#stage = 'draining';
            this.#tell({ kind: 'drain' });
            this.#app.logger.info(`worker shuts down, and waits for runs=${this.#attempts.size}`);
            this.#clock.after(this.#shutdownTimeout, () => this.#stopFunctions());
        }
        return this.done;
    }

    [Symbol.asyncDispose](): Promise<void> {
        return this.stop();
    }

    /** @internal In a process that only runs this worker, one function's unhandled error must not end all others. */
    ownProcess(): void {
        this.#ownsProcess = true;
        const blame = (error: unknown) => {
            const attempt = this.#current.getStore();
            this.#app.logger.error(`unhandled error${attempt ? ` job=${attempt.grant.job}` : ''}`, error);
            if (attempt) {
                attempt.unhandled ??= failed(error);
                attempt.controller.abort(error);
            }
        };
        process.on('unhandledRejection', blame);
        process.on('uncaughtException', (error) => {
            // it may have left shared state half changed
            blame(error);
            process.exitCode = 1;
            void this.stop();
        });
    }

    async #work(): Promise<void> {
        const { promise, resolve } = Promise.withResolvers<string | undefined>();
        this.#thread.on('error', (error) => resolve(`the worker's thread has failed: ${error}`));
        this.#thread.on('message', (message: FromThread) =>
            message.kind === 'left' ? resolve(message.error) : this.#receive(message),
        );
        handlers.add(this.#onSignal);
        SIGNALS.forEach((signal) => process.prependListener(signal, this.#onSignal));
        process.on('exit', this.#onExit);
        void this.#app.outbox?.keepRelaying(this.#ended.signal);
        void this.#workspaces?.keepSweeping(this.#ended.signal);
        const error = await promise;
        this.#ended.abort();
        this.#clock.stop();
        SIGNALS.forEach((signal) => process.off(signal, this.#onSignal));
        process.off('exit', this.#onExit);
        this.#attempts.forEach((attempt) => attempt.stop(SHUT_DOWN)); // only after a failure of the thread
        await this.#thread.terminate();
        check(!error, error!);
    }

    /** If nothing else listens, the signal would have ended the process, so it does once the worker has stopped. */
    readonly #onSignal = (signal: NodeJS.Signals): void => {
        if (
            this.#stage === 'working' &&
            !this.#ownsProcess &&
            process.listeners(signal).every((it) => handlers.has(it))
        ) {
            this.#ownsProcess = true;
            void this.done.then(() => process.listenerCount(signal) === 0 && process.kill(process.pid, signal));
        }
        if (this.#stage !== 'working' && signal === 'SIGINT') {
            this.#stopFunctions();
        }
        void this.stop();
    };

    #stopFunctions(): void {
        this.#stage = 'stopping';
        this.#attempts.forEach((attempt) => attempt.stop(SHUT_DOWN));
        // Only the end of the process stops a function that ignores its signal.
        setTimeout(() => this.#ownsProcess && this.#attempts.size > 0 && process.exit(1), KILL_AFTER + 1000).unref();
    }

    /** No function goes on after this event, so all can be reported. The thread does that while this one waits. */
    readonly #onExit = (code: number): void => {
        killChildren();
        const begun = [...this.#attempts.values()].filter((each) => each.hasBegun).map((each) => each.grant.id);
        this.#tell({
            kind: 'exit',
            begun,
            report: { ...SHUT_DOWN, error: `the worker's process exited with status ${code}` },
        });
        Atomics.wait(this.#shared, LEFT, 0, EXIT_TIMEOUT);
    };

    #receive(message: FromThread): void {
        if (message.kind === 'grants') {
            const attempts = message.grants.map((grant) => new Attempt(grant));
            attempts.forEach((attempt) => this.#attempts.set(attempt.grant.id, attempt));
            attempts.forEach((attempt) => void this.#current.run(attempt, () => this.#execute(attempt)));
        } else if (message.kind === 'cancel') {
            message.ids.forEach((id) => this.#attempts.get(id)?.stop(CANCELLED));
        } else if (message.kind === 'delete-workspaces') {
            this.#workspaces?.deleteSoon(message.ids);
        } else if (message.kind === 'log') {
            this.#app.logger[message.level](message.text);
        }
    }

    async #execute(attempt: Attempt): Promise<void> {
        const { id, job, task } = attempt.grant;
        const { report, failure } = await this.#prepareAndRun(attempt).catch(failed);
        if (failure !== undefined) {
            this.#tell({ kind: 'output', id, text: stackOf(failure) });
        }
        this.#tell({ kind: 'end', id, report });
        this.#attempts.delete(id);
        const line = `run ended job=${job}${task ? ` task=${task.key}` : ''} attempt=${attempt.grant.attempt} state=${report.state}`;
        if (report.state === 'failed') {
            this.#app.logger.error(
                `${line} error=${JSON.stringify(report.error)}`,
                ...(failure === undefined ? [] : [failure]),
            );
        } else if (!this.#options.quiet) {
            this.#app.logger.info(`${line} ms=${report.duration_ms ?? 0}`);
        }
    }

    /** The job's timeout covers only the function. */
    async #prepareAndRun(attempt: Attempt): Promise<Outcome> {
        const { method, task, workspace } = attempt.grant;
        const { registry, outbox } = this.#app;
        const definition = registry.functions.get(method);
        check(definition, `the code of ${registry.app} has no function ${method}`);
        const { pipeline, needs, on_failure } = definition.declaration;
        const isFirst = !pipeline || (!on_failure && needs?.some((need) => need.job === `${registry.app}-${pipeline}`));
        const verdict = outbox && task && isFirst && (await inTime(outbox.verdict(pipeline ?? method, task.key)));
        if (verdict) {
            return { report: verdict === 'late' ? notBegun('the outbox has not responded') : verdict };
        }
        await using folder =
            workspace &&
            (await inTime(this.#workspaces!.open(workspace.id, workspace.new)).then((it) => {
                check(it !== 'late', 'the volume of the workspace has not responded');
                return it;
            }));
        if (workspace && !folder) {
            return { report: { state: 'failed', workspace_gone: true, error: 'the workspace is gone' } };
        }
        if (attempt.stopReason || this.#stage === 'stopping') {
            return { report: attempt.stopReason === CANCELLED ? CANCELLED : notBegun('the worker is shutting down') };
        }
        return await this.#run(attempt, definition, folder?.path);
    }

    async #run(attempt: Attempt, definition: Definition, workspace?: string): Promise<Outcome> {
        const { grant } = attempt;
        const context = {
            workspace,
            signal: attempt.controller.signal,
            output: (text: string) => this.#tell({ kind: 'output', id: grant.id, text }),
            progress: (progress: number, message: string) =>
                this.#tell({ kind: 'progress', id: grant.id, progress, message }),
        };
        const timeout = grant.timeout_ms || Infinity;
        const cancelTimeout = this.#clock.after(timeout, () => attempt.stop(TIMED_OUT));
        const began = performance.now();
        attempt.hasBegun = true;
        let outcome = await (definition.isolate
            ? runIsolated(String(this.#options.module), grant, context)
            : invoke(definition, grant, context));
        cancelTimeout();
        const duration_ms = Math.round(performance.now() - began);
        // A function that has never looked at its signal has done all its work, and a retry would repeat that.
        if (attempt.stopReason && (outcome.report.state !== 'success' || outcome.sawSignal)) {
            outcome = { ...outcome, report: attempt.stopReason };
        }
        outcome = attempt.unhandled ?? outcome;
        const late = (outcome.report.state === 'success' && duration_ms > timeout) || undefined;
        return { ...outcome, report: { ...outcome.report, duration_ms, late } };
    }

    #tell(message: ToThread): void {
        this.#thread.postMessage(message);
    }
}

function check(condition: unknown, problem: string): asserts condition {
    if (!condition) {
        throw new DkronError(problem);
    }
}

function inTime<T>(work: Promise<T>): Promise<T | 'late'> {
    const late = Promise.withResolvers<'late'>();
    const timer = setTimeout(late.resolve, PREPARE_TIMEOUT, 'late');
    return Promise.race([work, late.promise]).finally(() => clearTimeout(timer));
}
