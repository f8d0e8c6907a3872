// The worker's start and end, and its way through outages.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { TaskFailedError } from 'dkron';
import { LoopClock } from '../dist/worker/loop-clock.js';
import { api, isAlive, PACKAGE, PATIENCE, Project, setting, startProxy, until } from './support.js';

const create = (t) => Project.create((cleanup) => t.after(cleanup));

async function begin(project, name, payload, trace = payload.name ?? payload) {
    const task = await project.app.queue(name).add(payload);
    await until(() => project.lines(trace).length > 0);
    return task;
}

test('a start that cannot work fails with the cause', async (t) => {
    const project = await create(t);
    project.write('empty');
    for (const [variables, cause] of [
        [{ SCHEDULE: 'sometimes' }, 'nightly.schedule: '],
        [{ APP: 'another' }, 'work:another'],
        [{ DKRON_SERVERS: 'localhost:8080' }, 'DKRON_SERVERS: '],
        [{ DKRON_TRUSTED_CA_FILE: 'empty' }, 'has no certificates'],
        [{ DKRON_SLOTS: 'many' }, 'slots must be'],
        [{ DKRON_INLINE: 'true' }, 'DKRON_INLINE is for tests'],
        [{ DKRON_WORKSPACE_DIR: '.' }, 'workspaces need both'],
    ]) {
        assert.equal(await (await project.worker([], variables)).ended, 1);
        assert.ok(project.log.includes(cause), project.log);
    }
});

test('at SIGTERM it finishes its runs and takes no more', async (t) => {
    const project = await create(t);
    const worker = await project.worker();
    const task = await begin(project, 'gated', { name: 'drain' });

    worker.kill();
    await until(() => project.log.includes('shuts down'));
    const later = await project.app.queue('echo').add();
    project.write('drain.go');

    assert.equal(await worker.ended, 0);
    assert.deepEqual([(await task.status()).state, (await later.status()).result], ['success', undefined]);
    assert.deepEqual(await project.workers(), []);
});

test('after the shutdown timeout, runs are stopped even if they ignore their signal', async (t) => {
    const project = await create(t);
    const worker = await project.worker(['--shutdown-timeout', '0s']);
    const tasks = [await begin(project, 'gated', { name: 'late' }), await begin(project, 'ignores', 'stubborn')];

    worker.kill();

    assert.equal(await worker.ended, 1);
    for (const task of tasks) {
        assert.equal((await task.status()).reason, 'node-stopped');
    }
    project.write('late.go');
    await project.worker();
    assert.deepEqual(await tasks[0].wait(PATIENCE), { value: 'late' });
});

test('a function that ignores its cancellation keeps its slot', async (t) => {
    const project = await create(t);
    const proxy = await startProxy(t);
    await project.worker(['--slots', '1'], { DKRON_SERVERS: proxy.url });
    const task = await begin(project, 'ignores', 'stubborn');
    const next = await project.app.queue('echo').add();
    const polls = [];
    proxy.fault = (_, body) => void polls.push(body);

    await task.cancel();
    await until(() => polls.some((poll) => poll.includes('"cancelling":["')));

    assert.deepEqual([(await task.status()).state, (await next.status()).state], ['running', 'scheduled']);
    project.write('stubborn.go');
    await next.wait(PATIENCE);
});

test('while the loop is blocked, it goes on polling and leaves new tasks to others', async (t) => {
    const project = await create(t);
    const proxy = await startProxy(t);
    await project.worker([], { DKRON_SERVERS: proxy.url });
    const polls = [];
    proxy.fault = (path, body) => void (path.endsWith('/poll') && polls.push(JSON.parse(body)));
    const task = await begin(project, 'blocks', 'block');
    await until(() => polls.some((poll) => poll.slots === 0 && poll.running[0]?.startsWith(`${project.name}-blocks/`)));

    const other = await project.worker();
    const tasks = await project.app.queue('echo').addMany(Array.from({ length: 50 }, () => ({ payload: null })));
    for (const each of tasks) {
        assert.equal((await each.wait(PATIENCE)).pid, other.pid);
    }

    project.write('block.go');
    await task.wait(PATIENCE);
    await until(() => polls.at(-1).slots === 20);
    assert.equal(project.lines('block').length, 1);
});

test('a timeout does not count the time in which the loop is blocked', (t) => {
    let now = 0;
    t.mock.method(performance, 'now', () => now);
    t.mock.timers.enable();
    const pass = (millis) => ((now += millis), t.mock.timers.tick(millis));
    const action = t.mock.fn();
    new LoopClock(() => {}).after(1000, action);

    pass(120_000);
    assert.equal(action.mock.callCount(), 0);
    [200, 200, 200, 200].forEach(pass);
    assert.equal(action.mock.callCount(), 1);
});

test('after an uncaught exception it drains and exits with 1', async (t) => {
    const project = await create(t);
    const worker = await project.worker();
    const neighbour = await begin(project, 'gated', { name: 'neighbour' });

    await assert.rejects((await project.app.queue('stray').add('exception')).wait(PATIENCE), /nobody catches this/);
    project.write('neighbour.go');

    assert.equal(await worker.ended, 1);
    assert.equal((await neighbour.status()).state, 'success');
});

for (const [how, status] of [
    ['rejection', 1],
    ['exit', 3],
    ['signal', 'SIGTERM'],
]) {
    test(`within an application, each run is reported before the process ends by a ${how}`, async (t) => {
        const project = await create(t);
        const module = join(PACKAGE, 'test/functions.js');
        project.write(
            'main.mjs',
            `import { app } from '${module}'; app.work({ module: '${module}', shutdownTimeout: 0 });`,
        );
        const application = await project.register(['node', 'main.mjs']);
        const task = await begin(project, 'gated', { name: 'running' });

        await (how === 'signal' ? application.kill() : project.app.queue('stray').add(how));

        assert.equal(await application.ended, status);
        assert.equal((await task.status()).reason, 'node-stopped');
        assert.deepEqual(await project.workers(), []);
    });
}

test('an isolated function and its programs end with a killed worker', async (t) => {
    const project = await create(t);
    const worker = await project.worker();
    await begin(project, 'isolated', 'orphan');

    worker.kill('SIGKILL');

    await until(() => !project.lines('orphan').some(isAlive));
});

test('a result outlasts an outage and a shutdown, and goes to the next server', async (t) => {
    const project = await create(t);
    const [first, second] = [await startProxy(t), await startProxy(t)];
    const worker = await project.worker(['--shutdown-timeout', '0s'], { DKRON_SERVERS: `${first.url},${second.url}` });
    const task = await begin(project, 'gated', { name: 'outage', text: 'printed' });
    const refused = [];
    first.fault = second.fault = (_, body) => refused.push(body) && 503;

    project.write('outage.go');
    await until(() => refused.some((body) => body.includes('"state":"success"')));
    worker.kill();
    await until(() => project.log.includes('shuts down'));
    second.fault = () => {};

    assert.equal(await worker.ended, 0);
    assert.deepEqual(await task.wait(PATIENCE), { value: 'outage' });
    assert.deepEqual([(await project.lastRun(task)).output, project.lines('outage').length], ['printed\n', 1]);
});

test('lost responses neither lose nor repeat a run', async (t) => {
    const project = await create(t);
    const proxy = await startProxy(t);
    await project.worker(['--slots', '3'], { DKRON_SERVERS: proxy.url });
    const counts = {};
    proxy.fault = (path) => (counts[path] = (counts[path] ?? 0) + 1) % 3 === 1 && 'lose';
    const names = Array.from({ length: 40 }, (_, number) => `run-${number}`);
    names.forEach((name) => project.write(`${name}.go`));

    for (const task of await project.app.queue('gated').addMany(names.map((name) => ({ payload: { name } })))) {
        await task.wait(PATIENCE);
    }

    assert.deepEqual(
        names.map((name) => project.lines(name).length),
        names.map(() => 1),
    );
});

test('a refused report is cut until it passes', async (t) => {
    const project = await create(t);
    const proxy = await startProxy(t);
    await project.worker([], { DKRON_SERVERS: proxy.url });
    project.write('cut.go');
    proxy.fault = (_, body) => body.length > 10_000 && 413;
    const task = await project.app.queue('gated').add({ name: 'cut', text: `${'€'.repeat(20_000)}end` });
    assert.deepEqual(await task.wait(PATIENCE), { value: 'cut' });
    assert.match((await project.lastRun(task)).output, /[^\ufffd]€{600}end\n$/);

    proxy.fault = (_, body) => body.includes('"result":') && 400;
    await assert.rejects((await project.app.queue('gated').add({ name: 'cut' })).wait(PATIENCE), /refused the result/);
    assert.equal(project.lines('cut').length, 2);
});

test('a private authority must be named', async (t) => {
    const project = await create(t);
    const options =
        '-x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 -out ca.pem -keyout key.pem';
    execFileSync('openssl', ['req', ...options.split(' ')], { cwd: project.folder, stdio: 'pipe' });
    const [caFile, keyFile] = ['ca.pem', 'key.pem'].map((name) => join(project.folder, name));
    const proxy = await startProxy(t, { cert: fs.readFileSync(caFile), key: fs.readFileSync(keyFile) });
    project.write('token', `\ufeff${project.token}\r\n`);
    await project.worker([], {
        DKRON_SERVERS: proxy.url,
        DKRON_TRUSTED_CA_FILE: caFile,
        DKRON_TOKEN_FILE: 'token',
        DKRON_TOKEN: '',
    });

    await assert.rejects(
        project.appWith({ servers: proxy.url, retryFor: 0 }).queue('echo').add(),
        /DKRON_TRUSTED_CA_FILE/,
    );
    const task = await project.appWith({ servers: proxy.url, caFile }).queue('echo').add('secure');
    assert.equal((await task.wait(PATIENCE)).payload, 'secure');
});

test('pipelines run with items and a workspace, and a retry repeats only the failed item', async (t) => {
    const project = await create(t);
    const volume = join(project.folder, 'volume');
    fs.mkdirSync(join(volume, '.deleted-0a/inner'), { recursive: true });
    await project.worker([], { DKRON_WORKSPACE_VOLUME: project.name, DKRON_WORKSPACE_DIR: volume });
    project.write('broken-1');
    const task = await project.app.queue('tiles').add({ days: 2 });
    await assert.rejects(task.wait(PATIENCE), TaskFailedError);
    assert.deepEqual(project.lines('failed'), [`${project.name}-tiles-convert`]);

    fs.rmSync(join(project.folder, 'broken-1'));
    await api('POST', `/v1/jobs/${project.name}-tiles/tasks/${task.key}/retry`);

    assert.deepEqual(await task.wait(PATIENCE), {
        items: [{ day: new Date(0) }, { day: new Date(1) }],
        files: ['0.txt', '1.txt'],
    });
    assert.deepEqual(project.lines('converted').sort(), ['0', '1', '1']);
    await until(() => fs.readdirSync(volume).length === 0);

    const nightly = project.appWith({ token: setting('DKRON_TEST_TOKEN') }).pipeline('nightly');
    await nightly.start({ params: { mode: 'new' }, at: new Date('2026-01-02T20:00Z') });
    assert.equal(await until(() => project.lines('nightly')[0]), '2026-01-03 true');
});
