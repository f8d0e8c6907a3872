// The draft that form and JSON share, what is asked about it, and the words of its fields.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadWords, useSampleJobFields } from './support.js';
import { Draft } from '../../main/webapp/assets/js/editor-draft.js';
import { whenFrom, whenRows } from '../../main/webapp/assets/js/editor-conditions.js';
import { CONTROLS, PRESETS } from '../../main/webapp/assets/js/editor-controls.js';
import { controlKind, keyLabel, settingsSummary, summaryOf, withLabels } from '../../main/webapp/assets/js/editor-layout.js';
import { Check } from '../../main/webapp/assets/js/editor-check.js';

const words = loadWords();
const { fields } = useSampleJobFields();

test('the draft is written by path, and never changed in place', () => {
    const draft = new Draft({ name: 'a', status: 'success', executor_config: { command: 'x' } });
    const before = draft.job;
    const told = [];
    draft.addEventListener('change', ({ detail }) => told.push(`${detail.by} ${detail.path}`));
    draft.set(['executor_config', 'a.b'], '1');
    draft.set(['processors', 'log', 'forward'], 'true');
    draft.set(['retries'], 0);
    assert.deepEqual(before, { name: 'a', executor_config: { command: 'x' } });
    assert.deepEqual(draft.job, { name: 'a', executor_config: { command: 'x', 'a.b': '1' }, processors: { log: { forward: 'true' } } });
    assert.equal(draft.get(['executor_config', 'a.b']), '1');
    assert.equal(draft.get(['executor_config', 'constructor']), undefined);
    draft.set(['executor_config', 'a.b'], undefined);
    draft.set(['executor_config', 'command'], undefined);
    assert.equal('executor_config' in draft.job, false);
    draft.replace({ name: 'b' }, 'json');
    assert.deepEqual(told, ['form executor_config.a.b', 'form processors.log.forward', 'form retries', 'form executor_config.a.b', 'form executor_config.command', 'json ']);
});

test('every field has a control of its own kind, and every preset has words', () => {
    for (const field of fields.flatMap((each) => [each, ...(each.keys ?? [])])) {
        assert.ok(controlKind(field) in CONTROLS && controlKind(field) !== 'json', field.name);
    }
    PRESETS.forEach((preset) => assert.ok(`editor.preset.${preset.replaceAll(' ', '_')}` in words, preset));
});

test('a field of an unknown format gets the control of its type, and at worst that for JSON', () => {
    const text = { type: 'string' };
    const kinds = [{ type: 'string', format: 'queue' }, { type: 'integer' }, { type: 'boolean' }, { type: 'object', items: text }, { type: 'array', items: text },
        { type: 'array', items: { type: 'object', keys: [text] } }, { type: 'array', items: { type: 'object', keys: [{ type: 'number' }] } }, { type: 'tensor' }].map(controlKind);
    assert.deepEqual(kinds, ['text', 'number', 'switch', 'map', 'list', 'records', 'json', 'json']);
    assert.ok(kinds.every((kind) => kind in CONTROLS));
});

test('summaries name what differs from the default, and no secret', () => {
    const summary = (name, value) => summaryOf(fields.find((field) => field.name === name), value);
    assert.deepEqual(summary('misfire', 'once'), []);
    assert.deepEqual(summary('misfire', 'all'), ['Missed runs: Run all']);
    assert.deepEqual(summary('disabled', true), ['Disabled']);
    assert.deepEqual(summary('expect', { longest: '1h', unusual: 3 }), ['Takes at most: 1h', 'Unusual by a factor of: 3']);
    assert.deepEqual(summary('metadata', { team: 'a', token: 'x' }), ['Metadata: team=a, token']);
    assert.deepEqual(summary('processors', { log: { password: 'x' } }), ['Processors: log']);
    assert.deepEqual(settingsSummary({ env: 'A=x', apiToken: 'x', cwd: '/srv' }, [{ name: 'env', secret: true }]), ['Environment variables', 'Api token', 'Working directory: /srv']);
});

test('keys and fields are named by labels', () => {
    assert.deepEqual(['cwd', 'brokerAddress', 'message.content_type'].map(keyLabel), ['Working directory', 'Broker address', 'Message content type']);
    assert.equal(withLabels('from starts_at, not other_key'), 'from \u201cNot before\u201d, not other_key');
});

/** Answers as the API would, and remembers what was asked. */
function server(t, answers) {
    const asked = [];
    t.mock.method(globalThis, 'fetch', async (url, { body, signal }) => {
        asked.push(`${url.split('?')[0]} ${body}`);
        await new Promise((resolve) => { setImmediate(resolve); });
        signal.throwIfAborted();
        const { status = 200, data } = answers(url, JSON.parse(body));
        return new Response(JSON.stringify(data), { status });
    });
    return asked;
}

test('a job that cannot be saved yet shows its firings all the same', async (t) => {
    const schedule = { description: 'every hour', timezone: 'UTC', next: [] };
    const asked = server(t, (url, body) => {
        if (url.startsWith('/v1/members')) {
            return { data: ['n1', 'n2', 'n3'] };
        }
        return body.name === 'preview' ? { data: { valid: true, field_warnings: [{ field: 'executor', message: 'no executor' }], schedule } }
            : { status: 400, data: { errors: [{ field: 'name', message: 'name cannot be empty' }] } };
    });
    const result = await new Promise((resolve) => { new Check(() => ({ schedule: '@hourly', tags: { role: 'web:2' } }), resolve).soon(); });
    assert.deepEqual(result, { faults: [{ field: 'name', message: 'name cannot be empty' }], warnings: [], schedule, failure: null, refusal: '', targets: { names: ['n1', 'n2', 'n3'], run: 2 } });
    assert.deepEqual(asked, ['/v1/jobs/validate {"schedule":"@hourly","tags":{"role":"web:2"}}', '/v1/members/match {"role":"web:2"}',
        '/v1/jobs/validate {"schedule":"@hourly","name":"preview","tags":{"role":"web:2"}}']);
});

for (const [kind, extra] of [['is disabled', { disabled: true }], ['has a fault elsewhere', { retries: -1 }]]) {
    test(`the preview of a job that ${kind} follows its calendars`, async (t) => {
        const days = { exclude: ['holidays'], only: ['trading'], on_excluded: 'after', every_weeks: 2 };
        server(t, (url, { exclude, only, on_excluded, every_weeks, disabled, retries }) => {
            if (url.startsWith('/v1/members')) {
                return { data: [] };
            }
            return retries < 0 ? { status: 400, data: { errors: [{ field: 'retries', message: 'no' }] } }
                : { data: { field_warnings: [], schedule: disabled ? null : { exclude, only, on_excluded, every_weeks } } };
        });
        const result = await new Promise((resolve) => { new Check(() => ({ name: 'a', schedule: '@daily', ...days, ...extra }), resolve).soon(); });
        assert.deepEqual(result.schedule, days);
    });
}

test('a refusal that names no field is told as such, not as a failed check', async (t) => {
    server(t, (url) => (url.startsWith('/v1/members') ? { data: [] } : { status: 403, data: { detail: 'not your secret' } }));
    const result = await new Promise((resolve) => { new Check(() => ({ name: 'a' }), resolve).soon(); });
    assert.deepEqual([result.refusal, result.failure], ['not your secret', null]);
});

test('only nodes that run containers count as targets of a container job', async (t) => {
    server(t, (url) => ({ data: url.startsWith('/v1/members') ? ['n1', 'n2'] : { field_warnings: [] } }));
    const executors = [{ name: 'docker', members: ['n2', 'n3'] }];
    const result = await new Promise((resolve) => { new Check(() => ({ name: 'a', executor: 'docker' }), resolve, executors).soon(); });
    assert.deepEqual(result.targets, { names: ['n2'], run: 1 });
});

test('a schedule that is wrong has no firings, and is asked for once', async (t) => {
    const asked = server(t, (url) => (url.startsWith('/v1/members') ? { status: 400, data: {} } : { status: 400, data: { errors: [{ field: 'schedule', message: 'no' }] } }));
    const result = await new Promise((resolve) => { new Check(() => ({ name: 'a', schedule: 'x' }), resolve).soon(); });
    assert.deepEqual([result.schedule, result.targets, result.faults.length, asked.length], [null, null, 1, 2]);
});

test('of questions that overtake each other the last one is answered', async (t) => {
    server(t, (url, body) => (url.startsWith('/v1/members') ? { data: [] } : { data: { field_warnings: [{ field: '', message: body.name }], schedule: null } }));
    let name = 'first';
    const results = [];
    await new Promise((resolve) => {
        const check = new Check(() => ({ name }), (result) => {
            results.push(result.warnings[0].message);
            resolve();
        });
        check.soon();
        name = 'second';
        check.soon();
    });
    assert.deepEqual(results, ['second']);
});

for (const [refused, missing] of [['/v1/jobs', 'schedule'], ['/v1/members', 'targets']]) {
    test(`a check is repeated until ${refused} answers, and then no more`, async (t) => {
        const waiting = [];
        t.mock.method(globalThis, 'setTimeout', (then) => waiting.push(then));
        let down = true;
        const asked = server(t, (url) => {
            if (down && url.startsWith(refused)) {
                return { status: 503, data: { title: 'no leader' } };
            }
            return url.startsWith('/v1/members') ? { data: ['n1'] } : { data: { field_warnings: [], schedule: { next: [] } } };
        });
        let told;
        const next = () => new Promise((resolve) => {
            told = resolve;
            waiting.shift()();
        });
        new Check(() => ({ name: 'a' }), (result) => told(result)).soon();
        assert.equal((await next())[missing], null);
        down = false;
        assert.notEqual((await next())[missing], null);
        assert.deepEqual([waiting.length, asked.length], [0, 4]);
    });
}

test('a condition has a row for each value, and loses none', () => {
    const rows = [['mode', 'a, b'], ['mode', ''], ['__proto__', 'x']];

    assert.deepEqual(whenRows(whenFrom([...rows, ['', '']])), rows);
    assert.deepEqual(whenRows({ dry: false }), [['dry', 'false']]);
    assert.equal(whenFrom([['', '']]), undefined);
});

test('a condition keeps its excluded values, also beside allowed ones', () => {
    const when = { mode: { not: ['a', 'b'] }, not: ['x'] };
    const mixed = [['mode', 'a'], ['mode', 'b', 'not']];

    assert.deepEqual(whenFrom(whenRows(when)), when);
    assert.deepEqual(whenRows(whenFrom(mixed)), mixed);
    assert.deepEqual(summaryOf({ label: 'Only with parameters', type: 'object', items: { format: 'one-or-many' } }, when),
        ['Only with parameters: mode!=a|b, not=x']);
});
