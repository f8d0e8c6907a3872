// The editor's controls for the conditions of a job: on its parameters, and on each of its parents.

import { mapOf } from './definition.js';
import { el } from './dom.js';
import { rowsField } from './editor-fields.js';
import { sourceOf } from './editor-pickers.js';
import { say } from './words.js';

/** @typedef {import('./editor-controls.js').Request} Request */
/** @typedef {[job: string, on: string, when?: unknown, optional?: unknown]} NeedRow */

/**
 * A row for each value, so that values need no separator and may contain anything.
 * @param {unknown} when
 * @returns {string[][]}
 */
export function whenRows(when) {
    return Object.entries(mapOf(when)).flatMap(([key, values]) => [values].flat().map((value) => [key, String(value)]));
}

/** The reverse of whenRows; undefined if all rows are empty. @param {string[][]} rows */
export function whenFrom(rows) {
    /** @type {Map<string, string[]>} */
    const values = new Map();
    rows.filter((row) => row.some(Boolean)).forEach(([key, value]) => values.set(key, [...values.get(key) ?? [], value]));
    return values.size === 0 ? undefined : Object.fromEntries(values);
}

/** @param {Request} request */
export function when({ draft, path, about }) {
    return { field: rowsField({
        ...about, help: `${about.help} ${say('editor.when.help')}`, place: path.join('.'), add: say('editor.add'),
        columns: [{ label: say('editor.column.parameter') }, { label: say('editor.column.value') }],
        read: () => whenRows(draft.get(path)),
        write: (rows) => draft.set(path, whenFrom(rows)),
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
    });
    result.refresh();
    const optional = el('input', { type: 'checkbox', prop: { checked: row[3] === true }, on: { change: () => {
        row[3] = optional.checked;
        changed();
    } } });
    return el('div', { class: 'need-details' }, result.node, el('label', { class: 'choice' }, optional, el('span', {}, say('editor.need.optional'))));
}
