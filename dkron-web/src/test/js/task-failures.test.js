// Failed tasks are grouped by what went wrong, not by the ids in their messages.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadWords } from './support.js';
import { alertPage, tasksPage } from '../../main/webapp/assets/js/address.js';
import { groupFailures } from '../../main/webapp/assets/js/task-failures.js';

loadWords();

const failed = (key, error, code = 1) => ({ key, exit_code: code, error: `exit status ${code}\n${error}` });

test('errors that differ only in key, ids and times are one group, and the largest comes first', () => {
    assert.deepEqual(groupFailures([
        failed('silent', '', 3),
        failed('order-a', '2026-03-01T10:00:00Z error: order-a has no customer 48213\ncleaning up'),
        failed('order-b', '2026-03-02T11:30:07Z error: order-b has no customer 3f2a9c1e-77aa-4b1c-9d00-0c5e1a2b3c4d'),
    ]), [
        { ending: 'exit status 1', line: '\u2026 error: \u2026 has no customer \u2026', keys: ['order-a', 'order-b'] },
        { ending: 'exit status 3', line: '', keys: ['silent'] },
    ]);
});

test('status codes and exit codes keep groups apart, also if a key looks like one', () => {
    const groups = groupFailures([failed('503', 'HTTP 503.'), failed('a', 'HTTP 503.'), failed('b', 'HTTP 404.'), failed('c', 'HTTP 404.', 2)]);
    assert.deepEqual(groups.map(({ keys }) => keys), [['503', 'a'], ['b'], ['c']]);
});

test('keys are escaped in addresses, and only the alerts of tasks lead to the tab', () => {
    assert.equal(tasksPage('a', { state: '', task: 'x+y=z' }), '/ui/jobs/a?tab=tasks&task=x%2By%3Dz');
    assert.deepEqual(['tasks_held', 'tasks_late', 'longest'].map((kind) => alertPage({ job: 'a', kind })),
        ['/ui/jobs/a?tab=tasks', '/ui/jobs/a?tab=tasks', '/ui/jobs/a']);
});
