// The runs as a table.

import { jobPage, runPage, tasksPage } from './address.js';
import { causeNode } from './cause.js';
import { bdi, el, instantNode, setNodes, timeNode } from './dom.js';
import { table } from './panels.js';
import { endedLate, isComposite } from './patch.js';
import { nodeTimeline } from './runs-address.js';
import { foldWideRuns, ownInstant } from './runs-rows.js';
import { resumeLink } from './situation.js';
import { chip } from './status.js';
import { plain } from './text.js';
import { instant, instantRangeWords, span, zoneOfWork } from './time.js';
import { failuresFirst, nodesButton, statusOf, tally } from './wide-runs.js';
import { number, say } from './words.js';

/** @typedef {import('./runs-rows.js').Started} Started */
/** @typedef {import('./runs-rows.js').Unstarted} Unstarted */

const COLUMNS = ['result', 'job', 'started', 'duration', 'host', 'trigger'];

/** Keeps the rows that did not change, so that an update moves neither focus nor selection. */
export class RunTable {
    #body = el('tbody', { role: 'rowgroup' });
    /** @type {Map<string, HTMLElement>} */
    #rows = new Map();
    /** @type {(Started|Unstarted)[]} */
    #shown = [];
    /** @type {Set<string>} */
    #opened = new Set();

    node = table('runs', say('runs.table.runs'), COLUMNS, 'runs.column', this.#body);

    /** @param {(Started|Unstarted)[]} runs */
    show(runs) {
        const before = this.#rows;
        const focused = this.#body.querySelector('.nodes:focus')?.getAttribute('data-id');
        this.#rows = new Map();
        const add = (/** @type {unknown} */ content, /** @type {string|null} */ kind, /** @type {() => unknown[]} */ cells) => {
            const key = JSON.stringify([content, kind]);
            this.#rows.set(key, before.get(key) ?? el('tr', { role: 'row', class: kind }, cells().map((cell, i) => el('td', { role: 'cell', class: `c-${COLUMNS[i]}` }, cell))));
        };
        for (const row of foldWideRuns(runs)) {
            if (Array.isArray(row)) {
                const id = `${row[0].job_name} ${row[0].group}`;
                const open = this.#opened.has(id);
                add([id, open, row], 'wide', () => wideCells(row, nodesButton(id, row, open, () => this.#toggle(id))));
                failuresFirst(open ? row : []).forEach((run) => add(run, 'within', () => startedCells(run)));
            } else {
                add(row, 'why' in row ? 'unstarted' : null, () => ('why' in row ? unstartedCells(row) : startedCells(row)));
            }
        }
        this.#shown = runs;
        setNodes(this.#body, [...this.#rows.values()]);
        if (focused) {
            this.#body.querySelector(`[data-id="${CSS.escape(focused)}"]`)?.focus();
        }
    }

    /** @param {string} id */
    #toggle(id) {
        if (!this.#opened.delete(id)) {
            this.#opened.add(id);
        }
        this.show(this.#shown);
    }
}

/** @param {Started[]} members @param {HTMLElement} button */
function wideCells(members, button) {
    const [first] = [...members].sort((a, b) => a.attempt - b.attempt);
    const start = Math.min(...members.map((run) => Number(instant(run.started_at))));
    const end = Math.max(...members.map((run) => instant(run.finished_at) ?? Infinity));
    const resumable = members.find((run) => run.resumable);
    return [
        chip(statusOf(members)),
        [el('a', { class: 'job-name', href: `${jobPage(first.job_name)}?group=${first.group}` }, bdi(first.job_name)), note(tally(members)),
            resumable?.chain_run ? resumeLink(resumable.chain_run, first.job_name) : null],
        [timeNode(start), worksFor(first)],
        end === Infinity ? el('span', { 'data-since': start }) : span(end - start),
        button,
        triggerOf(first),
    ];
}

/** @param {Started} run */
function startedCells(run) {
    const [start, end] = [Number(instant(run.started_at)), instant(run.finished_at)];
    const retry = run.attempt > 1 ? instant(run.not_before) : null;
    return [
        chip(run.state),
        [el('a', { class: 'job-name', href: runPage(run.job_name, run.id) }, bdi(run.job_name)),
            run.task ? el('a', { class: 'task-key mono', href: tasksPage(run.job_name, { task: run.task }), title: say('tasks.show', run.task) }, bdi(run.task)) : null,
            run.item === undefined ? null : note(say('items.item', String(run.item))),
            run.state === 'failed' || run.state === 'lost' ? causeNode(run.job_name, run.id, run) : null,
            retry === null ? null : note(say('runs.retry'), ' ', timeNode(retry)),
            endedLate(run) ? note(say('runs.late')) : null,
            run.resumable && run.chain_run ? resumeLink(run.chain_run, run.job_name) : null],
        [timeNode(start), worksFor(run)],
        end === null ? el('span', run.state === 'running' ? { 'data-since': start } : {}) : span(end - start),
        isComposite(run) ? bdi(run.node_name) : el('a', { href: nodeTimeline(run.node_name, start, end), title: say('runs.onNode.then', plain(run.node_name)) }, bdi(run.node_name)),
        triggerOf(run),
    ];
}

/** @param {Unstarted} run */
function unstartedCells(run) {
    const { state, first } = run;
    return [
        chip(state),
        [el('a', { class: 'job-name', href: run.href }, bdi(run.job_name)), note(bdi(run.why))],
        run.due ? dueInstants(run) : [timeNode(first), worksFor(run)],
        state === 'queued' ? el('span', { class: 'muted', 'data-since': first }) : null,
        null,
        run.trigger ? triggerOf(run) : null,
    ];
}

/** @param {Unstarted} run */
function dueInstants({ first, last, zone }) {
    return first === last ? instantNode(first, zone) : instantRangeWords(first, last, Date.now(), zone);
}

/** @param {unknown[]} content */
function note(...content) {
    return el('span', { class: 'muted below' }, content);
}

/** @param {Started|Unstarted} run */
function worksFor(run) {
    const at = ownInstant(run);
    return at === null ? null : note(say('job.worksFor'), ' ', instantNode(at, 'timezone' in run ? zoneOfWork(run, 'UTC') : run.zone));
}

/** @param {{trigger?: string, attempt?: number, started_by?: string}} run */
function triggerOf({ trigger, attempt = 1, started_by: caller }) {
    const detail = attempt > 1 ? say('run.attempt', number(attempt)) : caller && bdi(caller);
    return [say(`trigger.${trigger}`), detail ? el('span', { class: 'muted' }, ' \u00b7 ', detail) : null];
}
