// A dialog with a few fields that are sent together.

import { openDialog } from './dialog.js';
import { bdi, el } from './dom.js';
import { say } from './words.js';

let helpCount = 0;

/**
 * A control with its label, and perhaps a help text below it.
 * @param {string} label
 * @param {HTMLElement} control
 * @param {string} [help]
 * @returns {HTMLElement}
 */
export function field(label, control, help) {
    const labelled = el('label', { class: 'field' }, el('span', {}, label), control);
    if (!help) {
        return labelled;
    }
    const id = `field-help-${++helpCount}`;
    control.setAttribute('aria-describedby', id);
    return el('div', { class: 'field' }, labelled, el('p', { id, class: 'help' }, help));
}

/**
 * Opens the dialog. It closes once send() has resolved, and shows the reason if that fails.
 * @param {string|Node} title
 * @param {([string, HTMLElement, string?]|Node)[]} fields the arguments of field(), or any other content
 * @param {string} go the text of the submit button
 * @param {() => Promise<unknown>} send
 * @returns {HTMLDialogElement}
 */
export function formDialog(title, fields, go, send) {
    const why = el('p', { class: 'fault', role: 'alert' });
    const button = el('button', { type: 'submit', class: 'button primary' }, go);
    /** @param {Event} event */
    const submit = (event) => {
        event.preventDefault();
        if (!button.hasAttribute('aria-busy')) {
            button.setAttribute('aria-busy', 'true');
            why.replaceChildren();
            send().then(() => dialog.close(), (failure) => why.replaceChildren(bdi(failure.message)))
                .finally(() => button.removeAttribute('aria-busy'));
        }
    };
    const form = el('form', { class: 'account-form', on: { submit } },
        fields.map((each) => (Array.isArray(each) ? field(...each) : each)), why,
        el('div', { class: 'dialog-actions' },
            el('button', { type: 'button', class: 'button', on: { click: () => dialog.close() } }, say('action.cancel')), button));
    const dialog = openDialog(title, form);
    form.querySelector('input, select, textarea')?.focus();
    return dialog;
}
