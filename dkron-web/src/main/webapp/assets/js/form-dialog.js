// A dialog with a few fields that are sent together.

import { openDialog } from './dialog.js';
import { el, setText } from './dom.js';

/** fields: [label, control] each. It closes once send() has resolved, and shows the reason if that fails. */
export function formDialog(title, fields, go, send) {
    const why = el('p', { class: 'fault', role: 'alert' });
    const submit = (event) => {
        event.preventDefault();
        send().then(() => dialog.close(), (failure) => setText(why, failure.message));
    };
    const dialog = openDialog(title, el('form', { class: 'account-form', on: { submit } },
        fields.map(([label, control]) => el('label', { class: 'field' }, el('span', {}, label), control)), why,
        el('div', { class: 'dialog-actions' }, el('button', { type: 'submit', class: 'button primary' }, go))));
    fields[0][1].focus();
}
