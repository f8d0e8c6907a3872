// The runs of all jobs, as a list or as a timeline. The filters are part of the address.

import { get } from './api.js';
import { countIn } from './counting.js';
import { el, setChildren, setText } from './dom.js';
import { bind } from './keys.js';
import { Page } from './page.js';
import { prefixed } from './prefix.js';
import { UNSTARTED, VIEWS, periodOf, rangeOf, readFilter, runsPage } from './runs-address.js';
import { RunFilters } from './runs-filters.js';
import { RunTable } from './runs-list.js';
import { foldWideRuns, inOrder } from './runs-rows.js';
import { findRuns } from './runs-search.js';
import { RunTimeline } from './runs-timeline.js';
import { statusIcon } from './status.js';
import { eachSecond } from './ticker.js';
import { instant } from './time.js';
import { say, sayCount } from './words.js';

/** @typedef {import('./runs-address.js').Filter} Filter */
/** @typedef {import('./runs-search.js').Found} Found */

const OWNERS = 200;
const REFRESH_INTERVAL = 2000;
const REFRESH_FACTOR = 10; // a search that takes long is repeated less often
const POLL_INTERVAL = 10_000; // a run that enters the queue causes no event

/** @type {Record<string, string>} */
const RETAINED = { queued: 'runs.retained.queued', not_reached: 'runs.retained.steps' };

class Runs extends Page {
    #filter = readFilter(location.search);
    #filters = new RunFilters((changed, typing) => this.#go(changed, typing));
    #table = new RunTable();
    #timeline = new RunTimeline((from, to) => this.#go({ range: rangeOf(from, to) }));
    #tabs = el('nav', { class: 'tabs', 'aria-label': say('runs.views') });
    #notice = el('p', { class: 'missed-notice is-missed' });
    #results = el('div', { class: 'panel run-results' });
    #count = el('p', { class: 'muted grow', role: 'status' });
    #retained = el('p', { class: 'muted retained' });
    #pager = el('span', { class: 'run-pager' });
    /** @type {string[]} */
    #owners = [];
    /** @type {Set<string>} */
    #nodes = new Set();
    #readTime = 0;
    #reading = false;
    #stale = false;
    #unfinished = false;

    prepare() {
        this.querySelector('.page-head')?.append(this.#retained);
        this.body.before(this.#tabs, this.#filters.node);
        this.#showFilter();
        window.addEventListener('popstate', () => this.#open());
        bind('j', 'keys.down', () => this.#step(1));
        bind('k', 'keys.up', () => this.#step(-1));
        eachSecond((/** @type {number} */ now) => countIn(this, now));
        setInterval(() => document.hidden || this.#changed(), POLL_INTERVAL);
        // Without these the page works, with fewer choices; a failure is reported by the request for the runs.
        Promise.allSettled([get(`/v1/overview?owners=${OWNERS}`), get('/v1/members')]).then(([overview, members]) => {
            this.#owners = overview.status === 'fulfilled' ? overview.value.owners.map((/** @type {{name: string}} */ owner) => owner.name) : [];
            (members.status === 'fulfilled' ? members.value : []).forEach((/** @type {{Name: string}} */ member) => this.#nodes.add(member.Name));
            this.#showFilter();
        });
    }

    /**
     * @param {Partial<Filter>} changed
     * @param {boolean} [typing] then no entry is added to the browser's history
     */
    #go(changed, typing = false) {
        history[typing ? 'replaceState' : 'pushState'](null, '', prefixed(this.#address(changed)));
        this.#open();
    }

    /** @param {Partial<Filter>} changed */
    #address(changed) {
        return runsPage({ ...this.#filter, cursor: '', before: '', ...changed });
    }

    #open() {
        this.#filter = readFilter(location.search);
        this.#showFilter();
        this.#results.classList.add('is-stale');
        this.busy(true);
        this.reload();
    }

    /**
     * A link that changes the filter without loading the page again.
     * @param {Partial<Filter>} changed
     * @param {object} attributes
     * @param {string} text
     */
    #link(changed, attributes, text) {
        return el('a', { href: this.#address(changed), ...attributes, on: { click: (/** @type {MouseEvent} */ event) => {
            if (!event.ctrlKey && !event.metaKey && !event.shiftKey) {
                event.preventDefault();
                this.#go(changed);
                this.#tabs.querySelector('[aria-current=page]').focus();
            }
        } } }, text);
    }

    #showFilter() {
        setChildren(this.#tabs, this.#address({}), () => VIEWS.map((view) =>
            this.#link({ view }, { 'aria-current': view === this.#filter.view ? 'page' : null }, say(`runs.view.${view}`))));
        setText(this.#retained, say(UNSTARTED.includes(this.#filter.state) ? RETAINED[this.#filter.state] ?? 'runs.retained.missed' : 'runs.retained'));
        this.#filters.show(this.#filter, this.#owners, [...this.#nodes]);
    }

    /**
     * @param {AbortSignal} signal
     * @returns {Promise<Found>}
     */
    async read(signal) {
        const [filter, now] = [this.#filter, Date.now()];
        this.#reading = true;
        try {
            return await findRuns(filter, now, signal);
        } finally {
            this.#reading &&= signal.aborted;
            this.#readTime = Date.now() - now;
        }
    }

    /** @param {{type: string}[]} [list] */
    events(list = []) {
        if (list.some(({ type }) => type === 'execution' || type.startsWith('job'))) {
            this.#changed();
        }
    }

    #changed() {
        const past = (periodOf(this.#filter.range, Date.now()).to ?? Infinity) < Date.now() - REFRESH_INTERVAL && !this.#unfinished;
        if (!past) {
            this.#stale = true;
            this.#refreshSoon();
        }
    }

    /** Never while a read is under way: a slow search would be cancelled again and again. */
    #refreshSoon() {
        if (this.#stale && !this.#reading) {
            this.#stale = false;
            this.reloadSoon(Math.max(REFRESH_INTERVAL, REFRESH_FACTOR * this.#readTime));
        }
    }

    /** @param {Found} found */
    show(found) {
        const { runs, unstarted, omitted, missed, next, before } = found;
        const { view, state, cursor } = this.#filter;
        if (!this.#results.isConnected) {
            this.body.append(this.#notice, this.#results, el('div', { class: 'run-foot' }, this.#count, this.#pager));
        }
        this.#unfinished = runs.some((run) => instant(run.finished_at) === null) || unstarted.some((run) => run.state === 'queued');
        runs.forEach((run) => this.#nodes.add(run.node_name));
        this.#showFilter();
        this.#results.classList.remove('is-stale');
        this.#notice.hidden = missed === 0;
        setChildren(this.#notice, missed + this.#address({}), () => [statusIcon('missed'),
            el('span', {}, sayCount('runs.missed', missed), ' ', state === '' ? this.#link({ state: 'missed', view: 'list' }, {}, say('runs.missed.show')) : null)]);
        this.#showResults(found);
        setText(this.#count, [
            UNSTARTED.includes(state) ? '' : sayCount(next || cursor ? 'runs.count.part' : 'runs.count', foldWideRuns(runs).length),
            unstarted.length > 0 ? sayCount('runs.count.unstarted', unstarted.length) : '', omitted > 0 ? sayCount('runs.count.omitted', omitted) : '',
        ].join(' ').trim());
        setChildren(this.#pager, `${next} ${cursor} ${this.#address({})}`, () => [
            cursor ? this.#link({}, { class: 'button' }, say('runs.newest')) : '',
            next ? this.#link({ cursor: next, before }, { class: 'button' }, say(runs.length === 0 && view === 'list' && !UNSTARTED.includes(state) ? 'runs.further' : 'runs.older')) : '',
        ]);
        countIn(this, Date.now());
        this.#refreshSoon();
    }

    /** @param {Found} found */
    #showResults({ runs, unstarted, next }) {
        const { view, range, cursor } = this.#filter;
        if (runs.length + unstarted.length === 0) {
            setChildren(this.#results, `none ${next} ${this.#address({})}`, () => el('div', { class: 'empty' }, el('h2', {}, say(next ? 'runs.none.yet' : 'runs.none')),
                next || range === 'all' ? null : this.#link({ range: 'all' }, { class: 'button' }, say('runs.none.widen'))));
        } else if (view === 'list') {
            setChildren(this.#results, 'list', () => this.#table.node);
            this.#table.show(inOrder(runs, unstarted));
        } else {
            setChildren(this.#results, 'timeline', () => this.#timeline.node);
            // Where pages divide the range, the axis covers only this page, so that no gap looks like an outage.
            const now = Date.now();
            const starts = runs.length > 0 ? runs.map((run) => Number(instant(run.started_at))) : unstarted.map((run) => run.first);
            const period = periodOf(range, now);
            const from = next || period.from === null ? Math.max(period.from ?? 0, Math.min(...starts)) : period.from;
            const last = cursor && runs.length > 0 ? Math.max(...runs.map((run) => instant(run.finished_at) ?? now)) : Infinity;
            const to = Math.max(from + 1000, Math.min(period.to ?? now, last));
            this.#timeline.show({
                runs, unstarted: unstarted.filter((run) => run.last >= from && run.first <= to), byNode: view === 'nodes', from, to,
                rowPage: (name) => this.#address({ view: 'list', [view === 'nodes' ? 'node' : 'job']: name }),
            });
        }
    }

    /** Moves the focus to the next or previous row. @param {number} by */
    #step(by) {
        const links = [...this.#results.querySelectorAll('.job-name, a.lane-name')];
        const at = links.findIndex((link) => link.closest('tr, li').contains(document.activeElement));
        links[Math.max(0, Math.min(links.length - 1, at + by))]?.focus();
    }
}

customElements.define('dk-runs', Runs);
