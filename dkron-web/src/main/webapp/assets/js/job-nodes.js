// A dialog that says for each node whether it can run a job, or why not.

import { doing } from './actions.js';
import { request } from './api.js';
import { openDialog } from './dialog.js';
import { bdi, el } from './dom.js';
import { number, say } from './words.js';

/** @typedef {{name: string, matches: boolean, detail?: string, load: number, slots?: number, full?: boolean}} Verdict */

/**
 * @param {string} job
 * @param {HTMLElement} button is marked busy while the server is asked
 */
export async function showNodes(job, button) {
    const url = `/v1/members/match?explain&job=${encodeURIComponent(job)}`;
    const answer = await doing(button, 'nodes.failed', job, () => request(url, { method: 'POST' }));
    if (answer) {
        /** @type {Verdict[]} */
        const verdicts = answer.data;
        const heads = ['node', 'load', 'verdict'].map((name) => el('th', { scope: 'col' }, say(`nodes.column.${name}`)));
        const rows = [...verdicts].sort((a, b) => Number(b.matches) - Number(a.matches)).map(row);
        openDialog(say('nodes.title'), el('div', { class: 'scrolls dialog-text', tabindex: '0', role: 'region', 'aria-label': say('nodes.title') },
            el('table', {}, el('thead', {}, el('tr', {}, heads)), el('tbody', {}, rows))), 'broad');
    }
}

/** @param {Verdict} verdict */
function row({ name, matches, detail, load, slots, full }) {
    return el('tr', {},
        el('th', { scope: 'row' }, bdi(name)),
        el('td', { class: 'nowrap' }, slots ? say('nodes.slots', number(load), number(slots)) : number(load)),
        matches
            ? el('td', {}, el('span', { class: `chip is-${full ? 'waiting' : 'success'}` }, say(full ? 'nodes.full' : 'nodes.yes')))
            : el('td', {}, say('nodes.no'), ' ', bdi(detail)));
}
