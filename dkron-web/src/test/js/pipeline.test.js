// The times of a chain run's steps, what is drawn of a pipeline, and the days of a backfill.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byDay } from '../../main/webapp/assets/js/backfill-calendar.js';
import { followers } from '../../main/webapp/assets/js/chain-model.js';
import { drawableLevels, entriesOf, notableRun, notableStep, stepsOf, subjectOf, timingsOf, withStepStates } from '../../main/webapp/assets/js/pipeline-model.js';

const time = (ms) => (ms === undefined ? undefined : new Date(ms).toISOString());
const step = (name, parents, start, end, more = {}) => (
    { name, state: 'success', needs: [...parents].map((job) => ({ job })), started_at: time(start), finished_at: time(end), ...more });
const timings = (...jobs) => timingsOf({ started_at: time(0), finished_at: null, jobs }, jobs, 100);
const critical = (all) => [...all].filter(([, timing]) => timing.critical).map(([name]) => name).join('');

test('the branch that ended last decided the total time, even if it mostly waited', () => {
    const all = timings(step('a', '', 0, 1), step('b', 'a', 1, 8), step('c', 'a', 8, 9), step('d', 'bc', 9, 10));
    assert.equal(critical(all), 'acd');
    assert.deepEqual([all.get('c').ready, all.get('c').start, all.get('d').ready], [1, 8, 9]);
});

test('a job that needs any parent was ready with the first that met its condition', () => {
    assert.equal(critical(timings(step('a', '', 0, 1), step('b', 'a', 1, 2, { state: 'failed' }), step('c', 'a', 1, 3), step('d', 'a', 1, 4),
        step('e', 'bcd', 5, 9, { join: 'any' }))), 'ace');
});

test('the path to a clean-up leads through jobs that were not reached', () => {
    assert.equal(critical(timings(step('a', '', 0, 5), { ...step('b', 'a'), state: 'not_reached' }, step('c', 'b', 5, 6))), 'ac');
});

test('queued and running steps last until now, and those behind them have no time', () => {
    const all = timings(step('a', '', 0, 5), { ...step('b', 'a'), state: 'queued' }, step('c', 'a', 5), { ...step('d', 'c'), state: 'waiting' });
    assert.deepEqual([...all.values()].map(({ ready, start, end }) => [ready, start, end]), [[0, 0, 5], [5, 100, 100], [5, 5, 100]]);
});

test('a job outside the chain run has no state, and a deleted one stays', () => {
    const steps = stepsOf({ jobs: [{ name: 'a' }, { name: 'new' }] }, { jobs: [step('a', ''), step('deleted', 'a')] });
    assert.deepEqual(steps.map(({ name, state }) => `${name}:${state}`), ['a:success', 'new:', 'deleted:success']);
});

test('only a fresh success of the same root hides a failure', () => {
    const failed = { root: 'a', state: 'failed' };
    const after = (newer) => notableRun({ jobs: [step('a', ''), step('b', '')] }, [{ state: 'success', ...newer }, failed]).state;
    assert.deepEqual([{ root: 'b' }, { root: 'a', backfill: '1' }, { root: 'a' }].map(after), ['failed', 'failed', 'success']);
});

test('a graph is cut where its layout would take too long', () => {
    const drawn = (parents) => drawableLevels(Array.from({ length: 300 }, (_, i) => step(i, parents(i)))).size;
    assert.deepEqual([drawn((i) => [i - 1]), drawn((i) => [i - 1, 0])], [200, 54]);
});

test('the followers of a job are neither it nor its parents', () => {
    assert.deepEqual(followers({ job: 'b', parents: ['a'], jobs: [...'abcd'].map((name) => ({ name })) }), ['c', 'd']);
});

test('instants belong to their day in the zone of the job', () => {
    const days = byDay(['14', '15', '16'].map((hour) => ({ at: `2026-02-28T${hour}:00:00Z` })), 'Asia/Tokyo');
    assert.deepEqual([...days].map(([date, list]) => [date, list.length]), [['2026-02-28', 1], ['2026-03-01', 2]]);
});

test('neither a tolerated failure nor an untaken branch is what broke a chain run', () => {
    const run = withStepStates({ jobs: [{ name: 'a', state: 'failed', tolerated: true }, { name: 'b', state: 'not_reached', needed: false }, { name: 'c', state: 'failed' }] });

    assert.deepEqual(run.jobs.map(({ state }) => state), ['tolerated', 'not_needed', 'failed']);
    assert.equal(notableStep(run).name, 'c');
});

/** The jobs of a pipeline file with one step. @param {string} head @param {string[]} after */
const file = (head, ...after) => [{ name: head, head, needs: after.map((job) => ({ job })) }, { name: `${head}-load`, head, needs: [{ job: head }] }];

test('each of several connected pipelines has its own name, jobs and backfill', () => {
    const connected = { jobs: [...file('a'), ...file('a-eu'), ...file('sum', 'a-load', 'a-eu-load')] };
    const about = (/** @type {string} */ job) => {
        const { names, first, has } = subjectOf(connected, job);
        return [String(names), first, connected.jobs.map(({ name }) => name).filter(has).join(' ')];
    };
    assert.deepEqual(entriesOf(connected), ['a', 'a-eu', 'sum']);
    assert.deepEqual(about('a'), ['a', 'a', 'a a-load']);
    assert.deepEqual(about('a-eu-load'), ['a-eu', 'a-eu', 'a-eu a-eu-load']);
    assert.deepEqual(about('sum'), ['sum', undefined, 'sum sum-load']);
});

test('the page of the only pipeline also covers the jobs that follow its steps', () => {
    const { names, first, has } = subjectOf({ jobs: [...file('a'), { name: 'mail', needs: [{ job: 'a-load' }] }] }, 'a');
    assert.deepEqual([names, first, has('mail')], [['a'], 'a', true]);
});
