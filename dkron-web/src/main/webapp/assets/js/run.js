// The page of an execution: result, run group, notifications, output.

import { actionButton, cancelRun, runJob } from './actions.js';
import { jobApi, jobPage, pipelinePage, readPath, runPage, tasksPage } from './address.js';
import { ApiError, get } from './api.js';
import { setRefusal } from './cluster.js';
import { countIn } from './counting.js';
import { bdi, el, instantNode, setChildren, timeNode } from './dom.js';
import { fact } from './facts.js';
import { roleRefusal, runRefusal } from './job-permissions.js';
import { readZone } from './job-zones.js';
import { bind } from './keys.js';
import { LogView, lineOf } from './log-view.js';
import { Page } from './page.js';
import { applyJob, endedLate, groups, isComposite, putExecution, unfinished, waitsForWorker } from './patch.js';
import { navigate } from './prefix.js';
import { limitWords, reasonOf } from './reason.js';
import { nodeTimeline } from './runs-address.js';
import { settleRuns } from './settle.js';
import { resumeLink } from './situation.js';
import { chip, setChip } from './status.js';
import { cut, plain } from './text.js';
import { eachSecond } from './ticker.js';
import { instant, span, zoneOfWork } from './time.js';
import { number, say, sayCount } from './words.js';

const EXECUTIONS = 1000; // enough to find the run group of an old execution
const DETAILS_EACH = 1000;
const CHAIN_RUN_EACH = 5000;
const PHASES = ['pulling', 'waiting-for-volume', 'creating', 'scheduling', 'starting', 'stopping', 'reconnecting'];
const LONG_VALUE = 200; // longer ones scroll
const MOST_REASONS = 12;
const NEWEST = 100; // a group on many nodes
const NEW_RUN_TRIES = 20; // followers learn of a new run a moment later
const NEW_RUN_EACH = 150;

class Run extends Page {
    #log = null;
    #detailsTimer = 0;
    #resumeLink = null;
    #reasons = new Map(); // by failed execution; '' while it is loading

    prepare() {
        Object.assign(this, readPath(location.pathname));
        bind('r', 'keys.run', () => !this.runButton?.hidden && this.runButton?.click());
        bind('f', 'keys.follow', () => this.#log?.setFollow(!this.#log.follow));
        window.addEventListener('hashchange', () => lineOf(location.hash) > 0 && this.#log?.goTo(lineOf(location.hash)));
    }

    async read(signal) {
        const [execution, executions, definition, { zone }] = await Promise.all([
            get(`${jobApi(this.job, 'executions', this.id)}?output_size_limit=0`, { signal }),
            get(`${jobApi(this.job, 'executions')}?_end=${EXECUTIONS}&output_size_limit=0`, { signal }),
            get(jobApi(this.job), { signal }),
            readZone(this.job, signal),
        ]);
        return { execution, executions, definition, zone, resumable: await this.#isResumable(execution, signal) };
    }

    /** Whether it is a step that is still failed, in a chain run that has ended. */
    async #isResumable({ chain_run: id, state, group }, signal) {
        if (!id || state === 'success' || unfinished(state)) {
            return false;
        }
        const { findChainRun } = await import(`./chain-resume.js`);
        const run = await findChainRun(id, signal);
        if (run?.state === 'running') {
            this.reloadSoon(CHAIN_RUN_EACH); // no event tells of its end
        }
        return Boolean(run?.restarts?.includes(this.job)) && run.jobs.some((step) => step.name === this.job && String(step.group) === String(group) && step.state !== 'success');
    }

    gone(failure) {
        if (failure.status !== 404) {
            return false;
        }
        this.#gone(failure.kind === 'job-not-found' ? 'job.unknown' : 'run.unknown');
        return true;
    }

    show(data) {
        Object.assign(this, data);
        if (!this.chip) {
            this.#build();
            eachSecond((now) => countIn(this, now));
        }
        this.#draw();
    }

    events(list) {
        for (const { type, data } of list) {
            if (type === 'job-deleted' && data?.name === this.job) {
                this.#gone('job.gone');
            } else if (type === 'execution' && data.job_name === this.job) {
                this.#take(data);
            } else if (type === 'job' && data.name === this.job) {
                applyJob(this.definition, data);
                this.#draw();
            }
        }
    }

    #take(data) {
        putExecution(this.executions, data);
        if (data.id === this.execution.id) {
            const ends = this.execution.state !== data.state && !unfinished(data.state);
            this.execution = { ...this.execution, ...data };
            if (ends) {
                this.#reasons.delete(data.id); // a lost one ends twice
                this.#readResult();
                if (this.execution.chain_run && data.state !== 'success') {
                    this.reloadSoon(CHAIN_RUN_EACH);
                }
            }
        }
        this.#draw();
    }

    /** Events leave out the result and the size of the output. */
    async #readResult() {
        const ended = await get(`${jobApi(this.job, 'executions', this.execution.id)}?output_size_limit=0`).catch(noneYet);
        this.execution = { ...this.execution, result: ended.result, output_size: ended.output_size ?? this.execution.output_size };
        this.#draw();
    }

    /** No event tells of a pull or of the container, so the page asks until there is one. */
    #awaitContainer() {
        const { state, details } = this.execution;
        if (this.#detailsTimer || state !== 'running' || isComposite(this.execution) || !['docker', 'kubernetes'].includes(this.definition.executor)
            || ((details?.container_id || details?.pod) && !details.phase)) {
            return;
        }
        this.#detailsTimer = setTimeout(async () => {
            const now = await get(`${jobApi(this.job, 'executions', this.execution.id)}?output_size_limit=0`).catch(noneYet);
            this.#detailsTimer = 0;
            if (now.id && this.execution.state === 'running') {
                this.execution = { ...this.execution, details: now.details };
                this.#draw();
            }
        }, DETAILS_EACH);
    }

    #gone(words) {
        this.querySelector('.gone-note')?.remove();
        if (!this.chip) {
            this.body.replaceChildren();
        }
        this.querySelector('.job-head .actions')?.remove();
        this.body.before(el('div', { class: 'page-error gone-note', role: 'alert' },
            el('p', { class: 'strong' }, say(words)), el('a', { class: 'button', href: words === 'run.unknown' ? jobPage(this.job) : '/ui/jobs' },
                say(words === 'run.unknown' ? 'run.toJob' : 'job.toList'))));
    }

    #build() {
        this.chip = chip('');
        this.reason = el('p', { class: 'reason mono', prop: { hidden: true } });
        this.unclaimed = el('p', { class: 'banner unclaimed' }, say('run.unclaimed'));
        this.late = el('p', { class: 'banner ended-late' }, say('run.late'));
        this.cancelButton = actionButton('stop', say('action.cancelRun'), (button) => cancelRun(this.job, this.execution.id, button));
        this.settleButton = actionButton('stop', say('settle.go'), () => settleRuns({
            job: this.job, execution: this.execution.id, overdue: this.execution.state === 'running',
        }));
        this.runButton = actionButton('run', say('action.runAgain'), (button) => this.#runAgain(button));
        this.#resumeLink = resumeLink(this.execution.chain_run, this.job);
        this.#resumeLink.classList.replace('small', 'primary');
        this.querySelector('.page-head').append(
            el('div', { class: 'job-head' }, this.chip, el('div', { class: 'actions' }, this.cancelButton, this.settleButton, this.#resumeLink, this.runButton)));
        this.facts = el('dl', { class: 'run-facts' });
        this.group = el('section', { class: 'panel attempts', 'aria-labelledby': 'h-attempts' });
        this.params = el('section', { class: 'panel facts run-values', 'aria-labelledby': 'h-params' });
        this.result = el('section', { class: 'panel facts run-values', 'aria-labelledby': 'h-result' });
        this.processors = el('section', { class: 'panel troubles', 'aria-labelledby': 'h-processors' });
        this.told = el('section', { class: 'panel told', 'aria-labelledby': 'h-told' });
        const output = jobApi(this.job, 'executions', this.execution.id, 'output');
        this.#log = new LogView({
            url: output, search: `${output}/search`, file: `${this.job}-${this.execution.id}.log`, state: this.execution.state, line: lineOf(location.hash),
            onEnd: (ended) => ended && this.#take({ job_name: this.job, ...ended, output: undefined }),
        });
        this.#log.node.classList.add('tall');
        this.body.append(this.reason, this.unclaimed, this.late, this.facts,
            el('div', { class: 'run-panels' }, this.params, this.result, this.group, this.told, this.processors),
            el('section', { class: 'panel output', 'aria-label': say('job.output') }, this.#log.node));
        if (this.execution.node_name.startsWith('app:') && unfinished(this.execution.state)) {
            this.#followProgress(this.execution.node_name.slice('app:'.length));
        }
    }

    async #followProgress(app) {
        const { followProgress } = await import(`./method-progress.js`);
        this.facts.after(followProgress(app, () => unfinished(this.execution.state), (run) => run.execution === this.execution.id));
    }

    /** Runs the job again and opens the new execution, on the same node if possible. A follower resumes its chain run. */
    async #runAgain(button) {
        const { chain_run: chainRun, trigger } = this.execution;
        if (chainRun && (trigger === 'dependent' || this.definition.parent_job || this.definition.needs)) {
            const { repeatStep } = await import(`./chain-resume.js`);
            await repeatStep(chainRun, this.job, button, (warned) => warned || navigate(pipelinePage({ run: chainRun, step: this.job })));
            return;
        }
        const group = await runJob(this.definition, button, { params: this.execution.params, at: instantOf(this.execution) });
        for (let tries = 0; group !== null && tries < NEW_RUN_TRIES; tries++) {
            const newest = await get(`${jobApi(this.job, 'executions')}?_end=${NEWEST}&output_size_limit=0`).catch(noneYet);
            const members = newest.filter((execution) => String(execution.group) === group);
            const next = members.find((execution) => execution.node_name === this.execution.node_name) ?? members[0];
            if (next) {
                navigate(runPage(this.job, next.id));
                return;
            }
            await new Promise((go) => setTimeout(go, NEW_RUN_EACH));
        }
        if (group !== null) {
            navigate(jobPage(this.job, group));
        }
    }

    #draw() {
        const { execution } = this;
        setChip(this.chip, execution.state);
        this.unclaimed.hidden = !waitsForWorker(execution);
        this.late.hidden = !endedLate(execution);
        this.cancelButton.hidden = !unfinished(execution.state);
        this.settleButton.hidden = execution.state !== 'lost' && !(execution.state === 'running' && execution.details?.overdue);
        this.#resumeLink.hidden = !this.resumable;
        this.runButton.hidden = Boolean(execution.task) || execution.item !== undefined; // a manual run would lack the payload or the item
        setRefusal(this.runButton, runRefusal(this.definition));
        setRefusal(this.cancelButton, roleRefusal('run', this.definition));
        setRefusal(this.settleButton, roleRefusal('run', this.definition));
        setChildren(this.facts, JSON.stringify([execution.state, execution.started_at, execution.finished_at, execution.cancelled_by, execution.worker, execution.details]), () => factsOf(execution, this.zone));
        this.#awaitContainer();
        const group = groups(this.executions).find((candidate) => candidate.group === String(execution.group));
        const members = group?.members ?? [];
        this.#readReasons([execution, ...members]);
        const reason = this.#reasonFor(execution);
        this.reason.hidden = reason === '';
        setChildren(this.reason, reason, () => bdi(reason));
        this.group.hidden = members.length < 2;
        setChildren(this.group, JSON.stringify([members.map((member) => [member.id, member.state, member.finished_at]), [...this.#reasons]]),
            () => this.#attempts(members));
        drawValues(this.params, 'params', execution.params);
        drawValues(this.result, 'result', execution.result);
        const troubles = execution.processor_errors ?? [];
        this.processors.hidden = troubles.length === 0;
        setChildren(this.processors, JSON.stringify(troubles), () => [head('h-processors', say('run.processors')),
            el('ul', { class: 'lines-of-text' }, troubles.map((line) => el('li', {}, bdi(line, { class: 'mono' }))))]);
        const told = execution.notifications ?? [];
        this.told.hidden = told.length === 0;
        setChildren(this.told, JSON.stringify(told), () => [head('h-told', say('run.told')), toldTable(told)]);
        countIn(this, Date.now());
    }

    #attempts(members) {
        const good = members.filter((member) => member.state === 'success').length;
        const rows = [...members].sort((a, b) => (a.wave ?? 0) - (b.wave ?? 0)).map((member) => {
            const [started, ended] = [instant(member.started_at), instant(member.finished_at)];
            const here = member.id === this.execution.id;
            const name = el(here ? 'span' : 'a', here ? { 'aria-current': 'true', class: 'strong' } : { href: runPage(this.job, member.id) }, bdi(member.node_name));
            return el('tr', { class: here ? 'picked' : '' },
                el('th', { scope: 'row' }, name), member.wave ? el('td', {}, say('run.inWave', number(member.wave))) : null,
                el('td', {}, say('run.attempt', number(member.attempt))), el('td', {}, chip(member.state)),
                el('td', {}, timeNode(started)), el('td', {}, ended === null ? el('span', { 'data-since': started }) : span(ended - started)),
                el('td', { class: 'mono attempt-reason' }, bdi(cut(this.#reasonFor(member), 160))));
        });
        return [head('h-attempts', say('run.siblings'), sayCount('job.group', members.length, number(good), number(new Set(members.map((m) => m.node_name)).size))),
            el('div', { class: 'scrolls', tabindex: '0', role: 'region', 'aria-labelledby': 'h-attempts' }, el('table', { 'aria-labelledby': 'h-attempts' }, el('tbody', {}, rows)))];
    }

    #reasonFor(execution) {
        if (execution.state === 'cancelled' && execution.reason === 'not-started') {
            return say('reason.leftOut');
        }
        return limitWords(execution) || (this.#reasons.get(execution.id) ?? '');
    }

    /** Loads the reasons of failed executions. */
    #readReasons(executions) {
        const wanted = executions.filter((execution) => (execution.state === 'failed' || execution.state === 'lost') && !this.#reasons.has(execution.id));
        for (const { id } of wanted.slice(0, MOST_REASONS - this.#reasons.size)) {
            this.#reasons.set(id, '');
            reasonOf(this.job, id).then((line) => {
                if (line !== '') {
                    this.#reasons.set(id, line);
                    this.#draw();
                }
            });
        }
    }
}

function noneYet(failure) {
    if (!(failure instanceof ApiError)) {
        throw failure;
    }
    return [];
}

/** The instant that its run works for. The number of a group is a time in nanoseconds. */
function instantOf(execution) {
    return execution.at ?? execution.scheduled_at ?? new Date(Number(String(execution.group).slice(0, -9)) * 1000).toISOString();
}

function valueNode(value) {
    return value.includes('\n') || value.length > LONG_VALUE
        ? el('pre', { tabindex: '0' }, value.split('\n').map((line, i) => [i > 0 ? '\n' : null, bdi(line)]))
        : bdi(value, { class: 'mono' });
}

function drawValues(panel, name, values = {}) {
    const entries = Object.entries(values);
    panel.hidden = entries.length === 0;
    setChildren(panel, JSON.stringify(entries), () => [head(`h-${name}`, say(`run.${name}`)),
        el('dl', {}, entries.map(([key, value]) => fact(bdi(key, { class: 'mono' }), valueNode(value))))]);
}

function head(id, words, count) {
    return el('div', { class: 'panel-head' }, el('h2', { id }, words), count ? el('span', { class: 'muted count' }, count) : null);
}

function toldTable(told) {
    const heads = ['channel', 'event', 'state', 'tries', 'at'].map((name) => el('th', { scope: 'col' }, say(`told.${name}`)));
    const rows = told.map((message) => {
        const known = message.state === 'delivered' || message.state === 'failed';
        const at = instant(message.at);
        return el('tr', {}, el('th', { scope: 'row' }, bdi(message.channel)), el('td', {}, bdi(message.event)),
            el('td', {}, known ? chip(message.state) : bdi(message.state), message.error ? el('span', { class: 'muted below' }, bdi(message.error)) : null),
            el('td', {}, number(message.attempts)), el('td', {}, at === null ? '' : timeNode(at)));
    });
    return el('div', { class: 'scrolls', tabindex: '0', role: 'region', 'aria-labelledby': 'h-told' },
        el('table', { 'aria-labelledby': 'h-told' }, el('thead', {}, el('tr', {}, heads)), el('tbody', {}, rows)));
}

/** A hash by its first twelve digits, as engines list it; the title has all of it. */
function hashFact(words, hash) {
    return hash ? fact(say(words), bdi(hash.replace(/([0-9a-f]{12})[0-9a-f]+$/, '$1'), { class: 'mono', title: hash })) : null;
}

function containerFacts({ state, details = {} }) {
    return [
        state === 'running' && PHASES.includes(details.phase) ? fact(say('run.phase'), say(`run.phase.${details.phase}`)) : null,
        state === 'running' && details.problem ? fact(say('run.problem'), bdi(details.problem)) : null,
        details.kubernetes_job ? fact(say('run.kubernetesJob'), bdi(details.kubernetes_job, { class: 'mono' })) : null,
        details.pod ? fact(say('run.pod'), bdi(details.pod, { class: 'mono' })) : null,
        hashFact('run.container', details.container_id),
        hashFact('run.imageDigest', details.image_digest),
    ];
}

/** @param {{details?: Record<string, string>}} execution */
function retryFacts({ details = {} }) {
    const at = instant(details.retry_at);
    return [
        details.overdue ? fact(say('run.overdue'), say(`run.overdue.${details.overdue}`)) : null,
        details.begun === 'false' ? fact(say('run.begun'), say('run.begun.no')) : null,
        details.retry === 'never' ? fact(say('run.retry'), say('run.retry.never')) : null,
        at === null ? null : fact(say('run.retryAt'), timeNode(at)),
    ];
}

function factsOf(execution, zone) {
    const started = instant(execution.started_at);
    const ended = instant(execution.finished_at);
    const due = instant(execution.scheduled_at);
    const trigger = ['schedule', 'manual', 'dependent', 'retry', 'create', 'backfill', 'hook', 'task'].includes(execution.trigger) ? say(`trigger.${execution.trigger}`) : bdi(execution.trigger ?? '');
    return [
        fact(say('run.node'), isComposite(execution) ? say(execution.task ? 'run.node.steps' : 'run.node.items')
            : el('a', { href: nodeTimeline(execution.node_name, started, ended), title: say('runs.onNode.then', plain(execution.node_name)) }, bdi(execution.node_name))),
        execution.worker ? fact(say('run.worker'), bdi(execution.worker)) : null,
        fact(say('run.attemptFact'), number(execution.attempt)),
        execution.first_node ? fact(say('run.firstNode'), bdi(execution.first_node)) : null,
        execution.wave ? fact(say('run.wave'), number(execution.wave)) : null,
        fact(say('run.trigger'), execution.item === undefined ? trigger : say('items.item', String(execution.item))),
        execution.task ? fact(say('tasks.task'), el('a', { href: tasksPage(execution.job_name, { task: execution.task }) }, bdi(execution.task, { class: 'mono' }))) : null,
        execution.chain_run ? fact(say('chain.run'), el('a', { href: pipelinePage({ run: execution.chain_run, step: execution.job_name }) }, say('chain.run.show'))) : null,
        execution.started_by ? fact(say('run.startedBy'), bdi(execution.started_by)) : null,
        execution.queued_at ? fact(say('run.queuedAt'), timeNode(instant(execution.queued_at))) : null,
        execution.cancelled_by ? fact(say('run.cancelledBy'), bdi(execution.cancelled_by)) : null,
        execution.at && instant(execution.at) !== due ? fact(say('run.at'), instantNode(instant(execution.at), zoneOfWork(execution, zone))) : null,
        due === null ? null : fact(say('run.due'), instantNode(due, zone)),
        fact(say(execution.state === 'waiting' ? 'run.recorded' : 'run.started'), timeNode(started),
            due === null ? null : el('span', { class: 'muted', title: say('run.delay') }, ` +${span(started - due)}`)),
        fact(say('run.ended'), ended === null ? say('run.notYet') : timeNode(ended)),
        fact(say('run.took'), ended === null ? el('span', { 'data-since': started }) : span(ended - started)),
        ...containerFacts(execution),
        execution.exit_code === undefined ? null : fact(say('run.exitCode'), String(execution.exit_code)),
        ...retryFacts(execution),
        execution.output_size > 0 ? fact(say('run.printed'), say('run.bytes', number(execution.output_size))) : null,
    ].filter(Boolean);
}

customElements.define('dk-run', Run);
