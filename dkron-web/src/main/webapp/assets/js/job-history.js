// The rows of a job's history.

import { runPage } from './address.js';
import { bdi, el, timeNode } from './dom.js';
import { endedLate, waitsForWorker } from './patch.js';
import { chip } from './status.js';
import { instant, span } from './time.js';
import { number, say, sayCount } from './words.js';

/**
 * @typedef {{id: string, state: string, node_name: string, attempt: number, trigger: string, started_at: string, finished_at: string,
 *     worker: string|undefined, details: object|undefined, at?: string, backfill?: string, chain_run?: string}} Execution
 * @typedef {{group: string, status: string, members: Execution[], startedAt: number, finishedAt: number|null}} Group
 * @typedef {object} View
 * @property {{name: string, timezone: string}} job
 * @property {string|null} pointed the group that the address names
 * @property {string|undefined} picked the execution whose output is shown
 * @property {(execution: Execution) => void} pick
 */

const SAME_INSTANT = 60 * 1000; // a run that starts this near to its instant needs no note of it

/**
 * @param {Group} group
 * @param {View} view
 */
export function groupRows(group, view) {
    const pointed = group.group === view.pointed;
    if (group.members.length === 1) {
        return [executionRow(group.members[0], group, view)];
    }
    const good = group.members.filter((member) => member.state === 'success').length;
    const nodes = new Set(group.members.map((member) => member.node_name)).size;
    const took = group.finishedAt === null ? el('span', { 'data-since': group.startedAt }) : span(group.finishedAt - group.startedAt);
    const head = el('tr', { class: `group ${pointed ? 'pointed' : ''}` },
        el('th', { scope: 'row' }, timeNode(group.startedAt, view.job.timezone), instantNote(group, view.job.timezone)), el('td', {}, chip(group.status)), el('td', {}, took),
        el('td', { colspan: '3', class: 'muted' }, sayCount('job.group', group.members.length, number(good), number(nodes))));
    return [head, ...group.members.map((member) => executionRow(member, group, view))];
}

/**
 * @param {Execution} execution
 * @param {Group} group
 * @param {View} view
 */
function executionRow(execution, group, view) {
    const within = group.members.length > 1;
    const pointed = !within && group.group === view.pointed;
    const started = Number(instant(execution.started_at));
    const ended = instant(execution.finished_at);
    const took = ended === null ? el('span', { 'data-since': started }) : span(ended - started);
    const picked = execution.id === view.picked;
    const when = el('a', {
        href: runPage(view.job.name, execution.id), 'data-id': execution.id, 'aria-current': picked ? 'true' : null,
        on: { click: (/** @type {MouseEvent} */ event) => {
            if (!event.ctrlKey && !event.metaKey && !event.shiftKey && !picked) {
                event.preventDefault();
                view.pick(execution);
            }
        } },
    }, timeNode(started, view.job.timezone));
    return el('tr', { class: `${picked ? 'picked' : ''} ${pointed ? 'pointed' : ''} ${within ? 'within' : ''}` },
        el('td', {}, when, within ? null : instantNote(group, view.job.timezone)),
        el('td', {}, chip(execution.state), waitsForWorker(execution) ? el('div', { class: 'muted' }, say('job.unclaimed')) : null,
            endedLate(execution) ? el('div', { class: 'muted', title: say('run.late') }, say('job.endedLate')) : null),
        el('td', {}, took), el('td', {}, bdi(execution.node_name)),
        el('td', { class: execution.attempt > 1 ? '' : 'muted' }, number(execution.attempt)),
        el('td', { class: 'muted' }, triggerWord(execution.trigger)));
}

/**
 * The instant that a group works for, unless its start tells it.
 * @param {Group} group
 * @param {string} zone
 */
function instantNote({ members: [first], startedAt }, zone) {
    const at = instant(first.at);
    return at !== null && (first.backfill || Math.abs(startedAt - at) >= SAME_INSTANT)
        ? el('span', { class: 'muted below' }, say('job.worksFor'), ' ', timeNode(at, zone)) : null;
}

/** @param {string} trigger */
function triggerWord(trigger) {
    const known = ['schedule', 'manual', 'dependent', 'retry', 'create', 'backfill', 'hook'];
    return known.includes(trigger) ? say(`trigger.${trigger}`) : bdi(trigger ?? '');
}
