// Long integers, events and what they change.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadWords } from './support.js';
import { performed } from '../../main/webapp/assets/js/jobs-bulk.js';
import { compareLong, parseJson } from '../../main/webapp/assets/js/json.js';
import { applyJob, groups, putExecution } from '../../main/webapp/assets/js/patch.js';
import { SseParser, backOff } from '../../main/webapp/assets/js/sse.js';

loadWords();

test('a group keeps each digit, wherever it stands', () => {
    const parsed = parseJson('{"group":1795509644125470888,"n":12,"f":1.1234567890123456789,"t":"x 1795509644125470888 \\" 17955096441254708881","a":[-1795509644125470888]}');
    assert.equal(parsed.group, '1795509644125470888');
    assert.equal(parsed.n, 12);
    assert.equal(typeof parsed.f, 'number');
    assert.equal(parsed.t, 'x 1795509644125470888 " 17955096441254708881');
    assert.deepEqual(parsed.a, ['-1795509644125470888']);
});

test('a string of 2 MB with quotes and backslashes is read', () => {
    const text = '\\"1795509644125470888'.repeat(100000);
    assert.equal(parseJson(JSON.stringify({ text })).text, text);
});

test('long integers are ordered by value, not by text', () => {
    assert.ok(compareLong('999', '1000') < 0);
    assert.ok(compareLong('1795509644125470889', '1795509644125470888') > 0);
});

const execution = (over) => ({
    id: '1-a1', job_name: 'j', group: '1', node_name: 'a1', attempt: 1, state: 'running',
    started_at: '2026-11-24T10:00:00Z', finished_at: '0001-01-01T00:00:00Z', ...over,
});
const ended = (over) => execution({ state: 'success', finished_at: '2026-11-24T10:00:02.5Z', ...over });

test('a group has the status that the server gave it, whatever its executions suggest', () => {
    assert.equal(groups([ended({})])[0].status, 'running');
    assert.equal(groups([ended({}), ended({ id: '1-a2', run_status: 'partially_failed' })])[0].status, 'partially_failed');
    assert.equal(groups([ended({ run_status: 'running' })], [{ group: '1', status: 'cancelled' }])[0].status, 'cancelled');
});

test('executions are grouped, newest group first, by node and attempt within', () => {
    const list = groups([
        ended({ id: 'x', group: '999' }),
        ended({ id: 'y2', group: '1000', node_name: 'b', attempt: 2 }),
        ended({ id: 'y1', group: '1000', node_name: 'b' }),
        ended({ id: 'y0', group: '1000', node_name: 'a' }),
    ]);
    assert.deepEqual(list.map((group) => group.group), ['1000', '999']);
    assert.deepEqual(list[0].members.map((member) => member.id), ['y0', 'y1', 'y2']);
});

test('a job event sets status and next, and changes or adds the cells that it names', () => {
    const job = { status: 'running', next: 'a', recent: [{ group: '1', status: 'running', missed_after: 2 }, { group: '2', status: 'running' }] };
    applyJob(job, { name: 'j', status: 'failed', next: 'b', recent: [{ group: '1', status: 'success' }, { group: '3', status: 'failed' }] });
    assert.deepEqual([job.status, job.next], ['failed', 'b']);
    assert.deepEqual(job.recent, [{ group: '1', status: 'success', missed_after: 2 }, { group: '2', status: 'running' }, { group: '3', status: 'failed' }]);
});

test('of more than twenty results the oldest goes', () => {
    const job = { name: 'j' };
    for (let i = 1; i <= 25; i++) {
        applyJob(job, { recent: [{ group: String(i), status: 'success' }] });
    }
    assert.deepEqual([job.recent.length, job.recent[0].group], [20, '6']);
});

test('an execution is replaced in place and keeps what the event leaves out', () => {
    const list = [{ id: '1', output: 'x', state: 'running' }];
    putExecution(list, { id: '1', state: 'success' });
    putExecution(list, { id: '2', state: 'running' });
    assert.deepEqual(list, [{ id: '2', state: 'running' }, { id: '1', output: 'x', state: 'success' }]);
});

test('events come out whole, however the stream is cut', () => {
    const stream = ': hello\n\nid: 7.1\nevent: job\ndata: {"a":\ndata: 1}\n\r\nevent: reset\r\ndata:\r\n\r\ndata: x\n\n';
    const wanted = [
        { type: 'job', data: '{"a":\n1}', id: '7.1' }, { type: 'reset', data: '', id: undefined }, { type: 'message', data: 'x', id: undefined },
    ];
    for (let size = 1; size < stream.length; size++) {
        const parser = new SseParser();
        const events = [];
        for (let at = 0; at < stream.length; at += size) {
            events.push(...parser.feed(stream.slice(at, at + size)));
        }
        assert.deepEqual(events, wanted, `pieces of ${size}`);
    }
});

test('the first comment tells where the stream began', () => {
    const parser = new SseParser();
    assert.deepEqual(parser.feed(': since 7.12\n\n: \n\n'), []);
    assert.equal(parser.since, '7.12');
});

test('the pause between tries grows to half a minute', () => {
    assert.deepEqual([1, 2, 3, 4, 5, 6, 60].map((n) => backOff(n, 0)), [1000, 2000, 4000, 8000, 16000, 30000, 30000]);
    assert.ok(backOff(6, 1) >= 20000);
    assert.equal(backOff(1, 1), 1000);
});

test('of jobs that follow one another all are deleted, and what stays says why', async () => {
    const followers = new Map([['a', ['b']], ['b', ['c']], ['c', []], ['kept', ['other']]]); // other is not chosen
    const there = new Set([...followers.keys(), 'other']);
    const asked = [];
    const { done, refused } = await performed('delete', ['a', 'b', 'c', 'kept', 'gone'], async (action, names) => {
        asked.push(names);
        return names.map((name) => {
            if (!there.has(name)) {
                return { name, status: 404, detail: 'There is no job gone.' };
            }
            const held = followers.get(name).some((other) => there.has(other));
            return held ? { name, status: 409, detail: 'others follow it' } : there.delete(name) && { name, status: 200 };
        });
    });
    assert.deepEqual(done, ['c', 'b', 'a']);
    assert.deepEqual(refused, [{ name: 'kept', detail: 'others follow it' }, { name: 'gone', detail: 'There is no job gone.' }]);
    assert.equal(asked.length, 4);
});

test('a thousand jobs go in one request, and nothing but a deletion is tried again', async () => {
    const sizes = [];
    const { refused } = await performed('run', Array.from({ length: 2500 }, (none, i) => `j${i}`), async (action, names) => {
        sizes.push(names.length);
        return names.map((name) => ({ name, status: name === 'j7' ? 404 : 200 }));
    });
    assert.deepEqual(sizes, [1000, 1000, 500]);
    assert.deepEqual(refused, [{ name: 'j7', detail: 'HTTP 404' }]);
});
