// Held jobs and failed backfills on the overview, and times in a job's zone.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stillFailed } from '../../main/webapp/assets/js/overview-backfills.js';
import { groupProblems } from '../../main/webapp/assets/js/overview-problems.js';
import { fromWallClock, lastTimeOfDay } from '../../main/webapp/assets/js/wall-clock.js';

const BERLIN = 'Europe/Berlin';

test('a time of day is read in the given zone, also when its clocks change', () => {
    assert.equal(fromWallClock('2026-12-30T00:00', BERLIN), Date.parse('2026-12-29T23:00Z'));
    assert.equal(fromWallClock('2026-03-29T02:30', BERLIN), Date.parse('2026-03-29T01:30Z'));
    assert.equal(fromWallClock('2026-03-29T04:00', BERLIN), Date.parse('2026-03-29T02:00Z'));
    assert.equal(fromWallClock('2026-10-25T02:30:15', BERLIN), Date.parse('2026-10-25T00:30:15Z'));
});

test('last night is the last time that the clocks showed the usual time', () => {
    const usual = Date.parse('2026-04-01T23:00+02:00');
    assert.equal(lastTimeOfDay(usual, Date.parse('2026-03-29T09:00+02:00'), BERLIN), Date.parse('2026-03-28T23:00+01:00'));
    assert.equal(lastTimeOfDay(usual, Date.parse('2026-03-29T23:30+02:00'), BERLIN), Date.parse('2026-03-29T23:00+02:00'));
});

test('a failed instant is listed once, until it is made up', () => {
    const [a, b] = ['2026-03-01T23:30:00Z', '2026-03-02T23:30:00Z'];
    const first = { job: 'a', chain: false, params: {}, failed: [a, b], made_up: [] };
    assert.deepEqual(stillFailed({ ...first, made_up: [a] }, []), [b]);
    assert.deepEqual(stillFailed(first, [{ ...first, failed: [b] }]), [a]);
    for (const change of [{ job: 'b' }, { chain: true }, { params: { rows: '1' } }]) {
        assert.deepEqual(stillFailed(first, [{ ...first, ...change }]), [a, b], JSON.stringify(change));
    }
});

test('a job that failures have suspended is listed once, and steps that wait for their parents are no problem', () => {
    const hold = { state: 'suspended' };
    const alert = { job: 'a', kind: 'suspend_after' };
    const held = { total: 31, jobs: [{ name: 'a', situation: { reasons: [{ state: 'running' }, hold] } }] };
    assert.deepEqual(groupProblems({ held, situations: { suspended: 31, waiting: 5 } }, [alert]), [
        { kind: 'suspended', total: 31, problems: [{ name: 'a', hold, alert }] }]);
});
