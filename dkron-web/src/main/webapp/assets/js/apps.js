// The page of applications: their workers by version, their jobs, and the methods that are running.

import { jobPage, runPage } from './address.js';
import { get } from './api.js';
import { bdi, el, setChildren, setNodes, timeNode } from './dom.js';
import { emptyState } from './list-page.js';
import { progressNode } from './method-progress.js';
import { Page } from './page.js';
import { panel, table } from './panels.js';
import { chip } from './status.js';
import { eachSecond } from './ticker.js';
import { instant } from './time.js';
import { number, say, sayCount } from './words.js';

/** @typedef {import('./method-progress.js').MethodRun} MethodRun */
/** @typedef {{id: string, host: string, version: string, ruling: boolean, slots: number, running: number}} AppWorker */
/** @typedef {{name: string, method: string, retired: boolean, served: boolean}} AppJob */
/** @typedef {{name: string, version: string, workers: AppWorker[], jobs: AppJob[], waiting: number, runs: MethodRun[], problems: string[]}} App */

const REFRESH_MILLIS = 2000;
const MAX_NAMED_WORKERS = 5;
const MAX_RUNS = 50;

/**
 * @param {string} kind
 * @param {string} label
 * @param {Record<string, unknown>[]} rows the cells of each row by column
 */
function listing(kind, label, rows) {
    const columns = Object.keys(rows[0]);
    return table(kind, label, columns, 'apps.column', el('tbody', { role: 'rowgroup' }, rows.map((cells) => el('tr', { role: 'row' },
        columns.map((name, i) => el('td', { role: 'cell', class: `c-${name}`, 'data-label': i === 0 ? null : say(`apps.column.${name}`) }, cells[name]))))));
}

/**
 * One row for each version; the ruling one comes first.
 * @param {App} app
 */
function versions(app) {
    /** @type {Map<string, AppWorker[]>} */
    const groups = new Map();
    for (const worker of app.workers.toSorted((a, b) => Number(b.ruling) - Number(a.ruling))) {
        const key = `${worker.ruling} ${worker.version}`;
        groups.set(key, groups.get(key) ?? []).get(key)?.push(worker);
    }
    if (groups.size === 0) {
        return el('p', { class: 'app-line fault' }, say('apps.noWorkers'));
    }
    return listing('app-versions', say('apps.workers.of', app.name), [...groups.values()].map((workers) => {
        /** @param {'running'|'slots'} field */
        const sum = (field) => number(workers.reduce((total, worker) => total + worker[field], 0));
        const more = workers.length - MAX_NAMED_WORKERS;
        return {
            release: [workers[0].version ? bdi(workers[0].version, { class: 'strong' }) : el('span', { class: 'muted' }, say('apps.noVersion')), ' ',
                el('span', { class: workers[0].ruling ? 'badge' : 'muted' }, say(workers[0].ruling ? 'apps.ruling' : 'apps.superseded'))],
            workers: el('span', { class: 'app-names' }, workers.slice(0, MAX_NAMED_WORKERS).map((worker) => bdi(worker.id, { class: 'mono', title: worker.host })),
                more > 0 ? el('span', { class: 'muted' }, say('apps.more', number(more))) : null),
            busy: say('apps.busy', sum('running'), sum('slots')),
        };
    }));
}

/** @param {App} app */
function jobs(app) {
    /** @param {AppJob} job */
    const remark = ({ retired, served }) => (retired || !served ? el('span', { class: 'muted' }, ` (${say(retired ? 'apps.retired' : 'apps.unserved')})`) : null);
    return el('div', { class: 'app-line app-names' }, el('span', { class: 'muted' }, say('apps.jobs')),
        app.jobs.map((job) => el('span', {}, el('a', { href: jobPage(job.name) }, bdi(job.name)), remark(job))));
}

/** @param {App} app */
function runs(app) {
    const more = app.runs.length - MAX_RUNS;
    return app.runs.length === 0 ? [] : [listing('app-runs', say('apps.runs.of', app.name), app.runs.slice(0, MAX_RUNS).map((run) => ({
        run: [el('a', { href: runPage(run.job, run.execution) }, bdi(run.job)), run.state === 'running' ? null : [' ', chip(run.state)]],
        worker: bdi(run.worker, { class: 'mono' }),
        started: timeNode(instant(run.started_at)),
        progress: progressNode(run),
    }))), more > 0 ? el('p', { class: 'app-line muted' }, say('apps.more', number(more))) : []];
}

class AppsPage extends Page {
    /** @type {Map<string, HTMLElement>} */
    #panels = new Map();
    #loading = false;

    prepare() {
        eachSecond(() => this.#loading || this.reloadSoon(REFRESH_MILLIS));
    }

    /** @param {AbortSignal} signal */
    read(signal) {
        this.#loading = true;
        return get('/v1/apps', { signal }).finally(() => {
            this.#loading = false;
        });
    }

    /** @param {App[]} apps */
    show(apps) {
        const first = this.#panels.size === 0;
        const focused = this.body.contains(document.activeElement) ? document.activeElement?.getAttribute('href') : null;
        this.#panels = new Map(apps.map((app) => [app.name, this.#panel(app)]));
        setNodes(this.body, apps.length > 0 ? [...this.#panels.values()] : [this.body.querySelector('.empty') ?? emptyState(say('apps.none'), say('apps.usage'))]);
        if (focused && !this.body.contains(document.activeElement)) {
            [...this.body.querySelectorAll('a')].find((link) => link.getAttribute('href') === focused)?.focus();
        }
        if (first && location.hash) {
            document.getElementById(location.hash.slice(1))?.scrollIntoView();
        }
    }

    /**
     * Parts are drawn again only if they changed, so that text can be selected while runs advance.
     * @param {App} app
     */
    #panel(app) {
        const node = this.#panels.get(app.name)
            ?? panel(`app-${app.name}`, bdi(app.name), el('span', { class: 'muted count' }), [1, 2, 3, 4].map(() => el('div', { class: 'app-part' })));
        const [head, problemsPart, versionsPart, jobsPart, runsPart] = node.children;
        head.lastElementChild.textContent = [sayCount('apps.workers', app.workers.length), app.waiting > 0 ? sayCount('apps.waiting', app.waiting) : ''].filter(Boolean).join(' \u00b7 ');
        setChildren(problemsPart, JSON.stringify(app.problems), () => app.problems.map((text) => el('p', { class: 'app-line fault' }, bdi(text))));
        setChildren(versionsPart, JSON.stringify(app.workers, ['id', 'version', 'ruling', 'slots', 'running']), () => versions(app));
        setChildren(jobsPart, JSON.stringify(app.jobs), () => jobs(app));
        setChildren(runsPart, JSON.stringify(app.runs), () => runs(app));
        return node;
    }
}

customElements.define('dk-apps', AppsPage);
