// Controls that choose from the server's jobs and calendars.

import { ApiError, get, request } from './api.js';
import { bdi, el, setChildren, setText } from './dom.js';
import { field, textField } from './editor-fields.js';
import { plain } from './text.js';
import { number, say } from './words.js';

/** @typedef {import('./editor-draft.js').Draft} Draft */
/** @typedef {import('./editor-fields.js').Options} Options */

const MAX_SUGGESTIONS = 8;
const SEARCH_DELAY = 150;

/**
 * A combobox for the name of another job. The server searches, so the number of jobs does not matter.
 * @param {Draft} draft
 * @param {string[]} path
 * @param {Options} options
 */
export function jobPicker(draft, path, options) {
    const made = textField(draft, path, { ...options, mono: true, placeholder: say('editor.jobs.search') });
    const input = made.control;
    const list = el('ul', { role: 'listbox', id: `${input.id}-list`, 'aria-label': say('jobs.title') });
    const status = el('p', { class: 'help', role: 'status' });
    const popup = el('div', { class: 'suggestions', hidden: true, on: { mousedown: (/** @type {Event} */ event) => event.preventDefault() } }, list, status);
    input.after(el('div', { class: 'suggestions-anchor' }, popup));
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
    const option = (/** @type {{name: string, displayname?: string}} */ { name, displayname }, /** @type {number} */ i) =>
        el('li', { role: 'option', id: `${list.id}-${i}`, on: { click: () => {
            draft.set(path, name);
            close();
        } } }, bdi(name, { class: 'mono' }), displayname ? bdi(displayname, { class: 'muted' }) : null);
    const search = async () => {
        cancel();
        searching = new AbortController();
        const { signal } = searching;
        try {
            const { data, response } = await request(`/v1/jobs?_start=0&_end=${MAX_SUGGESTIONS}&_sort=name&search=${encodeURIComponent(input.value)}`, { signal });
            const more = Number(response.headers.get('X-Total-Count')) - data.length;
            list.replaceChildren(...data.filter((/** @type {{name: string}} */ job) => job.name !== draft.get(['name'])).map(option));
            setText(status, more > 0 ? say('editor.jobs.more', number(more)) : list.children.length === 0 ? say('editor.jobs.none') : '');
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
    input.addEventListener('click', search);
    input.addEventListener('blur', close);
    input.addEventListener('input', () => {
        cancel();
        activate(-1);
        timer = setTimeout(search, SEARCH_DELAY);
    });
    input.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => {
        const count = list.children.length;
        if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
            event.preventDefault();
            if (popup.hidden) {
                search();
            } else if (count > 0) {
                activate((event.key === 'ArrowDown' ? active + 1 : Math.max(active, 0) + count - 1) % count);
            }
        } else if (event.key === 'Enter') {
            list.children[active]?.click();
        } else if (event.key === 'Escape') {
            close();
        }
    });
    return made;
}

/** @param {unknown} failure */
function loadFailure(failure) {
    if (!(failure instanceof ApiError)) {
        throw failure;
    }
    return say('editor.list.failed', plain(failure.message));
}

/** @type {Promise<{name: string}[]>|null} */
let loadingCalendars = null;

/** Pickers that are shown together share one request. */
function loadCalendars() {
    loadingCalendars ??= get('/v1/calendars').finally(() => {
        loadingCalendars = null;
    });
    return loadingCalendars;
}

/**
 * A checkbox for each calendar. They are loaded whenever the control is unfolded.
 * @param {Draft} draft
 * @param {string[]} path
 * @param {Options} options
 */
export function calendarPicker(draft, path, options) {
    const names = new Set(); // also those that only the job names, so that they can be unchecked
    const chosen = () => [draft.get(path) ?? []].flat().map(String);
    const boxes = el('div', { class: 'options' });
    const status = el('p', { class: 'muted', role: 'status' });
    const toggle = (/** @type {string} */ name) => {
        const next = chosen().includes(name) ? chosen().filter((other) => other !== name) : [...chosen(), name];
        draft.set(path, next.length === 0 ? undefined : next);
    };
    const refresh = () => {
        chosen().forEach((name) => names.add(name));
        setChildren(boxes, JSON.stringify([...names].sort()), () => [...names].sort().map((name) =>
            el('label', { class: 'choice' }, el('input', { type: 'checkbox', value: name, on: { change: () => toggle(name) } }), bdi(name))));
        for (const box of boxes.querySelectorAll('input')) {
            box.checked = chosen().includes(box.value);
        }
    };
    const unfolded = async () => {
        try {
            (await loadCalendars()).forEach(({ name }) => names.add(name));
            status.replaceChildren(...(names.size > 0 ? [] : [el('a', { href: '/ui/calendars', target: '_blank' }, say('editor.calendars.none'))]));
            refresh();
        } catch (failure) {
            setText(status, loadFailure(failure));
        }
    };
    return { ...field({ ...options, place: path.join('.'), control: el('div', { class: 'pairs' }, boxes, status), group: true, refresh }), unfolded };
}
