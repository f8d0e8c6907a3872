// The recent backfills that have failed instants.

import { jobApi } from './address.js';
import { get } from './api.js';
import { instant, knownZone } from './time.js';
import { wallClock } from './wall-clock.js';

/**
 * @typedef {{id: string, job: string, state: string, from: string, to: string, only: string, chain: boolean, params: object,
 *     created_at: string, total: number, failed: string[]}} Backfill
 */

const READ = 50;
const RECENT = 7 * 86_400_000;

/** @type {Map<string, {owner?: string, zone: string}>} each job is read once */
const jobs = new Map();

/**
 * @param {AbortSignal} signal
 * @returns {Promise<import('./overview-problems.js').ListedJob[]>} `failed` has times of the job's zone, in which its days are counted
 */
export async function readFailedBackfills(signal) {
    /** @type {Backfill[]} */
    const all = await get(`/v1/backfills?_end=${READ}`, { signal });
    const found = [];
    for (const [i, backfill] of all.entries()) {
        const { id, job: name, total, created_at: since } = backfill;
        if (backfill.failed.length > 0 && (backfill.state === 'running' || Number(instant(since)) > Date.now() - RECENT)) {
            const job = jobs.get(name) ?? await readJob(name, signal);
            jobs.set(name, job);
            found.push({ ...job, name, id, total, since, failed: stillFailed(backfill, all.slice(0, i), job.zone).map((at) => wallClock(at, job.zone)) });
        }
    }
    return found.filter(({ failed }) => failed.length > 0);
}

/**
 * @param {string} name
 * @param {AbortSignal} signal
 */
async function readJob(name, signal) {
    const job = await get(`${jobApi(name)}?explain`, { signal }).catch((failure) => (failure.status === 404 ? {} : Promise.reject(failure))); // 404: deleted meanwhile
    const zone = job.situation?.timezone;
    return { owner: job.owner, zone: zone && knownZone(zone) ? zone : 'UTC' };
}

/**
 * The failed instants that no later backfill with the same settings has run again. If they failed again, that one lists them.
 * @param {Backfill} backfill
 * @param {Backfill[]} later
 * @param {string} zone
 */
export function stillFailed(backfill, later, zone) {
    const settings = (/** @type {Backfill} */ { job, chain, params }) => JSON.stringify([job, chain, Object.entries(params).sort()]);
    const repeats = later.filter((other) => other.state === 'finished' && other.only !== 'missed' && settings(other) === settings(backfill));
    /** @type {(at: number, bound: string) => number} a bound is a whole day or a time */
    const compare = (at, bound) => (bound.includes(':') ? at : Date.parse(wallClock(at, zone).slice(0, 10))) - Date.parse(bound);
    return backfill.failed.map(Date.parse).filter((at) => !repeats.some(({ from, to }) => compare(at, from) >= 0 && compare(at, to) <= 0));
}
