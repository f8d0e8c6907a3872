// The lists that the editor offers: jobs, conditions, pools, secrets and calendars.

import { get, request } from './api.js';
import { bdi, el, setChildren, setText } from './dom.js';
import { combobox, loadFailure } from './editor-combobox.js';
import { field } from './editor-fields.js';
import { roleRefusal } from './job-permissions.js';
import { number, say, sayCount } from './words.js';

/** @typedef {import('./editor-draft.js').Draft} Draft */
/** @typedef {import('./editor-fields.js').Options} Options */
/** @typedef {import('./editor-combobox.js').Source} Source */
/** @typedef {import('./editor-combobox.js').Suggestion} Suggestion */

const MAX_SUGGESTIONS = 8;
const CONDITIONS = ['success', 'failure', 'always', 'exit:1'];

/**
 * The suggestions for values of a format in the table of fields; undefined if there are none.
 * @param {Draft} draft
 * @param {string} [format]
 * @returns {Source|undefined}
 */
export function sourceOf(draft, format = '') {
    return { job: otherJobs(draft), condition: conditions, pool: pools, secret: secrets }[format];
}

/**
 * The server searches, so the number of jobs does not matter.
 * @param {Draft} draft
 * @returns {Source}
 */
function otherJobs(draft) {
    return async (typed, signal) => {
        const { data, response } = await request(`/v1/jobs?_start=0&_end=${MAX_SUGGESTIONS}&_sort=name&search=${encodeURIComponent(typed)}`, { signal });
        const others = /** @type {{name: string, displayname?: string}[]} */ (data).filter(({ name }) => name !== draft.get(['name']));
        return listed(others.map(({ name, displayname }) => ({ value: name, detail: displayname })),
            Number(response.headers.get('X-Total-Count')) - data.length, say('editor.jobs.none'));
    };
}

/** @type {Source} */
async function conditions() {
    return { options: CONDITIONS.map((value) => ({ value, detail: say(`editor.condition.${value.split(':')[0]}`) })) };
}

/** @type {Source} */
async function pools(typed, signal) {
    /** @type {{name: string, slots: number}[]} */
    const all = await get('/v1/pools', { signal });
    return matching(all.map(({ name, slots }) => ({ value: name, detail: sayCount('editor.pools.slots', slots) })), typed, say('editor.pools.none'));
}

/** @type {Source} */
async function secrets(typed, signal) {
    if (roleRefusal('admin', { name: '' })) {
        return { options: [], status: say('editor.secrets.hidden') };
    }
    /** @type {{name: string, jobs: string[]}[]} */
    const all = await get('/v1/secrets', { signal });
    return matching(all.map(({ name, jobs }) => ({ value: name, detail: jobs.length > 0 ? say('editor.secrets.scope', jobs.join(', ')) : '' })), typed, say('editor.secrets.none'));
}

/**
 * @param {Suggestion[]} all
 * @param {string} typed
 * @param {string} none
 */
function matching(all, typed, none) {
    const found = all.filter(({ value }) => value.toLowerCase().includes(typed.toLowerCase()));
    return listed(found.slice(0, MAX_SUGGESTIONS), found.length - MAX_SUGGESTIONS, none);
}

/**
 * @param {Suggestion[]} options
 * @param {number} more how many are left out
 * @param {string} none the status of an empty list
 */
function listed(options, more, none) {
    return { options, status: more > 0 ? say('editor.list.more', number(more)) : options.length === 0 ? none : '' };
}

/**
 * Writes a reference to a secret at the caret of a field. Of rows it takes the value that was used last.
 * @param {import('./editor-fields.js').Field} target
 */
export function secretInserter({ control, label }) {
    const values = () => (control.matches('.pairs') ? [...control.querySelectorAll('.pairs-row > input:last-of-type')] : [control]);
    /** @type {EventTarget|null} */
    let focused = null;
    control.addEventListener('focusin', (/** @type {FocusEvent} */ event) => { focused = event.target; });
    const name = el('input', { type: 'text', class: 'mono', autocomplete: 'off', spellcheck: 'false', placeholder: say('editor.column.secret'), 'aria-label': say('editor.secrets.for', label) });
    const insert = () => {
        const input = name.value === '' ? undefined : values().find((each) => each === focused) ?? values().at(-1);
        if (input) {
            input.setRangeText(`\${secret:${name.value}}`, input.selectionStart, input.selectionEnd, 'end');
            input.dispatchEvent(new Event('input'));
            node.open = false;
        }
        (input ?? name).focus();
    };
    const node = el('details', { class: 'secret-inserter' }, el('summary', {}, say('editor.secrets.use')), el('div', { class: 'beside' },
        el('div', { class: 'combobox' }, name, combobox(name, secrets)), el('button', { type: 'button', class: 'button', on: { click: insert } }, say('editor.secrets.insert'))));
    return node;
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
