// Controls of the editor, each with a label, help, and a place for its fault and its warning.

import { numberOf, utcField, utcTime } from './definition.js';
import { bdi, el, setChildren, setNodes, setText } from './dom.js';
import { combobox } from './editor-combobox.js';
import { icon } from './icons.js';
import { instant, stamp } from './time.js';
import { say } from './words.js';

/**
 * @typedef {object} Field
 * @property {HTMLElement} node
 * @property {any} control
 * @property {string} label
 * @property {string} place the server's name of the field
 * @property {(text: string) => void} fault shows a text, or removes it if empty
 * @property {(texts: string[]) => void} warn shows these warnings
 * @property {() => void} refresh updates the control from the draft
 * @property {() => string} [own] what is wrong with input that the draft cannot hold
 * @property {(part: string) => string|undefined} [partLabel] words for a part such as [0].url
 * @property {() => void} [unfolded] called when its section is opened
 */
/** @typedef {{label: string, help?: any, wide?: boolean} & Record<string, any>} Options */
/** @typedef {{label: string, name?: string, narrow?: boolean, placeholder?: string, source?: import('./editor-combobox.js').Source}} Column */

let count = 0;

/**
 * Label, control, help and fault as one block.
 * @param {Options} options
 * @returns {Field}
 */
export function field(options) {
    const { place, label, help, control, wide = false, group = false, beside = null, refresh = () => {} } = options;
    const id = `f-${++count}`;
    const faultLine = el('p', { class: 'fault', id: `${id}-fault`, hidden: true });
    const warningLines = el('div', { class: 'field-warning', id: `${id}-warning` });
    const helpLine = el('p', { class: 'help', id: `${id}-help`, hidden: !help }, help);
    control.setAttribute(group ? 'data-id' : 'id', id);
    control.setAttribute('aria-describedby', `${id}-fault ${id}-warning ${id}-help`);
    const name = group ? el('span', { class: 'label', id: `${id}-label` }, label) : el('label', { class: 'label', for: id }, label);
    if (group) {
        control.setAttribute('role', 'group');
        control.setAttribute('aria-labelledby', `${id}-label`);
        control.setAttribute('tabindex', '-1');
    }
    const node = el('div', { class: `f ${wide ? 'wide' : ''}`, 'data-field': place }, name, beside ? el('div', { class: 'beside' }, control, beside) : control, faultLine, warningLines, helpLine);
    const fault = (text) => {
        setText(faultLine, text);
        faultLine.hidden = text === '';
        node.classList.toggle('is-wrong', text !== '');
        if (!group) {
            control.setAttribute('aria-invalid', String(text !== ''));
        }
    };
    const warn = (texts) => setChildren(warningLines, JSON.stringify(texts), () => texts.map((text) => el('p', {}, bdi(text))));
    return { node, control, label, place, fault, warn, refresh };
}

function write(control, value) {
    if (control.value !== value) {
        control.value = value;
    }
}

/**
 * A field for one line of text.
 * @param {Options} options number, initial, list (id of suggestions), source (of a combobox), mono, secret, placeholder
 */
export function textField(draft, path, options) {
    const { label, help, wide, number = false, initial = '', list, source, mono, secret, placeholder } = options;
    const read = () => {
        const value = draft.get(path);
        return value === undefined || value === null ? String(initial) : typeof value === 'object' ? JSON.stringify(value) : String(value);
    };
    const change = () => {
        const typed = number ? numberOf(control.value, initial) : control.value;
        draft.set(path, typed === '' || typed === initial ? undefined : typed);
    };
    const control = el('input', {
        type: secret ? 'password' : 'text', autocomplete: 'off', spellcheck: 'false', class: mono ? 'mono' : '', list, placeholder,
        inputmode: number ? 'decimal' : null, on: { input: change },
    });
    const made = field({ place: path.join('.'), label, help, wide, control, beside: secret ? showButton([control], label) : null, refresh: () => {
        const shown = (text) => (number ? numberOf(text, initial) : text || initial);
        if (shown(control.value) !== shown(read()) || (control.value === '' && document.activeElement !== control)) {
            write(control, read());
        }
    } });
    if (source) {
        control.after(combobox(control, source));
    }
    return made;
}

/** A field for any value as JSON. */
export function jsonField(draft, path, { label, help }) {
    let written;
    let readable = true;
    const control = el('textarea', { rows: '3', spellcheck: 'false', on: { input: () => {
        try {
            written = control.value.trim() === '' ? undefined : JSON.parse(control.value);
            readable = true;
        } catch (notJson) {
            readable = false;
        }
        draft.set(path, written);
    } } });
    const made = field({ place: path.join('.'), label, help, wide: true, control, refresh: () => {
        if (JSON.stringify(draft.get(path)) !== JSON.stringify(written)) {
            written = draft.get(path);
            readable = true;
            control.value = JSON.stringify(written, null, 2) ?? '';
        }
    } });
    return { ...made, own: () => (readable ? '' : say('editor.state.json')) };
}

/** A field for several lines of text, which grows with them. */
export function areaField(draft, path, { label, help, mono = true }) {
    const fit = () => {
        control.rows = Math.min(24, Math.max(mono ? 2 : 3, control.value.split('\n').length + 1));
    };
    const control = el('textarea', { class: mono ? 'mono' : 'prose', rows: '3', spellcheck: String(!mono), autocomplete: 'off', on: {
        input: () => {
            fit();
            draft.set(path, control.value === '' ? undefined : control.value);
        },
    } });
    return field({ place: path.join('.'), label, help, wide: true, control, refresh: () => {
        write(control, String(draft.get(path) ?? ''));
        fit();
    } });
}

/**
 * A selection. If the present value is not among the options, it is added.
 * @param {Options} settings options ([value, words]), initial
 */
export function choiceField(draft, path, settings) {
    const { label, help, options, initial = '' } = settings;
    const control = el('select', { on: { change: () => draft.set(path, control.value === initial ? undefined : control.value) } });
    return field({ place: path.join('.'), label, help, control, refresh: () => {
        const value = String(draft.get(path) || initial);
        const all = options.some(([known]) => known === value) ? options : [...options, [value, value]];
        if (control.options.length !== all.length || ![...control.options].some((option) => option.value === value)) {
            control.replaceChildren(...all.map(([known, words]) => el('option', { value: known }, words)));
        }
        write(control, value);
    } });
}

/**
 * A switch that writes the value on or off; undefined removes the field.
 * @param {Options} options on, off, initial
 */
export function switchField(draft, path, options) {
    const { label, help, on = true, off = undefined, initial = false, wide } = options;
    const control = el('input', { type: 'checkbox', on: { change: () => draft.set(path, control.checked ? on : off) } });
    const made = field({ place: path.join('.'), label, help, control, wide, refresh: () => {
        control.checked = String(draft.get(path) ?? initial) === String(on);
    } });
    made.node.classList.add('switch');
    return made;
}

/** A field for date and time in UTC; also shows them in the viewer's zone. */
export function timeField(draft, path, { label, help }) {
    const local = el('span', { class: 'muted nowrap' });
    const control = el('input', { type: 'datetime-local', step: '1', on: { input: () => draft.set(path, utcTime(control.value) ?? undefined) } });
    return field({ place: path.join('.'), label, help, control, beside: local, refresh: () => {
        const value = draft.get(path);
        if (typeof value !== 'string' || utcTime(control.value) !== value) {
            write(control, utcField(typeof value === 'string' ? value : ''));
        }
        const at = instant(utcTime(control.value));
        setText(local, at === null ? '' : say('editor.yours', stamp(at, Date.now())));
    } });
}

function showButton(inputs, label) {
    const button = el('button', { type: 'button', class: 'icon-button', 'aria-pressed': 'false', 'aria-label': say('editor.show', label), title: say('editor.show', label), on: {
        click: () => {
            const show = button.getAttribute('aria-pressed') === 'false';
            button.setAttribute('aria-pressed', String(show));
            inputs.forEach((input) => { input.type = show ? 'text' : 'password'; });
        },
    } }, icon('show'));
    return button;
}

/**
 * Rows of short texts. Enter adds a row. below draws controls for what a row holds after its texts.
 * @param {Options & {columns: Column[], read: () => string[][], write: (rows: string[][]) => void,
 *     below?: (row: any[], changed: () => void) => Node, faults?: (rows: string[][]) => {row: number, fault: string}[]}} options
 */
export function rowsField(options) {
    const { place, label, help, columns, read, write: save, faults = () => [], below, add, secret = false } = options;
    let rows = [];
    let told = '';
    let saving = false; // ignore our own change of the draft: drawing again would lose the focus
    const body = el('div', { class: 'rows-body' });
    const more = el('button', { type: 'button', class: 'button small', on: { click: () => insert(rows.length) } }, icon('add'), add);
    const inputs = [];
    const reveal = secret ? showButton(inputs, label) : null;
    const control = el('div', { class: 'pairs' }, body, el('div', { class: 'pairs-foot' }, more, reveal));
    const made = field({ place, label, help, control, wide: true, group: true, refresh: () => {
        const given = read();
        if (!saving && JSON.stringify(given) !== told) {
            rows = given.map((row) => [...row]);
            told = JSON.stringify(given);
            draw();
        }
    } });
    const changed = () => {
        saving = true;
        try {
            save(rows.map((row) => [...row]));
        } finally {
            saving = false;
        }
        told = JSON.stringify(read());
    };
    const insert = (at) => {
        rows.splice(at, 0, columns.map(() => ''));
        draw();
        const input = body.children[at].querySelector('input');
        input.focus();
        input.click(); // opens its list, if it has one
    };
    const remove = (at) => {
        rows.splice(at, 1);
        draw();
        changed();
        (body.children[Math.min(at, rows.length - 1)]?.querySelector('input') ?? more).focus();
    };
    function draw() {
        inputs.length = 0;
        const hidden = secret && reveal.getAttribute('aria-pressed') === 'false';
        setNodes(body, rows.map((row, at) => el('div', { class: `pairs-row of-${columns.length}` },
            columns.map((column, i) => {
                const masked = secret && i === columns.length - 1;
                const input = el('input', {
                    type: masked && hidden ? 'password' : 'text', autocomplete: 'off', spellcheck: 'false', class: `mono ${column.narrow ? 'narrow' : ''}`,
                    'aria-label': say('editor.cell', column.label, at + 1), placeholder: column.placeholder ?? column.label, prop: { value: row[i] },
                    inputmode: column.narrow ? 'numeric' : null,
                    on: {
                        input: () => { row[i] = input.value; changed(); },
                        keydown: (event) => {
                            if (event.key === 'Enter' && !event.ctrlKey && !event.metaKey && !input.getAttribute('aria-activedescendant')) {
                                event.preventDefault();
                                insert(at + 1);
                            }
                        },
                    },
                });
                if (masked) {
                    inputs.push(input);
                }
                return column.source ? el('div', { class: 'combobox' }, input, combobox(input, column.source)) : input;
            }),
            el('button', { type: 'button', class: 'icon-button', 'aria-label': say('editor.remove', row[0] || String(at + 1)), title: say('editor.removeRow'), on: { click: () => remove(at) } }, icon('close')),
            below?.(row, changed))));
    }
    /** The faults of the rows as sentences; empty if there are none. */
    made.own = () => faults(rows).map(({ row, fault }) => say(`editor.row.${fault}`, row + 1, rows[row][0])).join(' ');
    made.partLabel = (part) => {
        const [, index, key] = /^\[(\d+)\]\.?(.*)$/.exec(part) ?? [];
        const row = rows.filter((cells) => cells.some(Boolean))[index]; // empty rows are not sent
        return row && say('editor.cell', columns.find(({ name }) => name === key)?.label ?? label, rows.indexOf(row) + 1);
    };
    return made;
}
