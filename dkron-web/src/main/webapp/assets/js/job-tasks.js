// The tab of a job's tasks. Its address holds the state and cursor of the list, and the key of the task that is shown.

import { jobApi, pipelinePage, runPage, tasksPage } from './address.js';
import { wordsOf } from './ansi.js';
import { ApiError, get, request } from './api.js';
import { takesTasks } from './chain-model.js';
import { bdi, el, setChildren, timeNode } from './dom.js';
import { fact, pairs } from './facts.js';
import { keepFocus } from './focus.js';
import { progressNode } from './method-progress.js';
import { prefixed } from './prefix.js';
import { chip, statusIcon } from './status.js';
import { TaskActions, readFailures } from './task-actions.js';
import { causeOf } from './task-failures.js';
import { number, say, sayCount } from './words.js';

/**
 * @typedef {import('./task-failures.js').Failure & {state: string, held?: boolean, due_at?: string, finished_at?: string, attempts: number,
 *     partition?: string, cancel_requested?: boolean, retriable?: boolean, successor_at?: string, asked_at?: string, execution?: string, chain_run?: string,
 *     result?: object, result_omitted?: boolean, progress?: number, message?: string, params?: object, payload?: string}} Task
 * @typedef {{state: string, cursor: string, task: string}} Place
 * @typedef {{counts: Record<string, number>, first_due_at: string|null, under_way?: string, failures?: string, tasks: Task[], cursor?: string}} TaskList
 * @typedef {Awaited<ReturnType<typeof readFailures>>} Failures
 * @typedef {{place: Place, list: TaskList, found: Task|null, failures: Failures|null}} Data
 * @typedef {import('./task-actions.js').Job} Job
 */

const STATES = ['scheduled', 'running', 'failed', 'success', 'cancelled'];
const ENDED = ['success', 'cancelled']; // failed tasks still wait for a decision
const KEY = /^(?!\.+$)[\w.:@=+~-]{1,200}$/; // as on the server; in a path, dots alone would name the job
const CURSOR = /^[\w-]{1,120}$/;
const PAGE_SIZE = 50;
const MAX_GROUPS = 10;
const EXAMPLES = 3;
// The page reloads each second while tasks run, and grouping reads hundreds of them.
const REGROUP_CHANGED = 5000;
const REGROUP_UNCHANGED = 60_000;

/** @type {{failures: Failures, count: number, at: number}|null} */
let grouped = null;
/** @type {TasksTab|undefined} */
let tab;

/** @returns {Place} */
function readPlace() {
    const given = new URLSearchParams(location.search);
    const [state, cursor, task] = ['state', 'cursor', 'task'].map((name) => given.get(name) ?? '');
    return { state: STATES.includes(state) ? state : STATES[0], cursor: CURSOR.test(cursor) ? cursor : '', task };
}

/**
 * @param {string} name of the job
 * @param {AbortSignal} signal
 * @returns {Promise<Data>}
 */
export async function read(name, signal) {
    const place = readPlace();
    const [list, found] = await Promise.all([
        get(`${jobApi(name, 'tasks')}?state=${place.state}&limit=${PAGE_SIZE}${place.cursor && `&cursor=${place.cursor}`}`, { signal }),
        KEY.test(place.task) ? readTask(name, place.task, signal).catch(nullIfUnknown) : null,
    ]);
    const count = place.state === 'failed' ? list.counts.failed : 0;
    if (count === 0) {
        grouped = null;
    } else if (!grouped || Date.now() - grouped.at >= (grouped.count === count ? REGROUP_UNCHANGED : REGROUP_CHANGED)) {
        grouped = { failures: await readFailures(name, signal), count, at: Date.now() };
    }
    return { place, list, found, failures: grouped?.failures ?? null };
}

/**
 * A task with its payload as indented text. Numbers keep their digits in browsers that have JSON.rawJSON.
 * @param {string} name
 * @param {string} key
 * @param {AbortSignal} signal
 * @returns {Promise<Task>}
 */
async function readTask(name, key, signal) {
    const text = String((await request(jobApi(name, 'tasks', key), { signal, raw: true })).text);
    const { rawJSON } = /** @type {{rawJSON?: (source: string) => unknown}} */ (JSON);
    /** @type {(field: string, value: unknown, context?: {source: string}) => unknown} */
    const exact = (field, value, context) => (typeof value === 'number' && rawJSON && context ? rawJSON(context.source) : value);
    return { ...JSON.parse(text), payload: JSON.stringify(JSON.parse(text, exact).payload, null, 2) };
}

/** @param {unknown} failure */
function nullIfUnknown(failure) {
    if (failure instanceof ApiError && failure.status === 404) {
        return null;
    }
    throw failure;
}

/**
 * Draws in place, so that the search field keeps its text and focus while the counts change.
 * @param {HTMLElement} pane
 * @param {Job} job
 * @param {Data} data
 * @param {() => void} reload
 */
export function update(pane, job, data, reload) {
    tab ??= new TasksTab(pane, job.name, reload);
    tab.show(job, data);
}

class TasksTab {
    #name;
    #reload;
    #search = el('input', { type: 'search', autocomplete: 'off', spellcheck: 'false', placeholder: say('tasks.search'), 'aria-label': say('tasks.search') });
    #add = el('span');
    #notices = el('div', { class: 'task-notices' });
    #counts = el('nav', { class: 'task-counts', 'aria-label': say('tasks.counts') });
    #found = el('section', { class: 'task-found facts', 'aria-label': say('tasks.found'), tabindex: '-1' });
    #failures = el('section', { class: 'task-failures', 'aria-label': say('tasks.failures') });
    #list = el('div', { class: 'task-list' });
    #shownKey = '';
    #bulkTotal = 0; // the server says only how many are left

    /**
     * @param {HTMLElement} pane
     * @param {string} name
     * @param {() => void} reload
     */
    constructor(pane, name, reload) {
        this.#name = name;
        this.#reload = reload;
        const submit = (/** @type {Event} */ event) => {
            event.preventDefault();
            this.#go({ task: this.#search.value.trim() });
        };
        pane.append(
            el('div', { class: 'panel-head' }, el('h2', { id: 'h-tasks', class: 'grow' }, say('job.tab.tasks')),
                el('form', { class: 'task-search', on: { submit } }, this.#search, el('button', { type: 'submit', class: 'button small' }, say('tasks.find'))), this.#add),
            this.#notices, el('div', { class: 'task-notices task-progress' }), this.#found, this.#counts, this.#failures, this.#list);
    }

    /** @param {Partial<Place>} changed */
    #address(changed) {
        const { state, ...rest } = { ...readPlace(), ...changed };
        return tasksPage(this.#name, { state: state === STATES[0] ? '' : state, ...rest });
    }

    /** @param {Partial<Place>} changed */
    #go(changed) {
        history.pushState(null, '', prefixed(this.#address(changed)));
        this.#reload();
    }

    /**
     * @param {Partial<Place>} changed
     * @param {Record<string, unknown>} attributes
     * @param {unknown[]} content
     */
    #link(changed, attributes, ...content) {
        const click = (/** @type {MouseEvent} */ event) => {
            if (!event.ctrlKey && !event.metaKey && !event.shiftKey) {
                event.preventDefault();
                this.#go(changed);
            }
        };
        return el('a', { href: this.#address(changed), ...attributes, on: { click } }, content);
    }

    /** @param {string} key @param {string} place tells two links to one task apart */
    #keyLink(key, place) {
        return this.#link({ task: key }, { class: 'mono', 'data-focus': `${place} ${key}` }, bdi(key));
    }

    /** @param {Job} job @param {Data} data */
    show(job, { place, list, found, failures }) {
        const actions = new TaskActions(job, (key) => {
            grouped = null;
            return key ? this.#go({ task: key }) : this.#reload();
        });
        const { counts, under_way: bulk } = list;
        const ended = ENDED.includes(place.state) && endedCount(counts);
        const first = list.first_due_at ? Date.parse(list.first_due_at) : null;
        /** @type {(node: HTMLElement, shown: unknown[], build: () => unknown[]) => void} */
        const draw = (node, shown, build) => setChildren(node, JSON.stringify([place, takesTasks(job), shown]), () => build().filter(Boolean));
        keepFocus();
        draw(this.#add, [job.params], () => [actions.forAdding()]);
        draw(this.#notices, [counts.held, bulk, bulk && counts], () => [this.#bulkNotice(list), heldNotice(list, actions),
            takesTasks(job) ? null : el('p', { class: 'banner' }, say('tasks.noField'))]);
        draw(this.#found, [found], () => (place.task ? this.#foundNodes(job, place.task, found, actions) : []));
        draw(this.#counts, [counts, first, Number(first) <= Date.now()], () => [this.#countLinks(place, counts), backlog(job, first)]);
        draw(this.#failures, [failures, counts.failed, list.failures, bulk], () => (failures ? this.#failureNodes(failures, list, actions) : []));
        draw(this.#list, [list.tasks, list.cursor, counts[place.state], ended, bulk], () => this.#listNodes(job, place, list, actions));
        if (place.task !== this.#shownKey) {
            this.#shownKey = this.#search.value = place.task;
            (place.task ? this.#found : this.#search).focus();
        }
    }

    /** @param {TaskList} list */
    #bulkNotice({ under_way: change, counts }) {
        const left = change === 'delete-ended' ? endedCount(counts) : counts[change?.split('-')[1] ?? ''] ?? 0;
        this.#bulkTotal = change ? Math.max(this.#bulkTotal, left, 1) : 0;
        return change && el('p', { class: 'banner' }, el('progress', { max: this.#bulkTotal, value: this.#bulkTotal - left, 'aria-label': say('tasks.progress') }),
            say(`tasks.${change}.progress`, number(left)));
    }

    /** @param {Place} place @param {TaskList['counts']} counts */
    #countLinks(place, counts) {
        return STATES.map((state) => this.#link({ state, cursor: '' }, { 'aria-current': String(state === place.state), 'data-focus': `count ${state}`, 'data-state': state,
            class: state === 'failed' && counts.failed > 0 ? 'is-failed' : null },
            el('strong', {}, number(counts[state])), ' ', el('span', {}, say(`tasks.state.${state}`),
                state === 'scheduled' && counts.held > 0 ? `, ${say('tasks.heldCount', number(counts.held))}` : null)));
    }

    /**
     * @param {Job} job
     * @param {string} key
     * @param {Task|null} task
     * @param {TaskActions} actions
     */
    #foundNodes(job, key, task, actions) {
        return [
            el('div', { class: 'task-bar' }, el('h3', {}, bdi(key, { class: 'mono' })), task && stateChip(task), el('span', { class: 'grow' }),
                task && actions.forTask(task, 'found'), this.#link({ task: '' }, { class: 'button small' }, say('action.close'))),
            task ? el('dl', {}, factsOf(job, task)) : el('p', { class: 'muted none' }, say('tasks.unknown')),
        ];
    }

    /**
     * @param {Failures} failures
     * @param {TaskList} list
     * @param {TaskActions} actions
     */
    #failureNodes({ groups, read: count, partial }, { counts, under_way: bulk, failures }, actions) {
        const notes = [partial && say('tasks.failures.partial', number(count), number(counts.failed)),
            groups.length > MAX_GROUPS && sayCount('tasks.failures.more', groups.length - MAX_GROUPS)].filter(Boolean);
        return [
            el('div', { class: 'task-bar' }, el('h3', { class: 'grow' }, say('tasks.failures')),
                ['retry-failed', 'cancel-failed'].map((change) => actions.forAll(change, counts.failed, Boolean(bulk), failures))),
            el('ul', {}, groups.slice(0, MAX_GROUPS).map((group) => el('li', {},
                el('strong', {}, number(group.keys.length)),
                el('div', {}, causeNodes(group), el('div', { class: 'names' }, group.keys.slice(0, EXAMPLES).map((key) => this.#keyLink(key, 'group')),
                    group.keys.length > EXAMPLES ? el('span', { class: 'muted' }, sayCount('names.more', group.keys.length - EXAMPLES)) : null)),
                el('div', { class: 'names' }, actions.forGroup(group))))),
            notes.length > 0 && el('p', { class: 'muted task-bar' }, notes.join(' ')),
        ];
    }

    /**
     * @param {Job} job
     * @param {Place} place
     * @param {TaskList} list
     * @param {TaskActions} actions
     */
    #listNodes(job, { state, cursor, task: shown }, list, actions) {
        const time = ['scheduled', 'running'].includes(state) ? 'due' : 'ended';
        const row = (/** @type {Task} */ task) => el('tr', { class: task.key === shown ? 'picked' : null },
            el('td', {}, this.#keyLink(task.key, 'list'), task.held ? [' ', stateChip(task)] : null,
                task.partition ? el('span', { class: 'muted below' }, say('tasks.partition'), ' ', bdi(task.partition)) : null),
            el('td', { class: 'nowrap', 'data-label': say(`tasks.${time}`) }, timeOf(job, task)),
            el('td', { 'data-label': say('tasks.attempts') }, number(task.attempts)),
            el('td', {}, task.error ? causeNodes(causeOf(task)) : null),
            el('td', {}, el('div', { class: 'names' }, actions.forTask(task, 'list'))));
        return [
            el('div', { class: 'task-bar' }, el('h3', { id: 'h-task-list', class: 'grow' }, say(`tasks.list.${state}`)),
                state === 'scheduled' && list.counts.scheduled > 0 && actions.forAll('cancel-scheduled', list.counts.scheduled, Boolean(list.under_way)),
                ENDED.includes(state) && list.counts[state] > 0 && actions.forAll('delete-ended', endedCount(list.counts), Boolean(list.under_way))),
            list.tasks.length === 0 ? el('p', { class: 'muted none' }, say(cursor || list.cursor ? 'tasks.noneOnPage' : 'tasks.none'))
                : el('table', { 'aria-labelledby': 'h-task-list' },
                    el('thead', {}, el('tr', {}, ['key', time, 'attempts', 'error', 'actions'].map((name) => el('th', { scope: 'col' }, say(`tasks.${name}`))))),
                    el('tbody', {}, list.tasks.map(row))),
            (cursor || list.cursor) && el('div', { class: 'task-bar' },
                cursor && this.#link({ cursor: '' }, { class: 'button small', 'data-focus': 'first page' }, say('tasks.firstPage')),
                list.cursor && this.#link({ cursor: list.cursor }, { class: 'button small', 'data-focus': 'next page' }, say('tasks.nextPage'))),
        ];
    }
}

/** @param {TaskList['counts']} counts */
function endedCount(counts) {
    return counts.success + counts.cancelled;
}

/** @param {TaskList} list @param {TaskActions} actions */
function heldNotice({ counts: { held }, under_way: bulk }, actions) {
    return held > 0 && el('p', { class: 'banner' }, el('span', {}, sayCount('tasks.held', held)),
        ['retry-held', 'cancel-held'].map((change) => actions.forAll(change, held, Boolean(bulk))));
}

/** The age of the oldest due task, or else when the next is due. @param {Job} job @param {number|null} first */
function backlog(job, first) {
    const isDue = first !== null && first <= Date.now();
    return el('p', { class: 'task-age' }, el('strong', { 'data-since': isDue ? first : null }, isDue ? null : '\u2013'), ' ',
        el('span', {}, isDue || first === null ? say('tasks.oldestDue') : [say('tasks.nextDue'), ' ', timeNode(first, job.timezone)]));
}

/** @param {Task} task */
function stateChip({ state, held }) {
    return state === 'scheduled'
        ? el('span', { class: `chip ${held ? 'is-waiting' : 'is-plain'}` }, statusIcon(held ? 'suspended' : 'waiting'), say(`tasks.state.${held ? 'held' : state}`))
        : chip(state);
}

/** @param {Job} job @param {Task} task */
function timeOf(job, task) {
    return timeNode(Date.parse(task.finished_at ?? task.due_at ?? ''), job.timezone);
}

/** @param {{ending: string, line: string}} cause */
function causeNodes({ ending, line }) {
    return [bdi(ending, { class: 'muted' }), ' ', bdi(line, { class: 'mono' })];
}

/** Each line has its own text direction, and shows its hidden characters. @param {string} text */
function lines(text) {
    return el('pre', { tabindex: '0' }, text.split(/\r?\n/).map((line, i) => [i === 0 ? null : '\n', bdi(wordsOf(line).replaceAll('\t', '    '))]));
}

/** @param {Job} job @param {Task} task */
function factsOf(job, task) {
    const { partition, asked_at: asked, successor_at: successor, params, payload, error, result, execution } = task;
    const ending = causeOf(task).ending;
    const progress = progressNode({ job: job.name, progress: task.progress, message: task.message ?? '' });
    return [
        fact(say(task.finished_at ? 'tasks.ended' : 'tasks.due'), timeOf(job, task), task.cancel_requested ? el('span', { class: 'muted below' }, say('tasks.stopping')) : null),
        fact(say('tasks.attempts'), number(task.attempts)),
        progress ? fact(say('apps.column.progress'), progress) : null,
        partition ? fact(say('tasks.partition'), bdi(partition)) : null,
        asked ? fact(say('tasks.asked'), timeNode(Date.parse(asked), job.timezone)) : null,
        successor ? fact(say('tasks.successor'), timeNode(Date.parse(successor), job.timezone)) : null,
        pairs(params).length > 0 ? fact(say('tasks.params'), pairs(params)) : null,
        payload === undefined ? null : fact(say('tasks.payload'), lines(payload)),
        error || ending ? fact(say('tasks.error'), error?.startsWith(ending) ? null : bdi(ending), error ? lines(error) : null) : null,
        pairs(result).length > 0 ? fact(say('tasks.result'), pairs(result)) : null,
        task.result_omitted ? fact(say('tasks.result'), say('tasks.result.omitted')) : null,
        task.chain_run ? fact(say('chain.run'), el('a', { href: pipelinePage({ run: task.chain_run }) }, say('chain.run.show'))) : null,
        execution ? fact(say(task.state === 'running' ? 'tasks.earlierExecution' : 'tasks.execution'), el('a', { href: runPage(job.name, execution) }, bdi(execution, { class: 'mono' }))) : null,
    ];
}
