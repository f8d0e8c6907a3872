// What a function can do, and what can be done to its task, on one worker.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import {
    ApiError,
    TaskCancelledError,
    TaskFailedError,
    TaskNotFoundError,
    UnavailableError,
    WaitTimeoutError,
} from 'dkron';
import { api, isAlive, PATIENCE, Project, startProxy, until } from './support.js';

const project = await Project.create(after);
const worker = await project.worker();
const queue = (name) => project.app.queue(name);
const run = async (name, payload, options) => (await queue(name).add(payload, options)).wait(PATIENCE);

test('a payload and a result keep their types', async () => {
    const payload = [new Date(5), false, 'false', null, { 'dkron:datetime': 'from a user' }, 'ü\n'];

    assert.deepEqual(await run('echo', payload, { key: 'a@b+c=d:1' }), { payload, key: 'a@b+c=d:1', pid: worker.pid });
});

test('a known key changes nothing unless it is replaced', async () => {
    const first = await queue('echo').add('first', { key: 'known', delay: '1d' });
    const again = await queue('echo').add('second', { key: 'known' });
    assert.deepEqual([first.created, again.created, (await again.status()).state], [true, false, 'scheduled']);
    await assert.rejects(first.wait({ timeout: 0 }), WaitTimeoutError);

    assert.equal((await run('echo', 'third', { key: 'known', replace: true })).payload, 'third');
    await first.cancel();
    assert.equal((await first.status()).state, 'success');
});

test('a refusal, an outage and an unknown task throw', async () => {
    await assert.rejects(queue('missing').add(), /Start a worker/);
    await assert.rejects(project.appWith({ token: 'wrong' }).queue('echo').add(), {
        constructor: ApiError,
        status: 401,
    });
    await assert.rejects(queue('echo').handle('never').wait(), TaskNotFoundError);
});

test('many tasks go in batches, and a repeat adds only the rest', async (t) => {
    const proxy = await startProxy(t);
    const tasks = Array.from({ length: 1001 }, (_, index) => ({ payload: index, key: `many-${index}`, delay: '1d' }));
    const throws = project.appWith({ servers: proxy.url, retryFor: 0 }).queue('throws');
    proxy.fault = (_, body) => body.includes('many-1000') && 503;
    await assert.rejects(throws.addMany(tasks), {
        constructor: UnavailableError,
        message: /the 1000 tasks before were added/,
    });
    proxy.fault = () => {};

    const created = (await throws.addMany(tasks)).map((handle) => handle.created);

    assert.deepEqual([created.indexOf(true), created.length], [1000, 1001]);
});

test('a replacement whose response is lost runs once', async (t) => {
    const proxy = await startProxy(t);
    project.write('lost.go');
    let requests = 0;
    proxy.fault = () => (++requests === 1 ? 'lose' : queue('gated').handle('lost').wait(PATIENCE));

    await project.appWith({ servers: proxy.url }).queue('gated').add({ name: 'lost' }, { key: 'lost', replace: true });

    await queue('gated').handle('lost').wait(PATIENCE);
    assert.deepEqual([requests, project.lines('lost').length], [2, 1]);
});

for (const kind of ['map', 'nan', 'key', 'large', 'surrogate']) {
    test(`an invalid result fails the task without repeating the work: ${kind}`, async () => {
        await assert.rejects(run('returns', kind), /invalid result: /);
        assert.deepEqual(project.lines(`returns-${kind}`), ['ran']);
    });
}

test('a failure has its stacks in the output, and no other properties of the error', async () => {
    const task = await queue('throws').add();

    await assert.rejects(task.wait(PATIENCE), { constructor: TaskFailedError, message: /TypeError: ü/ });

    const { output } = await project.lastRun(task);
    assert.match(output, /functions\.js:\d+.*caused by Error: below/s);
    assert.doesNotMatch(output, /secret/);
});

test('of a thrown object that is no error, only the message is stored', async () => {
    const task = await queue('rejects').add();

    await assert.rejects(task.wait(PATIENCE), /attempt 1: Error: declined$/);

    assert.doesNotMatch(JSON.stringify(await project.lastRun(task)), /secret/);
});

test('a function chooses its retry and refuses the next', async () => {
    await assert.rejects(run('choosy'), /attempt 2: NoRetryError: hopeless/);
});

test('output and progress appear while it runs, and a cancellation aborts its signal', async () => {
    const task = await queue('gated').add({ name: 'live', text: 'so far ü' });
    await until(async () => (await task.status()).message === 'half');
    const path = `/v1/jobs/${project.name}-gated/executions`;
    const { id } = (await api('GET', path)).find((execution) => execution.state === 'running');
    await until(async () => (await api('GET', `${path}/${id}`)).output === 'so far ü\n');

    await task.cancel();

    await assert.rejects(task.wait(PATIENCE), TaskCancelledError);
});

for (const how of ['throws', 'swallows']) {
    test(`a timeout fails a function that watches its signal and ${how}`, async () => {
        const task = await queue('overdue').add(how);

        await assert.rejects(task.wait(PATIENCE), TaskFailedError);
        assert.equal((await task.status()).reason, 'timeout');
    });
}

test('a function that ignores its timeout is not reported before it has ended', async () => {
    const task = await queue('overdue').add('ignores');
    await until(() => project.lines('ignores').length > 0);
    await assert.rejects(run('overdue', 'throws'), /timeout/); // so the earlier timeout is over too
    assert.equal((await task.status()).state, 'running');

    project.write('ignores.go');

    await task.wait(PATIENCE);
    assert.ok((await project.lastRun(task)).details.late);
});

test('an unhandled rejection fails only its own run', async () => {
    const neighbour = await queue('gated').add({ name: 'neighbour' });
    await until(() => project.lines('neighbour').length > 0);

    await assert.rejects(run('stray', 'rejection'), /nobody waits for this/);

    project.write('neighbour.go');
    await neighbour.wait(PATIENCE);
    assert.deepEqual(project.lines('neighbour'), [`${worker.pid}`]);
});

test('an isolated function has a process and an output of its own', async () => {
    const task = await queue('isolated').add();

    const { pid, at } = await task.wait(PATIENCE);

    assert.deepEqual(
        [pid === worker.pid, at, (await project.lastRun(task)).output],
        [false, new Date(0), 'printed\nlogged\n'],
    );
    await assert.rejects(run('isolated', 'crashes'), /was killed by SIGKILL/);
    await assert.rejects(run('isolated', 'throws'), /NoRetryError: hopeless.*functions\.js/s);
});

test('of an unhandled error in an isolated function, only the message and the stack are stored', async () => {
    const task = await queue('isolated').add('unhandled');

    await assert.rejects(task.wait(PATIENCE), /attempt 1: Error: nobody catches this/);

    assert.doesNotMatch((await project.lastRun(task)).output, /authorization/);
});

test('a cancellation kills an isolated function that blocks, with its programs', async () => {
    const task = await queue('isolated').add('spins');
    await until(() => project.lines('spins').length === 2);

    await task.cancel();

    await assert.rejects(task.wait(PATIENCE), TaskCancelledError);
    assert.ok(!isAlive(project.lines('spins')[0]));
    await until(() => !isAlive(project.lines('spins')[1]));
});
