// The page of the queue: the pools with their use, then the runs that wait, in their order.

import { about, doing } from './actions.js';
import { jobPage } from './address.js';
import { get, request } from './api.js';
import { needsLeader } from './cluster.js';
import { confirmAction } from './dialog.js';
import { bdi, el, setNodes, timeNode } from './dom.js';
import { icon } from './icons.js';
import { ListPage, emptyState, queryOf } from './list-page.js';
import { note } from './news.js';
import { panel, table } from './panels.js';
import { waitWords } from './status.js';
import { instant } from './time.js';
import { number, say, sayCount } from './words.js';

/**
 * @typedef {object} QueuedRun
 * @property {string} id
 * @property {number} position
 * @property {string} job
 * @property {string} trigger
 * @property {string} queued_at
 * @property {number} effective_priority
 * @property {string[]} waits_for
 * @property {boolean} may_cancel
 * @property {boolean} may_start
 */
/** @typedef {import('./pool-dialog.js').Pool} Pool */

const POOL_COLUMNS = ['name', 'slots', 'waiting', 'holders', 'actions'];
const RUN_COLUMNS = ['name', 'position', 'reason', 'priority', 'since', 'actions'];
const MAX_HOLDERS_IN_ROW = 4;
const RELOAD_INTERVAL = 2000; // a run that enters the queue causes no event

/** @param {string} name */
function jobLink(name) {
    return el('a', { href: jobPage(name) }, bdi(name));
}

/**
 * @param {string[]} columns
 * @param {string} words the prefix of the columns' texts
 * @param {Record<string, unknown>} cells
 */
function row(columns, words, cells) {
    return el('tr', { role: 'row' }, columns.map((name) => el('td', {
        role: 'cell', class: `c-${name}`, 'data-label': name === 'name' || name === 'actions' ? null : say(`${words}.${name}`) }, cells[name])));
}

/** @param {Pool} pool */
function holders({ running, hidden_running: hidden }) {
    const jobs = [...new Set(running.map(({ job }) => job))];
    const others = hidden + Math.max(0, jobs.length - MAX_HOLDERS_IN_ROW);
    const existing = new Set(running.filter((run) => !run.job_deleted).map(({ job }) => job));
    return el('span', { class: 'pool-holders' },
        jobs.slice(0, MAX_HOLDERS_IN_ROW).map((job) => existing.has(job) ? jobLink(job) : bdi(say('pools.holders.deleted', job))),
        others > 0 ? el('span', { class: 'muted' }, say('pools.holders.more', number(others))) : null);
}

class QueuePage extends ListPage {
    /** @type {Map<string, HTMLElement>} rows by their content, so that an update leaves the others and their focus alone */
    #rows = new Map();
    #poolRows = el('tbody', { role: 'rowgroup' });
    #runRows = el('tbody', { role: 'rowgroup' });
    #pools = panel('h-pools', say('pools.title'), null, table('pool-list', say('pools.title'), POOL_COLUMNS, 'pools.column', this.#poolRows));
    #runs = el('div', { class: 'panel listing' }, table('queue-list', say('queue.title'), RUN_COLUMNS, 'queue.column', this.#runRows));
    #hidden = el('p', { class: 'muted' });
    #chosen = el('span', { class: 'chip is-plain job-filter' });
    #create = needsLeader(el('button', { type: 'button', class: 'button primary page-action', on: { click: () => this.#edit() } }, icon('add'), say('pools.create')), 'admin');

    prepare() {
        this.querySelector('.page-head')?.append(this.#create);
        this.#pools.classList.add('listing', 'pools');
        this.#pools.hidden = true;
        this.body.before(this.#pools);
        this.startList('queue', ['job', 'pool'], [this.#chosen]);
    }

    filterChanged() {
        const { job, pool } = this.filter;
        this.#chosen.hidden = !this.filtered;
        this.#chosen.replaceChildren(bdi([job && say('queue.filter.job', job), pool && say('queue.filter.pool', pool)].filter(Boolean).join(', ')));
    }

    /** @param {AbortSignal} signal */
    read(signal) {
        return Promise.all([get('/v1/pools', { signal }), request(`/v1/queue?${queryOf({ ...this.filter, ...this.rows })}`, { signal })]);
    }

    /** @param {[Pool[], {data: QueuedRun[], response: Response}]} answers */
    show([pools, { data: runs, response: { headers } }]) {
        if (!this.showList(Number(headers.get('X-Total-Count')))) {
            return;
        }
        const before = this.#rows;
        this.#rows = new Map();
        /** @type {(content: unknown, build: () => HTMLElement) => HTMLElement} */
        const kept = (content, build) => {
            const key = JSON.stringify(content);
            const node = before.get(key) ?? build();
            this.#rows.set(key, node);
            return node;
        };
        this.#pools.hidden = pools.length === 0;
        setNodes(this.#poolRows, pools.map((pool) => kept(pool, () => this.#poolRow(pool))));
        setNodes(this.#runRows, runs.map((run) => kept(run, () => this.#runRow(run))));
        const hidden = Number(headers.get('Dkron-Hidden-Count'));
        this.#hidden.textContent = sayCount('queue.hidden', hidden);
        setNodes(this.body, [runs.length > 0 ? this.#runs : kept('none', () => emptyState(say('queue.none'), say('queue.about'))), ...(hidden > 0 ? [this.#hidden] : [])]);
        this.reloadSoon(RELOAD_INTERVAL);
    }

    /** @param {Pool} pool */
    #poolRow(pool) {
        const { name, slots, used, waiting, jobs, used_by: users } = pool;
        const remove = el('button', {
            type: 'button', class: 'icon-button', 'aria-label': `${say('action.delete')}: ${name}`, disabled: users.length > 0,
            title: users.length > 0 ? sayCount('pools.delete.used', users.length) : say('action.delete'), on: { click: () => this.#delete(name, remove) },
        }, icon('trash'));
        const use = say('pools.used', number(used), number(slots));
        return row(POOL_COLUMNS, 'pools.column', {
            name: [bdi(name, { class: 'name' }), jobs.length > 0 ? bdi(say('pools.scope', jobs.join(', ')), { class: 'below' }) : null],
            slots: el('span', { class: 'pool-use' }, el('progress', { max: slots, value: Math.min(used, slots), 'aria-label': `${name}: ${use}` }), use),
            waiting: waiting > 0 ? this.link({ pool: name, job: '' }, {}, sayCount('queue.count', waiting)) : el('span', { class: 'muted' }, say('pools.waiting.none')),
            holders: holders(pool),
            actions: el('div', { class: 'row-actions' },
                needsLeader(el('button', { type: 'button', class: 'button small', 'aria-label': `${say('pools.edit')}: ${name}`, on: { click: () => this.#edit(name) } }, say('pools.edit')), 'admin'),
                users.length > 0 ? remove : needsLeader(remove, 'admin')),
        });
    }

    /** @param {QueuedRun} run */
    #runRow(run) {
        /** @type {(action: 'start'|'cancel', allowed: boolean) => HTMLElement} */
        const button = (action, allowed) => {
            const node = el('button', {
                type: 'button', class: 'button small', 'aria-label': `${say(`queue.${action}`)}: ${run.job}`, disabled: !allowed,
                title: allowed ? null : say(`queue.${action}.forbidden`), on: { click: () => this.#change(run, action, node) },
            }, say(`queue.${action}`));
            return allowed ? needsLeader(node) : node;
        };
        return row(RUN_COLUMNS, 'queue.column', {
            name: [el('a', { class: 'name', href: jobPage(run.job) }, bdi(run.job)), el('span', { class: 'below' }, say(`trigger.${run.trigger}`))],
            position: number(run.position),
            reason: bdi(waitWords(run.waits_for)),
            priority: number(run.effective_priority),
            since: timeNode(instant(run.queued_at) ?? 0),
            actions: el('div', { class: 'row-actions' }, button('start', run.may_start), button('cancel', run.may_cancel)),
        });
    }

    /**
     * @param {QueuedRun} run
     * @param {'start'|'cancel'} action
     * @param {HTMLElement} button
     */
    async #change({ id, job }, action, button) {
        if (!(await confirmAction({ title: say(`queue.${action}.title`, job), effect: say(`queue.${action}.effect`), go: say(`queue.${action}.go`) }))) {
            return;
        }
        const path = `/v1/queue/${encodeURIComponent(id)}`;
        const send = () => (action === 'start' ? request(`${path}/start`, { method: 'POST' }) : request(path, { method: 'DELETE' }));
        if (await doing(button, `queue.${action}.failed`, job, send)) {
            note('done', about(`queue.${action}.done`, job));
        }
        this.reload();
    }

    /** @param {string} [name] none for a new pool */
    async #edit(name) {
        const { poolDialog } = await import('./pool-dialog.js');
        (await poolDialog(name))?.addEventListener('close', () => this.reload());
    }

    /**
     * @param {string} name
     * @param {HTMLElement} button
     */
    async #delete(name, button) {
        if (!(await confirmAction({ title: say('pools.delete.title', name), effect: say('pools.delete.effect'), go: say('action.delete') }))) {
            return;
        }
        if (await doing(button, 'pools.delete.failed', name, () => request(`/v1/pools/${encodeURIComponent(name)}`, { method: 'DELETE' }))) {
            note('done', about('pools.delete.done', name));
        }
        this.reload();
    }
}

customElements.define('dk-queue', QueuePage);
