// The controls above the runs.

import { bdi, el, setChildren } from './dom.js';
import { icon } from './icons.js';
import { RANGES, STATES, TRIGGERS, UNSTARTED, periodOf, rangeOf } from './runs-address.js';
import { statusWord } from './status.js';
import { cut, plain } from './text.js';
import { say } from './words.js';

/** @typedef {import('./runs-address.js').Filter} Filter */

const TYPING_PAUSE = 250;
const MAX_OPTION = 60;
const MINUTE = 60_000;
const CUSTOM = 'custom';

export class RunFilters {
    #change;
    #range = '';
    #job = el('span', { class: 'job-filter' });
    #clear;
    #toggle = el('button', { type: 'button', class: 'button filter-toggle', 'aria-expanded': 'false', on: { click: () => {
        this.#toggle.setAttribute('aria-expanded', String(this.#toggle.getAttribute('aria-expanded') === 'false'));
    } } }, say('runs.filters'), icon('down')); // on phones, which show only the filters that are set
    #search;
    #selects;
    #times;
    #custom;

    /** @param {(changed: Partial<Filter>, typing?: boolean) => void} change */
    constructor(change) {
        this.#change = change;
        let timer = 0;
        this.#search = el('input', { type: 'search', class: 'main-search', spellcheck: 'false', placeholder: say('runs.search'), 'aria-label': say('runs.search'), on: { input: () => {
            clearTimeout(timer);
            timer = setTimeout(() => change({ q: this.#search.value }, true), TYPING_PAUSE);
        } } });
        this.#selects = Object.fromEntries(['range', 'state', 'owner', 'node', 'trigger'].map((name) =>
            [name, el('select', { name, 'aria-label': say(`runs.filter.${name}`), on: { change: () => this.#choose(name) } })]));
        this.#times = ['from', 'to'].map((name) => el('input', { type: 'datetime-local', name, required: true, on: { change: () => this.#chooseTimes() } }));
        this.#custom = el('div', { class: 'bar custom-range' }, this.#times.map((input) => el('label', {}, el('span', { class: 'muted' }, say(`runs.filter.${input.name}`)), input)));
        this.#clear = el('button', { type: 'button', class: 'link', on: { click: () => {
            this.#search.value = '';
            change({ q: '', job: '', state: '', owner: '', node: '', trigger: '' });
        } } }, say('jobs.filter.clear'));
        this.node = el('div', { class: 'run-filters', role: 'search', 'aria-label': say('runs.filters') },
            el('div', { class: 'bar' }, el('div', { class: 'search-box' }, icon('search'), this.#search), Object.values(this.#selects), this.#job, this.#toggle, this.#clear), this.#custom);
    }

    /**
     * @param {Filter} filter
     * @param {string[]} owners to choose from
     * @param {string[]} nodes
     */
    show(filter, owners, nodes) {
        const custom = !Object.hasOwn(RANGES, filter.range);
        const names = (/** @type {string[]} */ all, /** @type {string} */ chosen) =>
            [...new Set([...all, chosen])].filter(Boolean).sort().map((name) => [name, cut(plain(name), MAX_OPTION)]);
        this.#options('range', custom ? CUSTOM : filter.range, [...Object.keys(RANGES), CUSTOM].map((name) => [name, say(`runs.range.${name}`)]));
        this.#options('state', filter.state, STATES.map((state) => [state, statusWord(state)]));
        this.#options('owner', filter.owner, names(owners, filter.owner));
        this.#options('node', filter.node, names(nodes, filter.node));
        this.#options('trigger', filter.trigger, TRIGGERS.map((trigger) => [trigger, say(`trigger.${trigger}`)]));
        for (const name of ['node', 'trigger']) {
            const disabled = name in inapplicable(filter.state);
            Object.assign(this.#selects[name], { disabled, title: disabled ? say('runs.filter.inapplicable') : '' });
        }
        if (document.activeElement !== this.#search) {
            this.#search.value = filter.q;
        }
        this.#custom.hidden = !custom;
        if (custom && filter.range !== this.#range && !this.#custom.contains(document.activeElement)) {
            Object.values(periodOf(filter.range, Date.now())).forEach((at, i) => { this.#times[i].value = localTime(Number(at)); });
        }
        this.#range = filter.range;
        this.#job.hidden = filter.job === '';
        setChildren(this.#job, filter.job, () => el('button', { type: 'button', class: 'button', 'aria-label': say('runs.filter.anyJob', plain(filter.job)), on: { click: () => this.#change({ job: '' }) } },
            bdi(filter.job), icon('close')));
        this.#clear.hidden = !(filter.q || filter.job || filter.state || filter.owner || filter.node || filter.trigger);
    }

    /**
     * @param {string} name
     * @param {string} value
     * @param {string[][]} options value and text
     */
    #options(name, value, options) {
        const select = this.#selects[name];
        const all = name === 'range' ? options : [['', say(`runs.any.${name}`)], ...options];
        setChildren(select, JSON.stringify(all), () => all.map(([key, text]) => el('option', { value: key }, text)));
        select.value = value;
        select.classList.toggle('is-set', name !== 'range' && value !== '');
    }

    /** @param {string} name */
    #choose(name) {
        const { value } = this.#selects[name];
        if (name === 'range' && value === CUSTOM) {
            this.#toggle.setAttribute('aria-expanded', 'true');
            const to = Math.ceil(Date.now() / MINUTE) * MINUTE;
            this.#change({ range: rangeOf(periodOf(this.#range, to).from ?? to - RANGES['7d'], to) });
        } else {
            this.#change(name === 'state' ? { state: value, ...inapplicable(value) } : { [name]: value });
        }
    }

    #chooseTimes() {
        const [from, to] = this.#times.map((input) => new Date(input.value).getTime());
        const valid = /^\d{12,13}-\d{12,13}$/.test(rangeOf(from, to)) && from < to;
        this.#times[1].setAttribute('aria-invalid', String(!valid));
        this.#custom.querySelector('.fault')?.remove();
        if (valid) {
            this.#change({ range: rangeOf(from, to) }, true);
        } else {
            this.#custom.append(el('span', { class: 'fault', role: 'alert' }, say('runs.range.invalid')));
        }
    }
}

/** The filters that runs of this state have no value for, cleared. @param {string} state */
function inapplicable(state) {
    return state === 'queued' ? { node: '' } : UNSTARTED.includes(state) ? { node: '', trigger: '' } : {};
}

/** The value of a datetime-local field. @param {number} at */
function localTime(at) {
    return new Date(at - new Date(at).getTimezoneOffset() * MINUTE).toISOString().slice(0, 16);
}
