// What became of each job in the latest pass of a chain.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chainSteps, followers } from '../../main/webapp/assets/js/chain-model.js';

const job = (name, parent, status = 'success', minute = 1, disabled = false) =>
    ({ name, parent_job: parent, status, disabled, last_run: status ? new Date(Date.UTC(2026, 0, 1, 0, minute)).toISOString() : undefined });
const from = (...jobs) => ({ job: jobs[0].name, parents: [], jobs });
const shown = (chain) => chainSteps(chain).steps.map(({ status }) => status);

test('all jobs after a failed one did not run, whatever their earlier results', () => {
    const chain = from(job('a', undefined, 'success', 10), job('b', 'a', 'failed', 11), job('c', 'a', 'success', 11), job('d', 'b'), job('e', 'd', 'failed', 2), job('f', 'e', ''));
    assert.deepEqual(shown(chain), ['success', 'failed', 'success', 'not_run', 'not_run', 'not_run']);
    assert.equal(chainSteps(chain).steps[5].obstacle.name, 'b');
});

test('a job that was started after the failure has its own result, and so have its dependents', () => {
    assert.deepEqual(shown(from(job('a', undefined, 'failed', 10), job('b', 'a', 'success', 20), job('c', 'b', 'success', 21))), ['failed', 'success', 'success']);
    assert.deepEqual(shown(from(job('a', undefined, 'failed', 10), job('b', 'a', 'running', 1))), ['failed', 'running']);
});

test('jobs wait behind a running one, and do not run behind a cancelled or disabled one', () => {
    assert.deepEqual(shown(from(job('a', undefined, 'running', 10), job('b', 'a'))), ['running', 'waiting']);
    assert.deepEqual(shown(from(job('a', undefined, 'cancelled', 10), job('b', 'a'))), ['cancelled', 'not_run']);
    assert.deepEqual(shown(from(job('a', undefined, 'success', 10), job('b', 'a', 'success', 1, true), job('c', 'b'))), ['success', 'disabled', 'not_run']);
});

test('a chain of any depth is shown whole', () => {
    const { steps, more } = chainSteps(from(...Array.from({ length: 300 }, (none, i) => job(`j${i}`, `j${i - 1}`))));
    assert.deepEqual([steps.length, more, steps[298].dependents[0].name], [300, 0, 'j299']);
});

test('beyond the limit the nearest jobs are kept, and the others counted', () => {
    const chain = { job: 'c', parents: ['a', 'b'], jobs: [job('b', 'a'), job('a', undefined, 'failed', 5), job('c', 'b'), job('d', 'c'), job('e', 'c'), job('f', 'd')] };
    const kept = (max) => [chainSteps(chain, max).steps.map(({ name }) => name).join(''), chainSteps(chain, max).more];
    assert.deepEqual([2, 5, 6].map(kept), [['bc', 4], ['abcde', 1], ['abcdef', 0]]);
    assert.equal(chainSteps(chain, 2).steps[0].status, 'not_run');
    assert.deepEqual(followers(chain), ['d', 'e', 'f']);
    assert.deepEqual(followers(from(job('a'))), []);
});
