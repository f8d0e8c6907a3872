// A pipeline's jobs by their days or instants, each with its verdict. The address holds the time that is shown.

import { may } from './account.js';
import { actionButton } from './actions.js';
import { jobApi, pipelinePage, runPage } from './address.js';
import { get } from './api.js';
import { bdi, el, setChildren } from './dom.js';
import { columnsOf, instantsOf } from './grid-model.js';
import { took } from './pipeline-runs.js';
import { chip, lookOf, statusIcon, statusWord } from './status.js';
import { plain } from './text.js';
import { dateWords, instant, knownZone, roundSpan, stamp } from './time.js';
import { number, say, sayCount } from './words.js';

/**
 * @typedef {import('./grid-model.js').Row} Row
 * @typedef {import('./grid-model.js').Column} Column
 * @typedef {import('./grid-model.js').Verdict} Verdict
 */

const MAX_ROWS = 200;
const SIZES = ['30', '90'];
const EXPLAINED = ['expired', 'no-record', 'parent-expired', 'lost', 'rollback', 'inactive', 'schedule'];
/** @type {Record<string, [number, number]>} rows and columns to move by */
const MOVES = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] };

/** The parts of the address that belong to the grid. */
export function gridPlace() {
    const given = new URLSearchParams(location.search);
    const [to, last] = [given.get('to') ?? '', given.get('last') ?? ''];
    return { to: Number.isNaN(Date.parse(to)) ? '' : to, last: last === SIZES[1] ? last : '' };
}

/** @param {string} job any of the pipeline @param {AbortSignal} signal @returns {Promise<Row[]>} */
export async function readGrid(job, signal) {
    const query = new URLSearchParams(Object.entries(gridPlace()).filter(([, value]) => value));
    return (await get(`${jobApi(job, 'grid')}?${query}`, { signal })).jobs;
}

export class PipelineGrid {
    #reload;
    #job = '';
    /** @type {Column[]} */
    #columns = [];
    /** @type {Set<string>} the keys of columns */
    #selected = new Set();
    #zone = el('span', { class: 'muted count' });
    #repair = actionButton('run', say('grid.repair'), (/** @type {HTMLElement} */ button) => this.#startRepair(button));
    #earlier = el('button', { type: 'button', class: 'button small', on: { click: () => this.#go({ to: this.#beforeFirst() }) } }, say('grid.earlier'));
    #newest = el('button', { type: 'button', class: 'button small', on: { click: () => this.#showNewest() } }, say('grid.newest'));
    #until = el('input', { type: 'date', 'aria-label': say('grid.until'), on: { change: () => /^([1-9]|$)/.test(this.#until.value) && this.#go({ to: this.#until.value }) } });
    #size = el('select', { 'aria-label': say('grid.size'), on: { change: () => this.#go({ last: this.#size.value }) } },
        SIZES.map((size) => el('option', { value: size }, say('grid.last', number(Number(size))))));
    #frame = el('div', { class: 'chain-grid', on: { keydown: (/** @type {KeyboardEvent} */ event) => this.#move(event), focusin: (/** @type {FocusEvent} */ event) => this.#rove(event.target) } });
    #legend = el('p', { class: 'grid-legend' });
    #note = el('p', { class: 'muted small-print' });
    node = el('section', { class: 'panel', 'aria-labelledby': 'h-chain-grid' },
        el('div', { class: 'panel-head grid-tools' }, el('h2', { id: 'h-chain-grid' }, say('grid.title')), this.#zone, el('span', { class: 'grow' }),
            this.#earlier, this.#until, this.#newest, this.#size, this.#repair), this.#frame, this.#legend, this.#note);

    /** @param {() => void} reload */
    constructor(reload) {
        this.#reload = reload;
    }

    /** @param {{to?: string, last?: string}} changed */
    #go(changed) {
        const address = new URL(location.href);
        Object.entries(changed).forEach(([name, value]) => (value ? address.searchParams.set(name, value) : address.searchParams.delete(name)));
        history.pushState(null, '', location.pathname + address.search);
        this.#reload();
    }

    #showNewest() {
        this.#size.focus(); // the button is about to be hidden
        this.#go({ to: '' });
    }

    #beforeFirst() {
        return new Date(Date.parse(instantsOf(this.#columns).from) - 1000).toISOString();
    }

    /** @param {HTMLElement} button */
    async #startRepair(button) {
        const chosen = this.#columns.filter(({ key }) => this.#selected.has(key));
        const { confirmRepair } = await import(`./chain-repair.js`); // backticks: not preloaded
        await confirmRepair(this.#job, instantsOf(chosen.length > 0 ? chosen : this.#columns), button, () => {
            this.#selected.clear();
            this.#reload();
        });
    }

    /** @param {Row[]} rows @param {string} [shown] the id of the chain run that the page shows */
    show(rows, shown) {
        const { byDay, columns } = columnsOf(rows);
        const { to, last } = gridPlace();
        const zone = rows[0] && knownZone(rows[0].timezone) ? rows[0].timezone : 'UTC';
        const moved = columns.at(-1)?.key !== this.#columns.at(-1)?.key || columns.length !== this.#columns.length;
        const scrolled = moved ? Number.MAX_SAFE_INTEGER : this.#frame.scrollLeft;
        this.#job = new URLSearchParams(location.search).get('job') ?? rows[0]?.name ?? ''; // a repair needs the role run for it
        this.#columns = columns;
        this.#zone.textContent = say('grid.zone', zone);
        this.#repair.hidden = !may('run') || columns.length === 0;
        this.#earlier.hidden = columns.length === 0;
        this.#newest.hidden = !to;
        this.#size.value = last || SIZES[0];
        if (document.activeElement !== this.#until) {
            this.#until.value = to && (columns.at(-1)?.day ?? to.slice(0, 'yyyy-mm-dd'.length));
        }
        this.#note.textContent = columns.length === 0 ? say('grid.none') : rows.length > MAX_ROWS ? sayCount('chain.more', rows.length - MAX_ROWS) : say('grid.help');
        const states = [...new Set(rows.flatMap(({ instants }) => instants.map(stateOf)))].sort();
        setChildren(this.#legend, String(states), () => states.map((state) => chip(state)));
        const label = (/** @type {Column} */ column) => (byDay ? dateWords(column.day, { day: 'numeric', month: 'short' }) : stamp(instant(column.at), Date.now(), zone));
        setChildren(this.#frame, JSON.stringify([rows, shown, to, last, [...this.#selected]]), () => (columns.length === 0 ? [] : this.#table(rows, label, shown)));
        this.#frame.scrollTo(Math.min(scrolled, this.#frame.scrollWidth), 0);
        if (!this.#frame.querySelector('[tabindex="0"]')) {
            this.#frame.querySelector('tbody tr > :last-child [data-focus], [data-focus]')?.setAttribute('tabindex', '0');
        }
    }

    /** @param {Row[]} rows @param {(column: Column) => string} label @param {string} [shown] */
    #table(rows, label, shown) {
        const labels = this.#columns.map(label);
        return el('table', {},
            el('thead', {}, el('tr', {}, el('th', { scope: 'col' }, say('chain.grid.job')),
                this.#columns.map((column, i) => el('th', { scope: 'col' }, this.#heading(column, labels[i]))))),
            el('tbody', {}, rows.slice(0, MAX_ROWS).map(({ name }) => el('tr', {}, el('th', { scope: 'row' }, bdi(name)),
                this.#columns.map(({ cells }, i) => {
                    const verdict = cells.get(name);
                    return el('td', { class: shown && verdict?.chain_run === shown ? 'chosen' : null }, verdict && cell(name, verdict, labels[i]));
                })))));
    }

    /** @param {Column} column @param {string} words */
    #heading({ key }, words) {
        const box = el('input', { type: 'checkbox', tabindex: '-1', 'data-focus': `column ${key}`, prop: { checked: this.#selected.has(key) },
            on: { change: () => (box.checked ? this.#selected.add(key) : this.#selected.delete(key)) } });
        return may('run') ? el('label', {}, box, words) : words;
    }

    /** The grid is one stop of the Tab key, since it can have thousands of cells. @param {EventTarget|null} focused */
    #rove(focused) {
        if (focused instanceof HTMLElement && focused.dataset.focus) {
            this.#frame.querySelectorAll('[tabindex="0"]').forEach((/** @type {Element} */ each) => each.setAttribute('tabindex', '-1'));
            focused.tabIndex = 0;
        }
    }

    /** @param {KeyboardEvent} event */
    #move(event) {
        const from = /** @type {HTMLTableCellElement|null} */ (/** @type {Element} */ (event.target).closest('td, th'));
        if (!from || !(event.key in MOVES) || event.altKey) {
            return;
        }
        event.preventDefault();
        const [down, right] = MOVES[event.key];
        const { rows } = /** @type {HTMLTableElement} */ (from.closest('table'));
        const row = /** @type {HTMLTableRowElement} */ (from.parentElement).rowIndex;
        for (let step = 1, next; (next = rows[row + step * down]?.cells[from.cellIndex + step * right]); step++) {
            const target = /** @type {HTMLElement|null} */ (next.querySelector('[data-focus]'));
            if (target) {
                target.focus();
                return;
            }
        }
    }
}

/** @param {Verdict} verdict */
function stateOf({ state, marked }) {
    return marked && state === 'success' ? 'marked' : state;
}

/** @param {string} name of the job @param {Verdict} verdict @param {string} column its heading */
function cell(name, verdict, column) {
    const { at, reason = '', marked, chain_run: run, execution } = verdict;
    const state = stateOf(verdict);
    const [start, end] = [instant(verdict.started_at), instant(verdict.finished_at)];
    const words = plain([`${name}, ${column}: ${statusWord(state)}`, marked, EXPLAINED.includes(reason) && say(`grid.reason.${reason}`), took(verdict)].filter(Boolean).join(', '));
    const href = run ? pipelinePage({ run, step: name, ...gridPlace() }) : execution && runPage(name, execution);
    return [
        el(href ? 'a' : 'span', { class: `state-square is-${lookOf(state)}`, href, role: href ? null : 'img', title: words, 'aria-label': words, tabindex: '-1',
            'data-state': state, 'data-focus': `cell ${at} ${name}` }, statusIcon(state)),
        start !== null && end !== null ? el('span', { class: 'muted', 'aria-hidden': 'true' }, roundSpan(end - start)) : null,
    ];
}
