// The page of a job: definition, upcoming runs, history, and the output of an execution.

import { may } from './account.js';
import { actionButton, cancelRuns, deleteJob, runJob, setDisabled } from './actions.js';
import { editPage, jobApi, jobPage, newPage, pipelinePage, readPath, runPage } from './address.js';
import { ApiError, get, request } from './api.js';
import { Cells } from './cells.js';
import { needsOf, takesTasks } from './chain-model.js';
import { setRefusal } from './cluster.js';
import { agoNode, countIn } from './counting.js';
import { bdi, el, foldButton, instantNode, setChildren, setText } from './dom.js';
import { DurationChart, statusSeries, summary } from './duration-chart.js';
import { code, fact, pairs, parentLinks } from './facts.js';
import { icon } from './icons.js';
import { masked, secretKeysOf } from './installed.js';
import { aboutNodes, metadataLinks } from './job-about.js';
import { ResumableSteps, historyRows, queuedRows, readHistory } from './job-history.js';
import { isHead, roleRefusal, runRefusal } from './job-permissions.js';
import { UPCOMING, effectiveSchedule, scheduleNodes } from './job-schedule.js';
import { SituationPanel } from './job-situation.js';
import { versionOf } from './job-version.js';
import { bind } from './keys.js';
import { LogView } from './log-view.js';
import { missedStatus, missedWords } from './missed.js';
import { Page } from './page.js';
import { applyJob, groups, putExecution, unfinished } from './patch.js';
import { navigate, prefixed } from './prefix.js';
import { RANGE_NAMES, goSpan, inRange, readRange } from './scale.js';
import { chip, lookOf, setChip, statusIcon, statusWord } from './status.js';
import { plain } from './text.js';
import { eachSecond } from './ticker.js';
import { TimeLine } from './time-line.js';
import { instant, instantRangeWords, instantWords, rangeWords, span, stamp } from './time.js';
import { failuresFirst, isWide } from './wide-runs.js';
import { number, say, sayCount } from './words.js';

const MISSED = 20;
const QUEUED = 3;
const REVISIONS = 50;
const TABS = ['history', 'tasks', 'definition', 'changes', 'chain', 'backfills', 'deliveries'];
const LOADED_TABS = ['tasks', 'backfills', 'deliveries']; // each has a module job-NAME.js with read(), and view() or update()
const PENDING_INTERVAL = 3000;
const SHORTEST_LINE = 60 * 1000; // minimum length of the time line

class Job extends Page {
    #log = null;
    #resumable = new ResumableSteps();
    #resumeOffer = null; // only a follower's page has one
    #nextPoll = 0;
    #opened = new Set();
    #picked = null; // the execution whose output is shown
    #pinned = false; // selected by the user; otherwise the newest is shown

    prepare() {
        this.name = readPath(location.pathname).job;
        this.#readAddress();
        window.addEventListener('popstate', () => {
            this.#readAddress();
            this.reload();
        });
        bind('r', 'keys.run', () => this.head?.isConnected && this.runButton.click());
        bind('t', 'keys.toggle', (event) => event.repeat || (this.head?.isConnected && this.toggleButton.click()));
        bind('f', 'keys.follow', () => this.#log?.setFollow(!this.#log.follow));
    }

    #readAddress() {
        const given = new URLSearchParams(location.search);
        this.group = given.get('group');
        this.tab = TABS.includes(given.get('tab')) ? given.get('tab') : given.has('backfill') ? 'backfills' : TABS[0];
        if (this.tab === 'chain') { // it has a page of its own
            location.replace(prefixed(pipelinePage({ job: this.name, run: given.get('chain'), step: this.name })));
        }
        this.rangeText = given.get('range') ?? '';
    }

    #address(changed) {
        const { tab, rangeText, group } = { tab: this.tab, rangeText: this.rangeText, group: this.group, ...changed };
        const query = new URLSearchParams(Object.entries({ tab: tab === TABS[0] ? '' : tab, range: rangeText, group: group ?? '' }).filter(([, value]) => value));
        return [jobPage(this.name), query.toString()].filter(Boolean).join('?');
    }

    /** Changes the view and its address. */
    #go(changed) {
        history.pushState(null, '', prefixed(this.#address(changed)));
        this.#readAddress();
        this.#draw();
        if (['definition', 'changes', ...LOADED_TABS].includes(changed.tab)) {
            this.reload();
        }
    }

    async read(signal) {
        const [{ data: job, response }, { executions, total, oldestWhole }, schedule, missed, revisions, isSecret, loadedTab, pending] = await Promise.all([
            request(jobApi(this.name), { signal }),
            readHistory(this.name, signal),
            get(`${jobApi(this.name, 'schedule')}?count=${UPCOMING}`, { signal }),
            get(`${jobApi(this.name, 'missed')}?_end=${MISSED}`, { signal }),
            this.tab === 'changes' ? this.#readRevisions(signal) : this.revisions ?? null,
            this.isSecret ?? Promise.all(['/v1/executors', '/v1/processors'].map((url) => get(url, { signal }))).then((offers) => secretKeysOf(offers.flat())),
            LOADED_TABS.includes(this.tab) ? this.#readTab(this.tab, signal) : null,
            this.#readPending(signal),
            this.tab === 'definition' ? this.#loadDefinitionView(signal) : null,
        ]);
        if (needsOf(job).length > 0) {
            const { ResumeOffer } = await import(`./job-resume.js`); // backticks: not preloaded
            this.#resumeOffer ??= new ResumeOffer();
        }
        await this.#resumeOffer?.refresh(job, executions); // before the first draw, so that the main button does not change under the pointer
        return { job, uid: versionOf(response).uid, executions, omitted: total - executions.length, oldestWhole, schedule, missed, revisions, isSecret, loadedTab, pending };
    }

    /** The job's situation, queued runs and running backfills. If they cannot be read, the last ones stay until the next poll. */
    async #readPending(signal) {
        const job = encodeURIComponent(this.name);
        this.#nextPoll = Infinity;
        try {
            const [situation, { data: queue, response }, backfills] = await Promise.all([get(`${jobApi(this.name, 'explain')}?upcoming=${UPCOMING}`, { signal }),
                request(`/v1/queue?job=${job}&_end=${QUEUED}`, { signal }), get(`/v1/backfills?job=${job}&state=running`, { signal })]);
            return { situation, queue, queued: Number(response.headers.get('X-Total-Count')), backfills: backfills.length };
        } catch (failure) {
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
            return this.pending ?? { queue: [], queued: 0, backfills: 0 };
        } finally {
            this.#nextPoll = Date.now() + PENDING_INTERVAL;
        }
    }

    /** No event tells of the queue or of backfills. */
    async #pollPending() {
        const before = this.pending;
        const pending = await this.#readPending();
        if (this.pending === before && JSON.stringify(pending) !== JSON.stringify(before)) { // a reload meanwhile has newer data
            this.pending = pending;
            this.#draw();
        }
    }

    async #readTab(tab, signal) {
        const { read, view, update } = await import(`./job-${tab}.js`);
        const rows = await read(this.name, signal);
        this.reloadSoon(3000); // no event tells of them
        return { tab, rows, view, update };
    }

    async #loadDefinitionView(signal) {
        const [{ definitionView }] = await Promise.all([import(`./definition-view.js`), loadJobFields(signal)]); // backticks: not preloaded
        this.definitionView = definitionView;
    }

    async #export() {
        const [{ exportJob }] = await Promise.all([import(`./export.js`), loadJobFields()]);
        exportJob(this.job);
    }

    async #readRevisions(signal) {
        this.revisionsView ??= (await import(`./revisions-view.js`)).revisionsView; // backticks: not preloaded
        return get(`${jobApi(this.name, 'revisions')}?_end=${REVISIONS}`, { signal });
    }

    gone(failure) {
        if (failure.status !== 404 || (failure.kind && failure.kind !== 'job-not-found')) {
            return false;
        }
        this.#gone(this.job ? 'job.gone' : 'job.unknown');
        return true;
    }

    show(data) {
        if (this.head && (!this.head.isConnected || data.uid !== this.uid)) {
            this.#createdAgain();
        }
        Object.assign(this, data);
        this.classList.remove('is-gone');
        if (!this.head) {
            this.#build();
            eachSecond((now) => {
                countIn(this, now);
                this.timeLine.tick(now);
                if (now >= this.#nextPoll) {
                    this.#pollPending();
                }
                this.#resumable.refresh(this.name, this.executions).then((changed) => changed && this.#drawHistory());
                if (!document.hidden) {
                    this.#resumeOffer?.refresh(this.job, this.executions).then((changed) => changed && this.#drawActions());
                }
            });
            document.addEventListener('dk-suspensions', () => this.#drawPending());
            const at = instant(new URLSearchParams(location.search).get('at'));
            if (at !== null) {
                this.#askAbout(at);
            }
        }
        this.#draw();
    }

    events(list) {
        let touched = false;
        for (const { type, data } of list) {
            if (type === 'job-deleted' && data?.name === this.name) {
                this.#gone('job.gone');
                touched = false;
            } else if (type === 'job' && data.name === this.name) {
                applyJob(this.job, data);
                this.reloadSoon(1000);
                touched = true;
            } else if (type === 'execution' && data.job_name === this.name) {
                putExecution(this.executions, data);
                this.reloadSoon(1000); // for the status of a run that is not among the job's recent ones
                touched = true;
            } else if (type === 'maintenance' || (type === 'missed' && data.name === this.name) || (type === 'alert' && data.job === this.name)) {
                this.reloadSoon(1000);
            }
        }
        if (touched && this.head.isConnected) {
            this.#draw();
        }
    }

    #gone(words) {
        this.#log?.close();
        this.#log = null;
        this.querySelector('.gone-note')?.remove();
        this.classList.add('is-gone');
        if (!this.head) {
            this.body.replaceChildren();
        }
        this.head?.remove();
        this.body.before(el('div', { class: 'page-error gone-note', role: 'alert' },
            el('p', { class: 'strong' }, say(words)), el('p', {}, bdi(this.name)), el('a', { class: 'button', href: '/ui/jobs' }, say('job.toList'))));
    }

    /** Another job has taken the name, so the former one's output goes. */
    #createdAgain() {
        this.#log?.close();
        this.#log = null;
        this.#picked = null;
        this.#pinned = false;
        this.outputBody.replaceChildren();
        this.querySelector('.page-head').append(this.head);
    }

    #build() {
        this.chip = chip('');
        this.off = el('span', { class: 'chip is-never' }, statusIcon('disabled'), say('status.disabled'));
        this.runButton = actionButton('run', say('action.run'), async (button) => {
            if (await runJob(this.job, button) === null) {
                this.reloadSoon(0); // no event tells of a queued run
            }
        });
        this.resumeButton = actionButton('run', say('chain.resume'), (button) => this.#resume(button));
        this.resumeButton.classList.add('primary');
        this.toggleButton = actionButton('disabled', say('action.disable'), async (button) => {
            if (await setDisabled({ name: this.name, uid: this.uid }, !this.job.disabled, button)) {
                this.reload();
            }
        });
        this.cancelButton = actionButton('stop', say('action.cancelRuns'), (button) => cancelRuns(this.name, { ...this.pending, running: this.#isRunning() }, button)
            .then(() => this.#pollPending()));
        const save = el('button', { type: 'button', class: 'button', on: { click: () => this.#export() } }, icon('download'), el('span', {}, say('action.export')));
        this.deleteButton = actionButton('trash', say('action.delete'), async (button) => {
            if (await deleteJob(this.name, button)) {
                navigate('/ui/jobs');
            }
        });
        const link = (name, words, href) => el('a', { class: 'button', href }, icon(name), el('span', {}, words));
        this.editLink = link('edit', say('action.edit'), editPage(this.name));
        this.readOnly = el('span', { class: 'muted' }, say('job.readOnly'));
        bind('e', 'keys.edit', () => !this.editLink.hidden && this.editLink.click());
        const more = foldButton('button more-actions', say('job.actions'));
        this.head = el('div', { class: 'job-head' }, this.chip, this.off, this.readOnly,
            el('div', { class: 'actions' }, this.resumeButton, this.runButton, this.cancelButton, more, this.editLink, this.toggleButton,
                may('edit') ? link('copy', say('action.duplicate'), newPage(this.name)) : null, save, this.deleteButton));
        this.querySelector('.page-head').append(this.head);
        this.tabs = el('nav', { class: 'tabs', 'aria-label': say('job.tabs') });
        this.panes = {
            history: el('div', {}, this.#buildHistory()),
            definition: el('div', { class: 'definition' }),
            changes: el('section', { class: 'panel', 'aria-labelledby': 'h-changes' }),
            ...Object.fromEntries(LOADED_TABS.map((tab) => [tab, el('section', { class: 'panel', 'aria-labelledby': `h-${tab}` })])),
        };
        this.about = el('div', { class: 'job-about' });
        this.situationPanel = new SituationPanel(this.name, () => this.#askAbout(null));
        this.body.append(this.situationPanel.node, this.about, this.tabs, ...Object.values(this.panes));
    }

    #buildHistory() {
        this.cells = new Cells(say('cells.label', plain(this.name)), (group) => this.#pickGroup(group));
        this.cells.node.classList.add('large');
        this.counts = el('span', { class: 'muted count' });
        this.ranges = el('div', { class: 'ranges', role: 'group', 'aria-label': say('range.label') });
        this.timeLine = new TimeLine({ open: (group) => this.#pickGroup(group), select: (from, to) => this.#go({ rangeText: `${from}-${to}` }) });
        this.chart = new DurationChart(statusSeries());
        this.chart.node.classList.add('durations');
        this.chartWords = el('p', { class: 'muted small-print chart-words' });
        const lines = el('section', { class: 'panel lines', 'aria-labelledby': 'h-lines' },
            el('div', { class: 'panel-head' }, el('h2', { id: 'h-lines' }, say('job.lines')), this.cells.node, this.counts, this.ranges),
            el('div', { class: 'drawings' }, this.timeLine.node, this.chartWords, this.chart.node));
        this.planned = el('section', { class: 'panel planned', 'aria-labelledby': 'h-schedule' });
        this.facts = el('section', { class: 'panel facts', 'aria-labelledby': 'h-facts' });
        this.notRun = el('section', { class: 'panel not-run', 'aria-labelledby': 'h-missed' });
        this.output = el('section', { class: 'panel output', 'aria-labelledby': 'h-output' });
        this.outputHead = el('div', { class: 'panel-head' });
        this.outputBody = el('div', {});
        this.output.append(this.outputHead, this.outputBody);
        this.tbody = el('tbody', {});
        this.none = el('p', { class: 'muted none' });
        const head = ['when', 'result', 'took', 'node', 'attempt', 'trigger'].map((name) => el('th', { scope: 'col', class: `h-${name}` }, say(`job.column.${name}`)));
        this.table = el('table', { class: 'history', 'aria-labelledby': 'h-history' }, el('thead', {}, el('tr', {}, head)), this.tbody);
        this.shown = el('span', { class: 'muted count' });
        this.allRuns = el('a', { href: `/ui/runs?job=${encodeURIComponent(this.name)}&range=all` }, say('job.history.all'));
        const table = el('section', { class: 'panel history-panel', 'aria-labelledby': 'h-history' },
            el('div', { class: 'panel-head' }, el('h2', { id: 'h-history' }, say('job.history')), this.shown, this.allRuns),
            el('div', { class: 'scrolls', tabindex: '0', role: 'region', 'aria-labelledby': 'h-history' }, this.table), this.none);
        return el('div', { class: 'job-grid' }, table, this.output, lines, el('div', { class: 'side' }, this.planned, this.notRun, this.facts));
    }

    /** For a job that runs a method of an application. */
    async #drawMethod() {
        const { app, method } = this.job.executor === 'worker' ? this.job.executor_config ?? {} : {};
        if (!app || !method) {
            this.method?.replaceChildren();
            return;
        }
        const { followProgress, methodNote } = await import(`./method-progress.js`);
        if (!this.method) {
            this.method = el('div');
            this.about.before(this.method, followProgress(app, () => this.#isRunning(), (run) => run.job === this.name));
        }
        setChildren(this.method, JSON.stringify(this.job.executor_config), () => methodNote(this.job));
    }

    #draw() {
        const { job } = this;
        setChildren(this.querySelector('h1'), job.displayname, () => bdi(job.displayname || this.name));
        setChildren(this.toggleButton, String(job.disabled), () => [icon(job.disabled ? 'enable' : 'disabled'),
            el('span', {}, say(job.disabled ? 'action.enable' : 'action.disable'))]);
        this.#drawActions();
        setChildren(this.about, JSON.stringify([job.description, job.links]), () => aboutNodes(job));
        this.#drawMethod();
        this.#drawPending();
        this.#drawTabs();
        this.cells.show(job.recent ?? []);
        const [next, schedule] = [this.#situation().next_message, this.#schedule()];
        setChildren(this.planned, JSON.stringify([job.schedule, job.parent_job, job.needs, job.join, job.disabled, schedule, next]), () => scheduleNodes(job, schedule, next));
        setChildren(this.facts, JSON.stringify({ ...job, recent: 0, next: 0, status: 0 }), () => this.#summary());
        this.#drawMissed();
        this.#drawHistory();
        this.#follow();
        countIn(this, Date.now());
    }

    /** If the situation could not be read yet, the job's own fields stand in for it. */
    #situation() {
        return this.pending.situation ?? { state: this.job.status, message: '', reasons: [], next_run: this.job.next };
    }

    /** A job without a zone of its own has that of its parents or of the servers. */
    #zone() {
        return this.#situation().timezone ?? this.job.timezone;
    }

    #schedule() {
        return effectiveSchedule(this.schedule, this.pending.situation);
    }

    #drawPending() {
        const situation = this.#situation();
        setChip(this.chip, situation.state);
        this.off.hidden = !this.job.disabled || situation.state === 'disabled';
        this.situationPanel.show(situation);
    }

    async #askAbout(at) {
        (await import(`./job-instant.js`)).askAboutInstant(this.name, this.#situation(), at); // backticks: not preloaded
    }

    async #resume(button) {
        const chainRun = this.#resumeOffer.chainRun(this.job, this.executions);
        const { repeatStep } = await import(`./chain-resume.js`); // backticks: not preloaded
        await repeatStep(chainRun, this.name, button, () => this.reloadSoon(0));
    }

    /** The status leaves out the runs for older instants. Those of a running backfill count as that backfill. */
    #isRunning() {
        return this.job.status === 'running' || this.executions.some(({ state, backfill }) => unfinished(state) && !(backfill && this.pending.backfills > 0));
    }

    /** Offers only what the caller's grants allow for this job. */
    #drawActions() {
        const [mayRun, mayEdit] = ['run', 'edit'].map((role) => !roleRefusal(role, this.job));
        setRefusal(this.runButton, runRefusal(this.job));
        setRefusal(this.toggleButton, roleRefusal('run', this.job));
        this.runButton.hidden = this.toggleButton.hidden = !mayRun;
        setRefusal(this.resumeButton, runRefusal(this.job));
        this.resumeButton.hidden = !mayRun || !this.#resumeOffer?.chainRun(this.job, this.executions);
        this.runButton.classList.toggle('primary', this.resumeButton.hidden);
        this.cancelButton.hidden = !mayRun || (!this.#isRunning() && this.pending.queued + this.pending.backfills === 0);
        this.editLink.hidden = this.deleteButton.hidden = !mayEdit;
        this.readOnly.hidden = mayRun;
    }

    #drawTabs() {
        const { job } = this;
        const offered = { chain: Boolean(job.parent_job || job.needs || job.dependent_jobs?.length), backfills: canBackfill(job), deliveries: Boolean(job.hook),
            tasks: Boolean(takesTasks(job) || this.#situation().tasks) };
        const tabs = TABS.filter((tab) => tab === this.tab || offered[tab] !== false);
        setChildren(this.tabs, `${tabs} ${this.#address({})}`, () => tabs.map((tab) => el('a', {
            href: tab === 'chain' ? pipelinePage({ job: this.name, step: this.name }) : this.#address({ tab }), 'aria-current': tab === this.tab ? 'page' : null,
            on: { click: (event) => {
                if (tab !== 'chain' && !event.ctrlKey && !event.metaKey && !event.shiftKey) {
                    event.preventDefault();
                    this.#go({ tab });
                    this.tabs.querySelector('[aria-current=page]').focus();
                }
            } },
        }, say(`job.tab.${tab}`))));
        Object.entries(this.panes).forEach(([tab, pane]) => { pane.hidden = tab !== this.tab; });
        if (this.tab === 'definition' && this.definitionView) {
            setChildren(this.panes.definition, JSON.stringify([{ ...job, recent: 0, next: 0, status: 0 }, this.schedule.description, this.schedule.misfire_grace]), () => this.definitionView(job, this.schedule, this.isSecret));
        } else if (this.tab === 'changes' && this.revisions) {
            setChildren(this.panes.changes, JSON.stringify(this.revisions), () => this.revisionsView(job, this.revisions, this.isSecret, () => this.reload()));
        } else if (this.tab === this.loadedTab?.tab && this.loadedTab.update) {
            this.loadedTab.update(this.panes[this.tab], job, this.loadedTab.rows, () => this.reload());
        } else if (this.tab === this.loadedTab?.tab) {
            const { rows, view } = this.loadedTab;
            setChildren(this.panes[this.tab], JSON.stringify(rows), () => view({ ...job, timezone: this.#zone() }, rows, () => this.reload()));
        }
    }

    #drawMissed() {
        const { job, missed } = this;
        this.notRun.hidden = missed.length === 0;
        setChildren(this.notRun, JSON.stringify(missed), () => [
            el('div', { class: 'panel-head' }, el('h2', { id: 'h-missed' }, say('missed.title')),
                el('span', { class: 'muted count' }, say('missed.counts', number(job.missed_count ?? 0), number(job.skipped_count ?? 0)))),
            el('ul', { class: 'missed' }, missed.map((record) => missedRow(record, this.#zone(), this.#runMissedButton(record)))),
        ]);
    }

    #runMissedButton(record) {
        const { job } = this;
        // The time of a skipped webhook or manual run has a fraction, and is no instant of the schedule.
        if (!canBackfill(job) || roleRefusal('run', job) || record.made_up || ['rollback', 'incomplete-period'].includes(record.reason)
            || record.first.includes('.')) {
            return null;
        }
        const button = actionButton('run', say('missed.makeUp'), async () => {
            if (await (await import(`./job-backfills.js`)).runMissed({ ...job, timezone: this.#zone() }, record, button)) {
                this.#go({ tab: 'backfills' });
            }
        });
        button.classList.add('small', 'nowrap');
        return button;
    }

    #drawHistory() {
        const now = Date.now();
        const range = readRange(this.rangeText, now);
        const all = groups(this.executions, this.job.recent);
        const list = range === null ? all : all.filter((group) => inRange(range, group.startedAt));
        setText(this.counts, countsOf(this.job, range === null ? null : list));
        this.#drawLines(list, range, now);
        const { queue, queued } = this.pending;
        this.table.hidden = list.length + queue.length === 0;
        this.none.hidden = !this.table.hidden;
        this.allRuns.hidden = this.omitted <= 0;
        const empty = this.job.status ? 'job.history.noneKept' : 'job.history.none';
        setText(this.none, say(all.length ? 'job.history.noneInRange' : empty));
        setText(this.shown, [range === null || all.length === 0 ? '' : say('job.history.some', number(list.length), number(all.length)),
            this.omitted > 0 ? sayCount('job.history.omitted', this.omitted) : ''].filter(Boolean).join(' \u00b7 '));
        const key = JSON.stringify([this.#picked?.id, this.group, [...this.#opened], this.oldestWhole, this.#resumable.groups, queue, queued, list.map((group) => group.members.map((e) => [group.status, e.id, e.state, e.finished_at, e.worker]))]);
        setChildren(this.tbody, key, () => {
            const focused = this.tbody.contains(document.activeElement) ? document.activeElement.dataset.id : null;
            if (focused) {
                queueMicrotask(() => this.tbody.querySelector(`[data-id="${CSS.escape(focused)}"]`)?.focus());
            }
            const job = { name: this.name, timezone: this.#zone() };
            const view = { job, resumable: this.#resumable.groups, pointed: this.group, picked: this.#picked?.id, pick: (execution) => this.#pick(execution, true),
                opened: this.#opened, oldestWhole: this.oldestWhole, toggle: (group) => this.#toggle(group) };
            return [queuedRows(queue, queued, job), historyRows(list, view)];
        });
    }

    #toggle(group) {
        if (!this.#opened.delete(group)) {
            this.#opened.add(group);
        }
        this.#drawHistory();
    }

    #drawLines(list, range, now) {
        const { job, missed } = this;
        setChildren(this.ranges, this.rangeText, () => this.#rangeButtons(range));
        const marks = list.filter((group) => group.startedAt !== null)
            .map((group) => ({ at: group.startedAt, status: group.status, group: group.group, words: `${statusWord(group.status)}, ${stamp(group.startedAt, now)}` }));
        for (const record of missed) {
            const at = instant(record.last);
            if (inRange(range, at)) {
                marks.push({ at, status: missedStatus(record), words: `${missedWords(record)}, ${instantWords(at, now, this.#zone())}` });
            }
        }
        const firings = job.disabled ? [] : (this.#schedule().next ?? []).map((firing) => ({ at: instant(firing.utc), words: stamp(instant(firing.utc), now) }));
        const oldest = marks.length ? Math.min(...marks.map((mark) => mark.at)) : now - SHORTEST_LINE;
        const from = range === null ? Math.min(oldest - (now - oldest) * 0.02, now - SHORTEST_LINE) : range.from;
        this.timeLine.show({ from, to: range?.to ?? null, marks, firings, label: sayCount('timeLine.label', marks.length, number(firings.length)) });
        const runs = [...list].reverse().filter((group) => group.finishedAt !== null && group.startedAt !== null)
            .map(({ group, startedAt, finishedAt, status }) => ({
                at: startedAt, ms: finishedAt - startedAt, status, picked: group === String(this.#picked?.group), open: () => this.#pickGroup(group),
            }));
        const { median, longest } = summary(runs);
        this.chart.node.hidden = runs.length === 0;
        this.chart.show(runs, sayCount('chart.label', runs.length, span(median), span(longest)), goSpan(job.timeout));
        setText(this.chartWords, [runs.length ? say('chart.words', span(median), span(longest)) : say('chart.none'),
            job.timeout ? say('chart.timeout', job.timeout) : ''].filter(Boolean).join(' \u00b7 '));
    }

    #rangeButtons(range) {
        const button = (text, words) => el('button', { type: 'button', class: 'button small', 'aria-pressed': String(this.rangeText === text), on: {
            click: () => { this.#go({ rangeText: text }); this.ranges.querySelector('[aria-pressed=true]')?.focus(); },
        } }, words);
        const own = range !== null && range.name === null;
        return [button('', say('range.all')), ...RANGE_NAMES.map((name) => button(name, say(`range.${name}`))),
            own ? el('span', { class: 'muted own-range' }, rangeWords(range.from, range.to, Date.now())) : null].filter(Boolean);
    }

    #pickGroup(group) {
        const members = this.executions.filter((known) => String(known.group) === group);
        const [execution] = isWide(members) ? failuresFirst(members) : members;
        if (execution) {
            this.#opened.add(group);
            this.group = group;
            this.#pick(execution, true);
        }
    }

    /** Shows the newest execution's output, unless the user selected another one. */
    #follow() {
        if (this.group && !this.#picked) {
            this.#pickGroup(this.group);
            if (this.#picked) {
                return;
            }
        }
        const started = this.executions.filter(({ state }) => state !== 'waiting');
        if (!this.#pinned && started.length > 0) {
            const [{ members }] = groups(started);
            const [newest] = isWide(members) ? failuresFirst(members) : members.slice(-1);
            if (newest.id !== this.#picked?.id) {
                this.#pick(newest, false);
            }
        } else if (started.length === 0 && !this.outputBody.hasChildNodes()) {
            this.outputHead.replaceChildren(el('h2', { id: 'h-output' }, say('job.output')));
            this.outputBody.replaceChildren(el('p', { class: 'muted none' }, say('job.output.none')));
        }
        this.#outputTitle();
    }

    #pick(execution, pinned) {
        this.#picked = execution;
        this.#pinned = pinned;
        this.#log?.close();
        this.#log = new LogView({
            url: jobApi(this.name, 'executions', execution.id, 'output'), file: `${this.name}-${execution.id}.log`, state: execution.state,
            onEnd: (ended) => ended && this.events([{ type: 'execution', data: { job_name: this.name, ...ended, output: undefined } }]),
        });
        this.outputBody.replaceChildren(this.#log.node);
        this.#drawHistory();
        this.#outputTitle();
    }

    #outputTitle() {
        const execution = this.executions.find((known) => known.id === this.#picked?.id) ?? this.#picked;
        if (!execution) {
            return;
        }
        setChildren(this.outputHead, JSON.stringify([execution.id, execution.state, this.#pinned]), () => [
            el('h2', { id: 'h-output' }, say('job.output')), chip(execution.state),
            el('span', { class: 'muted' }, bdi(execution.node_name), ' \u00b7 ', stamp(instant(execution.started_at), Date.now())),
            el('span', { class: 'grow' }),
            this.#pinned ? el('button', { type: 'button', class: 'button small', on: { click: () => { this.#pinned = false; this.#follow(); } } }, say('job.output.newest')) : null,
            el('a', { class: 'button small', href: runPage(this.name, execution.id) }, say('job.output.open')),
        ].filter(Boolean));
    }

    /** The most important facts of the definition, beside the history. */
    #summary() {
        const { job } = this;
        const config = { ...masked(job, this.isSecret).executor_config };
        const { command, script } = config;
        delete config.command;
        delete config.script;
        const when = (text) => (instant(text) === null ? say('never') : agoNode(instant(text), job.timezone));
        const showNodes = async ({ currentTarget }) => (await import(`./job-nodes.js`)).showNodes(job.name, currentTarget);
        const rows = [
            command !== undefined ? fact(say('fact.command'), code(command)) : null,
            script !== undefined ? fact(say('fact.script'), code(script)) : null,
            fact(say('fact.executor'), bdi(job.executor || say('none')), ' ', pairs(config)),
            job.owner ? fact(say('fact.owner'), bdi(job.owner), job.owner_email ? el('span', { class: 'muted' }, ' ', bdi(job.owner_email)) : null) : null,
            pairs(job.tags).length ? fact(say('fact.tags'), pairs(job.tags)) : null,
            (job.executor === 'worker' && config.app) || isHead(job) ? null : fact(say('fact.nodes'), el('button', { type: 'button', class: 'link', on: { click: showNodes } }, say('nodes.show'))),
            pairs(job.metadata).length ? fact(say('fact.metadata'), metadataLinks(job.metadata)) : null,
            (job.parent_job || job.needs) && job.schedule ? fact(say('fact.parent'), parentLinks(job)) : null,
            job.dependent_jobs?.length ? fact(say('fact.dependents'), job.dependent_jobs.map((name) => el('a', { class: 'pair', href: jobPage(name) }, bdi(name)))) : null,
            fact(say('fact.lastSuccess'), when(job.last_success)),
            fact(say('fact.lastError'), when(job.last_error)),
        ];
        return [el('div', { class: 'panel-head' }, el('h2', { id: 'h-facts' }, say('job.facts'))), el('dl', {}, rows.filter(Boolean))];
    }
}

/** Only the definition and its export need the table of fields. */
async function loadJobFields(signal) {
    await (await import(`./job-fields.js`)).loadJobFields(signal);
}

/** How many executions succeeded and failed: of the whole job, or of the groups that are shown. */
function countsOf(job, shown) {
    const states = (shown ?? []).flatMap((group) => group.members.map((member) => member.state));
    const failed = states.filter((state) => state === 'failed' || state === 'lost').length;
    return shown === null ? say('job.counts', number(job.success_count), number(job.error_count))
        : say('job.counts', number(states.filter((state) => state === 'success').length), number(failed));
}

/** Whether the job's schedule has past instants. */
function canBackfill({ schedule, parent_job: parent, needs }) {
    return !parent && !needs && !/^(@manually|@after |$)/.test(schedule ?? '');
}

function missedRow(record, zone, action) {
    const [first, last] = [instant(record.first), instant(record.last)];
    const status = missedStatus(record);
    return el('li', { class: `is-${lookOf(status)}` }, statusIcon(status),
        el('span', { class: 'grow' }, missedWords(record), el('span', { class: 'muted below' },
            first === last ? instantNode(first, zone) : instantRangeWords(first, last, Date.now(), zone))), action);
}

customElements.define('dk-job', Job);
