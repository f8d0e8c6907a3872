import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cellOf, columnsOf, instantsOf, newestUndone, perDay, shownState, wholeDays, withStepTimes } from '../../main/webapp/assets/js/grid-model.js';

const row = (name, ...instants) => ({ name, timezone: 'Europe/Berlin', instants: instants.map(([at, day]) => ({ at, day, state: 'success' })) });

test('jobs share the column of their own day, even if their instants are on different days in UTC', () => {
    const { byDay, columns } = columnsOf([row('sales', ['2026-03-01T23:00:00Z', '2026-03-02']), row('rates', ['2026-03-02T02:00:00Z', '2026-03-02'])]);

    assert.equal(byDay, true);
    assert.deepEqual(columns.map(({ key, cells }) => [key, ...cells.keys()]), [['2026-03-02', 'sales', 'rates']]);
    assert.deepEqual(instantsOf(columns), { from: '2026-03-01T23:00:00Z', to: '2026-03-02T02:00:00Z', instants: ['2026-03-01T23:00:00Z', '2026-03-02T02:00:00Z'] });
});

/** A job in UTC with so many instants from 1 March, 00:00. */
function every(minutes, count, states = {}) {
    const instants = Array.from({ length: count }, (_, i) => new Date(Date.UTC(2026, 2, 1) + i * minutes * 60_000).toISOString())
        .map((at, i) => ({ at, day: at.slice(0, 10), state: 'success', ...states[i] }));
    return { name: 'load', timezone: 'UTC', instants };
}

test('an hourly parent is folded into days, and a repair of a day gets all its instants', () => {
    const { byDay, columns } = columnsOf([every(60, 30), row('total', ['2026-03-01T23:00:00.000Z', '2026-03-01'])]);

    assert.equal(byDay, true);
    assert.deepEqual(columns.map(({ key, cells }) => [key, cells.get('load').length, cells.get('total')?.length]), [['2026-03-01', 24, 1], ['2026-03-02', 6, undefined]]);
    assert.equal(instantsOf(columns.slice(0, 1)).instants.length, 24);
});

test('a cell has the worst state of its day, and counts the instants in that state', () => {
    const { verdict, count } = cellOf(every(60, 24, { 1: { state: 'unknown' }, 3: { state: 'failed' }, 9: { state: 'failed' }, 23: { state: 'running' } }).instants);
    assert.deepEqual([verdict.state, count], ['failed', 2]);
});

test('an opened day has a column for each instant', () => {
    const { byDay, columns } = columnsOf([every(60, 2), row('total', ['2026-03-01T01:00:00.000Z', '2026-03-01'])], true);

    assert.equal(byDay, false);
    assert.deepEqual(columns.map(({ cells }) => [...cells.keys()]), [['load'], ['load', 'total']]);
});

test('runs by hand, and more runs than a response has for a day, are not folded', () => {
    assert.deepEqual([every(60, 3), every(5, 3), every(1, 3), every(61.5, 3), every(1440, 3), every(60, 1)].map((job) => perDay([job])), [24, 288, 0, 0, 0, 0]);
    assert.equal(columnsOf([every(1, 3)]).byDay, false);
});

test('a day that the response has cut is left out, since its cell would hide failures', () => {
    const days = (asked) => new Set(wholeDays([every(60, 30)], asked)[0].instants.map(({ day }) => day)).size;
    assert.deepEqual([days(30), days(400)], [1, 2]);
});

test('a later hour does not hide a failure of the newest day, but forgotten hours do not count', () => {
    assert.equal(newestUndone([every(60, 30, { 25: { state: 'failed' } })]).state, 'failed');
    assert.equal(newestUndone([every(60, 30, { 23: { state: 'failed' }, 24: { state: 'unknown', reason: 'expired' } })]), undefined);
});

test('a cell has the times of its step, which the graph and the timeline show', () => {
    const job = every(1440, 2, { 0: { chain_run: 'c', groups: ['7'], started_at: 'process' }, 1: { chain_run: 'c', groups: ['8'], started_at: 'process' } });
    const [{ instants }] = withStepTimes([job], [{ id: 'c', jobs: [{ name: 'load', group: '7', started_at: 'step', finished_at: 'end' }] }]);
    assert.deepEqual(instants.map((verdict) => verdict.started_at), ['step', 'process']);
});

test('a tolerated failure shows in the cell of its day, and leaves nothing undone', () => {
    const instants = [{ state: 'success' }, { state: 'success', reason: 'tolerated' }].map((verdict, i) => ({ at: `2026-03-02T0${i}:00:00Z`, day: '2026-03-02', ...verdict }));
    const { verdict, count } = cellOf(instants);

    assert.deepEqual([shownState(verdict), count], ['tolerated', 1]);
    assert.equal(newestUndone([{ name: 'a', timezone: 'UTC', instants }]), undefined);
});
