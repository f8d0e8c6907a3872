// The twelve months of a year. If they are editable, each day is a button, and all are one stop for the Tab key.

import { dateAfterKey, dateOf } from './calendar-days.js';
import { el, setText } from './dom.js';
import { dateWords } from './time.js';
import { lang, say } from './words.js';

/** The days of the week as in the API, from Monday on. */
export const WEEKDAYS = ['MON', 'TUE', 'WED', 'THU', 'FRI', 'SAT', 'SUN'];

/**
 * The short name of a day of the week.
 * @param {number} index in WEEKDAYS
 */
export function weekdayName(index) {
    return dateWords(dateOf(2024, 0, index + 1), { weekday: 'short' }); // 2024 began on a Monday
}

/**
 * @param {number} year
 * @param {number} month from 0
 * @param {(date: string, day: number) => HTMLElement} dayCell
 * @param {Intl.DateTimeFormatOptions} [caption]
 */
export function monthTable(year, month, dayCell, caption = { month: 'long' }) {
    const blanks = (new Date(Date.UTC(year, month, 1)).getUTCDay() + 6) % 7;
    const length = new Date(Date.UTC(year, month + 1, 0)).getUTCDate();
    const cell = (/** @type {number} */ day) => (day < 1 || day > length ? el('td') : dayCell(dateOf(year, month, day), day));
    return el('table', { class: 'month' }, el('caption', {}, dateWords(dateOf(year, month, 1), caption)),
        el('tr', {}, WEEKDAYS.map((_, i) => el('th', { scope: 'col' }, weekdayName(i).slice(0, 2)))),
        Array.from({ length: Math.ceil((blanks + length) / 7) }, (_, week) => el('tr', {}, WEEKDAYS.map((_name, i) => cell(week * 7 + i + 1 - blanks)))));
}

export class CalendarGrid {
    /** @type {Map<string, {cell: HTMLElement, button: HTMLElement|null, state: HTMLElement}>} */
    #days = new Map();
    #toggle;
    #dayFormat = new Intl.DateTimeFormat(lang(), { day: 'numeric', month: 'long', year: 'numeric', timeZone: 'UTC' });

    /**
     * @param {number} year
     * @param {((date: string) => void)|null} toggle null if the days cannot be changed
     */
    constructor(year, toggle) {
        const now = new Date();
        const today = dateOf(now.getFullYear(), now.getMonth(), now.getDate());
        this.#toggle = toggle;
        this.node = el('div', { class: 'months' }, Array.from({ length: 12 }, (_, month) => monthTable(year, month, (date, day) => this.#day(date, day))));
        this.#days.get(today)?.cell.setAttribute('aria-current', 'date');
        (this.#days.get(today) ?? this.#days.get(dateOf(year, 0, 1)))?.button?.setAttribute('tabindex', '0');
    }

    /**
     * @param {Record<string, import('./calendar-days.js').Share>} shares by date
     * @param {string[]} days the calendar's own entries, to mark the yearly ones
     */
    paint(shares, days) {
        const entries = new Set(days);
        for (const [date, { cell, button, state }] of this.#days) {
            const share = shares[date];
            const yearly = entries.has(date.slice(5));
            const words = [share && say(`calendars.${share}`), yearly && say('calendars.yearly')].filter(Boolean).join(', ');
            cell.className = `${share ? `day-${share}` : ''} ${yearly ? 'day-yearly' : ''}`;
            cell.title = words;
            setText(state, words);
            button?.setAttribute('aria-pressed', share === 'part' ? 'mixed' : String(share === 'whole'));
        }
    }

    /**
     * @param {string} date
     * @param {number} day
     */
    #day(date, day) {
        const state = el('span', { class: 'hidden', id: `day-${date}` });
        const button = this.#toggle && el('button', {
            type: 'button', tabindex: '-1', 'data-date': date, 'aria-label': this.#dayFormat.format(new Date(date)), 'aria-describedby': state.id,
            on: { click: () => this.#toggle?.(date), focus: () => this.#makeTabStop(date), keydown: (/** @type {KeyboardEvent} */ event) => this.#move(date, event) },
        }, String(day));
        const cell = el('td', {}, button ?? String(day), state);
        this.#days.set(date, { cell, button, state });
        return cell;
    }

    /** @param {string} date */
    #makeTabStop(date) {
        this.node.querySelector('[tabindex="0"]')?.setAttribute('tabindex', '-1');
        this.#days.get(date)?.button?.setAttribute('tabindex', '0');
    }

    /**
     * @param {string} date
     * @param {KeyboardEvent} event
     */
    #move(date, event) {
        const target = event.altKey || event.ctrlKey || event.metaKey ? undefined : dateAfterKey(date, event.key);
        if (target) {
            event.preventDefault();
            this.#days.get(target)?.button?.focus();
        }
    }
}
