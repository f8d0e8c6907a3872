// The address and the timeline of the runs, causes of failures, and what needs attention.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lastErrorLine } from '../../main/webapp/assets/js/cause.js';
import { groupProblems } from '../../main/webapp/assets/js/overview-problems.js';
import { executionsApi, periodOf, readFilter, runsPage } from '../../main/webapp/assets/js/runs-address.js';
import { arrange } from '../../main/webapp/assets/js/runs-lanes.js';
import { foldWideRuns } from '../../main/webapp/assets/js/runs-rows.js';
import { findRuns } from '../../main/webapp/assets/js/runs-search.js';
import { instantRangeWords, rangeWords, viewerZone } from '../../main/webapp/assets/js/time.js';
import { failuresFirst, statusOf } from '../../main/webapp/assets/js/wide-runs.js';

test('a filter comes back from its address, and what is invalid becomes the default', () => {
    const filter = { ...readFilter(''), view: 'nodes', range: '1767225600000-1767229200000', owner: 'R&D #1', state: 'failed' };
    assert.deepEqual(readFilter(runsPage(filter).split('?')[1]), filter);
    assert.equal(runsPage(readFilter('?view=x&range=1767229200000-1767225600000&state=odd&trigger=odd&other=1')), '/ui/runs');
    assert.equal(readFilter('?range=constructor').range, '24h');
});

test('failed runs include lost ones, and a named range has no end', () => {
    const query = new URLSearchParams(executionsApi(readFilter('?state=failed&range=1h'), Date.parse('2026-01-01T12:00:00Z'), 50).split('?')[1]);
    assert.deepEqual(Object.fromEntries(query), { from: '2026-01-01T11:00:00.000Z', state: 'failed,lost', limit: '50', output_size_limit: '0' });
});

test('the last 24 hours are those of the overview', () => {
    assert.equal(periodOf('24h', Date.parse('2026-01-02T12:34:00Z')).from, Date.parse('2026-01-01T12:00:00Z'));
});

test('a range over several days has both dates, even if it ends today', () => {
    const at = (day, hour) => new Date(2026, 11, day, hour).getTime();
    assert.equal(rangeWords(at(23, 6), at(30, 6), at(30, 7)), 'Dec 23, 06:00:00 \u2013 Dec 30, 06:00:00');
    assert.equal(rangeWords(at(23, 6), at(23, 8), at(30, 7)), 'Dec 23, 06:00:00 \u2013 08:00:00');
});

test('a range of instants has the days of the job, and names its zone unless the viewer is there', () => {
    const [first, last, now] = [Date.UTC(2026, 0, 14, 12), Date.UTC(2026, 0, 16, 12), Date.UTC(2026, 0, 20)];
    assert.equal(instantRangeWords(first, last, now, 'Etc/GMT-14'), 'Jan 15, 02:00:00 \u2013 Jan 17, 02:00:00 Etc/GMT-14');
    assert.equal(instantRangeWords(first, last, now, viewerZone()), rangeWords(first, last, now));
});

test('a missed run is on exactly one page, also if it lies between the executions of two', async (t) => {
    const at = (minute) => Date.UTC(2026, 0, 1, 0, minute);
    const runs = (minute, count) => Array(count).fill({ job_name: 'a', group: `${at(minute)}000000` });
    const misses = [40, 30, 20, 5].map((minute) => ({ job_name: `m${minute}`, count: 1, first: new Date(at(0)), last: new Date(at(minute)) }));
    t.mock.method(globalThis, 'fetch', async (url) => {
        if (url.startsWith('/v1/executions')) {
            return url.includes('cursor=') ? Response.json(runs(10, 1)) : Response.json(runs(30, 50), { headers: { Link: '<?cursor=c>; rel="next"' } });
        }
        return Response.json(url.startsWith('/v1/missed') ? misses : []);
    });
    const first = await findRuns(readFilter(''), at(50));
    const second = await findRuns(readFilter(`?cursor=${first.next}&before=${first.before}`), at(50));
    assert.deepEqual([first, second].map((page) => page.unstarted.map((run) => run.job_name)), [['m40', 'm30'], ['m20', 'm5']]);
});

test('runs that overlap get lanes of their own, and rows with trouble come first', () => {
    const bar = (row, start, end, state = 'success') => ({ row, start, end, state });
    const rows = arrange([bar('a', 10, 12), bar('a', 0, 10), bar('a', 5, 20), bar('z', 0, 1, 'lost'), bar('m', 0, 0, 'missed')]);
    assert.deepEqual(rows.map((row) => [row.name, row.lanes]), [['z', 1], ['m', 1], ['a', 2]]);
    assert.deepEqual(rows[2].bars.map((each) => each.lane), [0, 1, 0]);
});

test('the last error line is preferred to what a program prints while it cleans up', () => {
    assert.equal(lastErrorLine(['error: first', '\u001b[31mERROR\u001b[0m: lock timeout\r', 'rolling back', '0 errors in cleanup', '']), 'ERROR: lock timeout');
    assert.equal(lastErrorLine(['Traceback (most recent call last):', 'KeyError: 7', 'bye']), 'KeyError: 7');
    assert.equal(lastErrorLine(['copying', 'tar: disk full', ' ']), 'tar: disk full');
    assert.equal(lastErrorLine(['']), '');
});

test('a hanging run and its alert are one problem, and other alerts are late', () => {
    const [long, late] = [{ job: 'a', kind: 'longest' }, { job: 'a', kind: 'done_by' }];
    assert.deepEqual(groupProblems({ overdue: { total: 1, jobs: [{ name: 'a', execution: '1-n' }] } }, [late, long]), [
        { kind: 'hanging', total: 1, problems: [{ name: 'a', execution: '1-n', alert: long }] },
        { kind: 'late', total: 1, problems: [{ name: 'a', alert: late }] },
    ]);
    assert.deepEqual(groupProblems({}, []), []);
});

test('a list of undone work that is not complete is shown even if it is empty', () => {
    const kinds = (complete) => groupProblems({ undone: { total: 0, complete, jobs: [] }, failed_tasks: { total: 1, jobs: [{ name: 'a' }] } }, []).map(({ kind }) => kind);
    assert.deepEqual(kinds(true), ['tasks']);
    assert.deepEqual(kinds(false), ['undone', 'tasks']);
});

test('a quarantine has the first group, and does not count as late', () => {
    const groups = groupProblems({}, [{ job: 'a', kind: 'done_by' }, { job: 'b', kind: 'quarantine' }]);
    assert.deepEqual(groups.map(({ kind, problems }) => [kind, problems.map(({ name }) => name)]), [['quarantined', ['b']], ['late', ['a']]]);
});

test('stalled jobs are all counted, also those whose alerts were not read', () => {
    const alerts = [{ job: 'a', kind: 'work_stalled' }, { job: 'b', kind: 'work_stalled' }];
    const counts = (overview, read) => groupProblems(overview, read).map(({ kind, total, problems }) => [kind, total, problems.length]);
    assert.deepEqual(counts({ stalledTotal: 150 }, alerts), [['stalled', 150, 2]]);
    assert.deepEqual(counts({ stalledTotal: 150 }, []), [['stalled', 150, 0]]);
    assert.deepEqual(counts({}, alerts), [['stalled', 2, 2]]);
});

test('a run on many nodes is one row, whose failures come first', () => {
    const run = (group, node, state, attempt = 1) => ({ job_name: 'a', group, node_name: node, state, attempt });
    const wide = [run('2', 'n1', 'success', 2), run('2', 'n1', 'failed'), run('2', 'n10', 'success'), run('2', 'n2', 'success'), run('2', 'n3', 'failed')];
    const retried = [1, 2, 3, 4].map((attempt) => run('1', 'n1', 'failed', attempt));

    assert.deepEqual(foldWideRuns([...wide, ...retried]), [wide, ...retried]);
    assert.deepEqual(failuresFirst(wide).map((each) => `${each.node_name} ${each.state}`), ['n3 failed', 'n1 success', 'n1 failed', 'n2 success', 'n10 success']);
    assert.equal(statusOf(wide), 'partially_failed');
    assert.equal(statusOf(wide.slice(0, 4)), 'success');
    assert.equal(statusOf([...wide, run('2', 'n4', 'waiting')]), 'running');
});
