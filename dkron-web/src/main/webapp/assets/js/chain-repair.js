// The dialog of a repair: it shows the server's plan, and the server plans again when it starts.

import { doing } from './actions.js';
import { jobApi } from './address.js';
import { request } from './api.js';
import { bdi, el } from './dom.js';
import { formDialog } from './form-dialog.js';
import { note } from './news.js';
import { chip } from './status.js';
import { dateWords } from './time.js';
import { say, sayCount } from './words.js';

/**
 * @typedef {{job: string, at: string, day: string, state: string, message?: string}} Item
 * @typedef {{starts: Item[], follows: Item[], left: Item[], refused: Item[], warnings: string[]}} Plan
 */

const MAX_LISTED = 12;
const OPTIONAL = ['unknown', 'cancelled'];

/**
 * @param {string} job any of the pipeline
 * @param {{from: string, to: string, instants: string[]}} selection
 * @param {HTMLElement} button
 * @param {() => void} started
 */
export async function confirmRepair(job, selection, button, started) {
    /** @type {(query: string, include: string[]) => Promise<Plan>} */
    const send = async (query, include) => (await request(jobApi(job, 'repairs') + query, { method: 'POST', body: JSON.stringify({ ...selection, include }) })).data;
    /** @type {Plan|null} */
    const plan = await doing(button, 'repair.failed', job, () => send('?dry_run', []));
    if (!plan) {
        return;
    }
    if (plan.starts.length + plan.left.length === 0) {
        note('done', say('repair.nothing'));
        return;
    }
    const boxes = OPTIONAL.filter((state) => plan.left.some((item) => item.state === state)).map((state) => el('input', { type: 'checkbox', value: state }));
    const included = () => boxes.filter((box) => box.checked).map((box) => box.value);
    let shown = plan;
    const show = (/** @type {Plan} */ newer) => {
        shown = newer;
        return planNodes(newer);
    };
    const preview = el('div', { class: 'repair-plan', role: 'status' }, planNodes(plan));
    const dialog = formDialog(say('repair.title'), [preview, ...boxes.map((box) => el('label', { class: 'choice' }, box, el('span', {}, say(`repair.include.${box.value}`))))],
        say('grid.repair'), async () => {
            const current = await send('?dry_run', included());
            const agreed = new Set(runsOf(shown));
            if (!runsOf(current).every((run) => agreed.has(run))) {
                preview.replaceChildren(...show(current));
                throw new Error(say('repair.changed'));
            }
            const { starts, refused } = await send('', included());
            note(refused.length > 0 ? 'failed' : 'done', el('p', {}, sayCount('repair.started', starts.length)), section('repair.refused', refused));
            started();
        });
    dialog.addEventListener('change', async () => {
        const asked = included();
        const nodes = await send('?dry_run', asked).then((changed) => () => show(changed), (failure) => () => [el('p', { class: 'fault' }, bdi(failure.message))]);
        if (String(asked) === String(included())) {
            preview.replaceChildren(...nodes());
        }
    });
}

/** @param {Plan} plan @returns {string[]} the job and instant of all that it runs */
function runsOf({ starts, follows }) {
    return [...starts, ...follows].map(({ job, at }) => `${at} ${job}`);
}

/** @param {Plan} plan @returns {Node[]} */
function planNodes({ starts, follows, left, warnings }) {
    return [...warnings.map((text) => el('p', { class: 'banner' }, bdi(text))), ...(starts.length === 0 ? [el('p', {}, say('repair.noStart'))] : []),
        ...section('repair.starts', starts), ...section('repair.follows', follows), ...section('repair.left', left)];
}

/** @param {string} title a key of the words @param {Item[]} items @returns {Node[]} */
function section(title, items) {
    const line = (/** @type {Item} */ { job, day, state, message }) => el('li', {}, chip(state), ' ', bdi(job, { class: 'mono' }), ' ', dateWords(day),
        message ? el('span', { class: 'muted below' }, bdi(message)) : null);
    return items.length === 0 ? [] : [el('p', { class: 'strong' }, sayCount(title, items.length)),
        el('ul', {}, items.slice(0, MAX_LISTED).map(line), items.length > MAX_LISTED ? el('li', { class: 'muted' }, sayCount('names.more', items.length - MAX_LISTED)) : null)];
}
