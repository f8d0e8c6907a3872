// Declarations, values and the inline mode, which need no server.

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { App } from 'dkron';
import { parse, resultOf, stringify, valuesOf } from '../dist/values.js';

process.env.DKRON_WORKSPACE_DIR = 'unused';
const { app, choosy, echo, nightly, tiles } = await import('./functions.js');

test('options become job fields', () => {
    const own = new App('shop');
    const root = own.job('root', { schedule: '@daily', fields: { overlap: 'queue' } }, () => {});
    own.task('mail', { timeout: 1500, onLost: 'retry', rate: '2/s', isolate: true }, () => {});
    own.job('next', { needs: { job: root, when: { mode: 'new' } } }, () => {});

    assert.deepEqual(own.registry.declarations(), [
        { name: 'root', schedule: '@daily', overlap: 'queue' },
        { name: 'mail', timeout: '1500ms', on_lost: 'retry', tasks: { parallel: 500, rate: '2/s' } },
        { name: 'next', needs: [{ job: 'shop-root', when: { mode: 'new' } }] },
    ]);
    assert.throws(() => own.task('mail', () => {}), /two functions/);
    assert.throws(() => own.task('sendMail', () => {}), /a-z/);
    assert.throws(() => own.task('lazy', async function* () {}), /generator/);
    assert.throws(() => own.job('named', { needs: 'root' }, () => {}), /takes declared functions/);
    assert.throws(() => own.work(), /needs the option module/);
});

test('a wrong task is refused before it is sent', async () => {
    using inline = app.inline();
    for (const [payload, options, message] of [
        [{ tags: new Set() }, {}, /a Set under the key tags/],
        [10n, {}, /BigInt/],
        [new Date(NaN), {}, /an invalid Date/],
        [['\ud800'], {}, /half of a character/],
        ['x'.repeat(70_000), {}, /the limit is/],
        [1, { key: 17 }, /a key is a string/],
        [1, { key: 'a/b' }, /a key is a string/],
        [1, { jobId: 'a' }, /no option jobId/],
        [1, { delay: 'soon' }, /no duration/],
        [1, { delay: 1, at: new Date() }, /either/],
        [1, { transaction: { query() {} } }, /needs the option outbox/],
    ]) {
        await assert.rejects(echo.add(payload, options), message);
    }
    assert.deepEqual(inline.tasks(echo), []);
});

test('any value comes back with its type', () => {
    const texts = ['', 'false', '17', '"', 'ü\n', 'dkron:datetime', 'dkron:object', '__proto__'];
    let seed = 1;
    const below = (limit) => (seed = (seed * 48_271) % 2_147_483_647) % limit;
    const any = (depth) => {
        const parts = Array.from({ length: depth && below(3) }, () => any(depth - 1));
        const object = Object.fromEntries(parts.map((part) => [texts[below(texts.length)], part]));
        const choices = [
            texts[below(texts.length)],
            null,
            false,
            1.5,
            new Date(below(1e9)),
            parts,
            parts,
            object,
            object,
        ];
        return choices[below(choices.length)];
    };
    for (let round = 0; round < 2000; round++) {
        const value = any(4);
        assert.deepEqual(parse(stringify(value)), value);
        assert.deepEqual(valuesOf(resultOf({ value }, false)), { value });
    }
});

test('inline tasks keep keys, delays, cancellations and retries', async () => {
    using inline = app.inline();
    const created = [(await echo.add(1, { key: 'a' })).created, (await echo.add(2, { key: 'a' })).created];
    await (await echo.add(3, { key: 'b', delay: '3d' })).cancel();
    await echo.add(4, { key: 'c', delay: '3d' });
    await echo.add(5, { key: 'c', delay: '3d', replace: true });
    assert.deepEqual(
        [created, inline.tasks(echo).map((task) => task.state)],
        [
            [true, false],
            ['success', 'cancelled', 'scheduled'],
        ],
    );

    await inline.runDelayed();

    assert.deepEqual(
        [(await echo.handle('a').wait()).payload, (await echo.handle('c').status()).result.payload],
        [1, 5],
    );
    await assert.rejects(choosy.add(), { name: 'NoRetryError' });
    using _quiet = app.inline({ propagate: false });
    await assert.rejects((await choosy.add()).wait(), /attempt 2: NoRetryError/);
});

test('one variable runs every task inline, whatever keys came before', async (t) => {
    process.env.DKRON_INLINE = 'true';
    t.after(() => delete process.env.DKRON_INLINE);

    await echo.add(1, { key: 'same' });

    assert.equal((await (await echo.add(2, { key: 'same' })).wait()).payload, 2);
});

test('pipelines run inline as on a server', async () => {
    using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'dkron-node-'));
    using _inline = app.inline();
    process.chdir(folder.path);

    const result = await (await tiles.add({ days: 2 })).wait();
    await nightly.start({ params: { mode: 'new' }, at: new Date('2026-01-02T20:00Z') });
    fs.writeFileSync('broken-1', '');
    await assert.rejects(tiles.add({ days: 2 }), /a bad tile/);

    assert.deepEqual(result, { items: [{ day: new Date(0) }, { day: new Date(1) }], files: ['0.txt', '1.txt'] });
    assert.deepEqual(
        ['nightly', 'failed'].map((name) => fs.readFileSync(name, 'utf8')),
        ['2026-01-03 true\n', 'shop-tiles-convert\n'],
    );
    process.chdir(tmpdir());
});

test('a failure goes to the test, and does not repeat the task that has added the failed one', async () => {
    const own = new App('family');
    const ran = [];
    const child = own.task('child', () => Promise.reject(new Error('naughty')));
    const parent = own.task('parent', { retries: 2 }, async () => void ran.push(await child.add()));
    using inline = own.inline();

    await assert.rejects(parent.add(), /naughty/);

    assert.deepEqual([ran.length, inline.tasks(parent)[0].state], [1, 'success']);
});

test('while the inline mode is open, no other App reaches a server', async () => {
    using inline = app.inline();

    await new App(app.name, { servers: 'http://127.0.0.1:1', retryFor: 0 }).queue('echo').add();
    await assert.rejects(new App('other', { servers: 'http://127.0.0.1:1' }).queue('x').add(), /import its module/);

    assert.equal(inline.tasks(echo).length, 1);
});
