// Tasks in transactions of PostgreSQL, with the table of the manual.

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { TaskCancelledError, TaskNotFoundError, WaitTimeoutError } from 'dkron';
import pg from 'pg';
import { connectionOf, FailoverClient } from '../dist/http.js';
import { OutboxPass } from '../dist/outbox-pass.js';
import { HttpBackend } from '../dist/tasks.js';
import { api, PACKAGE, PATIENCE, Project, startProxy, setting, until } from './support.js';

const pool = new pg.Pool({ connectionString: `postgres://dkron@${setting('DKRON_TEST_POSTGRES')}/dkron` });
pool.setMaxListeners(0); // the application of each test listens to it
await pool.query('DROP TABLE IF EXISTS dkron_outbox');
await pool.query(/```sql\n(.*?)```/s.exec(fs.readFileSync(join(PACKAGE, '../docs/4-applications/node.md'), 'utf8'))[1]);
after(() => pool.end());

/** Without a worker, rows leave only by `send`, and tasks stay as they have arrived. */
async function setUp(t) {
    const project = await Project.create((cleanup) => t.after(cleanup));
    const proxy = await startProxy(t);
    const [errors, warnings] = [[], []];
    const logger = { info() {}, warn: (line) => warnings.push(line), error: (line) => errors.push(line) };
    const app = project.appWith({ outbox: pool, servers: proxy.url, logger });
    const servers = new HttpBackend(
        app.name,
        new FailoverClient(connectionOf({ servers: proxy.url, token: project.token })),
        0,
    );
    return {
        app,
        proxy,
        errors,
        warnings,
        add: (key, payload, options, name = 'ship') =>
            app.queue(name).add(payload, { key, transaction: pool, ...options }),
        cancel: (key) => app.queue('ship').cancel(key, { transaction: pool }),
        declare: (jobs) => api('PUT', `/v1/apps/${app.name}/workers/w${jobs.length}`, { tasks: true, jobs }),
        send: () => new OutboxPass(pool, servers, logger).run(),
        task: (key) => api('GET', `/v1/jobs/${app.name}-ship/tasks/${key}`),
        rows: async () =>
            (await pool.query('SELECT task_key FROM dkron_outbox WHERE app = $1 ORDER BY id', [app.name])).rows.map(
                (row) => row.task_key,
            ),
    };
}

test('a task runs if its transaction commits, also after an outage, and never after a rollback', async (t) => {
    const { app, proxy } = await setUp(t);
    const ran = [];
    const ship = app.task('ship', (order) => void ran.push(order));
    proxy.fault = () => 503;
    await using _worker = app.work();
    const client = await pool.connect();
    const tasks = [];
    for (const end of ['ROLLBACK', 'COMMIT']) {
        await client.query('BEGIN');
        tasks.push(await ship.add(end, { transaction: { query: (sql, values) => client.query(sql, values) } }));
        await client.query(end);
    }
    client.release();
    assert.equal((await tasks[1].status()).state, 'scheduled');

    proxy.fault = () => {};

    await tasks[1].wait(PATIENCE);
    await assert.rejects(tasks[0].wait(), TaskNotFoundError);
    await (await ship.add('outside')).wait(PATIENCE);
    assert.deepEqual(ran, ['COMMIT', 'outside']);
});

test('a task that a server has does not begin after its cancellation is committed', async (t) => {
    const { app, proxy, add, cancel, declare, send, task } = await setUp(t);
    await declare([{ name: 'ship', tasks: {} }]);
    const handle = await add('key');
    await send();
    const ran = [];
    app.task('ship', () => void ran.push('ran'));
    const granted = Promise.withResolvers();
    proxy.fault = (path) => path.endsWith('/tasks/key') && granted.promise; // the cancellation comes after the grant
    await cancel('key');

    await using _worker = app.work();
    await until(async () => (await api('GET', `/v1/apps/${app.name}`)).runs?.length > 0 || (await task('key')).error);
    granted.resolve();

    await assert.rejects(handle.wait(PATIENCE), TaskCancelledError);
    assert.deepEqual(ran, []);
});

test('a row that a later one cancels or replaces is never sent', async (t) => {
    const { app, proxy, add, cancel, declare, send, task, rows } = await setUp(t);
    await declare([{ name: 'ship', tasks: {} }]);
    await add('cancelled', 'old');
    await add('replaced', 'old', { replace: true });
    const fillers = Array.from({ length: 500 }, (_, number) => ({ key: `filler-${number}`, partition: 'p' }));
    await app.queue('ship').addMany(fillers, { transaction: pool });
    await cancel('cancelled');
    await add('replaced', 'new', { replace: true, delay: '1h' });
    const latest = Date.now();
    const bodies = [];
    proxy.fault = (_, body) => void bodies.push(body);

    await send();

    assert.deepEqual([bodies.some((body) => body.includes('old')), await rows()], [false, []]);
    assert.deepEqual([(await task('cancelled')).state, (await task('replaced')).payload], ['cancelled', 'new']);
    assert.ok(Date.parse((await task('replaced')).at) <= latest + 3_600_000);
    assert.ok(Date.parse((await task('filler-499')).asked_at) <= latest);
});

test('a row of another writer needs only a payload, and neither a bad one nor a missing job blocks it', async (t) => {
    const { app, errors, add, declare, send, task, rows } = await setUp(t);
    await declare([{ name: 'ship', tasks: {} }]);
    await add('waits', null, {}, 'missing');
    const requests = {
        'no-json': '{',
        'no-payload': '{"order": 17}',
        'no-id': '{"cancel": true}',
        'unknown-field': '{"payload": "null", "fields": {"colour": 1}}',
        good: '{"payload": "17"}',
    };
    for (const row of Object.entries(requests)) {
        await pool.query("INSERT INTO dkron_outbox (app, name, task_key, request) VALUES ($1, 'ship', $2, $3)", [
            app.name,
            ...row,
        ]);
    }

    assert.match(await send(), /Start a worker/);

    assert.deepEqual([await rows(), errors.length], [['waits', ...Object.keys(requests).slice(0, -1)], 4]);
    assert.equal((await task('good')).payload, 17);
    await assert.rejects(app.queue('ship').handle('unknown-field').status(), /stays in dkron_outbox.*colour/);
});

test('a full job takes what fits, and a waiting replacement frees its room', async (t) => {
    const { add, cancel, declare, send, task, rows } = await setUp(t);
    await declare([{ name: 'ship', tasks: { limit: 2 } }]);
    for (const key of 'abc') {
        await add(key, null, { partition: 'p' });
    }
    assert.match(await send(), /429/);
    assert.deepEqual(await rows(), ['c']);

    await add('a', 'new', { partition: 'p', replace: true });
    await send();
    assert.equal((await task('a')).state, 'cancelled');
    await cancel('b');
    await send();
    await send();

    assert.deepEqual([await rows(), (await task('a')).payload, (await task('c')).state], [[], 'new', 'scheduled']);
});

test('a row that another process sends is not overtaken', async (t) => {
    const { app, add, cancel, declare, send, task, rows } = await setUp(t);
    await declare([{ name: 'ship', tasks: {} }]);
    await cancel('key');
    const other = await pool.connect();
    await other.query('BEGIN');
    await other.query('DELETE FROM dkron_outbox WHERE app = $1', [app.name]);
    await add('key', 'after it', { replace: true });
    await add('unrelated');

    await send();
    assert.deepEqual(await rows(), ['key', 'key']);
    await other.query('ROLLBACK');
    other.release();
    await send();

    assert.equal((await task('key')).payload, 'after it');
});

test('a replacement that is uncommitted or refused does not get the result of the old task', async (t) => {
    const { app, add } = await setUp(t);
    app.task('ship', (order) => order);
    await using _worker = app.work();
    await (await add('key', 'old')).wait(PATIENCE);
    const client = await pool.connect();
    t.after(() => client.release(true));
    await client.query('BEGIN');

    const uncommitted = await add('key', 'new', { replace: true, transaction: client });
    const refused = await add('key', 'bad', { replace: true, params: { colour: 'red' } });

    await assert.rejects(refused.wait(PATIENCE), /stays in dkron_outbox.*colour/);
    await assert.rejects(uncommitted.wait(PATIENCE), TaskNotFoundError);
    await client.query('COMMIT');
    assert.deepEqual(await uncommitted.wait(PATIENCE), { value: 'new' });
});

test('a refused replacement leaves the earlier rows in force', async (t) => {
    const { add, declare, send, task, rows } = await setUp(t);
    await declare([{ name: 'ship', tasks: {} }]);
    await add('key', 'first');
    await add('key', 'second', { replace: true });
    await add('key', 'bad', { replace: true, params: { colour: 'red' } });
    await add('key', 'known by now');

    await send();
    await send();

    assert.deepEqual([(await task('key')).payload, await rows()], ['second', ['key']]);
});

test('a wait ends by its timeout or signal while the table is locked, and outlasts a lost connection', async (t) => {
    const { app, add } = await setUp(t);
    app.task('ship', (order) => order);
    const handle = await add('key', 17);
    const other = await pool.connect();
    t.after(() => other.release(true));
    await other.query('BEGIN; LOCK TABLE dkron_outbox');
    const patient = handle.wait(PATIENCE);

    await assert.rejects(handle.wait({ timeout: 1 }), WaitTimeoutError);
    await assert.rejects(handle.wait({ signal: AbortSignal.timeout(1) }), { name: 'TimeoutError' });

    await other.query(
        `SELECT pg_terminate_backend(pid) FROM pg_locks WHERE relation = 'dkron_outbox'::regclass AND NOT granted`,
    );
    await other.query('ROLLBACK');
    await using _worker = app.work();
    assert.deepEqual(await patient, { value: 17 });
});

for (const lock of ['LOCK TABLE dkron_outbox', 'SELECT * FROM dkron_outbox FOR UPDATE']) {
    test(`rows that wait for ${lock} cause a warning`, async (t) => {
        const { app, add, warnings } = await setUp(t);
        app.task('ship', (order) => order);
        const handle = await add('key', 17, { replace: true });
        const other = await pool.connect();
        t.after(() => other.release(true));
        await other.query(`BEGIN; ${lock}`);
        await using _worker = app.work();

        await until(() => warnings.some((line) => line.includes('is the table or one of its rows locked?')));

        await other.query('ROLLBACK');
        assert.deepEqual(await handle.wait(PATIENCE), { value: 17 });
    });
}

test('a worker outlasts the loss of its idle connections', async (t) => {
    const project = await Project.create((cleanup) => t.after(cleanup));
    const own = new pg.Pool({ ...pool.options, application_name: project.name });
    const warnings = [];
    t.after(() => own.end());
    const app = project.appWith({
        outbox: own,
        logger: { info() {}, error() {}, warn: (line) => warnings.push(line) },
    });
    const ship = app.task('ship', () => 'shipped');
    await using _worker = app.work();
    const terminate = 'SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = $1';

    await until(
        async () => (await pool.query(terminate, [project.name])) && warnings.some((line) => line.includes('was lost')),
    );

    const { key } = await ship.add(undefined, { transaction: pool });
    await until(async () => (await api('GET', `/v1/jobs/${app.name}-ship/tasks/${key}`)).result?.value === 'shipped');
});

test('a replacement holds back only the first steps of a pipeline, and not the handler of a failure', async (t) => {
    const { app } = await setUp(t);
    const handled = [];
    const pipeline = app.pipeline('ship', { tasks: true });
    pipeline.step('first', async (_, run) => {
        await pipeline.add('next', { key: run.taskKey, replace: true, delay: '1d' });
        await until(async () => (await api('GET', `/v1/jobs/${app.name}-ship/tasks/${run.taskKey}`)).successor_at);
        throw new Error('too late for this one');
    });
    pipeline.step('alert', { onFailure: true }, (payload) => void handled.push(payload));
    await using _worker = app.work();

    const { key } = await pipeline.add('old');

    await until(async () => (await api('GET', `/v1/jobs/${app.name}-ship/tasks/${key}`)).payload === 'next');
    assert.deepEqual(handled, ['old']);
});
