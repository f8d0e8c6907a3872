// What needs attention: failing, missed, hanging, late and held jobs, each with its cause and the next steps.

import { alertPage, jobPage, listPage, pipelinePage, readList, runPage, tasksPage } from './address.js';
import { acknowledge, isSeen } from './alert-banner.js';
import { causeNode } from './cause.js';
import { needsLeader } from './cluster.js';
import { bdi, el, instantNode, setChildren, setNodes, setText, timeNode } from './dom.js';
import { icon } from './icons.js';
import { missedWords } from './missed.js';
import { groupProblems } from './overview-problems.js';
import { nodeTimeline, runsPage } from './runs-address.js';
import { settleButton } from './settle.js';
import { reasonLinks, resumeLinks, smallLink } from './situation.js';
import { statusWord } from './status.js';
import { plain } from './text.js';
import { dateWords, instant, span } from './time.js';
import { number, say, sayCount } from './words.js';

/**
 * @typedef {import('./overview-problems.js').Problem} Problem
 * @typedef {{href: string, cause: any, when: any, links: HTMLElement[]}} RowParts
 */

const FOLDED_ROWS = 4;
const HOLD_LINKS = 2;
const MAX_NAMED = 3;

/** @type {Record<string, {look: string, icon: string, parts: (problem: Problem) => RowParts, all?: string}>} */
const KINDS = {
    quarantined: { look: 'failed', icon: 'disabled', parts: alertParts },
    lost: { look: 'failed', icon: 'missed', parts: alertParts },
    stalled: { look: 'failed', icon: 'missed', parts: alertParts },
    failed: { look: 'failed', icon: 'failed', parts: failedParts, all: runsPage({ state: 'failed', range: '7d' }) },
    not_reached: { look: 'missed', icon: 'never', parts: heldParts, all: '/ui/jobs?status=not_reached' },
    undone: { look: 'missed', icon: 'missed', parts: undoneParts },
    tasks: { look: 'failed', icon: 'failed', parts: failedTaskParts },
    backfills: { look: 'failed', icon: 'failed', parts: backfillParts },
    queued: { look: 'waiting', icon: 'waiting', parts: heldParts, all: '/ui/jobs?status=queued' },
    waiting: { look: 'waiting', icon: 'waiting', parts: heldParts, all: '/ui/jobs?status=waiting' },
    retrying: { look: 'waiting', icon: 'clock', parts: heldParts, all: '/ui/jobs?status=retrying' },
    suspended: { look: 'waiting', icon: 'disabled', parts: heldParts, all: '/ui/jobs?status=suspended' },
    missed: { look: 'missed', icon: 'missed', parts: missedParts, all: runsPage({ state: 'missed', range: '7d' }) },
    hanging: { look: 'waiting', icon: 'running', parts: hangingParts },
    late: { look: 'waiting', icon: 'clock', parts: alertParts },
    unusual: { look: 'waiting', icon: 'clock', parts: alertParts },
};

export class Attention {
    #groups = Object.fromEntries(Object.keys(KINDS).map((kind) => [kind, new ProblemGroup(kind)]));
    #head = el('div', { class: 'panel-head' });
    #list = el('div');

    node = el('section', { class: 'panel attention', 'aria-labelledby': 'h-attention' }, this.#head, this.#list);

    /**
     * @param {Parameters<typeof groupProblems>[0]} overview
     * @param {import('./overview-problems.js').Alert[]} alerts
     * @param {Problem[]} backfills
     * @param {string} doubt the key of the words that say why the data may be incomplete; '' if they are current
     */
    show(overview, alerts, backfills, doubt) {
        const groups = groupProblems(overview, alerts, backfills);
        const clear = groups.length === 0 && doubt === '';
        this.node.classList.toggle('is-clear', clear);
        setChildren(this.#head, `${clear} ${doubt}`, () => (clear
            ? [icon('success'), el('h2', { id: 'h-attention' }, say('overview.clear')), el('span', { class: 'muted' }, say('overview.clear.what'))]
            : [el('h2', { id: 'h-attention' }, say('overview.attention')), doubt ? el('span', { class: 'strong' }, say(doubt)) : []]));
        groups.forEach((group) => this.#groups[group.kind].show(group));
        setNodes(this.#list, groups.map((group) => this.#groups[group.kind].node));
    }
}

class ProblemGroup {
    #kind;
    #unfolded = false;
    /** @type {Map<string, HTMLElement>} */
    #rows = new Map();
    #list = el('ul');
    #count = el('span', { class: 'problem-count' });
    #more = el('button', { type: 'button', class: 'link' });
    #rest = el('span', { class: 'muted' });

    /** @param {string} kind */
    constructor(kind) {
        this.#kind = kind;
        const { look, all } = KINDS[kind];
        this.node = el('section', { class: `problems is-${look}`, 'aria-labelledby': `h-${kind}` },
            el('div', { class: 'problems-head' }, el('h3', { id: `h-${kind}` }, icon(KINDS[kind].icon), say(`overview.group.${kind}`), ' ', this.#count),
                all ? el('a', { href: all }, say(`overview.group.${kind}.all`)) : null),
            el('div', {}, this.#list, el('p', { class: 'problems-more' }, this.#more, this.#rest)));
    }

    /** Only visible rows are built, since each failure needs a request for its cause. @param {import('./overview-problems.js').Group} group */
    show(group) {
        const { total, problems } = group;
        const before = this.#rows;
        this.#rows = new Map(problems.slice(0, this.#unfolded ? Infinity : FOLDED_ROWS).map((problem) => {
            const key = JSON.stringify([problem, problem.alert && isSeen(problem.alert)]);
            return [key, before.get(key) ?? row(problem, KINDS[this.#kind].parts(problem))];
        }));
        setNodes(this.#list, [...this.#rows.values()]);
        setText(this.#count, number(total));
        this.#more.hidden = problems.length <= FOLDED_ROWS;
        this.#more.setAttribute('aria-expanded', String(this.#unfolded));
        setText(this.#more, this.#unfolded ? say('overview.fewer') : say('overview.more', number(problems.length - FOLDED_ROWS)));
        const rest = [total > problems.length && sayCount('overview.unlisted', total - problems.length), group.complete === false && say('overview.unchecked')].filter(Boolean);
        setText(this.#rest, rest.join(' '));
        this.#more.parentElement.hidden = this.#more.hidden && rest.length === 0;
        this.#more.onclick = () => {
            this.#unfolded = !this.#unfolded;
            this.show(group);
        };
    }
}

/**
 * @param {Problem} problem
 * @param {RowParts} parts
 */
function row({ name, displayname, owner, owner_email: email, alert }, { href, cause, when, links }) {
    const whose = owner ? el('a', { class: 'problem-owner', href: listPage({ ...readList(''), owner }), title: email ? plain(email) : null }, bdi(owner)) : null;
    const seen = alert && isSeen(alert) ? alert.acknowledged : null;
    const button = alert?.may_acknowledge && !seen ? needsLeader(el('button', { type: 'button', class: 'button small', on: { click: () => acknowledge(alert) } }, say('alerts.acknowledge'))) : null;
    return el('li', { class: 'problem' },
        el('div', { class: 'problem-job' }, el('a', { href, class: 'row-name', title: plain(displayname || name) }, bdi(name)), whose),
        el('div', { class: 'problem-cause' }, cause, seen ? el('span', { class: 'muted below' }, say('overview.acknowledged'), ' ', bdi(seen.by), seen.note ? [': ', bdi(seen.note)] : null) : null),
        el('div', { class: 'problem-when muted' }, when),
        el('div', { class: 'problem-links' }, links, button));
}

/** @param {string} name */
function jobLink(name) {
    return el('a', { class: 'button small opens-job', href: jobPage(name) }, say('overview.openJob'));
}

/** @param {Problem} run */
function runLinks({ name, execution, node_name: node, started_at: start, finished_at: end }) {
    const href = nodeTimeline(node, Number(instant(start)), instant(end));
    const others = el('a', { class: 'button small on-node', href, title: say('runs.onNode.then', plain(node)) }, el('span', {}, say('runs.onNode'), ' ', bdi(node)));
    return [smallLink(runPage(name, execution), say('job.output')), others];
}

/**
 * @param {string} words
 * @param {string} time
 */
function timeOf(words, time) {
    return [say(words), ' ', timeNode(instant(time))];
}

/** @param {Problem} job */
function failedParts(job) {
    return {
        href: job.execution ? runPage(job.name, job.execution) : jobPage(job.name),
        cause: job.execution ? causeNode(job.name, job.execution, { reason: job.reason }) : statusWord(job.status),
        when: timeOf(job.longer ? 'overview.failed.longer' : 'overview.failed.since', job.since),
        links: [...resumeLinks(job.name, job.situation?.reasons ?? []), ...(job.node_name ? runLinks(job) : []), smallLink(`${jobPage(job.name)}?tab=changes`, say('job.tab.changes'))],
    };
}

/** @param {Problem} job */
function missedParts(job) {
    return {
        href: jobPage(job.name),
        cause: [missedWords({ reason: job.reason, count: job.count }), el('span', { class: job.ran_since ? 'muted below' : 'below not-run' }, say(job.ran_since ? 'overview.missed.ran' : 'overview.missed.notRun'))],
        when: [say(job.reason === 'incomplete-period' ? 'overview.missed.period' : 'overview.missed.due'), ' ', instantNode(Number(instant(job.last)), job.situation?.timezone)],
        links: [...resumeLinks(job.name, job.situation?.reasons ?? []), smallLink(`${jobPage(job.name)}?at=${encodeURIComponent(job.last)}`, say('instant.go')), jobLink(job.name)],
    };
}

/** @param {Problem} job */
function hangingParts(job) {
    if (!job.execution) {
        return alertParts(job);
    }
    const detail = job.alert ? bdi(job.alert.text) : say('overview.hanging.usual', span(job.usual_ms ?? 0));
    return {
        href: runPage(job.name, job.execution),
        cause: [say('overview.hanging.for'), ' ', el('span', { 'data-since': instant(job.started_at) }), el('span', { class: 'muted below' }, detail)],
        when: timeOf('overview.failed.since', job.started_at),
        links: runLinks(job),
    };
}

/** @param {Problem} job */
function heldParts(job) {
    const { name, hold } = job;
    if (!hold) {
        return alertParts(job);
    }
    const links = reasonLinks(name, hold).slice(0, HOLD_LINKS);
    return { href: jobPage(name), cause: bdi(hold.message), when: hold.since && timeOf('overview.failed.since', hold.since), links: links.length > 0 ? links : [jobLink(name)] };
}

/** @param {string} day */
function dayWords(day) {
    return dateWords(day, { dateStyle: 'medium' });
}

/** @param {string[]} names @param {string} separator */
function firstOf(names, separator) {
    return names.slice(0, MAX_NAMED).join(separator) + (names.length > MAX_NAMED ? ` ${sayCount('names.more', names.length - MAX_NAMED)}` : '');
}

/** @param {Problem} pipeline */
function undoneParts(pipeline) {
    const { name, runnable_job: job = name, days, states, undone_jobs: jobs } = pipeline;
    const href = pipelinePage({ job });
    return {
        href,
        cause: [sayCount('overview.undone.days', days.length, firstOf(days.map(dayWords), '; ')),
            el('span', { class: 'muted below' }, states.map(statusWord).join(', '), ': ', bdi(firstOf(jobs, ', ')))],
        when: [say('overview.undone.newest'), ' ', dayWords(days.at(-1))],
        links: [smallLink(href, say('overview.undone.open')), ...dismissButton(pipeline, 'days')],
    };
}

/** @param {Problem} job */
function failedTaskParts(job) {
    const href = tasksPage(job.name, { state: 'failed' });
    const cause = [job.count > 0 ? sayCount('overview.tasks.failed', job.count) : '', job.dropped > 0 ? sayCount('overview.tasks.dropped', job.dropped) : ''];
    return { href, cause: cause.filter(Boolean).join('; '), when: null, links: [smallLink(href, say('situation.show.tasks')), ...dismissButton(job, 'tasks')] };
}

/** @param {Problem} entry @param {'days'|'tasks'} kind @returns {HTMLElement[]} none if the caller may not dismiss it */
function dismissButton(entry, kind) {
    const click = async () => {
        const { confirmDismissal } = await import(`./overview-dismiss.js`); // backticks: not preloaded
        confirmDismissal(entry, kind, () => document.dispatchEvent(new Event('dk-dismissed')));
    };
    return entry.may_dismiss ? [needsLeader(el('button', { type: 'button', class: 'button small', on: { click } }, say('overview.dismiss')))] : [];
}

/** @param {Problem} backfill */
function backfillParts({ name, id, failed, total, since }) {
    const href = `${jobPage(name)}?backfill=${encodeURIComponent(id)}`;
    const days = [...new Set(/** @type {string[]} */ (failed).map((time) => time.slice(0, 10)))].sort();
    return {
        href,
        cause: [say('overview.backfill.days', firstOf(days.map(dayWords), '; ')),
            el('span', { class: 'muted below' }, sayCount('overview.backfill.runs', total, number(failed.length)))],
        when: timeOf('overview.backfill.started', since),
        links: [smallLink(href, say('situation.show.backfill'))],
    };
}

/** @param {Problem} job */
function alertParts({ name, alert }) {
    const href = alert ? alertPage(alert) : jobPage(name);
    const link = href === jobPage(name) ? jobLink(name) : smallLink(href, say(alert?.job_deleted ? 'situation.show.queue' : 'situation.show.tasks'));
    return { href, cause: bdi(alert?.text ?? ''), when: timeOf('overview.failed.since', alert?.opened_at ?? ''), links: alert?.may_settle ? [settleButton(alert), link] : [link] };
}
