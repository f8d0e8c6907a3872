// Decides from the table of job fields which control a field gets, and how a folded section is summarized.

import { whenTerms } from './chain-model.js';
import { isMap, mapOf } from './definition.js';
import { SECRET_BY_NAME } from './installed.js';
import { jobField } from './job-fields.js';
import { say } from './words.js';

/** @typedef {import('./job-fields.js').ValueSchema} ValueSchema */
/** @typedef {import('./job-fields.js').Named & ValueSchema & {default?: unknown, example?: unknown}} Described */

/** Formats with a control of their own. All others get the control of their type. */
const FORMATS = ['schedule', 'timezone', 'job', 'tags', 'executor', 'executor-config', 'processors', 'parameters', 'pools', 'multiline', 'date-time'];

/**
 * The kind of control for a value; json if there is no better one.
 * @param {ValueSchema} schema
 * @returns {string}
 */
export function controlKind({ type, format = '', choices, keys, items }) {
    if (FORMATS.includes(format)) {
        return format;
    }
    if (choices) {
        return 'choice';
    }
    if (items?.format === 'one-or-many') {
        return 'when';
    }
    if (items?.keys?.some(({ name }) => name === 'optional')) {
        return 'needs';
    }
    if (type === 'object') {
        return keys ? 'object' : items?.type === 'string' ? 'map' : 'json';
    }
    if (type === 'array') {
        if (items?.type === 'string') {
            return items.format === 'calendar' ? 'calendars' : 'list';
        }
        return items?.keys?.every((key) => key.type === 'string') ? 'records' : 'json';
    }
    return { string: 'text', integer: 'number', number: 'number', boolean: 'switch' }[type] ?? 'json';
}

/**
 * The text of a key, or the fallback if there is none.
 * @param {string} key
 * @param {string} fallback
 */
export function sayOr(key, fallback) {
    return say(key) === key ? fallback : say(key);
}

/**
 * The label of a key of an executor or processor. That of a plug-in's key is made from its name.
 * @param {string} name
 */
export function keyLabel(name) {
    const words = name.replace(/([a-z\d])([A-Z])/g, '$1 $2').replace(/[._-]+/g, ' ').trim().toLowerCase() || name;
    return sayOr(`editor.key.${name}`, words.charAt(0).toUpperCase() + words.slice(1));
}

/**
 * A help text or message of the server, with labels in place of field names such as starts_at.
 * @param {string} text
 */
export function withLabels(text) {
    return text.replace(/\b[a-z]+(?:_[a-z]+)+\b/g, (name) => {
        const field = jobField(name);
        return field ? `\u201c${field.label}\u201d` : name;
    });
}

/**
 * Short texts for a value that differs from its default; none otherwise.
 * @param {Described} field
 * @param {any} value
 * @returns {string[]}
 */
export function summaryOf(field, value) {
    if (value === undefined || value === null || value === '' || value === field.default) {
        return [];
    }
    const kind = controlKind(field);
    if (kind === 'object' && isMap(value)) {
        return (field.keys ?? []).flatMap((key) => summaryOf(key, value[key.name]));
    }
    if (kind === 'multiline' || kind === 'json' || value === true) {
        return [field.label];
    }
    return [`${field.label}: ${valueText(field, kind, value)}`];
}

/**
 * @param {Described} field
 * @param {string} kind
 * @param {any} value
 */
function valueText(field, kind, value) {
    if (Array.isArray(value)) {
        return value.map((item) => (isMap(item) ? item[field.items?.keys?.[0].name ?? ''] : item)).join(', ');
    }
    if (kind === 'when' && isMap(value)) {
        return Object.entries(value).flatMap(([key, values]) => (SECRET_BY_NAME.test(key) ? key : whenTerms({ [key]: values }))).join(', ');
    }
    if (isMap(value)) {
        return Object.entries(value).map(([key, inner]) => (kind === 'processors' || SECRET_BY_NAME.test(key) ? key : `${key}=${inner}`)).join(', ');
    }
    return field.choices?.find((choice) => choice.value === value)?.label ?? String(value);
}

/**
 * Short texts for the settings of an executor. Secret values are left out.
 * @param {unknown} config
 * @param {{name: string, secret: boolean}[]} keys the keys that the executor declares
 * @returns {string[]}
 */
export function settingsSummary(config, keys) {
    return Object.entries(mapOf(config)).map(([name, value]) => {
        const secret = SECRET_BY_NAME.test(name) || keys.some((key) => key.name === name && key.secret);
        return secret || value === 'true' ? keyLabel(name) : `${keyLabel(name)}: ${value}`;
    });
}
