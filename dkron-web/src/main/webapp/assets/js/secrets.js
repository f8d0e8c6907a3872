// The page of secrets. The API never returns a value.

import { about, doing } from './actions.js';
import { jobPage } from './address.js';
import { get, request } from './api.js';
import { needsLeader } from './cluster.js';
import { confirmAction, openDialog } from './dialog.js';
import { bdi, el, timeNode } from './dom.js';
import { icon } from './icons.js';
import { ListPage, emptyState } from './list-page.js';
import { note } from './news.js';
import { table } from './panels.js';
import { createSecret, editAccess, replaceValue, secretApi } from './secret-dialogs.js';
import { instant } from './time.js';
import { number, say, sayCount } from './words.js';

/** @typedef {import('./secret-dialogs.js').Secret} Secret */

const COLUMNS = ['name', 'scope', 'callers', 'used', 'changed', 'actions'];
const MAX_JOBS_IN_ROW = 3;

/** @param {string} name */
function jobLink(name) {
    return el('a', { href: jobPage(name) }, bdi(name));
}

/** @param {Secret} secret */
function usedBy({ name, used_by: jobs }) {
    if (jobs.length === 0) {
        return el('span', { class: 'muted' }, say('secrets.unused'));
    }
    const click = () => openDialog(el('span', {}, about('secrets.used.title', name)), el('ul', { class: 'secret-jobs' }, jobs.map((job) => el('li', {}, jobLink(job)))));
    return el('span', { class: 'used-by' }, jobs.slice(0, MAX_JOBS_IN_ROW).map(jobLink), jobs.length <= MAX_JOBS_IN_ROW ? null
        : el('button', { type: 'button', class: 'link', on: { click } }, say('secrets.used.more', number(jobs.length - MAX_JOBS_IN_ROW))));
}

/**
 * @param {string[]} values
 * @param {string} otherwise
 */
function tokens(values, otherwise) {
    return values.length > 0 ? el('span', { class: 'tokens' }, values.map((value) => bdi(value, { class: 'mono' }))) : el('span', { class: 'muted' }, otherwise);
}

class SecretsPage extends ListPage {
    #create = needsLeader(el('button', { type: 'button', class: 'button primary page-action', hidden: true, on: { click: () => this.#after(createSecret()) } },
        icon('add'), say('secrets.create')), 'admin');

    prepare() {
        this.querySelector('.page-head')?.append(this.#create);
        this.startList('secrets', ['q'], [this.searchField('q', say('secrets.search'))]);
    }

    /** @param {AbortSignal} signal */
    read(signal) {
        return get('/v1/secrets', { signal });
    }

    /** @param {Secret[]} all */
    show(all) {
        const search = this.filter.q.trim().toLowerCase();
        const found = all.filter((secret) => [secret.name, ...secret.used_by].some((name) => name.toLowerCase().includes(search)));
        if (!this.showList(found.length)) {
            return;
        }
        this.#create.hidden = false;
        const focused = this.body.contains(document.activeElement) ? document.activeElement?.getAttribute('aria-label') : null;
        const rows = found.slice(Number(this.rows._start), Number(this.rows._end)).map((secret) => this.#row(secret));
        this.body.replaceChildren(rows.length === 0
            ? emptyState(say(this.filtered ? 'secrets.noMatch' : 'secrets.none'), say('secrets.usage'))
            : el('div', { class: 'panel listing' }, table('secret-list', say('secrets.title'), COLUMNS, 'secrets.column', el('tbody', { role: 'rowgroup' }, rows))));
        [...this.body.querySelectorAll('button')].find((button) => focused && button.getAttribute('aria-label') === focused)?.focus();
    }

    /** @param {Secret} secret */
    #row(secret) {
        const scoped = secret.jobs.length > 0;
        const changed = instant(secret.changed_at);
        /** @type {Record<string, unknown>} */
        const cells = {
            name: [bdi(secret.name, { class: 'name' }), secret.trouble ? el('p', { class: 'fault' }, bdi(secret.trouble)) : null],
            scope: tokens(secret.jobs, say('secrets.scope.all')),
            callers: el('span', {}, tokens(secret.callers, say(scoped ? 'secrets.callers.byScope' : 'secrets.callers.all')),
                scoped && secret.callers.length > 0 ? el('span', { class: 'below' }, say('secrets.callers.also')) : null),
            used: usedBy(secret),
            changed: [changed === null ? null : timeNode(changed), ' ', bdi(secret.changed_by, { class: 'below' })],
            actions: this.#actions(secret),
        };
        return el('tr', { role: 'row' }, COLUMNS.map((name) => el('td', {
            role: 'cell', class: `c-${name}`, 'data-label': name === 'name' || name === 'actions' ? null : say(`secrets.column.${name}`) }, cells[name])));
    }

    /** @param {Secret} secret */
    #actions(secret) {
        /** @type {(key: string, click: () => void) => HTMLElement} */
        const button = (key, click) => needsLeader(el('button', { type: 'button', class: 'button small', 'aria-label': `${say(key)}: ${secret.name}`, on: { click } }, say(key)), 'admin');
        const used = secret.used_by.length;
        const remove = el('button', {
            type: 'button', class: 'icon-button', 'aria-label': `${say('action.delete')}: ${secret.name}`, disabled: used > 0,
            title: used > 0 ? sayCount('secrets.delete.used', used) : say('action.delete'), on: { click: () => this.#delete(secret.name, remove) },
        }, icon('trash'));
        return el('div', { class: 'row-actions' },
            button('secrets.replace', () => this.#after(replaceValue(secret))),
            button('secrets.access', () => this.#after(editAccess(secret))),
            used > 0 ? remove : needsLeader(remove, 'admin'));
    }

    /** @param {HTMLDialogElement} dialog */
    #after(dialog) {
        dialog.addEventListener('close', () => this.reload());
    }

    /**
     * @param {string} name
     * @param {HTMLElement} button
     */
    async #delete(name, button) {
        if (!(await confirmAction({ title: say('secrets.delete.title', name), effect: say('secrets.delete.effect'), go: say('action.delete') }))) {
            return;
        }
        if (await doing(button, 'secrets.delete.failed', name, () => request(secretApi(name), { method: 'DELETE' }))) {
            note('done', about('secrets.delete.done', name));
        }
        this.reload();
    }
}

customElements.define('dk-secrets', SecretsPage);
