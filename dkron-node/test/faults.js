// The application of NodeFaultsIT. Each attempt notes its start and its end in the working directory.

import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { App } from 'dkron';

export const app = new App('shop');

const note = (file, run) => appendFileSync(file, `${run.taskKey} ${process.env.INSTANCE}\n`);

app.task('work', { onLost: 'retry', timeout: '1m' }, async (_, run) => {
    note('started', run);
    await sleep(50, undefined, { signal: run.signal });
    note('ended', run);
});

// Only this instance has it, so that the kill cannot end it.
if (process.env.INSTANCE === 'survivor') {
    app.task('block', { onLost: 'retry' }, (_, run) => {
        note('blocked', run);
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 120_000);
    });
}
