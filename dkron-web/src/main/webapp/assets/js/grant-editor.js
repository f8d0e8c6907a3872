// The fields for what a user or token may do: grants, each a role for some or all jobs, and the limit to nodes.

import { el } from './dom.js';
import { field } from './form-dialog.js';
import { icon } from './icons.js';
import { say } from './words.js';

const ROLES = ['read', 'run', 'edit', 'admin', 'work'];

/**
 * The tags in a text such as "team=billing env=test".
 * @param {string} text
 * @returns {Record<string, string>}
 * @throws {Error} if it is malformed
 */
function parseTags(text) {
    const pairs = text.split(/[\s,]+/).filter(Boolean).map((pair) => pair.split('='));
    const tags = Object.fromEntries(pairs);
    if (pairs.some((pair) => pair.length !== 2) || Object.keys(tags).length !== pairs.length) {
        throw new Error(say('access.nodes.invalid'));
    }
    return tags;
}

/** @param {Record<string, string>} tags */
export function tagsText(tags = {}) {
    return Object.entries(tags).map(([key, value]) => `${key}=${value}`).join(' ');
}

export class GrantEditor {
    #rows = el('div', { class: 'grant-rows' });
    #add = el('button', { type: 'button', class: 'button small', on: { click: () => this.#addRow('read').querySelector('select').focus() } }, icon('add'), say('access.grant.add'));
    #nodes = el('input', { type: 'text', name: 'nodes', autocomplete: 'off', spellcheck: 'false', placeholder: say('access.nodes.all') });
    #storedNodes;
    #storedGrants;

    /** @param {{grants: string[], nodes?: Record<string, string>}} account */
    constructor({ grants, nodes = {} }) {
        this.#storedNodes = nodes;
        this.#storedGrants = grants;
        this.#nodes.value = tagsText(nodes);
        grants.forEach((grant) => this.#addRow(grant));
        /** @type {Node[]} */
        this.fields = [
            el('fieldset', { class: 'grants' }, el('legend', {}, say('access.grants')), this.#rows, this.#add, el('p', { class: 'help' }, say('access.grants.help'))),
            field(say('access.nodes'), this.#nodes, say('access.nodes.help')),
        ];
    }

    /**
     * The fields as the API takes them.
     * @throws {Error} if the tags are malformed
     */
    read() {
        const grants = [...this.#rows.children].map((row) => {
            const [role, scope] = [row.querySelector('select').value, row.querySelector('input').value.trim()];
            return scope && role !== 'admin' ? `${role}:${scope}` : role;
        });
        // Stored tags may contain what the text form cannot express.
        const untouched = this.#nodes.value === tagsText(this.#storedNodes);
        return { grants, nodes: untouched ? this.#storedNodes : parseTags(this.#nodes.value) };
    }

    /**
     * Only the fields that were edited, so that saving undoes no change that somebody else has made to the others.
     * @returns {{grants?: string[], nodes?: Record<string, string>}}
     */
    changes() {
        const { grants, nodes } = this.read();
        const sameGrants = JSON.stringify(grants) === JSON.stringify(this.#storedGrants);
        return { ...(sameGrants ? {} : { grants }), ...(nodes === this.#storedNodes ? {} : { nodes }) };
    }

    /** @param {string} grant such as `edit:billing-*` */
    #addRow(grant) {
        const [given, ...rest] = grant.split(':');
        const role = el('select', { name: 'role', 'aria-label': say('access.grant.role'), on: { change: () => this.#update() } },
            [...new Set([...ROLES, given])].map((value) => el('option', { value, selected: value === given }, ROLES.includes(value) ? say(`access.role.${value}`) : value)));
        const scope = el('input', {
            type: 'text', name: 'scope', value: rest.join(':'), autocomplete: 'off', spellcheck: 'false', 'aria-label': say('access.grant.scope'), placeholder: say('access.grant.all') });
        const remove = el('button', { type: 'button', class: 'icon-button', 'aria-label': say('access.grant.remove'), on: { click: () => {
            row.remove();
            this.#update();
            this.#add.focus();
        } } }, icon('close'));
        const row = el('div', { class: 'grant-row' }, role, scope, remove);
        this.#rows.append(row);
        this.#update();
        return row;
    }

    #update() {
        for (const row of this.#rows.children) {
            const [role, scope, remove] = row.children;
            scope.disabled = role.value === 'admin';
            scope.placeholder = say(role.value === 'work' ? 'access.grant.allApps' : 'access.grant.all');
            scope.title = scope.disabled ? say('access.grant.admin') : '';
            scope.value = scope.disabled ? '' : scope.value;
            remove.disabled = this.#rows.children.length === 1;
            remove.title = say(remove.disabled ? 'access.grant.last' : 'access.grant.remove');
        }
    }
}
