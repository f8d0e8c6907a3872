// The rows of a job's history.

import { jobApi, runPage, tasksPage } from './address.js';
import { ApiError, get, request } from './api.js';
import { bdi, el, instantNode, timeNode } from './dom.js';
import { endedLate, groups, waitsForWorker } from './patch.js';
import { resumeLink } from './situation.js';
import { chip, waitWords } from './status.js';
import { instant, span, zoneOfWork } from './time.js';
import { failuresFirst, isWide, nodesButton, tally } from './wide-runs.js';
import { number, say, sayCount } from './words.js';

/**
 * @typedef {{id: string, state: string, node_name: string, attempt: number, trigger: string, started_at: string, finished_at: string,
 *     worker: string|undefined, details?: Record<string, string>, at?: string, backfill?: string, chain_run?: string, task?: string,
 *     item?: number}} Execution
 * @typedef {{group: string, status: string, members: Execution[], startedAt: number, finishedAt: number|null, resume?: HTMLElement|null}} Group
 * @typedef {{trigger: string, queued_at: string, due_at: string, at?: string, backfill?: string, waits_for: string[]}} QueuedRun
 * @typedef {object} View
 * @property {{name: string, timezone: string}} job
 * @property {string[]} resumable the groups that offer to resume their chain run
 * @property {string|null} pointed the group that the address names
 * @property {string|undefined} picked the execution whose output is shown
 * @property {(execution: Execution) => void} pick
 * @property {Set<string>} opened the runs on many nodes whose executions are shown
 * @property {(group: string) => void} toggle
 * @property {string|null} oldestWhole the group before which only failures are kept
 */

const SAME_INSTANT = 60 * 1000; // a run that starts this near to its instant needs no note of it
const RESUMABLE_INTERVAL = 5000; // the server reads many chain runs for that
const HISTORY = 200;
const WIDE_HISTORY = 5000;

/**
 * The job's newest executions; more of them if a run on many nodes would be cut.
 * @param {string} job
 * @param {AbortSignal} signal
 * @returns {Promise<{executions: Execution[], total: number, oldestWhole: string|null}>}
 */
export async function readHistory(job, signal, count = HISTORY) {
    const { data, response: { headers } } = await request(`${jobApi(job, 'executions')}?_end=${count}&output_size_limit=0`, { signal });
    const total = Number(headers.get('X-Total-Count'));
    if (count === HISTORY && total > count && groups(data).some((group) => isWide(group.members))) {
        return readHistory(job, signal, WIDE_HISTORY);
    }
    return { executions: data, total, oldestWhole: headers.get('Dkron-Oldest-Whole-Run') };
}

/** The job's failed steps whose chain runs the server offers to resume. No event tells of that. */
export class ResumableSteps {
    /** @type {string[]} */
    groups = [];
    #next = 0;

    /**
     * @param {string} job
     * @param {Execution[]} executions
     * @returns {Promise<boolean>} whether it has read them
     */
    async refresh(job, executions) {
        if (Date.now() < this.#next || document.hidden || !executions.some(({ state, chain_run: run }) => run && ['failed', 'lost'].includes(state))) {
            return false;
        }
        this.#next = Infinity;
        try {
            /** @type {{resumable: boolean, group?: string}[]} */
            const steps = await get(`/v1/chain-steps?state=failed&job=${encodeURIComponent(job)}`);
            this.groups = steps.filter((step) => step.resumable).map((step) => String(step.group));
            return true;
        } catch (failure) {
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
            return false; // the last answer stays until the next try
        } finally {
            this.#next = Date.now() + RESUMABLE_INTERVAL;
        }
    }
}

/**
 * @param {QueuedRun[]} runs the first ones of the job in the queue
 * @param {number} total
 * @param {View['job']} job
 */
export function queuedRows(runs, total, { name, timezone }) {
    const href = `/ui/queue?job=${encodeURIComponent(name)}`;
    const rest = total - runs.length;
    return [
        rest > 0 ? el('tr', {}, el('td', { colspan: '6' }, el('a', { href }, sayCount('job.queued.more', rest)))) : [],
        [...runs].reverse().map((run) => el('tr', { class: 'queued' },
            el('td', {}, el('a', { href }, say('job.queued.since'), ' ', timeNode(instant(run.queued_at), timezone)),
                instantNote({ members: [{ at: run.due_at, ...run }], startedAt: Number(instant(run.queued_at)) }, timezone)),
            el('td', {}, chip('queued')),
            el('td', { colspan: '3', class: 'muted waits' }, run.waits_for.length > 0 ? say('job.queued.waits', waitWords(run.waits_for)) : null),
            el('td', { class: 'muted h-trigger' }, triggerWord(run.trigger)))),
    ];
}

/**
 * @param {Group[]} shown
 * @param {View} view
 */
export function historyRows(shown, view) {
    return shown.flatMap((group) => {
        const id = group.members[0].chain_run;
        const rows = groupRows({ ...group, resume: id && view.resumable.includes(group.group) ? resumeLink(id, view.job.name) : null }, view);
        return group.group === view.oldestWhole ? [...rows, el('tr', { class: 'cut' }, el('td', { colspan: '6', class: 'muted waits' }, say('job.history.cut')))] : rows;
    });
}

/**
 * @param {Group} group
 * @param {View} view
 */
function groupRows(group, view) {
    const pointed = group.group === view.pointed;
    if (group.members.length === 1) {
        return [executionRow(group.members[0], group, view)];
    }
    const good = group.members.filter((member) => member.state === 'success').length;
    const nodes = new Set(group.members.map((member) => member.node_name)).size;
    const took = group.finishedAt === null ? el('span', { 'data-since': group.startedAt }) : span(group.finishedAt - group.startedAt);
    const idle = group.status === 'running' && !group.members.some((member) => member.state === 'running');
    const [wide, open] = [isWide(group.members), view.opened.has(group.group)];
    const cut = view.oldestWhole !== null && BigInt(group.group) < BigInt(view.oldestWhole); // its successes are gone
    const head = el('tr', { class: `group ${pointed ? 'pointed' : ''}` },
        el('th', { scope: 'row' }, timeNode(group.startedAt, view.job.timezone), instantNote(group, view.job.timezone)), el('td', {}, chip(idle ? 'waiting' : group.status), group.resume), el('td', {}, took),
        wide ? el('td', { colspan: '3', class: 'muted waits' }, nodesButton(group.group, group.members, open, () => view.toggle(group.group)), tally(group.members))
            : el('td', { colspan: '3', class: 'muted' }, cut ? null : sayCount('job.group', group.members.length, number(good), number(nodes))));
    const members = wide ? failuresFirst(open ? group.members : []) : group.members;
    return [head, ...members.map((member) => executionRow(member, group, view))];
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
    const took = ended === null ? el('span', execution.state === 'waiting' ? {} : { 'data-since': started }) : span(ended - started);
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
        el('td', {}, when, execution.task ? taskNote(view.job.name, execution.task) : !within && instantNote(group, view.job.timezone)),
        el('td', {}, chip(execution.state), within ? null : group.resume, waitsForWorker(execution) ? el('div', { class: 'muted' }, say('job.unclaimed')) : null,
            endedLate(execution) ? el('div', { class: 'muted', title: say('run.late') }, say('job.endedLate')) : null),
        el('td', {}, took), el('td', {}, bdi(execution.node_name)),
        el('td', { class: execution.attempt > 1 ? '' : 'muted' }, number(execution.attempt)),
        el('td', { class: 'muted' }, execution.item === undefined ? triggerWord(execution.trigger) : say('items.item', String(execution.item))));
}

/**
 * The instant that a group works for, unless its start tells it.
 * @param {{members: {at?: string, scheduled_at?: string, backfill?: string, timezone?: string}[], startedAt: number}} group
 * @param {string} zone
 */
function instantNote({ members: [first], startedAt }, zone) {
    const at = instant(first.at ?? first.scheduled_at);
    return at !== null && (first.backfill || Math.abs(startedAt - at) >= SAME_INSTANT)
        ? el('span', { class: 'muted below' }, say('job.worksFor'), ' ', instantNode(at, zoneOfWork(first, zone))) : null;
}

/** @param {string} job @param {string} task its key */
function taskNote(job, task) {
    return el('span', { class: 'below' }, el('a', { href: tasksPage(job, { task }), title: say('tasks.show', task) }, bdi(task, { class: 'mono' })));
}

/** @param {string} trigger */
function triggerWord(trigger) {
    const known = ['schedule', 'manual', 'dependent', 'retry', 'create', 'backfill', 'hook', 'task'];
    return known.includes(trigger) ? say(`trigger.${trigger}`) : bdi(trigger ?? '');
}
