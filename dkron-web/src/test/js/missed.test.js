// Missed runs and reasons, as the pages show them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadWords } from './support.js';
import { missedWords } from '../../main/webapp/assets/js/missed.js';
import { limitWords } from '../../main/webapp/assets/js/reason.js';

loadWords();

test('a miss has words, also for a reason of a later version', () => {
    assert.equal(missedWords({ reason: 'down', count: 2 }), '2 missed: no server was up');
    assert.match(missedWords({ reason: 'no-target', count: 1 }), /no node or worker/);
    assert.match(missedWords({ reason: 'results-too-large', count: 2 }), /too large/);
    assert.equal(missedWords({ reason: 'new', count: 1 }), '1 did not run');
});

test('an incomplete period says how to make it up, until it is made up', () => {
    const record = { reason: 'incomplete-period', count: 1 };
    assert.match(missedWords(record), /rerun or backfill the missing parent/);
    assert.match(missedWords({ ...record, made_up: true }), /^Made up later/);
    assert.doesNotMatch(missedWords({ ...record, made_up: true }), /rerun/);
});

test('only a run that was ended at a limit needs other words than its output', () => {
    assert.match(limitWords({ reason: 'timeout' }), /^timeout/);
    assert.match(limitWords({ reason: 'memory-limit' }), /^memory limit/);
    assert.equal(limitWords({ reason: 'exit-code' }), '');
    assert.equal(limitWords({}), '');
});
