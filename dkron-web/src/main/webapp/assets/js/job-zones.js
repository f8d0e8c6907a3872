// The time zones of jobs, for pages that show the instants of several jobs.

import { jobApi } from './address.js';
import { get } from './api.js';
import { knownZone } from './time.js';

/** @typedef {{owner?: string, zone: string}} JobZone */

/** @type {Map<string, JobZone>} each job is read once */
const known = new Map();

/**
 * A dependent job has the zone of its parents, which only its situation tells.
 * @param {string} name
 * @param {AbortSignal} [signal]
 * @returns {Promise<JobZone>}
 */
export async function readZone(name, signal) {
    if (!known.has(name)) {
        const job = await get(`${jobApi(name)}?explain`, { signal }).catch((failure) => (failure.status === 404 ? {} : Promise.reject(failure))); // 404: deleted meanwhile
        const zone = job.situation?.timezone;
        known.set(name, { owner: job.owner, zone: zone && knownZone(zone) ? zone : 'UTC' });
    }
    return /** @type {JobZone} */ (known.get(name));
}
