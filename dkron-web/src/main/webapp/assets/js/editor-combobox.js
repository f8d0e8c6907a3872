// A text input with a list of suggestions. Any other text can still be typed.

import { ApiError } from './api.js';
import { bdi, el, setText } from './dom.js';
import { plain } from './text.js';
import { say } from './words.js';

/** @typedef {{value: string, detail?: string}} Suggestion */
/** @typedef {(typed: string, signal: AbortSignal) => Promise<{options: Suggestion[], status?: string}>} Source */

const SEARCH_DELAY = 150;

let lists = 0;

/**
 * Makes the input a combobox. A choice is reported as an input event.
 * @param {HTMLInputElement} input
 * @param {Source} source
 * @returns {HTMLElement} the list, to be placed after the input
 */
export function combobox(input, source) {
    const list = el('ul', { role: 'listbox', id: `suggestions-${++lists}`, 'aria-label': say('editor.suggestions') });
    const status = el('p', { class: 'help', role: 'status' });
    const popup = el('div', { class: 'suggestions', hidden: true, on: { mousedown: (/** @type {Event} */ event) => event.preventDefault() } }, list, status);
    Object.entries({ role: 'combobox', 'aria-autocomplete': 'list', 'aria-controls': list.id, 'aria-expanded': 'false' }).forEach(([name, value]) => input.setAttribute(name, value));
    let active = -1;
    let timer = 0;
    let searching = new AbortController();

    const activate = (/** @type {number} */ index) => {
        active = index;
        [...list.children].forEach((option, i) => option.setAttribute('aria-selected', String(i === index)));
        input.setAttribute('aria-activedescendant', list.children[index]?.id ?? '');
        list.children[index]?.scrollIntoView({ block: 'nearest' });
    };
    const setOpen = (/** @type {boolean} */ open) => {
        popup.hidden = !open;
        list.hidden = list.children.length === 0;
        input.setAttribute('aria-expanded', String(open));
        activate(-1);
    };
    const cancel = () => {
        clearTimeout(timer);
        searching.abort();
    };
    const close = () => {
        cancel();
        setOpen(false);
    };
    const option = (/** @type {Suggestion} */ { value, detail }, /** @type {number} */ i) =>
        el('li', { role: 'option', id: `${list.id}-${i}`, on: { click: () => {
            input.value = value;
            input.dispatchEvent(new Event('input'));
            close();
        } } }, bdi(value, { class: 'mono' }), detail ? bdi(detail, { class: 'muted' }) : null);
    const search = async (/** @type {string} */ typed) => {
        cancel();
        searching = new AbortController();
        const { signal } = searching;
        try {
            const found = await source(typed, signal);
            signal.throwIfAborted();
            list.replaceChildren(...found.options.map(option));
            setText(status, found.status ?? '');
        } catch (failure) {
            if (signal.aborted) {
                return;
            }
            list.replaceChildren();
            setText(status, loadFailure(failure));
        }
        setOpen(true);
        popup.scrollIntoView({ block: 'nearest' });
    };
    input.addEventListener('click', () => search('')); // all, so that a choice can be replaced
    input.addEventListener('blur', close);
    input.addEventListener('input', () => {
        cancel();
        activate(-1);
        timer = setTimeout(() => search(input.value), SEARCH_DELAY);
    });
    input.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => {
        const count = list.children.length;
        if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
            event.preventDefault();
            if (popup.hidden) {
                search('');
            } else if (count > 0) {
                activate((event.key === 'ArrowDown' ? active + 1 : Math.max(active, 0) + count - 1) % count);
            }
        } else if (event.key === 'Enter' && active >= 0) {
            event.preventDefault();
            list.children[active].click();
        } else if (event.key === 'Escape') {
            close();
        }
    });
    return el('div', { class: 'suggestions-anchor' }, popup);
}

/** Why a list could not be loaded. @param {unknown} failure */
export function loadFailure(failure) {
    if (!(failure instanceof ApiError)) {
        throw failure;
    }
    return say('editor.list.failed', plain(failure.message));
}
