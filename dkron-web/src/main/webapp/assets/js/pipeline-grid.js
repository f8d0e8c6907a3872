// A pipeline's jobs by their days or instants, each with its verdict. The address holds the time that is shown.

import { may } from './account.js';
import { actionButton } from './actions.js';
import { pipelinePage, runPage } from './address.js';
import { bdi, el, setChildren } from './dom.js';
import { cellOf, columnsOf, hasSeveralADay, hiddenVerdict, instantsOf, perDay, shownState, timesOf } from './grid-model.js';
import { readColumns, readRange } from './grid-reader.js';
import { itemWords, took } from './pipeline-runs.js';
import { chip, lookOf, statusIcon, statusWord } from './status.js';
import { plain } from './text.js';
import { clock, dateWords, instant, knownZone, stamp } from './time.js';
import { number, say, sayCount } from './words.js';

/**
 * @typedef {import('./grid-model.js').Row} Row
 * @typedef {import('./grid-model.js').Column} Column
 * @typedef {import('./grid-model.js').Verdict} Verdict
 */

const MAX_ROWS = 200;
const MAX_ROOMY_ROWS = 8; // with more, the cells are small and have no duration below them, so that all fit on the first screen
const SIZES = ['30', '90'];
const EXPLAINED = ['expired', 'no-record', 'parent-expired', 'lost', 'rollback', 'inactive', 'schedule', 'added', 'when', 'condition', 'missing-key',
    'edited', 'chain-timeout', 'workspace-gone'];
/** @type {Record<string, [number, number]>} rows and columns to move by */
const MOVES = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] };

/** The parts of the address that belong to the grid. */
export function gridPlace() {
    const given = new URLSearchParams(location.search);
    const [to, last, day] = ['to', 'last', 'day'].map((name) => given.get(name) ?? '');
    return { to: Number.isNaN(Date.parse(to)) ? '' : to, last: last === SIZES[1] ? last : '', day: /^\d{4}-\d\d-\d\d$/.test(day) && !Number.isNaN(Date.parse(day)) ? day : '' };
}

/** @param {string} job any of the pipeline @param {AbortSignal} signal @returns {Promise<Row[]>} */
export function readGrid(job, signal) {
    const { to, last, day } = gridPlace();
    return day ? readRange(job, day, day, signal) : readColumns(job, Number(last || SIZES[0]), to, signal);
}

export class PipelineGrid {
    #reload;
    #job = '';
    /** @type {Column[]} */
    #columns = [];
    /** @type {Set<string>} the keys of columns */
    #selected = new Set();
    /** @type {Map<string, string>} */
    #zones = new Map();
    #day = ''; // that is opened
    #zone = el('span', { class: 'muted count' });
    #repair = actionButton('run', say('grid.repair'), (/** @type {HTMLElement} */ button) => this.#startRepair(button));
    /** @type {((button: HTMLElement) => void)|undefined} */
    #startBackfill;
    #backfill = actionButton('clock', say('pipelines.backfill'), (/** @type {HTMLElement} */ button) => this.#startBackfill?.(button));
    #earlier = el('button', { type: 'button', class: 'button small', on: { click: () => this.#go({ to: this.#beforeFirst() }) } }, say('grid.earlier'));
    #newest = el('button', { type: 'button', class: 'button small', on: { click: () => this.#showNewest() } }, say('grid.newest'));
    #allDays = el('button', { type: 'button', class: 'button small', on: { click: () => this.#go({ day: '' }) } }, say('grid.allDays'));
    #until = el('input', { type: 'date', 'aria-label': say('grid.until'), on: { change: () => /^([1-9]|$)/.test(this.#until.value) && this.#go({ to: this.#until.value }) } });
    #size = el('select', { 'aria-label': say('grid.size'), on: { change: () => this.#go({ last: this.#size.value }) } },
        SIZES.map((size) => el('option', { value: size }, say('grid.last', number(Number(size))))));
    #frame = el('div', { class: 'chain-grid', on: { keydown: (/** @type {KeyboardEvent} */ event) => this.#move(event), focusin: (/** @type {FocusEvent} */ event) => this.#rove(event.target) } });
    #legend = el('p', { class: 'grid-legend' });
    #note = el('p', { class: 'muted small-print' });
    node = el('section', { class: 'panel', 'aria-labelledby': 'h-chain-grid' },
        el('div', { class: 'panel-head grid-tools' }, el('h2', { id: 'h-chain-grid' }, say('grid.title')), this.#zone, el('span', { class: 'grow' }),
            this.#allDays, this.#earlier, this.#until, this.#newest, this.#size, this.#backfill, this.#repair), this.#frame, this.#legend, this.#note);

    /** @param {() => void} reload */
    constructor(reload) {
        this.#reload = reload;
    }

    /** @param {{to?: string, last?: string, day?: string}} changed */
    #go(changed) {
        const address = new URL(location.href);
        Object.entries(changed).forEach(([name, value]) => (value ? address.searchParams.set(name, value) : address.searchParams.delete(name)));
        history.pushState(null, '', location.pathname + address.search);
        this.#reload();
    }

    #showNewest() {
        (this.#size.hidden ? this.#earlier : this.#size).focus(); // the button is about to be hidden
        this.#go({ to: '' });
    }

    #beforeFirst() {
        return new Date(Date.parse(instantsOf(this.#columns).from) - 1000).toISOString();
    }

    /** @param {HTMLElement} button */
    #startRepair(button) {
        const chosen = this.#columns.filter(({ key }) => this.#selected.has(key));
        return this.repair(instantsOf(chosen.length > 0 ? chosen : this.#columns), button);
    }

    /** @param {(button: HTMLElement) => void} [start] none if the pipeline has no single schedule */
    offerBackfill(start) {
        this.#startBackfill = start;
        this.#backfill.hidden = !start || !may('run');
    }

    /** Asks first. @param {{from: string, to: string, instants?: string[]}} selection @param {HTMLElement} button */
    async repair(selection, button) {
        const { confirmRepair } = await import(`./chain-repair.js`); // backticks: not preloaded
        await confirmRepair(this.#job, selection, this.#zones, button, () => {
            this.#selected.clear();
            this.#reload();
        });
    }

    /**
     * @param {Row[]} rows
     * @param {string} zone of the page
     * @param {string} [shown] the id of the chain run that the page shows
     * @param {string} [head] of the pipeline that the page is about
     */
    show(rows, zone, shown, head) {
        const { to, last, day } = gridPlace();
        const { byDay, columns } = columnsOf(rows, Boolean(day));
        const switched = day !== this.#day && this.node.contains(document.activeElement);
        this.#day = day;
        const moved = columns.at(-1)?.key !== this.#columns.at(-1)?.key || columns.length !== this.#columns.length;
        const scrolled = moved ? Number.MAX_SAFE_INTEGER : this.#frame.scrollLeft;
        this.#job = new URLSearchParams(location.search).get('job') ?? head ?? rows[0]?.name ?? ''; // a repair needs the role run for it
        this.#columns = columns;
        this.#zones = new Map(rows.filter(hasSeveralADay).map(({ name, timezone }) => [name, knownZone(timezone) ? timezone : 'UTC']));
        const zoneWords = byDay && rows.some(({ timezone }) => timezone !== rows[0].timezone) ? say('grid.zones') : say('grid.zone', zone);
        this.#zone.textContent = day ? `${dateWords(day)} ${zoneWords}` : zoneWords;
        this.#showTools(perDay(rows) > 0);
        this.#frame.classList.toggle('dense', rows.length > MAX_ROOMY_ROWS);
        this.#note.textContent = columns.length === 0 ? say('grid.none') : rows.length > MAX_ROWS ? sayCount('chain.more', rows.length - MAX_ROWS) : say('grid.help');
        if (rows.some(({ instants }) => instants.some(({ state, reason }) => state === 'not_needed' && reason === 'added'))) {
            this.#note.append(' ', say('grid.added'));
        }
        const states = [...new Set(rows.flatMap(({ instants }) => [...instants, ...hiddenVerdict(instants)].map(stateOf)))].sort();
        setChildren(this.#legend, String(states), () => states.map((state) => chip(state)));
        const time = (/** @type {number|null} */ at) => (day ? clock(at, zone).replace(/:00$/, '') : stamp(at, Date.now(), zone));
        const label = (/** @type {Column} */ column) => (byDay ? dateWords(column.day, { day: 'numeric', month: 'short' }) : time(instant(column.at)));
        setChildren(this.#frame, JSON.stringify([rows, shown, zone, to, last, day, [...this.#selected]]), () => (columns.length === 0 ? [] : this.#table(rows, label, shown)));
        this.#frame.scrollTo(Math.min(scrolled, this.#frame.scrollWidth), 0);
        if (!this.#frame.querySelector('[tabindex="0"]')) {
            this.#frame.querySelector('tbody tr > :last-child [data-focus], [data-focus]')?.setAttribute('tabindex', '0');
        }
        if (switched) { // the cell or button that was pressed is gone
            (this.#frame.querySelector(day ? '.state-square.is-failed' : '[tabindex="0"]') ?? this.#frame.querySelector('[tabindex="0"]'))?.focus();
        }
    }

    /** @param {boolean} folded the API then limits the number of days */
    #showTools(folded) {
        const { to, last, day } = gridPlace();
        const empty = this.#columns.length === 0;
        this.#repair.hidden = !may('run') || empty;
        this.#allDays.hidden = !day;
        this.#until.hidden = Boolean(day);
        this.#size.hidden = folded || Boolean(day);
        this.#earlier.hidden = empty || Boolean(day);
        this.#newest.hidden = !to || Boolean(day);
        this.#size.value = last || SIZES[0];
        if (document.activeElement !== this.#until) {
            this.#until.value = to && (this.#columns.at(-1)?.day ?? to.slice(0, 'yyyy-mm-dd'.length));
        }
    }

    /** @param {Row[]} rows @param {(column: Column) => string} label @param {string} [shown] */
    #table(rows, label, shown) {
        const labels = this.#columns.map(label);
        const hidden = this.#columns.map(({ cells }) => hiddenVerdict([...cells.values()].flat()));
        return el('table', {},
            el('thead', {}, el('tr', {}, el('th', { scope: 'col' }, say('chain.grid.job')),
                this.#columns.map((column, i) => el('th', { scope: 'col' }, this.#heading(column, labels[i]))))),
            el('tbody', {}, rows.slice(0, MAX_ROWS).map(({ name }) => el('tr', {}, el('th', { scope: 'row' }, bdi(name)),
                this.#columns.map(({ cells }, i) => {
                    const verdicts = cells.get(name) ?? [];
                    return el('td', { class: shown && verdicts.some(({ chain_run: run }) => run === shown) ? 'chosen' : null },
                        timesOf(verdicts).length > 1 ? foldedCell(name, verdicts, labels[i]) : verdicts.map((verdict) => cell(name, verdict, labels[i])));
                }))),
            hidden.flat().length > 0 ? el('tr', { class: 'hidden-followers' }, el('th', { scope: 'row' }, say('pipelines.hidden')),
                hidden.map((verdicts, i) => el('td', {}, verdicts.map((verdict) => cell(say('pipelines.hidden'), verdict, labels[i]))))) : null));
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
        const inCell = /** @type {HTMLElement[]} */ ([...from.querySelectorAll('[data-focus]')]);
        const sibling = inCell[inCell.indexOf(/** @type {HTMLElement} */ (event.target)) + down + right];
        if (sibling) { // another unit of the same instant
            sibling.focus();
            return;
        }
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
function stateOf(verdict) {
    return (verdict.marked || verdict.reason === 'marked') && verdict.state === 'success' ? 'marked' : shownState(verdict);
}

/** @param {string} name of the job @param {Verdict} verdict @param {string} column its heading */
function cell(name, verdict, column) {
    const { at, unit = '', reason = '', marked, chain_run: run, execution } = verdict;
    const state = stateOf(verdict);
    const words = plain([`${name}, ${column}: ${statusWord(state)}`, itemWords(verdict), unit, marked, EXPLAINED.includes(reason) && say(`grid.reason.${reason}`), took(verdict)].filter(Boolean).join(', '));
    const href = run ? pipelinePage({ run, step: name, ...gridPlace() }) : execution && runPage(name, execution);
    return [
        el(href ? 'a' : 'span', { class: `state-square ${verdict.items ? 'counted' : ''} is-${lookOf(state)}`, href, role: href ? null : 'img', title: words, 'aria-label': words, tabindex: '-1',
            'data-state': state, 'data-focus': `cell ${at} ${name} ${unit}`.trim() }, statusIcon(state), itemWords(verdict) || null),
        took(verdict) ? el('span', { class: 'muted took', 'aria-hidden': 'true' }, took(verdict)) : null,
    ];
}

/** A link to the instants of its day. @param {string} name of the job @param {Verdict[]} verdicts @param {string} column its heading */
function foldedCell(name, verdicts, column) {
    const { verdict, count } = cellOf(verdicts);
    const [state, day] = [shownState(verdict), verdict.day];
    const words = plain(`${name}, ${column}: ${say('grid.folded', number(count), number(verdicts.length), statusWord(state))}`);
    const href = pipelinePage({ ...Object.fromEntries(new URLSearchParams(location.search)), day });
    return el('a', { class: `state-square folded is-${lookOf(state)}`, href, title: words, 'aria-label': words, tabindex: '-1', 'data-state': state, 'data-focus': `day ${day} ${name}` },
        statusIcon(state), count === verdicts.length ? number(count) : `${number(count)}/${number(verdicts.length)}`);
}
