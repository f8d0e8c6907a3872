// Job definitions as in the API: defaults, equality, and the fields that contain lists as text.

import { jobField, jobFields } from './job-fields.js';

const ALWAYS = ['name', 'schedule', 'executor'];

/** Whether the value is a JSON object. */
export function isMap(value) {
    return value !== null && typeof value === 'object' && !Array.isArray(value);
}

/** The value if it is an object, otherwise an empty object. */
export function mapOf(value) {
    return isMap(value) ? value : {};
}

function fieldNames() {
    return jobFields().fields.map(({ name }) => name);
}

function unset(field, value) {
    const initial = jobField(field)?.default;
    return value === null || value === undefined || value === initial
        || (initial === null && (value === '' || (isMap(value) && Object.values(value).every((inner) => inner === null && jobField(field).keys))));
}

/** The definition of a job: without computed fields and fields at their default, in the order of the API. */
export function definitionOf(job) {
    // A backoff factor alone would lift the default limit of the delays.
    const kept = unset('retry_backoff', job.retry_backoff) ? ALWAYS : [...ALWAYS, 'retry_max_delay'];
    const known = fieldNames().filter((field) => kept.includes(field) ? job[field] !== undefined && job[field] !== null : !unset(field, job[field]));
    const foreign = Object.keys(job).filter((field) => !jobField(field) && !jobFields().computed.includes(field));
    return Object.fromEntries([...known, ...foreign].map((field) => [field, job[field]]));
}

/** The value of overlap that has the effect of this job's overlap and concurrency; empty if runs may overlap. */
export function overlapOf({ overlap = '', concurrency = '' }) {
    return overlap || (concurrency === 'forbid' ? 'skip' : '');
}

/** The definition as JSON text, as it would be saved. */
export function textOf(job) {
    return JSON.stringify(definitionOf(job), null, 2);
}

/** A text that is equal for all values with the same meaning. The order of keys matters only for processors. */
function canonical(field, value) {
    if (!isMap(value) || field === 'processors') {
        return JSON.stringify(isMap(value) ? Object.entries(value).map(([key, inner]) => [key, canonical('', inner)]) : value);
    }
    return JSON.stringify(Object.keys(value).sort().map((key) => [key, canonical('', value[key])]));
}

/** Whether two values of a field mean the same. The field is '' for values within a map. */
export function sameValue(field, a, b) {
    return (unset(field, a) && unset(field, b)) || canonical(field, a) === canonical(field, b);
}

/** Whether two jobs have the same definition. */
export function sameJob(a, b) {
    return changedFields(a, b).length === 0;
}

/** The fields in which two definitions differ, in the order of the API. */
export function changedFields(a, b) {
    const mine = definitionOf(a);
    const other = definitionOf(b);
    const fields = new Set([...fieldNames(), ...Object.keys(mine), ...Object.keys(other)]);
    return [...fields].filter((field) => !sameValue(field, mine[field], other[field]));
}

/** Parses a definition: {job}, or {fault: {text, line}}. The line is null if the text is JSON, but not an object. */
export function readText(text) {
    try {
        const job = JSON.parse(text);
        return isMap(job) ? { job: definitionOf(job) } : { fault: { text: '', line: null } };
    } catch (failure) {
        if (!(failure instanceof SyntaxError)) {
            throw failure;
        }
        return { fault: { text: failure.message, line: lineOf(text) } };
    }
}

const SCALAR = /"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[\da-fA-F]{4}))*"|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y;

/** The line of a syntax error in JSON, from 1. We search for it, since browsers report it differently or not at all. */
function lineOf(text) {
    const open = [];
    let expects = 'value';
    let at = 0;
    for (;;) {
        at += /^[ \t\n\r]*/.exec(text.slice(at, at + 4096))[0].length;
        const char = text[at];
        if (expects === 'value' && (char === '{' || char === '[')) {
            open.push(char);
            expects = char === '{' ? 'key or end' : 'value or end';
        } else if ((char === '}' || char === ']') && /end/.test(expects) && open.at(-1) === (char === '}' ? '{' : '[')) {
            open.pop();
            expects = 'comma or end';
        } else if (char === ',' && expects === 'comma or end' && open.length > 0) {
            expects = open.at(-1) === '{' ? 'key' : 'value';
        } else if (char === ':' && expects === 'colon') {
            expects = 'value';
        } else if (/value/.test(expects) && (char === '{' || char === '[')) {
            expects = 'value';
            continue;
        } else if (/value|key/.test(expects) && char !== undefined) {
            SCALAR.lastIndex = at;
            const scalar = SCALAR.exec(text);
            if (scalar === null || (/key/.test(expects) && char !== '"')) {
                break;
            }
            at += scalar[0].length - 1;
            expects = /key/.test(expects) ? 'colon' : 'comma or end';
        } else if (!/[ \t\n\r]/.test(char ?? '')) {
            break;
        } else {
            continue;
        }
        at += 1;
    }
    return text.slice(0, at).split('\n').length;
}

/** The value of a number field: the default if it is empty. Invalid text is kept, so that the server reports it. */
export function numberOf(text, initial) {
    const typed = text.trim();
    return typed === '' ? initial : /^-?\d+(\.\d+)?$/.test(typed) ? Number(typed) : typed;
}

/** A map from rows [key, value]; empty rows are left out. Also safe for keys like __proto__. */
export function mapFrom(rows) {
    return Object.fromEntries(rows.filter(([key, value]) => key !== '' || value !== ''));
}

/** The faults of rows [key, value]: {row, fault: missing or twice}. */
export function rowFaults(rows) {
    return rows.flatMap(([key, value], row) => {
        if (key === '') {
            return value === '' ? [] : [{ row, fault: 'missing' }];
        }
        return rows.findIndex(([other]) => other === key) < row ? [{ row, fault: 'twice' }] : [];
    });
}

/** Splits a tag's value into {value, count}. The count is text, and empty for all members. */
export function partTag(text) {
    const parts = /^([^:]*):([^:]*)$/.exec(String(text));
    return parts ? { value: parts[1], count: parts[2] } : { value: String(text), count: '' };
}

/** The reverse of partTag. */
export function joinTag(value, count) {
    return count === '' ? value : `${value}:${count}`;
}

/** How many of the matching members would run a job with these tags: the smallest count applies. */
export function chosen(tags, matching) {
    const counts = Object.values(mapOf(tags)).map((tag) => Number.parseInt(partTag(tag).count, 10)).filter((count) => count > 0);
    return Math.min(matching, ...counts);
}

/** Whether the job's tags set no limit on its nodes. */
export function runsOnAllNodes(job) {
    return job.executor !== 'worker' && chosen(job.tags, Infinity) === Infinity;
}

/** Rows from an environment as text, K=V,K2=V2; null if it cannot be shown as rows. */
export function environmentRows(text) {
    if (text === '') {
        return [];
    }
    const rows = text.split(',').map((entry) => [entry.slice(0, Math.max(0, entry.indexOf('='))), entry.slice(entry.indexOf('=') + 1)]);
    return rows.every(([key]) => key !== '') ? rows : null;
}

/** The text for these rows. Values cannot contain a comma, which separates entries. */
export function environmentText(rows) {
    return rows.filter(([key, value]) => key !== '' || value !== '').map(([key, value]) => `${key}=${value}`).join(',');
}

/** Rows from headers as text, a JSON array of "Name: value"; null if it is something else. */
export function headerRows(text) {
    if (text === '') {
        return [];
    }
    try {
        const list = JSON.parse(text);
        const fits = Array.isArray(list) && list.every((entry) => typeof entry === 'string' && entry.includes(':'));
        return fits ? list.map((entry) => [entry.slice(0, entry.indexOf(':')).trim(), entry.slice(entry.indexOf(':') + 1).trim()]) : null;
    } catch (failure) {
        if (!(failure instanceof SyntaxError)) {
            throw failure;
        }
        return null; // then it is shown as text
    }
}

/** The text for these rows; empty if there are none. */
export function headerText(rows) {
    const full = rows.filter(([key, value]) => key !== '' || value !== '');
    return full.length === 0 ? '' : JSON.stringify(full.map(([key, value]) => `${key}: ${value}`));
}

/** The place that shows the faults of a field: its own, or that of its nearest parent; null if there is none. */
export function placeOf(field, places) {
    for (let path = field; path !== ''; path = path.slice(0, Math.max(0, path.lastIndexOf('.'), path.lastIndexOf('[')))) {
        if (places.has(path)) {
            return path;
        }
    }
    return null;
}

/** The texts in a Warning header. */
export function warningsIn(header) {
    return [...(header ?? '').matchAll(/299 \S+ "((?:[^"\\]|\\.)*)"/g)].map(([, text]) => decodeURIComponent(text.replace(/\\(.)/g, '$1')));
}

/** A time of the API as the value of an input for date and time in UTC; empty for none. */
export function utcField(text) {
    const at = text ? Date.parse(/[Zz]|[+-]\d\d:\d\d$/.test(text) ? text : `${text}Z`) : NaN;
    return Number.isNaN(at) ? '' : new Date(at).toISOString().slice(0, 19);
}

/** The reverse of utcField. */
export function utcTime(field) {
    return field === '' ? null : `${field.length === 16 ? `${field}:00` : field}Z`;
}
