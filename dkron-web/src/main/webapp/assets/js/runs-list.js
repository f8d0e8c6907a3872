// The runs as a table.

import { runPage } from './address.js';
import { causeNode } from './cause.js';
import { bdi, el, setNodes, timeNode } from './dom.js';
import { table } from './panels.js';
import { endedLate } from './patch.js';
import { nodeTimeline } from './runs-address.js';
import { groupTime } from './runs-rows.js';
import { chip } from './status.js';
import { plain } from './text.js';
import { instant, rangeWords, span } from './time.js';
import { number, say } from './words.js';

/** @typedef {import('./runs-rows.js').Started} Started */
/** @typedef {import('./runs-rows.js').Unstarted} Unstarted */

const COLUMNS = ['result', 'job', 'started', 'duration', 'host', 'trigger'];
const SAME_INSTANT = 60_000;

/** Keeps the rows that did not change, so that an update moves neither focus nor selection. */
export class RunTable {
    #body = el('tbody', { role: 'rowgroup' });
    /** @type {Map<string, HTMLElement>} */
    #rows = new Map();

    node = table('runs', say('runs.table.runs'), COLUMNS, 'runs.column', this.#body);

    /** @param {(Started|Unstarted)[]} runs */
    show(runs) {
        const before = this.#rows;
        this.#rows = new Map(runs.map((run) => {
            const key = JSON.stringify(run);
            return [key, before.get(key) ?? el('tr', { role: 'row', class: 'why' in run ? 'unstarted' : null },
                ('why' in run ? unstartedCells(run) : startedCells(run)).map((cell, i) => el('td', { role: 'cell', class: `c-${COLUMNS[i]}` }, cell)))];
        }));
        setNodes(this.#body, [...this.#rows.values()]);
    }
}

/** @param {Started} run */
function startedCells(run) {
    const [start, end] = [Number(instant(run.started_at)), instant(run.finished_at)];
    const retry = run.attempt > 1 ? instant(run.not_before) : null;
    return [
        chip(run.state),
        [el('a', { class: 'job-name', href: runPage(run.job_name, run.id) }, bdi(run.job_name)),
            run.state === 'failed' || run.state === 'lost' ? causeNode(run.job_name, run.id, run) : null,
            retry === null ? null : note(say('runs.retry'), ' ', timeNode(retry)),
            endedLate(run) ? note(say('runs.late')) : null,
            run.resume ? el('a', { class: 'button small resume', href: run.resume }, say('chain.resume')) : null],
        [timeNode(start), worksFor(run.at ?? run.scheduled_at, groupTime(run))],
        end === null ? el('span', run.state === 'running' ? { 'data-since': start } : {}) : span(end - start),
        el('a', { href: nodeTimeline(run.node_name, start, end), title: say('runs.onNode.then', plain(run.node_name)) }, bdi(run.node_name)),
        triggerOf(run),
    ];
}

/** @param {Unstarted} run */
function unstartedCells(run) {
    const { state, first, last } = run;
    return [
        chip(state),
        [el('a', { class: 'job-name', href: run.href }, bdi(run.job_name)), note(bdi(run.why))],
        [state === 'queued' || first === last ? timeNode(first) : rangeWords(first, last, Date.now()), worksFor(run.at, first)],
        state === 'queued' ? el('span', { class: 'muted', 'data-since': first }) : null,
        null,
        run.trigger ? triggerOf(run) : null,
    ];
}

/** @param {unknown[]} content */
function note(...content) {
    return el('span', { class: 'muted below' }, content);
}

/**
 * The instant that a run works for, unless its start tells it.
 * @param {string|undefined} time
 * @param {number} start
 */
function worksFor(time, start) {
    const at = instant(time);
    return at === null || Math.abs(start - at) < SAME_INSTANT ? null : note(say('job.worksFor'), ' ', timeNode(at));
}

/** @param {{trigger?: string, attempt?: number, started_by?: string}} run */
function triggerOf({ trigger, attempt = 1, started_by: caller }) {
    const detail = attempt > 1 ? say('run.attempt', number(attempt)) : caller && bdi(caller);
    return [say(`trigger.${trigger}`), detail ? el('span', { class: 'muted' }, ' \u00b7 ', detail) : null];
}
