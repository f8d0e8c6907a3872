/** Runs tasks, jobs and pipelines in the calling process, for tests. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Declaration, Named } from './declarations.js';
import { ApiError, DkronError } from './errors.js';
import type { Registry } from './functions.js';
import { type Definition, failed, type Grant, invoke, type Outcome } from './run.js';
import type { Backend, Receipt, StoredTask, TaskRequest } from './tasks.js';
import { paramsOf, type Texts } from './values.js';

type Context = Pick<Grant, 'scheduled_at' | 'scheduled_date'> & Partial<Grant>;

/**
 * Keeps keys, payloads, retries and results as a server does. It has no timeouts, pauses, rates or partitions. One that
 * serves a whole test run does not remember keys, or a test would depend on those before it.
 */
export class Inline implements Backend, Disposable {
    readonly #tasks = new Map<string, StoredTask>();
    readonly #delayed = new Map<string, [name: string, task: TaskRequest]>();
    readonly #outcomes = new AsyncLocalStorage<Outcome[]>(); // of the test's call
    #runs = 0;

    constructor(
        private readonly registry: Registry,
        private readonly rules: { remembersKeys: boolean; propagate: boolean },
        readonly close: () => void,
    ) {}

    [Symbol.dispose](): void {
        this.close();
    }

    /** The keys and states of all tasks of this function, in the order in which they were added. */
    tasks({ name }: Named): Pick<StoredTask, 'key' | 'state'>[] {
        this.#declaration(name); // or a wrong argument would pass for a function without tasks
        const own = this.#tasks.entries().filter(([id]) => id.startsWith(`${name}/`));
        return [...own.map(([, { key, state }]) => ({ key, state }))];
    }

    /** Runs the tasks that wait for a later time. Those that they delay in turn stay. */
    async runDelayed(): Promise<void> {
        for (const id of Array.from(this.#delayed.keys())) {
            await this.#runTask(id);
        }
    }

    async add(name: string, tasks: TaskRequest[], replace: boolean): Promise<Receipt[]> {
        if (!this.#declaration(name).tasks) {
            throw new ApiError(`${name} takes no tasks`, 409, 'task-conflict');
        }
        const created = tasks.map(({ key }) => !this.rules.remembersKeys || !this.#tasks.has(`${name}/${key}`));
        const added = tasks.filter((_, index) => replace || created[index]);
        for (const task of added) {
            this.#tasks.set(`${name}/${task.key}`, { key: task.key, state: 'scheduled', attempts: 0 });
            this.#delayed.set(`${name}/${task.key}`, [name, task]);
        }
        for (const { key } of added.filter(({ fields }) => !fields.in && !(Date.parse(fields.at ?? '') > Date.now()))) {
            await this.#runTask(`${name}/${key}`);
        }
        return created.map((isNew) => ({ created: isNew }));
    }

    async cancel(name: string, key: string): Promise<void> {
        this.#delayed.delete(`${name}/${key}`);
        if (this.#tasks.get(`${name}/${key}`)?.state !== 'success') {
            this.#tasks.set(`${name}/${key}`, { key, state: 'cancelled', attempts: 0 });
        }
    }

    async start(name: string, params: Texts, at?: string): Promise<void> {
        await this.#propagating(async () => (await this.#run(name, { params }, at))[0]);
    }

    async find(name: string, key: string, isWaiting: boolean): Promise<StoredTask | undefined> {
        if (isWaiting) {
            await this.#runTask(`${name}/${key}`);
        }
        return this.#tasks.get(`${name}/${key}`);
    }

    async #runTask(id: string): Promise<void> {
        const [name, task] = this.#delayed.get(id) ?? [];
        if (name && task && this.#delayed.delete(id)) {
            const running: StoredTask = { key: task.key, state: 'running', attempts: 1 };
            this.#tasks.set(id, running);
            await this.#propagating(async () => {
                const [outcome, attempts] = await this.#run(name, { task, params: task.fields.params });
                // It may have replaced or cancelled itself.
                if (this.#tasks.get(id) === running) {
                    this.#tasks.set(id, { ...outcome.report, key: task.key, attempts });
                }
                return outcome;
            });
        }
    }

    /** A failure is thrown to the test, and not into the function that has added the task, which would be retried. */
    async #propagating(run: () => Promise<Outcome>): Promise<void> {
        const outer = this.#outcomes.getStore();
        const outcomes = outer ?? [];
        outcomes.push(await this.#outcomes.run(outcomes, run));
        const first = outcomes.find(({ report }) => report.state !== 'success');
        if (first && !outer && this.rules.propagate) {
            throw first.failure;
        }
    }

    /** Gives the outcome, and the number of attempts. */
    async #run(name: string, fields: Partial<Grant>, at = new Date().toISOString()): Promise<[Outcome, number]> {
        const { timezone: timeZone = 'UTC', params = {} } = this.#declaration(name);
        const unknown = Object.keys(fields.params ?? {}).filter((parameter) => !(parameter in params));
        if (unknown.length > 0) {
            throw new ApiError(`${name} has no parameter ${unknown.join(', ')}`, 400, 'invalid-task');
        }
        const context = {
            ...fields,
            scheduled_at: at,
            scheduled_date: new Date(at).toLocaleDateString('sv', { timeZone }),
        };
        const definition = this.registry.functions.get(name);
        return definition ? this.#attempts(definition, context) : [await this.#runPipeline(name, context), 1];
    }

    /** Steps are declared after their parents, so that is their order. Only a server decides about branches. */
    async #runPipeline(name: string, context: Context): Promise<Outcome> {
        const last = this.registry.lastSteps(name);
        const steps = this.registry
            .stepsOf(name)
            .sort((a, b) => +!!a.declaration.on_failure - +!!b.declaration.on_failure);
        const results: Record<string, Texts> = { [`${this.registry.app}-${name}`]: {} };
        const failures = new Map<string, Outcome>();
        await using folder = await mkdtempDisposable(join(tmpdir(), 'dkron-workspace-'));
        for (const step of steps) {
            const { name: own, needs = [], on_failure, when, allow_failure, workspace } = step.declaration;
            if (when || allow_failure || needs.some((need) => Object.keys(need).length > 1)) {
                throw new DkronError(`${own} has a condition, which needs a server`);
            }
            const parents = on_failure ? [...failures.keys()] : needs.map((need) => need.job);
            if (on_failure ? parents.length > 0 : parents.every((job) => job in results)) {
                const parent_states = Object.fromEntries(
                    parents.map((job) => [job, on_failure ? 'failed' : 'success']),
                );
                const outcome = await this.#runStep(
                    step,
                    { ...context, upstream: results, parent_states },
                    workspace && folder.path,
                );
                const job = `${this.registry.app}-${own}`;
                if (outcome.report.result) {
                    results[job] = outcome.report.result;
                } else {
                    failures.set(job, outcome);
                }
            }
        }
        const plain = last.filter((job) => !this.#declaration(job.slice(this.registry.app.length + 1)).for_each);
        const entries = plain.flatMap((job) => Object.entries(results[job] ?? {}));
        const result = Object.fromEntries(entries);
        const conflict = context.task && entries.find(([key, value]) => result[key] !== value);
        return (
            failures.values().next().value ??
            (conflict
                ? failed(new DkronError(`two last steps differ in the key ${conflict[0]}`))
                : { report: { state: 'success', result } })
        );
    }

    async #runStep(step: Definition, context: Context, workspace?: string | false): Promise<Outcome> {
        const list = step.declaration.for_each;
        if (!list) {
            return (await this.#attempts(step, context, workspace || undefined))[0];
        }
        const json = context.upstream?.[list.job]?.[list.key];
        if (!json?.startsWith('[')) {
            return failed(new DkronError(`the result of ${list.job} has no list under the key ${list.key}`));
        }
        const outcomes: Outcome[] = [];
        for (const [index, value] of (JSON.parse(json) as unknown[]).entries()) {
            const item = { index, value: JSON.stringify(value) };
            outcomes.push((await this.#attempts(step, { ...context, item }, workspace || undefined))[0]);
        }
        const result = { items: JSON.stringify(outcomes.map(({ report }) => report.result)) };
        return outcomes.find(({ report }) => report.state !== 'success') ?? { report: { state: 'success', result } };
    }

    async #attempts(definition: Definition, context: Context, workspace?: string): Promise<[Outcome, number]> {
        const { name, params = {}, retries = 0 } = definition.declaration;
        const values = Object.entries(params).map(([key, rules]) => [key, context.params?.[key] ?? rules.default]);
        const id = String(++this.#runs);
        const grant = { ...context, id, run_id: id, method: name, job: `${this.registry.app}-${name}`, timeout_ms: 0 };
        const runContext = { signal: new AbortController().signal, workspace, output: () => {}, progress: () => {} };
        for (let attempt = 1; ; attempt++) {
            const own = {
                ...grant,
                attempt,
                last_attempt: attempt > retries,
                params: paramsOf(Object.fromEntries(values)),
            };
            const outcome = await invoke(definition, own, runContext);
            if (outcome.report.state === 'success' || attempt > retries || outcome.report.retry === false) {
                return [outcome, attempt];
            }
        }
    }

    #declaration(name: string): Declaration {
        const declaration = this.registry.functions.get(name)?.declaration ?? this.registry.heads.get(name);
        if (!declaration) {
            throw new ApiError(`${this.registry.app} has no function ${name}; import its module`, 404, 'job-not-found');
        }
        return declaration;
    }
}
