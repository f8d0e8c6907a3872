// The part of the dialog "Run now" that asks for the values of a job's parameters and for the run's instant.

import { ApiError } from './api.js';
import { bdi, el, setText } from './dom.js';
import { fromWallClock, wallClock } from './wall-clock.js';
import { say } from './words.js';

/**
 * @typedef {object} Parameter
 * @property {'string'|'integer'|'boolean'|'date'|'choice'} type
 * @property {string|number|boolean} [default]
 * @property {string} [description]
 * @property {string} [pattern]
 * @property {string|number} [min]
 * @property {string|number} [max]
 * @property {string[]} [values]
 */
/** @typedef {{params?: Record<string, string|undefined>, at?: string}} RunInput */
/** @typedef {{place: string, node: HTMLElement, control: HTMLElement, fault: (text: string) => void, read: () => string|undefined}} Row */

let count = 0;

/**
 * The form. Its send() resolves to whether start() succeeded, and shows the errors if not.
 * @param {Record<string, Parameter>} declared
 * @param {RunInput} initial of an earlier run, if it is repeated
 * @param {(input: RunInput) => Promise<unknown>} start
 * @param {string} zone of the job, whose day the instant means
 * @returns {{node: HTMLElement, send: () => Promise<boolean>}}
 */
export function runForm(declared, initial, start, zone) {
    const earlier = new Map(Object.entries(initial.params ?? {}));
    const params = Object.entries(declared).map(([name, parameter]) => ({ name, ...parameterRow(name, parameter, earlier.get(name)) }));
    const at = instantRow(initial.at, zone);
    const rows = [...params, at];
    const refusal = el('p', { class: 'fault', role: 'alert' });
    const send = async () => {
        rows.forEach((each) => each.fault(''));
        refusal.replaceChildren();
        try {
            await start({ params: Object.fromEntries(params.map(({ name, read }) => [name, read()])), at: at.read() });
            return true;
        } catch (failure) {
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
            /** @type {{field: string, message: string}[]} */
            const errors = failure.problem?.errors ?? [];
            const wrong = rows.filter(({ place }) => errors.some(({ field }) => field === place));
            wrong.forEach((each) => each.fault(errors.filter(({ field }) => field === each.place).map(({ message }) => sentence(message)).join(' ')));
            const others = errors.filter(({ field }) => !wrong.some(({ place }) => place === field));
            refusal.append(bdi(errors.length === 0 ? failure.message : others.map(({ field, message }) => `${field} ${message}.`).join(' ')));
            wrong[0]?.control.focus();
            return false;
        }
    };
    params[0]?.control.setAttribute('autofocus', '');
    return { node: el('div', { class: 'run-form' }, rows.map(({ node }) => node), refusal), send };
}

/**
 * Only the fields of the parameters, for another dialog.
 * @param {Record<string, Parameter>} declared
 */
export function parameterFields(declared) {
    const rows = Object.entries(declared).map(([name, parameter]) => ({ name, ...parameterRow(name, parameter) }));
    return {
        node: el('div', { class: 'run-form', hidden: rows.length === 0 }, rows.map(({ node }) => node)),
        read: () => Object.fromEntries(rows.map(({ name, read }) => [name, read()])),
    };
}

/** @param {string} message continues the name of a field */
function sentence(message) {
    return `${say('run.form.value')} ${message}.`;
}

/**
 * @param {string} name
 * @param {Parameter} parameter
 * @param {string} [earlier]
 * @returns {Row}
 */
function parameterRow(name, parameter, earlier) {
    const value = earlier ?? String(parameter.default ?? '');
    const control = controlFor(parameter, value, earlier === undefined && parameter.default === undefined);
    const shown = control.value;
    const read = () => {
        if (parameter.type === 'boolean') {
            return String(control.checked);
        }
        if (parameter.type === 'string') {
            return control.value === shown ? value : control.value; // a text area changes line endings
        }
        return control.value === '' && !parameter.values?.includes('') ? undefined : control.value;
    };
    return { ...row(`params.${name}`, bdi(name, { class: 'mono' }), control, [parameter.description, rules(parameter)]), read };
}

/**
 * @param {Parameter} parameter
 * @param {string} value
 * @param {boolean} required
 */
function controlFor({ type, pattern, min, max, values = [] }, value, required) {
    const prop = { value };
    if (type === 'boolean') {
        return el('input', { type: 'checkbox', prop: { checked: value === 'true' } });
    }
    if (type === 'choice') {
        const offered = values.includes(value) ? values : [value, ...values];
        return el('select', { required }, offered.map((each) => el('option', { value: each, selected: each === value }, each)));
    }
    if (type === 'string') {
        const lines = !pattern || /[\r\n]/.test(value);
        return el(lines ? 'textarea' : 'input', { type: lines ? null : 'text', rows: lines ? '2' : null, class: 'mono', autocomplete: 'off', spellcheck: 'false', required, prop });
    }
    return el('input', type === 'date' ? { type, min, max, required, prop } : { type: 'text', class: 'mono', autocomplete: 'off', required, prop });
}

/** @param {Parameter} parameter */
function rules({ type, pattern, min, max }) {
    const unit = type === 'string' ? 'length' : 'value';
    return [min === undefined ? '' : say(`run.form.min.${unit}`, min), max === undefined ? '' : say(`run.form.max.${unit}`, max),
        pattern ? say('run.form.pattern', pattern) : ''].filter(Boolean).join(' ');
}

/**
 * @param {string|undefined} earlier
 * @param {string} zone
 * @returns {Row}
 */
function instantRow(earlier, zone) {
    const control = el('input', { type: 'datetime-local', step: '1', prop: { value: earlier ? wallClock(Date.parse(earlier), zone) : '' } });
    const shown = control.value;
    const typed = () => (control.value ? new Date(fromWallClock(control.value, zone)).toISOString() : undefined);
    return { ...row('at', say('run.form.at', zone), control, [say('run.form.at.help')]), read: () => (control.value === shown ? earlier : typed()) };
}

/**
 * @param {string} place the server's name of the field
 * @param {Node|string} label
 * @param {HTMLElement} control
 * @param {(string|undefined)[]} help
 */
function row(place, label, control, help) {
    const id = `run-form-${++count}`;
    const faultLine = el('p', { class: 'fault', id: `${id}-fault`, hidden: true });
    control.id = id;
    control.setAttribute('aria-describedby', `${id}-fault ${id}-help`);
    const node = el('div', { class: `f ${control.getAttribute('type') === 'checkbox' ? 'switch' : ''}`, 'data-field': place },
        el('label', { class: 'label', for: id }, label), control, faultLine,
        el('div', { class: 'help', id: `${id}-help` }, help.filter(Boolean).map((text) => el('p', {}, bdi(text)))));
    const fault = (/** @type {string} */ text) => {
        setText(faultLine, text);
        faultLine.hidden = text === '';
        node.classList.toggle('is-wrong', text !== '');
        control.setAttribute('aria-invalid', String(text !== ''));
    };
    return { place, node, control, fault };
}
