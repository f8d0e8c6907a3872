// How the plan of a repair is listed.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planLines } from '../../main/webapp/assets/js/repair-plan.js';

const item = (job, date, more = {}) => ({ job, at: `2026-03-${date}T01:00:00Z`, day: `2026-03-${date}`, state: 'not_reached', ...more });
const lines = (items) => planLines(items, new Map([['load', 'Asia/Tokyo']])).map(({ job, state, days }) => `${job} ${state}: ${days.join(', ')}`);

test('every job of a long plan has a line with all its days', () => {
    const listed = lines([...'abcdefghijklmno'].flatMap((job) => [item(job, '09'), item(job, '02')]));
    assert.deepEqual([listed.length, listed.at(-1)], [15, 'o not_reached: Mar 2, Mar 9']);
});

test('other states and other reasons have lines of their own', () => {
    assert.equal(lines([item('a', '01'), item('a', '02', { state: 'stale' }), item('a', '03', { message: 'disabled' })]).length, 3);
});

test('a job with several instants a day has their times, in its zone', () => {
    assert.deepEqual(lines([item('load', '01'), item('load', '01', { at: '2026-03-01T02:00:00Z' }), item('load', '02')]),
        ['load not_reached: Mar 1 (10:00, 11:00), Mar 2 (10:00)']);
});
