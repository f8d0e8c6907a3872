// Shows the differences between two versions of a job side by side, with whole values.

import { isMap } from './definition.js';
import { bdi, el } from './dom.js';
import { lines } from './facts.js';
import { SECRET_BY_NAME } from './installed.js';
import { jobField } from './job-fields.js';
import { say } from './words.js';

/**
 * @typedef {import('./job-merge.js').Difference} Difference
 * @typedef {import('./job-merge.js').Side} Side
 * @typedef {object} Comparison
 * @property {string} title
 * @property {Record<Side, string>} heads of the columns
 * @property {string[]} executors those of both versions
 * @property {import('./editor-storage.js').SecretKeys} isSecret
 * @property {(difference: Difference, side: Side) => Node} [choice] the control that decides a conflict
 */

/** @type {Side[]} */
const SIDES = ['theirs', 'mine'];

/**
 * @param {Difference[]} differences
 * @param {Comparison} comparison
 */
export function versionsTable(differences, comparison) {
    const { title, heads } = comparison;
    return el('div', { class: 'scrolls', tabindex: '0', role: 'region', 'aria-label': title },
        el('table', { class: 'versions' },
            el('thead', {}, el('tr', {}, [say('editor.conflict.field'), heads.theirs, heads.mine].map((head) => el('th', { scope: 'col' }, head)))),
            el('tbody', {}, differences.map((difference) => row(difference, comparison)))));
}

/**
 * @param {Difference} difference
 * @param {Comparison} comparison
 */
function row(difference, comparison) {
    const { path, by } = difference;
    const [field, ...keys] = path;
    const cell = (/** @type {Side} */ side) => el('td', { class: by === side || by === 'both' ? 'changed' : '' },
        by === 'both' ? comparison.choice?.(difference, side) : null,
        holdsSecret(path, difference[side], comparison) ? concealed(difference[side]) : shown(difference[side]));
    return el('tr', {},
        el('th', { scope: 'row' }, bdi([jobField(field)?.label ?? field, ...keys].join(' \u203a ')),
            by === 'both' ? el('span', { class: 'chip is-waiting' }, say('editor.conflict.both')) : null),
        SIDES.map(cell));
}

/**
 * @param {string[]} path
 * @param {unknown} value
 * @param {Comparison} comparison
 * @returns {boolean}
 */
function holdsSecret(path, value, comparison) {
    if (isMap(value)) {
        return Object.entries(/** @type {object} */ (value)).some(([key, inner]) => holdsSecret([...path, key], inner, comparison));
    }
    const key = path[path.length - 1];
    const owners = path[0] === 'executor_config' ? comparison.executors : path[0] === 'processors' ? [path[1]] : [];
    return value !== undefined && path.length > 1 && (SECRET_BY_NAME.test(key) || owners.some((owner) => comparison.isSecret(owner, key)));
}

/** @param {unknown} value */
function concealed(value) {
    const reveal = el('button', { type: 'button', class: 'link', on: { click: () => holder.replaceChildren(shown(value)) } }, say('versions.reveal'));
    /** @type {HTMLElement} */
    const holder = el('span', {}, '\u2022\u2022\u2022\u2022 ', reveal);
    return holder;
}

/** @param {unknown} value */
function shown(value) {
    if (value === undefined) {
        return el('span', { class: 'muted' }, say('editor.conflict.unset'));
    }
    return el('div', { class: 'mono value' }, lines(typeof value === 'string' && value !== '' ? value : JSON.stringify(value, null, 1)));
}
