/** Jobs and tasks as typed functions, run by the Dkron scheduler. The manual's page is docs/4-applications/node.md. */

export { App, type AppOptions } from './app.js';
export type { JobOptions, Need, PipelineOptions, StepOptions, TaskOptions } from './declarations.js';
export * from './errors.js';
export type { Job, Pipeline, Task } from './functions.js';
export type { Inline } from './inline.js';
export type { Pool } from './outbox.js';
export type { AddOptions, NewTask, TaskHandle, TaskQueue } from './queue.js';
export type { Run } from './run.js';
export type { Queryable, TaskStatus } from './tasks.js';
export type { Duration, Result } from './values.js';
export type { Logger, Worker, WorkOptions } from './worker/worker.js';
