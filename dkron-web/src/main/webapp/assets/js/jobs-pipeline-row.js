// The jobs of one pipeline, as one row in the list of jobs.

import { jobPage, listPage, pipelinePage } from './address.js';
import { bdi, el, setChildren, setText } from './dom.js';
import { scheduleOf } from './jobs-row.js';
import { prefixed } from './prefix.js';
import { chip } from './status.js';
import { instant, until } from './time.js';
import { say, sayCount } from './words.js';

/**
 * @typedef {{name: string, jobs: number, state: string, worst_job: string}} Folded
 * @typedef {{name: string, owner?: string, schedule: string, timezone?: string, pipeline: Folded,
 *     situation: import('./situation.js').Situation}} FirstJob
 * @typedef {{state: object, go: (change: object) => void}} List
 */

/** Shows schedule and owner of the first job. It has no actions, since they would reach only that job. */
export class PipelineRow {
    #list;
    #status = el('td', { role: 'cell', class: 'c-status' });
    #schedule = el('td', { role: 'cell', class: 'c-schedule' });
    #next = el('td', { role: 'cell', class: 'c-next' });
    #owner = el('td', { role: 'cell', class: 'c-owner muted' });
    /** @type {number|null} */
    #nextRun = null;

    /** @param {string} name of the first job @param {List} list */
    constructor(name, list) {
        this.name = name;
        this.#list = list;
        this.link = el('a', { class: 'job-name', on: { click: (/** @type {MouseEvent} */ event) => this.#open(event) } });
        this.node = el('tr', { role: 'row', class: 'folded-pipeline' },
            el('td', { role: 'cell', class: 'c-choose' }), el('td', { role: 'cell', class: 'c-name' }, this.link), this.#status, this.#schedule,
            el('td', { role: 'cell', class: 'c-recent' }, el('a', { href: pipelinePage({ job: name }) }, say('jobs.pipeline.runs'))),
            this.#next, this.#owner, el('td', { role: 'cell', class: 'c-actions' }));
    }

    /** @param {FirstJob} job */
    update(job) {
        const { name, jobs, state, worst_job: worst } = job.pipeline;
        this.link.setAttribute('href', prefixed(listPage({ ...this.#list.state, pipeline: this.name, page: 1 })));
        setChildren(this.link, `${jobs} ${name}`, () => [bdi(name), el('span', { class: 'muted below' }, sayCount('jobs.pipeline', jobs))]);
        setChildren(this.#status, `${state} ${worst}`, () => [el('div', {}, chip(state)),
            ['success', 'untriggered'].includes(state) ? [] : el('p', {}, el('a', { href: jobPage(worst) }, bdi(worst)))]);
        setChildren(this.#schedule, JSON.stringify([job.schedule, job.timezone, job.situation.schedule_description]), () => scheduleOf(job));
        setChildren(this.#owner, String(job.owner), () => bdi(job.owner ?? ''));
        this.#nextRun = instant(job.situation.next_run);
    }

    /** @param {number} now */
    count(now) {
        setText(this.#next, this.#nextRun === null ? '\u2013' : until(this.#nextRun, now));
    }

    /** @param {MouseEvent} event */
    #open(event) {
        if (!event.ctrlKey && !event.metaKey && !event.shiftKey) {
            event.preventDefault();
            this.#list.go({ pipeline: this.name });
        }
    }
}
