// Reads one page of runs: the executions, and the runs of the same time that did not start.

import { request } from './api.js';
import { readZone } from './job-zones.js';
import { UNSTARTED, apiQuery, executionsApi, periodOf } from './runs-address.js';
import { foldWideRuns, groupTime, markResumable, missedRun, ownInstant, queuedRun, unreachedRun } from './runs-rows.js';

/**
 * @typedef {import('./runs-address.js').Filter} Filter
 * @typedef {import('./runs-address.js').Run} Run
 * @typedef {object} Found
 * @property {import('./runs-rows.js').Started[]} runs
 * @property {import('./runs-rows.js').Unstarted[]} unstarted
 * @property {number} omitted rows of runs that did not start for which the page has no room
 * @property {number} missed the missed runs of the whole range
 * @property {string} next the cursor of the next page, or empty
 * @property {string} before the time at which this page ends, if another follows
 */

const LIST_ROWS = 50;
const TIMELINE_BARS = 3000;
const TIMELINE_ROWS = 200; // no further request once there are so many
const UNSTARTED_ROWS = 200;
const QUEUED_ROWS = 10; // above the executions, which a long queue would push out of sight
const PAGE_LIMIT = 1000;
const MAX_REQUESTS = 4;
const UNREACHED = { state: 'not_reached', unstarted: 'true' };
const NONE = { rows: [], more: 0, missed: 0 };

/**
 * @param {Filter} filter
 * @param {number} now
 * @param {AbortSignal} signal
 * @returns {Promise<Found>}
 */
export async function findRuns(filter, now, signal) {
    const found = await (UNSTARTED.includes(filter.state) ? findUnstarted : findAll)(filter, now, signal);
    const dated = filter.view === 'list' ? [...found.runs, ...found.unstarted].filter((row) => 'due' in row || ownInstant(row) !== null) : [];
    await Promise.all([...new Set(dated.map((row) => row.job_name))].map((name) => readZone(name, signal))); // an outage gives many jobs a row
    for (const row of dated) {
        row.zone = (await readZone(row.job_name, signal)).zone;
    }
    return found;
}

/**
 * @param {Filter} filter
 * @param {number} now
 * @param {AbortSignal} signal
 * @returns {Promise<Found>}
 */
async function findAll(filter, now, signal) {
    const { runs, next } = await readRuns(filter, now, signal);
    const range = periodOf(filter.range, now);
    const upper = filter.cursor ? Number(filter.before) || Math.max(0, ...runs.map(groupTime)) : Infinity;
    const lower = next ? Math.min(upper, now, ...runs.map(groupTime)) : 0;
    const to = Math.min(upper + 1, range.to ?? Infinity);
    const page = { from: Math.min(Math.max(lower, range.from ?? 0), to - 1), to: to === Infinity ? null : to };
    const withQueued = !filter.state && !filter.node && filter.view !== 'nodes';
    const withAll = withQueued && !filter.trigger;
    const withFailed = filter.view === 'list' && runs.some((run) => run.chain_run && ['failed', 'lost'].includes(run.state));
    const read = (/** @type {string} */ path, period = page, more = {}, end = UNSTARTED_ROWS) => readRows(`${path}?${apiQuery(filter, period, more)}`, 0, end, signal);
    const [queue, misses, unreached, failed, { missed }] = await Promise.all([
        withQueued && !filter.cursor ? read('/v1/queue', page, { trigger: filter.trigger }, QUEUED_ROWS) : NONE,
        withAll ? read('/v1/missed') : NONE,
        withAll ? read('/v1/chain-steps', page, UNREACHED) : NONE,
        withFailed ? read('/v1/chain-steps', page, { state: 'failed' }) : NONE,
        filter.state || filter.node || filter.trigger ? NONE : readRows(`/v1/missed?${apiQuery(filter, range, {})}`, 0, 1, signal),
    ]);
    const past = [...misses.rows.map((miss) => missedRun(miss, false)), ...unreached.rows.map(unreachedRun)].filter(({ last }) => last >= lower && last < upper);
    return {
        runs: markResumable(runs, failed.rows), unstarted: [...queue.rows.map(queuedRun), ...past],
        omitted: queue.more + misses.more + unreached.more, missed, next, before: next ? String(lower) : '',
    };
}

/**
 * The page of a state without executions. Its cursor is the number of a row.
 * @param {Filter} filter
 * @param {number} now
 * @param {AbortSignal} signal
 * @returns {Promise<Found>}
 */
async function findUnstarted(filter, now, signal) {
    const { state, trigger, cursor } = filter;
    /** @type {[string, Record<string, string>, (row: any) => import('./runs-rows.js').Unstarted]} */
    const [path, query, toRun] = state === 'queued' ? ['/v1/queue', { trigger }, queuedRun]
        : state === 'not_reached' ? ['/v1/chain-steps', UNREACHED, unreachedRun] : ['/v1/missed', { kind: state }, (miss) => missedRun(miss, true)];
    const start = /^\d{1,8}$/.test(cursor) ? Number(cursor) : 0;
    const end = start + UNSTARTED_ROWS;
    const { rows, more, missed } = await readRows(`${path}?${apiQuery(filter, periodOf(filter.range, now), query)}`, start, end, signal);
    return { runs: [], unstarted: rows.map(toRun), omitted: 0, missed: state === 'missed' ? missed : 0, next: more > 0 ? String(end) : '', before: '' };
}

/**
 * @param {string} url with a query
 * @param {number} start
 * @param {number} end
 * @param {AbortSignal} signal
 * @returns {Promise<{rows: any[], more: number, missed: number}>} more counts the rows behind these
 */
async function readRows(url, start, end, signal) {
    const { data, response: { headers } } = await request(`${url}&_start=${start}&_end=${end}`, { signal });
    return { rows: data, more: Math.max(0, Number(headers.get('X-Total-Count')) - end), missed: Number(headers.get('Dkron-Missed-Count')) };
}

/**
 * A request may end before its page is full, so this follows the cursor a few times.
 * @param {Filter} filter
 * @param {number} now
 * @param {AbortSignal} signal
 */
async function readRuns(filter, now, signal) {
    const wanted = filter.view === 'list' ? LIST_ROWS : TIMELINE_BARS;
    /** @type {Run[]} */
    const runs = [];
    let next = filter.cursor;
    let missing = wanted;
    for (let requests = 0; requests < MAX_REQUESTS; requests++) {
        const limit = Math.min(PAGE_LIMIT, missing);
        let page;
        try {
            page = await request(executionsApi({ ...filter, cursor: next }, now, limit), { signal });
        } catch (failure) {
            if (requests > 0 && /** @type {{status?: number}} */ (failure).status === 400) {
                break; // too many jobs to search further back; the next page says so
            }
            throw failure;
        }
        runs.push(...page.data);
        next = /[?&]cursor=([\w-]+)>; rel="next"/.exec(page.response.headers.get('Link') ?? '')?.[1] ?? '';
        const rows = filter.view === 'list' ? foldWideRuns(runs) : runs;
        missing = Array.isArray(rows.at(-1)) ? PAGE_LIMIT : wanted - rows.length; // a run on many nodes is read to its end
        if (!next || missing <= 0 || new Set(runs.map((run) => run.job_name)).size > TIMELINE_ROWS) {
            break;
        }
    }
    return { runs, next };
}
