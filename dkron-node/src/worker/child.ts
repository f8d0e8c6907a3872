/** The main program of a child process, which runs one attempt. Arguments: the application's module, and the worker's id. */

import { once } from 'node:events';
import { Worker as Thread } from 'node:worker_threads';
import { importApp } from '../app.js';
import { failed, invoke, type Outcome } from '../run.js';
import type { FromChild, ToChild } from './isolation.js';

// On a thread, so that it ends the process group with a killed worker even while the function blocks the event loop.
const LIFELINE = `setInterval(() => process.ppid === ${Number(process.argv[3])} || process.kill(-process.pid, 'SIGKILL'), 200)`;
new Thread(LIFELINE, { eval: true, execArgv: [] }).unref();
process.on('SIGTERM', () => {}); // service managers send it to all processes at the start of a shutdown

const send = (dkron: FromChild) => new Promise((resolve) => process.send!({ dkron }, undefined, undefined, resolve));
const controller = new AbortController();
process.on('message', (message: ToChild) => {
    if ('stop' in message) {
        controller.abort(new DOMException(message.stop.message, message.stop.name));
    }
});
const [{ grant, workspace }] = (await once(process, 'message')) as [Extract<ToChild, { grant: unknown }>];
const definition = (await importApp(process.argv[2]!)).registry.functions.get(grant.method);
if (!definition) {
    throw new Error(`the code on disk no longer has the function ${grant.method}`);
}
controller.signal.throwIfAborted();
// Node.js itself would print the error with all its properties, and they would be stored.
const unhandled = new Promise<Outcome>((resolve) => {
    process.on('uncaughtException', (error) => resolve(failed(error)));
    process.on('unhandledRejection', (error) => resolve(failed(error)));
});
const ended = invoke(definition, grant, {
    workspace,
    signal: controller.signal,
    output: (text) => void process.stdout.write(text),
    progress: (progress, message) => void send({ progress, message }),
});
const outcome = await Promise.race([unhandled, ended]);
// Its other properties may be impossible to send.
const { name, message, stack } = Error.isError(outcome.failure) ? outcome.failure : ({} as Partial<Error>);
await send({ outcome: { ...outcome, failure: stack && Object.assign(new Error(message), { name, stack }) } });
await Promise.all([process.stdout, process.stderr].map((pipe) => new Promise((resolve) => pipe.write('', resolve))));
process.exit(0);
