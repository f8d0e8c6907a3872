// The instants of a backfill as a calendar, beside those of the selected day, or else the failed ones.

import { pipelinePage, runPage } from './address.js';
import { monthTable } from './calendar-grid.js';
import { bdi, el } from './dom.js';
import { keepFocus } from './focus.js';
import { chip, lookOf, statusIcon, statusWord } from './status.js';
import { clock, dateWords } from './time.js';
import { number, say, sayCount } from './words.js';

/** @typedef {{at: string, state: string, execution?: string, chain_run?: string, resumable?: boolean}} Instant */

const WORST_FIRST = ['failed', 'running', 'waiting', 'not_run', 'made_up', 'success'];
const MAX_MONTHS = 12; // beyond that, one year at a time
const MAX_LISTED = 200;
/** @type {Intl.DateTimeFormatOptions} */
const DAY = { day: 'numeric', month: 'short', year: 'numeric' };

/** It outlives the drawing, which is replaced as the backfill goes on. */
let selection = { backfill: '', day: '', year: '' };

/**
 * @param {Instant[]} instants
 * @param {string} timeZone
 * @returns {Map<string, Instant[]>} by dates such as 2026-03-01
 */
export function byDay(instants, timeZone) {
    const format = new Intl.DateTimeFormat('en', { timeZone, year: 'numeric', month: '2-digit', day: '2-digit' });
    const days = new Map();
    for (const each of instants) {
        const { year, month, day } = Object.fromEntries(format.formatToParts(Date.parse(each.at)).map(({ type, value }) => [type, value]));
        const date = `${year}-${month}-${day}`;
        days.set(date, days.get(date) ?? []).get(date).push(each);
    }
    return days;
}

/**
 * @param {string} job
 * @param {{id: string, instants: Instant[], zone: string}} backfill
 * @param {(failed: Instant) => unknown} actions
 */
export function backfillCalendar(job, { id, instants, zone }, actions) {
    const days = byDay(instants, zone);
    const dated = [...days].flatMap(([date, list]) => list.map((each) => ({ ...each, date })));
    const failed = dated.filter(({ state }) => state === 'failed');
    const node = el('div', { class: 'backfill-calendar' });
    const select = (/** @type {Partial<typeof selection>} */ change) => {
        selection = { ...selection, ...change };
        const { day } = selection;
        const listed = day ? dated.filter(({ date }) => date === day) : failed;
        keepFocus();
        node.replaceChildren(el('div', { class: 'backfill-instants' },
            el('h3', {}, day ? dateWords(day, DAY) : failed.length > 0 ? sayCount('backfills.failures', failed.length) : say('backfills.noFailure')),
            el('p', { class: 'help' }, say('backfills.calendar.help'), ' ', bdi(zone)),
            el('ul', {}, listed.slice(0, MAX_LISTED).map((each) => instantRow(job, each, zone, each.state === 'failed' ? actions(each) : null))),
            listed.length > MAX_LISTED ? el('p', { class: 'muted' }, sayCount('names.more', listed.length - MAX_LISTED)) : null), months(days, select));
    };
    select(selection.backfill === id ? {} : { backfill: id, day: '', year: (failed[0] ?? dated[0])?.date.slice(0, 4) });
    return node;
}

/** @param {Map<string, Instant[]>} days @param {(change: Partial<typeof selection>) => void} select */
function months(days, select) {
    const all = [...new Set([...days.keys()].map((date) => date.slice(0, 7)))];
    const years = el('select', { 'aria-label': say('backfills.year'), 'data-focus': 'year', on: { change: () => select({ year: years.value }) } },
        [...new Set(all.map((month) => month.slice(0, 4)))].map((year) => el('option', { selected: year === selection.year }, year)));
    const cell = (/** @type {string} */ date, /** @type {number} */ day) => {
        const states = days.get(date)?.map(({ state }) => state) ?? [];
        const present = WORST_FIRST.filter((state) => states.includes(state));
        if (present.length === 0) {
            return el('td', { class: 'muted' }, String(day));
        }
        const label = `${dateWords(date, DAY)}: ${present.map((state) => `${number(states.filter((each) => each === state).length)} ${statusWord(state)}`).join(', ')}`;
        return el('td', {}, el('button', {
            type: 'button', class: `is-${lookOf(present[0])}`, title: label, 'aria-label': label, 'aria-pressed': String(date === selection.day), 'data-focus': date,
            on: { click: () => {
                select({ day: date === selection.day ? '' : date });
                document.querySelector('.backfill-instants')?.scrollIntoView({ block: 'nearest' });
            } },
        }, String(day), statusIcon(present[0])));
    };
    return el('div', { class: 'backfill-months' }, all.length > MAX_MONTHS ? years : null,
        all.filter((month) => all.length <= MAX_MONTHS || month.startsWith(selection.year))
            .map((month) => monthTable(Number(month.slice(0, 4)), Number(month.slice(5)) - 1, cell, { month: 'long', year: 'numeric' })));
}

/** @param {string} job @param {Instant & {date: string}} instant @param {string} zone @param {unknown} actions */
function instantRow(job, { at, date, state, execution, chain_run: run }, zone, actions) {
    const href = run ? pipelinePage({ run }) : execution && runPage(job, execution);
    return el('li', {}, chip(state), el(href ? 'a' : 'span', { href, class: 'instant', 'data-focus': at }, `${dateWords(date, DAY)}, ${clock(Date.parse(at), zone)}`), actions);
}
