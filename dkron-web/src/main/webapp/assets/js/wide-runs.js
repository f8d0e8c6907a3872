// A run on many nodes is shown as one row that opens.

import { el } from './dom.js';
import { unfinished } from './patch.js';
import { statusWord } from './status.js';
import { number, say } from './words.js';

/** @typedef {{state: string, node_name: string, attempt: number, first_node?: string, replacement?: unknown}} Member */

const WIDE = 4;
const ORDER = ['failed', 'lost', 'running', 'waiting', 'cancelled', 'success'];

/** @param {Member} member */
const origin = (member) => member.first_node ?? member.node_name;

/** The last attempt for each node that the run began on. @template {Member} T @param {T[]} members */
function lastAttempts(members) {
    const counted = members.filter((member) => !member.replacement).sort((a, b) => a.attempt - b.attempt);
    return [...new Map(counted.map((member) => [origin(member), member])).values()];
}

/** @param {Member[]} members the executions of one run */
export function isWide(members) {
    return members.length >= WIDE && lastAttempts(members).length >= WIDE;
}

/** A node's last attempt decides its place, and the earlier ones follow it. @template {Member} T @param {T[]} members */
export function failuresFirst(members) {
    const ranks = new Map(lastAttempts(members).map((member) => [origin(member), ORDER.indexOf(member.state)]));
    const rank = (/** @type {T} */ member) => ranks.get(origin(member)) ?? ORDER.length;
    return [...members].sort((a, b) => rank(a) - rank(b) || origin(a).localeCompare(origin(b), undefined, { numeric: true }) || b.attempt - a.attempt);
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
