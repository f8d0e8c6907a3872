// The base of pages with one paged list whose filter is in the address.

import { PAGE_SIZE, pageNumbers } from './address.js';
import { bdi, el, setChildren, setText } from './dom.js';
import { icon } from './icons.js';
import { Page } from './page.js';
import { prefixed } from './prefix.js';
import { number, say, sayCount } from './words.js';

const TYPING_PAUSE = 200;
const MAX_PAGE = 1e6;

/** @typedef {Record<string, string>} Filter values by query parameter; an empty one is not set */

/**
 * A query with the values that are set.
 * @param {Filter} values
 */
export function queryOf(values) {
    return new URLSearchParams(Object.entries(values).filter(([, value]) => value !== '')).toString();
}

/**
 * What a list shows instead of rows.
 * @param {string} title
 * @param {string} text
 */
export function emptyState(title, text) {
    return el('div', { class: 'empty panel' }, el('h2', {}, title), el('p', { class: 'muted' }, bdi(text)));
}

/**
 * Replaces a page's content if the caller lacks the role, since trying again would not help. Returns whether it did.
 * @param {HTMLElement} body
 * @param {{status: number, message: string}} failure
 */
export function showForbidden(body, { status, message }) {
    if (status === 403) {
        body.replaceChildren(emptyState(say('list.forbidden'), message));
    }
    return status === 403;
}

/** Subclasses call startList() in prepare(), and showList() in show(). */
export class ListPage extends Page {
    /** @type {Filter} */
    filter = {};
    pageNumber = 1;
    #name = '';
    /** @type {string[]} */
    #parameters = [];
    /** @type {Map<string, HTMLInputElement|HTMLSelectElement>} */
    #controls = new Map();
    #count = el('span', { class: 'list-count muted', role: 'status' });
    #clear = el('button', { type: 'button', class: 'link', on: { click: () => this.#clearFilter() } }, say('list.clear'));
    #pager = el('nav', { class: 'pages', 'aria-label': say('jobs.pages') });
    #bar = el('div', { class: 'bar list-bar' });

    /**
     * @param {string} name of the page: its address, and the prefix of its texts
     * @param {string[]} parameters of the filter
     * @param {Node[]} controls
     */
    startList(name, parameters, controls) {
        this.#name = name;
        this.#parameters = parameters;
        this.#bar.append(...controls, this.#clear, this.#count);
        this.body.before(this.#bar);
        this.body.after(this.#pager);
        this.#readAddress();
        window.addEventListener('popstate', () => this.#refresh());
    }

    /** The positions of the current page's first row, and after its last. */
    get rows() {
        return { _start: String((this.pageNumber - 1) * PAGE_SIZE), _end: String(this.pageNumber * PAGE_SIZE) };
    }

    get filtered() {
        return queryOf(this.filter) !== '';
    }

    /**
     * A search field that filters while the user types.
     * @param {string} parameter
     * @param {string} label
     */
    searchField(parameter, label) {
        let typing = 0;
        const input = el('input', { type: 'search', class: 'main-search', placeholder: label, 'aria-label': label, on: {
            input: () => {
                clearTimeout(typing);
                typing = setTimeout(() => this.go({ [parameter]: input.value }, true), TYPING_PAUSE);
            },
        } });
        this.#controls.set(parameter, input);
        return el('div', { class: 'search-box' }, icon('search'), input);
    }

    /**
     * Ties a control to a parameter of the filter.
     * @param {string} parameter
     * @param {HTMLInputElement|HTMLSelectElement} control
     */
    bound(parameter, control) {
        control.addEventListener('change', () => this.go({ [parameter]: control.value.trim() }));
        this.#controls.set(parameter, control);
        return control;
    }

    /**
     * A choice among values, with the texts `PREFIX`, `PREFIX.any` and `PREFIX.VALUE`.
     * @param {string} parameter
     * @param {string} prefix
     * @param {string[]} values
     */
    choice(parameter, prefix, values) {
        return this.bound(parameter, el('select', { 'aria-label': say(prefix) },
            ['', ...values].map((value) => el('option', { value }, say(`${prefix}.${value || 'any'}`)))));
    }

    /**
     * A link to this list with a changed filter, on its first page unless `page` is given.
     * @param {Filter} change
     * @param {object} attributes
     * @param {Node|string} content
     */
    link(change, attributes, content) {
        /** @param {MouseEvent} event */
        const click = (event) => {
            if (!event.ctrlKey && !event.metaKey && !event.shiftKey) {
                event.preventDefault();
                this.go(change);
                this.closest('main')?.focus(); // the link is about to be replaced
                window.scrollTo(0, 0);
            }
        };
        return el('a', { href: this.#address(change), ...attributes, on: { click } }, content);
    }

    /**
     * Changes the filter and the address.
     * @param {Filter} change
     * @param {boolean} replace whether to replace the entry in the browser's history
     */
    go(change, replace = false) {
        history[replace ? 'replaceState' : 'pushState'](null, '', prefixed(this.#address(change)));
        this.#refresh();
    }

    /** Called whenever the filter was read from the address. */
    filterChanged() {}

    /**
     * Shows count and pager. Returns false if the page lies beyond the list; the last one is then loaded.
     * @param {number} total
     */
    showList(total) {
        const last = Math.max(1, Math.ceil(total / PAGE_SIZE));
        if (this.pageNumber > last) {
            this.go({ page: last > 1 ? String(last) : '' }, true);
            return false;
        }
        setText(this.#count, sayCount(`${this.#name}.count`, total));
        this.#pager.hidden = last === 1;
        setChildren(this.#pager, `${location.search} ${last}`, () => this.#pages(last));
        return true;
    }

    /** @param {{status: number, message: string}} failure */
    gone(failure) {
        this.#pager.hidden = true;
        this.#bar.hidden = showForbidden(this.body, failure);
        return this.#bar.hidden;
    }

    /** @param {number} last */
    #pages(last) {
        const to = (/** @type {number} */ page) => ({ page: page > 1 ? String(page) : '' });
        const current = this.pageNumber;
        return [
            current > 1 ? this.link(to(current - 1), { 'aria-label': say('jobs.page.before') }, icon('back')) : '',
            pageNumbers(current, last).map((page) => (page === null ? el('span', { class: 'muted' }, '\u2026')
                : this.link(to(page), { 'aria-label': say('jobs.page', page), 'aria-current': page === current ? 'page' : null }, number(page)))),
            current < last ? this.link(to(current + 1), { 'aria-label': say('jobs.page.after') }, icon('forward')) : '',
        ];
    }

    /** @param {Filter} change */
    #address(change) {
        const query = queryOf({ ...this.filter, ...change });
        return `/ui/${this.#name}${query ? `?${query}` : ''}`;
    }

    #clearFilter() {
        this.go(Object.fromEntries(this.#parameters.map((name) => [name, ''])));
        this.#bar.querySelector('input')?.focus(); // the button is hidden now
    }

    #refresh() {
        this.#readAddress();
        this.busy(true);
        this.reload();
    }

    #readAddress() {
        const given = new URLSearchParams(location.search);
        this.filter = Object.fromEntries(this.#parameters.map((name) => [name, given.get(name) ?? '']));
        const page = Number.parseInt(given.get('page') ?? '', 10);
        this.pageNumber = page > 0 && page < MAX_PAGE ? page : 1;
        this.#controls.forEach((control, name) => {
            if (control.value !== this.filter[name]) {
                control.value = this.filter[name];
            }
        });
        this.#clear.hidden = !this.filtered;
        this.filterChanged();
    }
}
