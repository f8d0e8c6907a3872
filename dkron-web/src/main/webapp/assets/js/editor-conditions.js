// The editor's controls for the conditions of a job: on its parameters, on each of its parents, and on its webhook.

import { isMap, mapOf } from './definition.js';
import { el } from './dom.js';
import { rowsField } from './editor-fields.js';
import { sourceOf } from './editor-pickers.js';
import { say } from './words.js';

/** @typedef {import('./editor-controls.js').Request} Request */
/** @typedef {[job: string, on: string, when?: unknown, optional?: unknown]} NeedRow */

const NOT = 'not';

/**
 * A row for each value, so that values need no separator and may contain anything. That of an excluded value has a third cell.
 * @param {unknown} when
 * @returns {string[][]}
 */
export function whenRows(when) {
    return Object.entries(mapOf(when)).flatMap(([key, values]) => Object.entries(isMap(values) ? mapOf(values) : { is: values })
        .flatMap(([kind, listed]) => [listed].flat().map((value) => [key, String(value), ...(kind === NOT ? [NOT] : [])])));
}

/**
 * The reverse of whenRows; undefined if all rows are empty. A key with both kinds of rows keeps them all, and the server refuses it.
 * @param {string[][]} rows
 */
export function whenFrom(rows) {
    /** @type {Map<string, {is?: string[], not?: string[]}>} */
    const byKey = new Map();
    for (const [key, value, negated] of rows.filter((row) => row[0] || row[1])) {
        const kind = negated ? NOT : 'is';
        const values = byKey.get(key) ?? {};
        byKey.set(key, { ...values, [kind]: [...values[kind] ?? [], value] });
    }
    return byKey.size === 0 ? undefined : Object.fromEntries([...byKey].map(([key, values]) => [key, values.not ? values : values.is]));
}

/** @param {string[]} row it is changed in place @param {() => void} changed */
function negation(row, changed) {
    const box = el('input', { type: 'checkbox', prop: { checked: row[2] === NOT }, on: { change: () => {
        row[2] = box.checked ? NOT : '';
        changed();
    } } });
    return el('label', { class: 'choice when-negation' }, box, el('span', {}, say('editor.when.not')));
}

/** For the job's own conditions, and for those of its webhook. @param {Request} request */
export function when({ draft, path, about }) {
    return { field: rowsField({
        ...about, help: `${about.help} ${say('editor.when.help')}`, place: path.join('.'), add: say('editor.add'),
        columns: [{ label: say(path[0] === 'hook' ? 'editor.column.key' : 'editor.column.parameter') }, { label: say('editor.column.value') }],
        read: () => whenRows(draft.get(path)),
        write: (rows) => draft.set(path, whenFrom(rows)),
        below: negation,
    }) };
}

/** @param {Request} request */
export function needs({ draft, path, about, schema }) {
    const keys = schema.items?.keys ?? [];
    const columns = keys.filter(({ type }) => type === 'string')
        .map((key) => ({ ...key, source: sourceOf(draft, key.format), placeholder: key.format === 'condition' ? 'success' : undefined }));
    return { field: rowsField({
        ...about, place: path.join('.'), columns, add: say('editor.add'),
        read: () => [draft.get(path) ?? []].flat().map(mapOf).map((need) => [String(need.job ?? ''), String(need.on ?? ''), need.when, need.optional]),
        write: (rows) => {
            const entries = rows.filter((row) => row.some(Boolean))
                .map((row) => Object.fromEntries(['job', 'on', 'when', 'optional'].flatMap((key, i) => (row[i] ? [[key, row[i]]] : []))));
            draft.set(path, entries.length === 0 ? undefined : entries);
        },
        below: (row, changed) => needDetails(/** @type {NeedRow} */ (row), changed),
    }) };
}

/** @param {NeedRow} row it is changed in place @param {() => void} changed */
function needDetails(row, changed) {
    const result = rowsField({
        label: say('editor.need.when'), place: 'need-when', add: say('editor.need.when.add'),
        columns: [{ label: say('editor.column.key') }, { label: say('editor.column.value') }],
        read: () => whenRows(row[2]),
        write: (rows) => {
            row[2] = whenFrom(rows);
            changed();
        },
        below: negation,
    });
    result.refresh();
    const optional = el('input', { type: 'checkbox', prop: { checked: row[3] === true }, on: { change: () => {
        row[3] = optional.checked;
        changed();
    } } });
    return el('div', { class: 'need-details' }, result.node, el('label', { class: 'choice' }, optional, el('span', {}, say('editor.need.optional'))));
}
