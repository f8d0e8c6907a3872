// One pipeline: the grid of its days, a chain run as graph and timeline, and the selected step.

import { may } from './account.js';
import { actionButton, doing } from './actions.js';
import { jobApi, jobPage, pipelinePage, tasksPage } from './address.js';
import { get } from './api.js';
import { confirmCancel, confirmResume, findChainRun, nullIfDeleted } from './chain-resume.js';
import { bdi, el, instantNode, setChildren } from './dom.js';
import { keepFocus } from './focus.js';
import { needsRepair, newestUndone, undoneDays, withStepTimes } from './grid-model.js';
import { readZone } from './job-zones.js';
import { emptyState } from './list-page.js';
import { note } from './news.js';
import { Page } from './page.js';
import { PipelineGraph, loadDagre } from './pipeline-graph.js';
import { PipelineGrid, gridPlace, readGrid } from './pipeline-grid.js';
import { readHeadlineRun, readUndone } from './pipeline-headline.js';
import { headlineVerdict, isResumable, leadingVerdict, notableStep, stepsOf, subjectOf } from './pipeline-model.js';
import { pipelineName, readRuns, runStrip, took } from './pipeline-runs.js';
import { StepPanel, readDetails } from './pipeline-step.js';
import { timeline } from './pipeline-timeline.js';
import { prefixed } from './prefix.js';
import { chip } from './status.js';
import { dateWords, instant, zoneOfWork } from './time.js';
import { say, sayCount } from './words.js';

/**
 * @typedef {import('./pipeline-model.js').ChainRun} ChainRun
 * @typedef {import('./pipeline-model.js').Step} Step
 * @typedef {import('./grid-model.js').Undone} Undone
 * @typedef {{subject: import('./pipeline-model.js').Subject, runs: ChainRun[], run: ChainRun|null, steps: Step[], details: import('./pipeline-step.js').Details,
 *     grid: import('./grid-model.js').Row[], undone?: Undone, chosen: boolean, zone: string, dagre: unknown}} Data
 */

const RUNS = 20;
const MAX_NAMED_DAYS = 5;

export class PipelinePage extends Page {
    /** @type {PipelineGraph|undefined} */
    #graph;
    /** @type {Set<string|undefined>} */
    #names = new Set();
    /** @type {string|undefined} the head that the page is about, if other pipelines are connected to it. Links within the page keep it */
    #pipeline;
    #step = new StepPanel();
    #head = el('div', { class: 'chain-run' });
    #days = el('div', { class: 'undone-days' });
    #recent = el('div', { class: 'chain-choice' });
    #split = el('div', { class: 'pipeline-split' });
    #timeline = el('div');
    #grid = new PipelineGrid(() => this.reload());
    #view = el('div', { class: 'stack' }, this.#head, this.#days, this.#grid.node, this.#recent, this.#split, this.#timeline);

    prepare() {
        this.prepend(el('p', { class: 'crumbs' }, el('a', { href: '/ui/pipelines' }, say('pipelines.title'))));
        window.addEventListener('popstate', () => this.reload());
        this.body.addEventListener('click', (event) => this.#follow(event));
    }

    /** A link to another step or chain run does not load the page again, so that the graph keeps its zoom. @param {MouseEvent} event */
    async #follow(event) {
        const link = /** @type {Element} */ (event.target).closest('a');
        if (link?.pathname === prefixed('/ui/pipelines') && link.dataset.focus && !event.ctrlKey && !event.metaKey && !event.shiftKey) {
            event.preventDefault();
            const { day, ...place } = Object.fromEntries(new URLSearchParams(link.search));
            const shown = gridPlace();
            history.pushState(null, '', prefixed(pipelinePage({ ...place, job: this.#pipeline ?? place.job, ...shown, day: day ?? shown.day })));
            await this.reload();
            if (place.step && !link.classList.contains('folded')) {
                this.#step.node.scrollIntoView({ block: 'nearest' });
            }
        }
    }

    /** @param {AbortSignal} signal @returns {Promise<Data|null>} null if it does not exist */
    async read(signal) {
        const given = Object.fromEntries(new URLSearchParams(location.search));
        /** @type {ChainRun|null} */
        const named = given.run ? await findChainRun(given.run, signal) : null;
        const job = given.run ? (named?.jobs.find(({ name }) => name === given.step) ?? named?.jobs[0])?.name : given.job;
        if (!job) {
            return null;
        }
        const [found, all, grid, dagre] = await Promise.all([
            get(`/v1/pipelines?job=${encodeURIComponent(job)}`, { signal }).catch(nullIfDeleted), readRuns(job, RUNS, signal).catch(nullIfDeleted),
            readGrid(job, signal).catch(nullIfDeleted), loadDagre()]);
        const pipeline = found?.[0] ?? { jobs: [] };
        const subject = subjectOf(found ? pipeline : { jobs: [{ name: job, needs: [] }] }, given.job ?? job);
        // The runs of a connected pipeline can have pushed all of this one's out of the list.
        const runs = (subject.head ? await readRuns(given.job ?? subject.head, RUNS, signal, 'job').catch(nullIfDeleted) : all) ?? [];
        const undone = gridPlace().to || gridPlace().day ? await readUndone(job, signal, subject.has) : newestUndone(ownRows(grid ?? [], subject));
        const chosen = named ?? runs.find(({ jobs }) => jobs.some(({ name, state }) => name === given.step && state !== 'deferred'));
        const run = chosen ?? await readHeadlineRun(pipeline, runs, undone, signal) ?? null;
        const steps = stepsOf(pipeline, run);
        const own = run?.jobs.filter(({ name }) => subject.has(name)) ?? [];
        const step = [given.step, notableStep({ jobs: own })?.name, own[0]?.name, given.job, job].flatMap((name) => steps.find((each) => each.name === name) ?? [])[0];
        return step ? {
            subject, runs, run, steps, grid: grid ?? [], undone, chosen: Boolean(chosen), dagre,
            details: await readDetails(run, step, signal), zone: (await readZone(run?.root ?? steps[0].name, signal)).zone,
        } : null;
    }

    /** @param {{data?: {job_name?: string, name?: string}}[]} list */
    events(list = []) {
        if (list.some(({ data }) => this.#names.has(data?.job_name ?? data?.name))) {
            this.reloadSoon();
        }
    }

    /** @param {Data|null} data */
    show(data) {
        if (!data) {
            this.body.replaceChildren(emptyState(say('pipelines.gone'), say('pipelines.gone.why')));
            return;
        }
        const { subject, runs, run, steps, details, zone } = data;
        const selected = details.step.name;
        const names = steps.map(({ name }) => name);
        this.#names = new Set(names);
        this.#pipeline = subject.head;
        this.#graph ??= new PipelineGraph(data.dagre);
        if (!this.#view.isConnected) {
            this.#split.replaceChildren(this.#graph.node, this.#step.node);
            this.body.replaceChildren(this.#view);
        }
        keepFocus();
        setChildren(this.querySelector('h1'), String(subject.names), () => pipelineName(subject.names));
        setChildren(this.#head, JSON.stringify([run, data.undone, data.chosen]), () => this.#headline(data));
        const days = undoneDays(ownRows(data.grid, subject));
        const otherDays = days.some((day) => day !== data.undone?.day) ? days : [];
        this.#days.hidden = otherDays.length === 0;
        setChildren(this.#days, String(otherDays), () => this.#undoneDays(otherDays));
        this.#recent.hidden = !run;
        setChildren(this.#recent, JSON.stringify([run, data.undone, runs.map(({ id, state }) => id + state)]), () => (run ? [
            headlineVerdict(run, data.undone) ? el('p', {}, say('pipelines.otherSuccess'), ' ', runWords(run, zone)) : [],
            el('div', { class: 'recent-runs muted' }, say('chain.grid'), runStrip(runs, zone, run.id))] : []));
        this.#graph.show(steps, selected, (step) => prefixed(pipelinePage(run ? { run: run.id, step } : { job: step, step })));
        this.#step.show(run, details, zone, () => this.reload());
        setChildren(this.#timeline, JSON.stringify([run, selected, run?.state === 'running' && Date.now()]), () => (run ? timeline(run, steps, selected) : []));
        this.#grid.offerBackfill(subject.first && ownRows(data.grid, subject).some(({ instants }) => instants.some(({ unit }) => !unit?.includes('#'))) ? (button) => this.#backfill(String(subject.first), button) : undefined);
        this.#grid.show(withStepTimes(data.grid, run ? [run, ...runs] : runs), zone, run?.id, subject.head);
        if ([run, data.undone, ...runs].some((each) => each?.state === 'running')) {
            this.reloadSoon(); // no event tells of a job that is skipped or leaves the queue
        }
        this.#resumeIfAsked(data);
    }

    /** @param {Data} data */
    #headline({ run, steps, undone, chosen, zone }) {
        const verdict = chosen ? headlineVerdict(run, undone) : leadingVerdict(run, undone);
        if (verdict) {
            return [undoneHead(verdict), needsRepair(verdict) && may('run') ? this.#repairButton(verdict.day) : []].flat();
        }
        return run ? this.#runHead(run, zone, chosen || Boolean(undone)) : el('p', { class: 'muted' }, say(steps.length > 1 ? 'pipelines.noRun' : 'pipelines.usage'));
    }

    /** The newest day can be done while earlier ones are not. @param {string[]} days oldest first */
    #undoneDays(days) {
        const named = days.slice(-MAX_NAMED_DAYS).map((day) => dateWords(day)).join(', ') + (days.length > MAX_NAMED_DAYS ? ` ${sayCount('names.more', days.length - MAX_NAMED_DAYS)}` : '');
        const repair = actionButton('run', say('pipelines.repairDays'), (/** @type {HTMLElement} */ button) => this.#grid.repair({ from: days[0], to: days[days.length - 1] }, button));
        repair.dataset.focus = 'repair days';
        return days.length === 0 ? [] : [el('span', {}, say('pipelines.undoneDays', named)), may('run') ? repair : []];
    }

    /** @param {string} day */
    #repairButton(day) {
        const repair = actionButton('run', say('pipelines.repairDay'), (/** @type {HTMLElement} */ button) => this.#grid.repair({ from: day, to: day }, button));
        repair.classList.add('primary');
        repair.dataset.focus = 'repair';
        return repair;
    }

    /** @param {ChainRun} run @param {string} zone @param {boolean} primary whether a resume is the main action */
    #runHead(run, zone, primary) {
        const resume = actionButton('run', say('chain.resume'), () => confirmResume(run, () => this.reload()));
        resume.classList.toggle('primary', primary);
        resume.dataset.focus = 'resume';
        const cancel = actionButton('stop', say('chain.cancel'), (/** @type {HTMLElement} */ button) => confirmCancel(run, button, () => this.reload()));
        cancel.dataset.focus = 'cancel';
        return [chip(run.state),
            el('span', {}, say('chain.run'), ' ', runWords(run, zone)),
            isResumable(run) ? resume : [], run.changed && may('run') ? this.#repairButton(run.changed.day) : [],
            run.state === 'running' && may('run') ? cancel : [],
            run.hidden_undone ? el('p', { class: 'muted' }, say('pipelines.hiddenUndone')) : [],
            run.state === 'incomplete' && !run.hidden_undone ? el('p', { class: 'muted' }, say('pipelines.incomplete')) : [],
            run.task && !['running', 'success'].includes(run.state) ? el('p', { class: 'muted' }, say('chain.retryTask')) : [],
            run.jobs.flatMap(({ workspace }) => (workspace ? el('p', { class: 'muted' }, say('chain.workspace'), ' ', bdi(workspace.replace(':', ' '))) : [])),
            run.changed ? el('p', { class: 'muted' }, say('chain.changed')) : [],
            run.repeated ? el('p', { class: 'muted' }, say('chain.repeated')) : []];
    }

    /** @param {string} name of the first job @param {HTMLElement} button */
    async #backfill(name, button) {
        const job = await doing(button, 'run.failed', name, () => get(jobApi(name)));
        if (job) {
            (await import(`./job-backfills.js`)).openForm(job, () => this.reload()); // backticks: not preloaded
        }
    }

    /** Takes `resume` out of the address, so that a reload does not ask again. @param {Data} data */
    #resumeIfAsked({ run }) {
        const address = new URL(location.href);
        if (run && address.searchParams.has('resume')) {
            address.searchParams.delete('resume');
            history.replaceState(null, '', location.pathname + address.search);
            if (isResumable(run)) {
                confirmResume(run, () => this.reload());
            } else {
                note('failed', say({ running: 'chain.again.running', success: 'chain.resume.done' }[run.state] ?? (run.repeated ? 'chain.repeated' : run.changed ? 'chain.changed' : 'chain.resume.nothing')));
            }
        }
    }
}

/** @param {import('./grid-model.js').Row[]} grid @param {import('./pipeline-model.js').Subject} subject */
function ownRows(grid, subject) {
    return grid.filter(({ name }) => subject.has(name));
}

/** @param {Undone} verdict */
function undoneHead({ job, state, at, zone, chain_run: run }) {
    const link = run ? { href: pipelinePage({ run, step: job }), 'data-focus': 'undone' } : { href: `${jobPage(job)}?at=${encodeURIComponent(at)}` };
    return [chip(state), el('span', {}, job ? el('a', { class: 'undone', ...link }, bdi(job)) : say('pipelines.hidden'), ' ', say('pipelines.undone'), ' ', instantNode(Number(instant(at)), zone))];
}

/** The instant of a chain run, and how it went. @param {ChainRun} run @param {string} zone */
function runWords(run, zone) {
    const notes = [took(run), run.resumes > 0 && sayCount('chain.run.resumes', run.resumes),
        run.backfill && el('a', { href: `${jobPage(run.root)}?backfill=${encodeURIComponent(run.backfill)}` }, say('trigger.backfill'))];
    const work = run.task ? el('a', { href: tasksPage(String(run.root), { task: run.task }) }, say('chain.run.task'), ' ', bdi(run.task, { class: 'mono' }))
        : instantNode(Number(instant(run.at)), zoneOfWork(run, zone));
    return [say('chain.run.for'), ' ', work, el('span', { class: 'muted' }, notes.filter(Boolean).map((each) => [' \u00b7 ', each]))];
}
