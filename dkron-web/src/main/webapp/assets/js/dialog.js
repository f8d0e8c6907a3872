// Dialogs. They use the browser's dialog element, which keeps the focus inside and closes on Escape.

import { bdi, el } from './dom.js';
import { icon } from './icons.js';
import { say, sayCount } from './words.js';

let count = 0;

/** Opens a dialog and returns its element, which is removed once it is closed. body: nodes. */
export function openDialog(title, body, extraClass = '') {
    const id = `dialog-${++count}`;
    const close = el('button', { type: 'button', class: 'icon-button', 'aria-label': say('action.close'), on: { click: () => dialog.close() } }, icon('close'));
    const dialog = el('dialog', { 'aria-labelledby': id, class: extraClass, on: { close: () => dialog.remove() } },
        el('div', { class: 'dialog-head' }, el('h2', { id }, title), close), body);
    document.body.append(dialog);
    dialog.showModal();
    return dialog;
}

const MOST_NAMES = 12;

/**
 * Asks for confirmation before a job is deleted: its name has to be typed, and the deletion of its dependents selected.
 *
 * @param after the names of its dependents
 * @return a promise of {cascade}, or of null if the user cancels
 */
export function confirmDelete(name, after = []) {
    return new Promise((resolve) => {
        let answer = null;
        const input = el('input', { type: 'text', autocomplete: 'off', spellcheck: 'false', 'aria-describedby': 'confirm-why' });
        const cascade = el('input', { type: 'checkbox' });
        const remove = el('button', { type: 'submit', class: 'button danger', disabled: true }, icon('trash'), say('confirm.delete.button'));
        const judge = () => {
            remove.disabled = input.value !== name || (after.length > 0 && !cascade.checked);
            remove.title = after.length > 0 && !cascade.checked ? say('confirm.delete.chooseCascade') : '';
        };
        input.addEventListener('input', judge);
        cascade.addEventListener('change', judge);
        const others = after.length === 0 ? null : el('div', { class: 'cascade' },
            el('p', {}, sayCount('confirm.delete.after', after.length)),
            el('ul', { class: 'names' }, after.slice(0, MOST_NAMES).map((other) => el('li', {}, bdi(other, { class: 'mono' }))),
                after.length > MOST_NAMES ? el('li', { class: 'muted' }, sayCount('chain.more', after.length - MOST_NAMES)) : null),
            el('label', { class: 'choice' }, cascade, el('span', {}, sayCount('confirm.delete.cascade', after.length))));
        const form = el('form', { method: 'dialog', on: { submit: () => { answer = input.value === name ? { cascade: cascade.checked } : null; } } },
            el('p', { id: 'confirm-why' }, say('confirm.delete.effect')), others,
            el('label', { class: 'field' }, el('span', {}, say('confirm.delete.type'), ' ', bdi(name, { class: 'mono strong' })), input),
            el('div', { class: 'dialog-actions' },
                el('button', { type: 'button', class: 'button', on: { click: () => dialog.close() } }, say('action.back')), remove));
        const dialog = openDialog(say('confirm.delete.title'), form);
        dialog.addEventListener('close', () => resolve(answer));
        judge();
        input.focus();
    });
}

/**
 * Asks for confirmation. Resolves to whether the user agrees.
 * @param {{title: unknown, effect: unknown, go: string, look?: string, broad?: boolean, send?: () => Promise<boolean>}} ask go and look are
 *     the words and the class of the button. With send(), the dialog stays open until that resolves to true
 */
export function confirmAction({ title, effect, go, look = 'danger', broad = false, send }) {
    return new Promise((resolve) => {
        let answer = false;
        let sending = Promise.resolve();
        const button = el('button', { type: 'submit', class: `button ${look}` }, go);
        const submit = (event) => {
            if (!send) {
                answer = true;
                return;
            }
            event.preventDefault();
            if (!button.hasAttribute('aria-busy')) {
                button.setAttribute('aria-busy', 'true');
                sending = send().then((sent) => {
                    answer = sent;
                    return sent && dialog.close();
                }).finally(() => button.removeAttribute('aria-busy'));
            }
        };
        const form = el('form', { method: 'dialog', on: { submit } },
            el('div', {}, effect),
            el('div', { class: 'dialog-actions' },
                el('button', { type: 'button', class: 'button', prop: { autofocus: true }, on: { click: () => dialog.close() } }, say('action.back')),
                button));
        const dialog = openDialog(title, form, broad ? 'broad' : '');
        dialog.addEventListener('close', () => resolve(sending.then(() => answer))); // closing does not take a request back
    });
}
