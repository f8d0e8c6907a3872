// The dialog that creates or changes a pool.

import { about, doing } from './actions.js';
import { request } from './api.js';
import { el } from './dom.js';
import { formDialog } from './form-dialog.js';
import { note } from './news.js';
import { say } from './words.js';

/**
 * @typedef {object} Pool
 * @property {string} name
 * @property {number} slots
 * @property {string[]} jobs its scopes
 * @property {number} used
 * @property {number} waiting
 * @property {{job: string, job_deleted?: boolean}[]} running
 * @property {number} hidden_running
 * @property {string[]} used_by
 */

const PLAIN_INPUT = { autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false' };

/** @param {string} name */
function poolApi(name) {
    return `/v1/pools/${encodeURIComponent(name)}`;
}

/**
 * Resolves to the open dialog, or to null if the pool cannot be read. It saves only over the pool that it shows.
 * @param {string} [existing] none for a new pool
 * @returns {Promise<HTMLDialogElement|null>}
 */
export async function poolDialog(existing) {
    const stored = existing ? await doing(null, 'pools.read.failed', existing, () => request(poolApi(existing))) : undefined;
    if (stored === null) {
        return null;
    }
    const name = el('input', { type: 'text', name: 'name', required: true, pattern: '[a-z0-9][a-z0-9_\\-]{0,63}', title: say('pools.name.help'), ...PLAIN_INPUT });
    const slots = el('input', { type: 'number', name: 'slots', required: true, min: 1, max: 1e6, value: stored?.data.slots ?? 1 });
    const jobs = el('textarea', { name: 'jobs', rows: 2, ...PLAIN_INPUT }, (stored?.data.jobs ?? []).join('\n'));
    const send = async () => {
        const pool = existing ?? name.value;
        const headers = { [stored ? 'If-Match' : 'If-None-Match']: stored?.response.headers.get('ETag') ?? '*' };
        const scopes = jobs.value.split('\n').map((/** @type {string} */ line) => line.trim()).filter(Boolean);
        await request(poolApi(pool), { method: 'PUT', headers, body: JSON.stringify({ slots: Number(slots.value), jobs: scopes }) }).catch((failure) => {
            throw !stored && failure.status === 412 ? new Error(say('pools.exists', pool)) : failure;
        });
        note('done', about('pools.save.done', pool));
    };
    /** @type {[string, HTMLElement, string][]} */
    const fields = [[say('pools.column.name'), name, say('pools.name.help')], [say('pools.column.slots'), slots, say('pools.slots.help')], [say('pools.jobs'), jobs, say('pools.jobs.help')]];
    return formDialog(existing ? say('pools.edit.title', existing) : say('pools.create'), fields.slice(existing ? 1 : 0), say('pools.save'), send);
}
