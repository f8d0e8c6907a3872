import assert from 'node:assert/strict';
import { test } from 'node:test';
import { columnsOf, instantsOf } from '../../main/webapp/assets/js/grid-model.js';

const row = (name, ...instants) => ({ name, timezone: 'Europe/Berlin', instants: instants.map(([at, day]) => ({ at, day, state: 'success' })) });

test('jobs share the column of their own day, even if their instants are on different days in UTC', () => {
    const { byDay, columns } = columnsOf([row('sales', ['2026-03-01T23:00:00Z', '2026-03-02']), row('rates', ['2026-03-02T02:00:00Z', '2026-03-02'])]);

    assert.equal(byDay, true);
    assert.deepEqual(columns.map(({ key, cells }) => [key, ...cells.keys()]), [['2026-03-02', 'sales', 'rates']]);
    assert.deepEqual(instantsOf(columns), { from: '2026-03-01T23:00:00Z', to: '2026-03-02T02:00:00Z', instants: ['2026-03-01T23:00:00Z', '2026-03-02T02:00:00Z'] });
});

test('a job with several instants in a day gives each instant a column', () => {
    const { byDay, columns } = columnsOf([row('total', ['2026-03-02T11:00:00Z', '2026-03-02']),
        row('load', ['2026-03-02T10:00:00Z', '2026-03-02'], ['2026-03-02T11:00:00Z', '2026-03-02'])]);

    assert.equal(byDay, false);
    assert.deepEqual(columns.map(({ cells }) => [...cells.keys()]), [['load'], ['total', 'load']]);
});
