/** Functions and pipelines that an application has declared. */

import { checkedName, type Declaration, declare, type PipelineOptions, type StepOptions } from './declarations.js';
import { type Backends, refuseUnknown, TaskQueue } from './queue.js';
import type { Definition, Parent, Run } from './run.js';
import { paramsOf, type Result } from './values.js';

export type Handler<P, R> = (payload: P, run: Run) => R | Promise<R>;

/** The options may be left out. */
export type Declaring<Options, F> = [handler: F] | [options: Options, handler: F];

export interface StartOptions {
    params?: Record<string, unknown>;
    /** The time that the run is for. */
    at?: Date;
}

/** All that an application has declared. */
export class Registry {
    readonly functions = new Map<string, Definition>();
    readonly heads = new Map<string, Declaration>();

    constructor(readonly app: string) {}

    addFunction(declaration: Declaration, isolate: boolean | undefined, call: Definition['call']): void {
        this.#checkUnused(declaration.name);
        this.functions.set(declaration.name, { declaration, isolate: isolate ?? false, call });
    }

    addHead(declaration: Declaration): void {
        this.#checkUnused(declaration.name);
        this.heads.set(declaration.name, declaration);
    }

    stepsOf(pipeline: string): Definition[] {
        return [...this.functions.values()].filter((each) => each.declaration.pipeline === pipeline);
    }

    /** The jobs of the steps below which no other one runs. */
    lastSteps(pipeline: string): string[] {
        const steps = this.stepsOf(pipeline)
            .map((each) => each.declaration)
            .filter((step) => !step.on_failure);
        if (steps.length === 0) {
            throw new Error(`the pipeline ${pipeline} has no steps; import the module that declares them`);
        }
        const followed = new Set(steps.flatMap((step) => step.needs ?? []).map((need) => need.job));
        return steps.map((step) => `${this.app}-${step.name}`).filter((job) => !followed.has(job));
    }

    /** Only now is it known which steps a handler of failures has to follow. */
    declarations(): Declaration[] {
        const last = new Map(this.heads.keys().map((name) => [name, this.lastSteps(name)]));
        const functions = this.functions
            .values()
            .map(({ declaration }) =>
                declaration.on_failure
                    ? { ...declaration, needs: last.get(declaration.pipeline!)?.map((job) => ({ job, on: 'failure' })) }
                    : declaration,
            );
        return [...this.heads.values(), ...functions];
    }

    #checkUnused(name: string): void {
        if (this.functions.has(name) || this.heads.has(name)) {
            throw new Error(`${this.app} has two functions named ${name}`);
        }
    }
}

export function split<Options, F>(name: string, given: Declaring<Options, F>): [Partial<Options>, F] {
    const [options, handler] = given.length === 1 ? [{}, given[0]] : given;
    if (typeof handler !== 'function' || handler.constructor.name.includes('Generator')) {
        throw new TypeError(`${name}: the last argument must be a function, and no generator`);
    }
    return [options as Partial<Options>, handler];
}

async function start(backends: Backends, name: string, { params, at, ...rest }: StartOptions = {}): Promise<void> {
    refuseUnknown(rest);
    await backends().start(name, paramsOf(params), at?.toISOString());
}

/** A function that runs on a schedule, after its parents, or as a step of a pipeline. */
export class Job<R = unknown> implements Parent<R> {
    declare readonly returns?: R;

    constructor(
        private readonly backends: Backends,
        readonly name: string,
    ) {}

    /** Resolves once a server has started or queued a run. */
    start(options?: StartOptions): Promise<void> {
        return start(this.backends, this.name, options);
    }
}

/** A function that runs once for each task that is added. */
export class Task<P = unknown, R = unknown> extends TaskQueue<P, R> {}

type ItemOf<R, K extends keyof R> = R[K] extends readonly (infer Item)[] ? Item : never;

/** A head, which has the schedule or the tasks, and its steps. Those without parents run first. */
export class Pipeline<P = void, R = Record<string, unknown>> extends TaskQueue<P, R> {
    readonly #registry: Registry;
    readonly #options: PipelineOptions;

    constructor(backends: Backends, registry: Registry, name: string, options: PipelineOptions) {
        super(backends, name);
        [this.#registry, this.#options] = [registry, options];
        const { tasks, workspace: _, ...own } = options;
        registry.addHead({ ...declare(registry.app, name, own, tasks ? {} : undefined), pipeline: name });
    }

    /** Declares a step. It gets the payload of the pipeline's task. */
    step<S>(name: string, ...given: Declaring<StepOptions, Handler<P, S>>): Job<S> {
        const [options, handler] = split(name, given);
        const needs = [options.needs ?? []].flat();
        if (options.onFailure && needs.length > 0) {
            throw new TypeError(`${name}: a step with onFailure follows all others, so it has no needs`);
        }
        const declaration = this.#declare(name, { ...options, needs: needs.length > 0 ? needs : this });
        this.#registry.addFunction(declaration, options.isolate, (run) => handler(run.payload as P, run));
        return new Job(this.backends, declaration.name);
    }

    /** Declares a step that runs once for each item of the list that a parent's result has under this key. */
    forEach<L, K extends keyof Result<L> & string, S>(
        name: string,
        [parent, key]: [Parent<L>, K],
        ...given: Declaring<StepOptions & { parallel?: number; rate?: string }, Handler<ItemOf<Result<L>, K>, S>>
    ): Job<S> {
        const [options, handler] = split(name, given);
        const needs = [options.needs ?? []].flat();
        const isListed = needs.some((need) => ('job' in need ? need.job : need) === parent);
        const declaration = this.#declare(name, { ...options, needs: isListed ? needs : [...needs, parent] }, {});
        declaration.for_each = { job: `${this.#registry.app}-${parent.name}`, key };
        this.#registry.addFunction(declaration, options.isolate, (run) =>
            handler(run.item as ItemOf<Result<L>, K>, run),
        );
        return new Job(this.backends, declaration.name);
    }

    /** Resolves once a server has started or queued a run. */
    async start(options?: StartOptions): Promise<void> {
        if (this.#options.tasks && !this.#options.schedule) {
            throw new TypeError(`the steps of ${this.name} would get no payload; add a task instead`);
        }
        await start(this.backends, this.name, options);
    }

    #declare(name: string, options: StepOptions, policy?: object): Declaration {
        const inherited = Object.entries(this.#options.params ?? {}).map(([key, it]) => [
            key,
            { ...it, inherit: true },
        ]);
        const defaults = {
            params: this.#options.params && Object.fromEntries(inherited),
            // A handler that needed the workspace could not report that it is gone.
            workspace: (this.#options.workspace && !options.onFailure) || undefined,
        };
        const step = `${this.name}-${checkedName(name)}`;
        return { ...declare(this.#registry.app, step, { ...defaults, ...options }, policy), pipeline: this.name };
    }
}
