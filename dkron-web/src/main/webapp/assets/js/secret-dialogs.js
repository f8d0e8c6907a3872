// Dialogs that create and change a secret. A value exists only in its field, which is emptied when the dialog closes.

import { about } from './actions.js';
import { get, request } from './api.js';
import { el } from './dom.js';
import { formDialog } from './form-dialog.js';
import { note } from './news.js';
import { say, sayCount } from './words.js';

/**
 * @typedef {object} Secret
 * @property {string} name
 * @property {string[]} jobs its scopes
 * @property {string[]} callers
 * @property {string[]} used_by
 * @property {string} changed_at
 * @property {string} changed_by
 * @property {string} trouble why this server cannot decrypt it; empty if it can
 */

const PLAIN_INPUT = { autocomplete: 'off', autocapitalize: 'off', autocorrect: 'off', spellcheck: 'false' };

/** @param {string} name */
export function secretApi(name) {
    return `/v1/secrets/${encodeURIComponent(name)}`;
}

/**
 * @param {string} name
 * @param {object} fields
 * @param {string} done the key of the confirmation
 */
async function save(name, fields, done) {
    await request(secretApi(name), { method: 'PUT', body: JSON.stringify(fields) });
    note('done', about(done, name));
}

/** A masked text area: a password field would drop the line breaks of a key, and browsers would offer to store it. */
function valueField() {
    return el('textarea', { name: 'value', class: 'masked', rows: 3, required: true, ...PLAIN_INPUT });
}

/**
 * @param {HTMLDialogElement} dialog
 * @param {HTMLTextAreaElement} value
 */
function emptiedOnClose(dialog, value) {
    dialog.addEventListener('close', () => {
        value.value = '';
    });
    return dialog;
}

/** @param {{jobs: string[], callers: string[]}} secret */
function accessFields(secret) {
    /** @type {(name: 'jobs'|'callers', placeholder: string) => HTMLTextAreaElement} */
    const list = (name, placeholder) => el('textarea', { name, rows: 2, placeholder, ...PLAIN_INPUT }, secret[name].join('\n'));
    const lines = (/** @type {HTMLTextAreaElement} */ { value }) => value.split('\n').map((line) => line.trim()).filter(Boolean);
    const [jobs, callers] = [list('jobs', say('secrets.scope.all')), list('callers', '')];
    /** @type {[string, HTMLElement, string][]} */
    const fields = [[say('secrets.column.scope'), jobs, say('secrets.scope.help')], [say('secrets.column.callers'), callers, say('secrets.callers.help')]];
    return { fields, read: () => ({ jobs: lines(jobs), callers: lines(callers) }) };
}

export function createSecret() {
    const name = el('input', { type: 'text', name: 'name', required: true, pattern: '[A-Za-z0-9][A-Za-z0-9._\\-]{0,127}', title: say('secrets.name.help'), ...PLAIN_INPUT });
    const value = valueField();
    const access = accessFields({ jobs: [], callers: [] });
    const send = async () => {
        // The same request would replace the value of an existing secret.
        if ((await get('/v1/secrets')).some((/** @type {Secret} */ secret) => secret.name === name.value)) {
            throw new Error(say('secrets.exists', name.value));
        }
        await save(name.value, { value: value.value, ...access.read() }, 'secrets.create.done');
    };
    return emptiedOnClose(formDialog(say('secrets.create'),
        [[say('account.name'), name, say('secrets.name.help')], [say('secrets.value'), value, say('secrets.value.help')], ...access.fields], say('secrets.create.go'), send), value);
}

/** @param {Secret} secret */
export function replaceValue({ name, used_by: jobs }) {
    const value = valueField();
    const effect = el('p', {}, jobs.length > 0 ? sayCount('secrets.replace.effect', jobs.length) : say('secrets.replace.unused'));
    return emptiedOnClose(formDialog(el('span', {}, about('secrets.replace.title', name)), [effect, [say('secrets.value.new'), value, say('secrets.value.help')]],
        say('secrets.replace'), () => save(name, { value: value.value }, 'secrets.replace.done')), value);
}

/** @param {Secret} secret */
export function editAccess(secret) {
    const access = accessFields(secret);
    const opened = /** @type {Record<string, string[]>} */ (access.read());
    // The server keeps a list that is left out, which a colleague may have changed meanwhile.
    const changed = () => Object.fromEntries(Object.entries(access.read()).filter(([name, list]) => list.join('\n') !== opened[name].join('\n')));
    return formDialog(el('span', {}, about('secrets.access.title', secret.name)), access.fields, say('secrets.access.go'), async () => {
        if (Object.keys(changed()).length > 0) {
            await save(secret.name, changed(), 'secrets.access.done');
        }
    });
}
