#!/usr/bin/env node
/** The command dkron-worker. */

import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { importApp } from './app.js';
import { DkronError } from './errors.js';

const USAGE = `usage: dkron-worker MODULE [--slots N] [--shutdown-timeout TIME] [--quiet]

Runs the jobs and tasks of the App that MODULE exports.
  --slots N                how many functions run at once (default: DKRON_SLOTS, or 20)
  --shutdown-timeout TIME  how long they may go on after SIGTERM (default: DKRON_SHUTDOWN_TIMEOUT, or 20s)
  --quiet                  log no line for a run that succeeds`;

function parse() {
    try {
        const text = { type: 'string' } as const;
        const flag = { type: 'boolean' } as const;
        return parseArgs({
            allowPositionals: true,
            options: { slots: text, 'shutdown-timeout': text, quiet: flag, help: flag },
        });
    } catch (error) {
        console.error(`${(error as Error).message}\n${USAGE}`);
        process.exit(2);
    }
}

const { values, positionals } = parse();
if (values.help || positionals.length !== 1) {
    console[values.help ? 'log' : 'error'](USAGE);
    process.exit(values.help ? 0 : 2);
}
try {
    const module = pathToFileURL(positionals[0]!).href;
    const slots = values.slots === undefined ? undefined : Number(values.slots);
    const options = { module, slots, shutdownTimeout: values['shutdown-timeout'], quiet: values.quiet };
    const worker = (await importApp(module)).work(options);
    worker.ownProcess();
    await worker.done;
    process.exit(); // the application's own connections would keep the process alive
} catch (error) {
    console.error(error instanceof DkronError ? error.message : error);
    process.exit(1);
}
