// The page of alerts: those that nobody has acknowledged, the other open ones, then the history.

import { alertPage } from './address.js';
import { acknowledge, isSeen } from './alert-banner.js';
import { request } from './api.js';
import { cluster, needsLeader } from './cluster.js';
import { bdi, el, setNodes, setText, timeNode } from './dom.js';
import { doubtAbout } from './doubt.js';
import { icon } from './icons.js';
import { ListPage, emptyState, queryOf } from './list-page.js';
import { table } from './panels.js';
import { settleButton } from './settle.js';
import { statusWord } from './status.js';
import { live } from './stream.js';
import { eachSecond } from './ticker.js';
import { instant, stamp, wholeSpan } from './time.js';
import { say, sayCount } from './words.js';

/**
 * @typedef {object} Alert
 * @property {string} job
 * @property {string} owner
 * @property {string} kind
 * @property {string} text
 * @property {string} opened_at
 * @property {string|null} closed_at
 * @property {{status: string, reason: string}} [ending]
 * @property {{by: string, note: string, until: string|null}|null} acknowledged
 * @property {boolean} may_acknowledge
 * @property {boolean} [may_settle]
 * @property {boolean} [job_deleted]
 *
 * @typedef {'unacknowledged'|'acknowledged'|'closed'} State
 */

/** @type {State[]} */
const STATES = ['unacknowledged', 'acknowledged', 'closed'];
const KINDS = ['start_within', 'done_by', 'longest', 'unusual', 'suspend_after', 'quarantine', 'tasks_held', 'tasks_late', 'run_lost',
    'work_stalled'];
const COLUMNS = ['state', 'name', 'what', 'opened', 'response', 'actions'];
const RELOAD_INTERVAL = 1000;

/**
 * @param {Alert} alert
 * @returns {State}
 */
function stateOf(alert) {
    if (alert.closed_at) {
        return 'closed';
    }
    return isSeen(alert) ? 'acknowledged' : 'unacknowledged';
}

/**
 * Only a success resolves an alert; the chip of any other closed one says how its run ended.
 * @param {Alert} alert
 */
function chip(alert) {
    const [look, symbol, word] = {
        unacknowledged: ['failed', 'missed', 'open'],
        acknowledged: ['waiting', 'show', 'acknowledged'],
        closed: alert.ending ? ['plain', 'never', 'closed'] : ['success', 'success', 'resolved'],
    }[stateOf(alert)];
    return [el('span', { class: `chip is-${look}` }, icon(symbol), say(`alerts.chip.${word}`)),
        alert.ending ? el('span', { class: 'below' }, ending(alert.ending)) : null];
}

/** @param {{status: string, reason: string}} how */
function ending({ status, reason }) {
    return status === 'running' ? say('alerts.ending.started') : say('alerts.ending', statusWord(status)) + (reason ? ` (${reason})` : '');
}

/** @param {Alert} alert */
function response(alert) {
    if (!alert.acknowledged) {
        return null;
    }
    const { by, note, until } = alert.acknowledged;
    const ends = alert.closed_at ? null : instant(until);
    const limit = ends === null ? '' : say(isSeen(alert) ? 'alerts.until' : 'alerts.expired', stamp(ends, Date.now()));
    return [bdi(by, { class: 'strong' }), ' ', el('span', { class: 'muted' }, limit), note ? el('p', {}, bdi(note)) : null];
}

class AlertsPage extends ListPage {
    /** @type {Alert[]} */
    #alerts = [];
    /** @type {Map<string, HTMLElement>} rows by their content, so that an update leaves the others and their focus alone */
    #rows = new Map();
    #states = '';
    #loaded = false;
    #tbody = el('tbody', { role: 'rowgroup' });
    #listing = el('div', { class: 'panel listing' }, table('alert-list', say('alerts.title'), COLUMNS, 'alerts.column', this.#tbody));
    #allClear = el('p', { class: 'all-clear' }, icon('success'), say('alerts.none'));
    #acknowledgeAll = needsLeader(el('button', { type: 'button', class: 'button page-action', hidden: true, on: { click: () => this.#acknowledge(this.#waiting()) } }));
    #jobFilter = el('span', { class: 'chip is-plain job-filter' });

    prepare() {
        this.querySelector('.page-head')?.append(this.#acknowledgeAll);
        this.startList('alerts', ['q', 'job', 'state', 'kind'], [
            this.searchField('q', say('alerts.search')), this.choice('state', 'alerts.state', STATES), this.choice('kind', 'alerts.kind', KINDS), this.#jobFilter]);
        eachSecond((/** @type {number} */ now) => this.#tick(now));
        document.addEventListener('dk-cluster', () => this.#loaded && this.#showBody());
        live.addEventListener('state', () => this.#loaded && this.#showBody());
    }

    filterChanged() {
        this.#jobFilter.hidden = !this.filter.job;
        this.#jobFilter.replaceChildren(say('alerts.job'), ' ', bdi(this.filter.job));
    }

    /** @param {AbortSignal} signal */
    read(signal) {
        const { q, ...exact } = this.filter;
        return request(`/v1/alerts?${queryOf({ search: q, ...exact, ...this.rows })}`, { signal });
    }

    /** @param {{type: string}[]} list */
    events(list = []) {
        if (list.some(({ type }) => ['alert', 'job-deleted', 'maintenance'].includes(type))) {
            this.reloadSoon(RELOAD_INTERVAL);
        }
    }

    /** @param {{status: number, message: string}} failure */
    gone(failure) {
        const replaced = super.gone(failure);
        this.#loaded &&= !replaced;
        return replaced;
    }

    /** @param {{data: Alert[], response: Response}} answer */
    show({ data, response: { headers } }) {
        if (!this.showList(Number(headers.get('X-Total-Count')))) {
            return;
        }
        this.#alerts = data;
        this.#states = data.map(stateOf).join();
        const waiting = this.#waiting().length;
        this.#acknowledgeAll.hidden = waiting < 2;
        setText(this.#acknowledgeAll, sayCount('alerts.acknowledge.many', waiting));
        this.#loaded = true;
        this.#showRows();
        this.#showBody();
    }

    #showBody() {
        const doubt = doubtAbout({ leader: cluster.leader, connection: live.state.kind });
        if (this.#alerts.length === 0) {
            this.body.replaceChildren(this.filtered ? emptyState(say('alerts.noMatch'), say('alerts.kept'))
                : emptyState(say(doubt ? 'alerts.unknown' : 'alerts.none'), say(doubt || 'alerts.about')));
            return;
        }
        const allClear = !this.filtered && this.pageNumber === 1 && stateOf(this.#alerts[0]) === 'closed';
        const summary = doubt ? [el('p', { class: 'strong' }, say(doubt))] : allClear ? [this.#allClear] : [];
        setNodes(this.body, [...summary, this.#listing]);
    }

    #showRows() {
        const before = this.#rows;
        const focused = /** @type {HTMLElement|null|undefined} */ (document.activeElement?.closest('tr'))?.dataset.alert;
        this.#rows = new Map();
        /** @type {(key: string, build: () => HTMLElement) => unknown} */
        const add = (key, build) => this.#rows.set(key, before.get(key) ?? build());
        for (const alert of this.#alerts) {
            const state = stateOf(alert);
            add(state, () => el('tr', { role: 'row', class: 'group' }, el('th', { role: 'rowheader', scope: 'rowgroup', colspan: COLUMNS.length }, say(`alerts.group.${state}`))));
            add(JSON.stringify([state, alert]), () => this.#row(alert));
        }
        setNodes(this.#tbody, [...this.#rows.values()]);
        if (focused && document.activeElement === document.body) {
            [...this.#rows.values()].find((row) => row.dataset.alert === focused)?.querySelector('a')?.focus({ preventScroll: true });
        }
        this.#tick(Date.now());
    }

    /** @param {Alert} alert */
    #row(alert) {
        const opened = instant(alert.opened_at) ?? 0;
        const closed = instant(alert.closed_at);
        /** @type {Record<string, unknown>} */
        const cells = {
            state: chip(alert),
            name: [el('a', { class: 'name', href: alertPage(alert) }, bdi(alert.job)), alert.owner ? bdi(alert.owner, { class: 'below' }) : null],
            what: [el('span', { class: 'strong' }, KINDS.includes(alert.kind) ? say(`alerts.kind.${alert.kind}`) : alert.kind), bdi(alert.text, { class: 'below' })],
            opened: [timeNode(opened), ' ', closed === null ? el('span', { class: 'below', 'data-since': opened }) : el('span', { class: 'below' }, say('alerts.lasted', wholeSpan(closed - opened)))],
            response: response(alert),
            actions: [alert.may_settle ? settleButton(alert) : null, stateOf(alert) === 'unacknowledged' && alert.may_acknowledge ? needsLeader(el('button', {
                type: 'button', class: 'button small', 'aria-label': `${say('alerts.acknowledge')} ${alert.job}`, on: { click: () => this.#acknowledge([alert]) },
            }, say('alerts.acknowledge'))) : null],
        };
        return el('tr', { role: 'row', 'data-alert': `${alert.job} ${alert.kind} ${opened}` }, COLUMNS.map((name) => el('td', {
            role: 'cell', class: `c-${name}`, 'data-label': name === 'response' ? say('alerts.column.response') : null }, cells[name])));
    }

    /** The alerts on this page that the caller can still acknowledge. */
    #waiting() {
        return this.#alerts.filter((alert) => alert.may_acknowledge && stateOf(alert) === 'unacknowledged');
    }

    /** @param {Alert[]} alerts */
    #acknowledge(alerts) {
        acknowledge(...alerts).addEventListener('close', () => this.reload());
    }

    /** @param {number} now */
    #tick(now) {
        for (const node of this.#tbody.querySelectorAll('[data-since]')) {
            setText(node, say('alerts.lasts', wholeSpan(Math.max(0, now - Number(node.dataset.since)))));
        }
        const states = this.#alerts.map(stateOf).join();
        if (states !== this.#states) { // an acknowledgement has expired, for which there is no event
            this.#states = states;
            this.reloadSoon(RELOAD_INTERVAL);
        }
    }
}

customElements.define('dk-alerts', AlertsPage);
