// The server's table of job fields. A page that shows or edits definitions loads it before it draws.

import { get } from './api.js';

/**
 * @typedef {object} ValueSchema
 * @property {'string' | 'boolean' | 'integer' | 'number' | 'object' | 'array'} type
 * @property {string} [format] what the value means, such as duration or calendar
 * @property {Record<string, number>} [limits] minimum, maximum, maxLength, maxItems
 * @property {{value: string, label: string}[]} [choices]
 * @property {(Named & ValueSchema)[]} [keys] of an object with fixed keys
 * @property {ValueSchema} [items] the elements of an array, or the values of a map
 */
/** @typedef {{name: string, label: string, help: string}} Named */
/** @typedef {Named & ValueSchema & {group: string, advanced: boolean, default: unknown, example: unknown}} JobField */
/** @typedef {{groups: Named[], fields: JobField[], computed: string[], initial: Record<string, unknown>}} JobFields */

/** @type {JobFields | null} */
let table = null;

/**
 * Uses this table from now on.
 * @param {JobFields} loaded
 */
export function setJobFields(loaded) {
    table = loaded;
}

/**
 * Loads the table, unless the page has it already.
 * @param {AbortSignal} [signal]
 */
export async function loadJobFields(signal) {
    if (table === null) {
        setJobFields(await get('/v1/job-fields', { signal }));
    }
}

/** The table; {@link loadJobFields} must have finished. */
export function jobFields() {
    if (table === null) {
        throw new Error('the job fields are not loaded');
    }
    return table;
}

/**
 * The field of this name; undefined if jobs have none.
 * @param {string} name
 */
export function jobField(name) {
    return jobFields().fields.find((field) => field.name === name);
}

/** The fields as editor and definition show them: those of overlap take the place of concurrency, which they include. */
export function shownFields() {
    const { fields } = jobFields();
    const overlap = fields.filter(({ name }) => name.startsWith('overlap'));
    return fields.filter((field) => !overlap.includes(field)).flatMap((field) => (field.name === 'concurrency' ? overlap : field));
}
