// The definition of a job in words, from the table of job fields, and as JSON for the API.

import { jobPage } from './address.js';
import { needsOf, whenTerms } from './chain-model.js';
import { definitionOf, isMap, overlapOf, textOf } from './definition.js';
import { bdi, el, longText, timeNode } from './dom.js';
import { keyLabel, sayOr } from './editor-layout.js';
import { exportJob, exportedText } from './export.js';
import { LONGEST, code, fact, pairs, parentLinks } from './facts.js';
import { icon } from './icons.js';
import { masked } from './installed.js';
import { jobFields, shownFields } from './job-fields.js';
import { note } from './news.js';
import { instant } from './time.js';
import { say, sayCount } from './words.js';

/** @typedef {Record<string, any>} Job */
/** @typedef {{description?: string, misfire_grace?: string}} Schedule */

/**
 * Formats of the table of fields that are not shown as their type would be.
 * @type {Record<string, (value: any, zone?: string) => unknown>}
 */
const FORMATS = {
    'date-time': (time, zone) => timeNode(instant(time), zone),
    job: (name) => el('a', { href: jobPage(name) }, bdi(name)),
    multiline: (text) => String(text).split(/\r?\n/).map((line) => el('div', {}, bdi(line))),
    parameters: (all) => Object.entries(all).map(parameter),
    pools: (all) => Object.entries(all).map(([name, slots]) =>
        el('div', {}, el('a', { href: `/ui/queue?pool=${encodeURIComponent(name)}` }, bdi(name)), ': ', sayCount('editor.pools.slots', slots))),
    processors: (all) => Object.entries(all).map(([name, config]) => el('div', {}, bdi(name, { class: 'mono strong' }), ' ', pairs(config))),
};

/** @param {Job} job */
async function copyJob(job) {
    try {
        await navigator.clipboard.writeText(exportedText(job));
        note('done', el('p', {}, say('copied')));
    } catch (refused) { // not allowed, or not available without TLS
        note('failed', el('p', {}, say('definition.noClipboard')), el('p', { class: 'muted' }, bdi(/** @type {Error} */ (refused).message)));
    }
}

/**
 * The nodes of the whole definition: groups of facts, and the JSON. Only a copy or an export has the secrets.
 * @param {Job} whole
 * @param {Schedule} schedule
 * @param {(owner: string, key: string) => boolean} secretKeys
 */
export function definitionView(whole, schedule, secretKeys) {
    const job = masked(whole, secretKeys);
    const set = definitionOf({ ...job, overlap: overlapOf(job) });
    const groups = jobFields().groups.flatMap(({ name, label }) => {
        const rows = shownFields().filter(({ group }) => group === name).flatMap((field) => rowsOf(field, set, schedule));
        return rows.length === 0 ? [] : el('section', { class: 'panel facts', 'aria-labelledby': `h-def-${name}` },
            el('div', { class: 'panel-head' }, el('h2', { id: `h-def-${name}` }, label)), el('dl', {}, rows));
    });
    /** @type {(iconName: string, words: string, click: () => void) => Node} */
    const small = (iconName, words, click) => el('button', { type: 'button', class: 'button small', on: { click } }, icon(iconName), el('span', {}, words));
    const json = el('section', { class: 'panel definition-json', 'aria-labelledby': 'h-json' },
        el('div', { class: 'panel-head' }, el('h2', { id: 'h-json' }, say('definition.json')), el('span', { class: 'grow' }),
            small('copy', say('action.copy'), () => copyJob(whole)), small('download', say('action.export'), () => exportJob(whole))),
        el('pre', { class: 'json', tabindex: '0', 'aria-labelledby': 'h-json' }, bdiLines(exportedText(job))),
        textOf(job) === textOf(whole) ? null : el('p', { class: 'small-print' }, say('definition.json.masked')),
        el('p', { class: 'muted small-print' }, say('definition.json.use')));
    return [el('div', { class: 'definition-groups' }, groups), json];
}

/**
 * The rows of a field. One at its default has none, unless that default is worth knowing.
 * @param {import('./job-fields.js').JobField} field
 * @param {Job} job without the fields at their default
 * @param {Schedule} [schedule]
 */
function rowsOf(field, job, schedule) {
    const { name, label } = field;
    const value = job[name] ?? '';
    /** @type {(words: unknown, ...content: unknown[]) => Node} */
    const row = (words, ...content) => el('div', { 'data-field': name }, el('dt', {}, words), el('dd', {}, content));
    if (value === '') {
        const words = defaultWords(name, job, schedule);
        return words ? fact(label, el('span', { class: 'muted' }, words)) : [];
    }
    switch (name) {
        case 'executor_config':
            return Object.entries(value).map(([key, text]) => row(bdi(keyLabel(key)), setting(key, String(text))));
        case 'schedule':
            return row(label, bdi(value, { class: 'mono' }), schedule?.description && schedule.description !== value ? bdi(schedule.description, { class: 'muted below' }) : null);
        case 'needs':
            return row(job.parent_job ? label : say('fact.parent'), parentLinks({ needs: value, join: job.join }));
        default:
            return row(label, valueNodes(field, value, job.timezone));
    }
}

/**
 * What applies while a field is not set; empty if that goes without saying.
 * @param {string} name
 * @param {Job} job
 * @param {Schedule} [schedule]
 */
function defaultWords(name, job, schedule) {
    const scheduled = job.schedule && needsOf(job).length === 0;
    if ((name === 'overlap' && job.schedule?.startsWith('@after')) || (name === 'tags' && job.executor === 'worker')) {
        return ''; // such runs never overlap, and a method runs on no node
    }
    if (name === 'misfire_grace') {
        return scheduled && job.misfire !== 'skip' && schedule?.misfire_grace ? say('definition.grace', schedule.misfire_grace) : '';
    }
    return scheduled || !['timezone', 'misfire'].includes(name) ? sayOr(`definition.default.${name}`, '') : '';
}

/**
 * Any value, by its format or else by its type.
 * @param {import('./job-fields.js').ValueSchema} schema
 * @param {any} value
 * @param {string} [zone] of the job
 * @returns {unknown}
 */
function valueNodes({ format = '', choices, keys, items }, value, zone) {
    if (format in FORMATS) {
        return FORMATS[format](value, zone);
    }
    if (items?.format === 'one-or-many') {
        return whenTerms(value).map((term) => el('div', {}, bdi(term, { class: 'mono' })));
    }
    if (keys) {
        const given = keys.filter(({ name }) => (value[name] ?? '') !== '');
        return given.length === 0 ? say('definition.defaults') : given.map((key) =>
            el('div', {}, el('span', { class: 'muted' }, key.label, ': '), valueNodes(key, value[key.name], zone)));
    }
    if (items && Array.isArray(value)) {
        return value.map((item, i) => [i > 0 && !items.keys ? ', ' : null, valueNodes(items, item, zone)]);
    }
    if (typeof value === 'boolean') {
        return say(`definition.${value}`);
    }
    return isMap(value) ? pairs(value) : choices?.find((choice) => choice.value === value)?.label ?? longText(String(value), LONGEST, say('showAll'));
}

/**
 * @param {string} key
 * @param {string} text
 */
function setting(key, text) {
    return key === 'command' || key === 'script' || text.includes('\n') || text.length > 80 ? code(text) : bdi(text, { class: 'mono' });
}

/** @param {[string, import('./run-form.js').Parameter]} entry */
function parameter([name, { description, values, ...keys }]) {
    return el('div', {}, bdi(name, { class: 'mono strong' }), ' ', pairs(values ? { ...keys, values: values.join(', ') } : keys),
        description ? el('span', { class: 'muted below' }, bdi(description)) : null);
}

/** Isolates the text direction of each line, so that none reorders the next. @param {string} text */
function bdiLines(text) {
    return text.trimEnd().split('\n').flatMap((line, i) => [i ? '\n' : '', bdi(line)]);
}
