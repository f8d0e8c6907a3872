// The application of the tests. Its functions leave their traces as files in the working directory.

import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { App, NoRetryError, RetryAtError } from 'dkron';

export const app = new App(process.env.APP ?? 'shop');

const note = (name, value) => appendFileSync(name, `${value}\n`);

async function awaitFile(name, signal) {
    while (!existsSync(name)) {
        await sleep(20, undefined, { signal });
    }
}

function blockUntilFile(name) {
    while (!existsSync(name)) {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
    }
}

export const echo = app.task('echo', (payload, run) => ({ payload, key: run.taskKey, pid: process.pid }));

app.task('gated', { retries: 1, onLost: 'retry' }, async ({ name, text = '' }, run) => {
    note(name, process.pid);
    run.log(text);
    run.progress(0.5, 'half');
    await awaitFile(`${name}.go`, run.signal);
    return name;
});

app.task('returns', { retries: 2, retryDelay: 0 }, (kind) => {
    note(`returns-${kind}`, 'ran');
    return { map: new Map(), nan: NaN, key: { 'a-b': 1 }, large: 'x'.repeat(5000), surrogate: '\ud800' }[kind];
});

app.task('throws', () => {
    throw Object.assign(new TypeError('ü', { cause: new Error('below') }), { headers: { authorization: 'secret' } });
});

app.task('rejects', () => Promise.reject({ message: 'declined', headers: { authorization: 'secret' } }));

export const choosy = app.task('choosy', { retries: 5, retryDelay: '1h', retryMaxDelay: '1h' }, (_, run) => {
    throw run.attempt === 1 ? new RetryAtError('busy', 100) : new NoRetryError('hopeless');
});

app.task('overdue', { timeout: 200 }, async (how, run) => {
    if (how === 'ignores') {
        note('ignores', 'began');
        return awaitFile('ignores.go');
    }
    await awaitFile('never', run.signal).catch((error) => how === 'swallows' || Promise.reject(error));
});

app.task('ignores', (name) => {
    note(name, 'began');
    return awaitFile(`${name}.go`);
});

app.task('blocks', (name) => {
    note(name, process.pid);
    blockUntilFile(`${name}.go`);
});

app.task('stray', async (how, run) => {
    if (how === 'rejection') {
        void Promise.reject(new Error('nobody waits for this'));
    } else {
        setImmediate(() => (how === 'exit' ? process.exit(3) : assert()));
    }
    await awaitFile('never', run.signal);
});

function assert() {
    throw new Error('nobody catches this');
}

app.task('isolated', { isolate: true }, (how, run) => {
    process.send('ready');
    console.log('printed');
    run.log('logged');
    if (how === 'crashes') {
        process.kill(process.pid, 'SIGKILL');
    } else if (how === 'unhandled') {
        Promise.reject(Object.assign(new Error('nobody catches this'), { authorization: process.env.PATH }));
        return new Promise(() => {});
    } else if (how === 'throws') {
        throw new NoRetryError('hopeless');
    } else if (how) {
        note(how, `${process.pid}\n${spawn('sleep', ['600']).pid}`);
        blockUntilFile('never');
    }
    return { pid: process.pid, at: new Date(0) };
});

export const tiles = app.pipeline('tiles', { tasks: true, workspace: 'DKRON_WORKSPACE_DIR' in process.env });
const find = tiles.step('find', ({ days }) => ({ days: Array.from({ length: days }, (_, day) => new Date(day)) }));
const convert = tiles.forEach('convert', [find, 'days'], { parallel: 2 }, (day, run) => {
    note('converted', day.getTime());
    if (existsSync(`broken-${day.getTime()}`)) {
        throw new Error('a bad tile');
    }
    writeFileSync(join(run.workspace, `${run.itemIndex}.txt`), '');
    return { day };
});
tiles.step('alert', { onFailure: true }, (_, run) => note('failed', run.failedSteps));
tiles.step('publish', { needs: convert }, (_, run) => ({
    items: run.itemResults(convert),
    files: readdirSync(run.workspace),
}));

const options = {
    schedule: process.env.SCHEDULE ?? '0 0 0 1 1 *',
    timezone: 'Asia/Tokyo',
    params: { mode: { default: 'all' } },
};
export const nightly = app.pipeline('nightly', options);
const first = nightly.step('first', (_, run) => ({ isNew: run.params.mode === 'new' }));
nightly.step('second', { needs: first }, (_, run) =>
    note('nightly', `${run.scheduledDate} ${run.parentResult(first).isNew === true}`),
);
