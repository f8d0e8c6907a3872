// A run on many nodes is shown as one row that opens.

import { el } from './dom.js';
import { unfinished } from './patch.js';
import { statusWord } from './status.js';
import { number, say } from './words.js';

/** @typedef {{state: string, node_name: string, attempt: number, first_node?: string, replacement?: unknown}} Member */

const WIDE = 4;
const ORDER = ['failed', 'lost', 'running', 'waiting', 'cancelled', 'success'];

/** The last attempt for each node that the run began on. @template {Member} T @param {T[]} members */
function lastAttempts(members) {
    const counted = members.filter((member) => !member.replacement).sort((a, b) => a.attempt - b.attempt);
    return [...new Map(counted.map((member) => [member.first_node ?? member.node_name, member])).values()];
}

/** @param {Member[]} members the executions of one run */
export function isWide(members) {
    return members.length >= WIDE && lastAttempts(members).length >= WIDE;
}

/** Attempts that were repeated come last. @template {Member} T @param {T[]} members */
export function failuresFirst(members) {
    const last = new Set(lastAttempts(members));
    const rank = (/** @type {T} */ member) => (last.has(member) ? ORDER.indexOf(member.state) : ORDER.length);
    return [...members].sort((a, b) => rank(a) - rank(b) || a.node_name.localeCompare(b.node_name, undefined, { numeric: true }));
}

/** Such as "Failed: 3, Success: 297". @param {Member[]} members */
export function tally(members) {
    const states = lastAttempts(members).map((member) => member.state);
    return ORDER.filter((state) => states.includes(state))
        .map((state) => `${statusWord(state)}: ${number(states.filter((each) => each === state).length)}`).join(', ');
}

/** What these executions amount to, for a list that has no status of their run. @param {Member[]} members */
export function statusOf(members) {
    const states = lastAttempts(members).map((member) => member.state);
    const worst = ORDER.find((state) => states.includes(state)) ?? 'cancelled';
    return states.some(unfinished) ? 'running' : worst === 'failed' && states.includes('success') ? 'partially_failed' : worst;
}

/**
 * @param {string} id by which the button is found again after the table was redrawn
 * @param {Member[]} members
 * @param {boolean} open
 * @param {() => void} toggle
 */
export function nodesButton(id, members, open, toggle) {
    return el('button', { type: 'button', class: 'button small nodes', 'data-id': id, 'aria-expanded': String(open), on: { click: toggle } },
        say('runs.nodes', number(lastAttempts(members).length)));
}
