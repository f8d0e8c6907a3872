// The control for each kind of field in the table of job fields.

import { jobPage } from './address.js';
import { joinTag, mapFrom, mapOf, partTag, rowFaults } from './definition.js';
import { bdi, el, setChildren } from './dom.js';
import { needs, when } from './editor-conditions.js';
import { ConfigForm, ProcessorsForm, executorField } from './editor-config.js';
import { areaField, choiceField, jsonField, rowsField, switchField, textField, timeField } from './editor-fields.js';
import { controlKind, settingsSummary, summaryOf, withLabels } from './editor-layout.js';
import { overlap } from './editor-overlap.js';
import { parameters } from './editor-parameters.js';
import { calendarPicker, sourceOf } from './editor-pickers.js';
import { schedulePreview, targetsPreview } from './editor-previews.js';
import { say, sayCount } from './words.js';

/** @typedef {import('./editor-layout.js').Described} Described */
/** @typedef {import('./editor-fields.js').Field} Field */
/** @typedef {{name: string, members: string[], keys: {name: string, secret: boolean}[]}} Installed */
/** @typedef {{draft: import('./editor-draft.js').Draft, executors: Installed[], processors: Installed[], dependents: string[]}} Context */
/** @typedef {{schedule: import('./editor-previews.js').Schedule|null, targets: import('./editor-previews.js').Targets|null, failure: Error|null}} CheckResult */
/**
 * @typedef {object} Control
 * @property {Node[]} nodes
 * @property {Node[]} [mainNodes] shown beside name and schedule, while the other nodes are folded
 * @property {() => Field[]} fields the places that show faults
 * @property {() => void} refresh updates it from the draft
 * @property {() => string[]} summary
 * @property {(result: CheckResult) => void} [checked]
 */
/** @typedef {Context & {schema: Described, path: string[], about: {label: string, help: string}}} Request */

const LAST_WORKING_DAY = '0 0 18 LW * *';
const FORTNIGHTLY = '0 0 9 * * MON';

/** Schedules that are offered as buttons. */
export const PRESETS = ['0 * * * * *', '@every 10m', '@hourly', '0 0 3 * * *', '0 0 9 * * MON-FRI', '0 0 3 1 * *', '0 0 9 * * TUE#2', LAST_WORKING_DAY,
    FORTNIGHTLY, '@after 5m', '@manually'];

/** @type {Record<string, string>} */
const EXAMPLES = { duration: '10m', size: '200MB', 'time-of-day': '06:00' };

/**
 * By the kinds of controlKind. Each returns a field, or the parts of a control that differ from a plain field.
 * @type {Record<string, (request: Request) => Partial<Control> & {field?: Field}>}
 */
export const CONTROLS = {
    text: ({ draft, path, about, schema }) =>
        ({ field: textField(draft, path, { ...about, initial: schema.default ?? '', placeholder: placeholder(schema), mono: path[0] === 'name', source: sourceOf(draft, schema.format) }) }),
    number: ({ draft, path, about, schema }) => ({ field: textField(draft, path, { ...about, number: true, initial: schema.default ?? '' }) }),
    multiline: ({ draft, path, about }) => ({ field: areaField(draft, path, { ...about, mono: false }) }),
    switch: ({ draft, path, about, schema }) => ({ field: switchField(draft, path, { ...about, initial: schema.default === true, off: schema.default === true ? false : undefined }) }),
    'date-time': ({ draft, path, about }) => ({ field: timeField(draft, path, { ...about, label: say('editor.utc', about.label) }) }),
    json: ({ draft, path, about }) => ({ field: jsonField(draft, path, about) }),
    calendars: ({ draft, path, about }) => ({ field: calendarPicker(draft, path, about) }),
    map: (request) => ({ field: mapRows(request, [{ label: say('editor.column.key') }, { label: say('editor.column.value') }], (value) => [String(value)], ([value]) => value) }),
    list: (request) => ({ field: listRows(request, [{ label: say('editor.column.value') }], (item) => [String(item)], ([item]) => item) }),
    pools: (request) => ({ field: mapRows(request, [{ label: say('editor.column.pool'), source: sourceOf(request.draft, 'pool') }, { label: say('pools.column.slots'), placeholder: '1', narrow: true }],
        (slots) => [String(slots)], ([slots]) => (/^\d*$/.test(slots) ? Number(slots || 1) : slots)) }),
    choice,
    overlap,
    records,
    needs,
    when,
    parameters,
    object,
    timezone,
    schedule,
    job,
    tags,
    executor: ({ draft, about, executors }) => ({ field: executorField(draft, about.label, executors) }),
    'executor-config': executorConfig,
    processors: ({ draft, about, processors }) => {
        const form = new ProcessorsForm(draft, about, processors);
        return { field: form.field, fields: () => form.fields };
    },
};

/**
 * The control for the value at a path of the draft.
 * @param {Context} context
 * @param {Described} schema
 * @param {string[]} path
 * @returns {Control}
 */
export function controlOf(context, schema, path = [schema.name]) {
    const { field, ...parts } = CONTROLS[schema.name === 'overlap' ? 'overlap' : controlKind(schema)]({ ...context, schema, path, about: { label: schema.label, help: withLabels(schema.help) } });
    return {
        nodes: field ? [field.node] : [],
        fields: () => (field ? [field] : []),
        refresh: () => field?.refresh(),
        summary: () => summaryOf(schema, context.draft.get(path)),
        ...parts,
    };
}

/** @param {Described} schema */
function placeholder({ example, format = '' }) {
    const text = typeof example === 'string' ? example : EXAMPLES[format];
    return text ? say('editor.example', text) : undefined;
}

/**
 * Rows for a map; the first column has the keys.
 * @param {Request} request
 * @param {import('./editor-fields.js').Column[]} columns
 * @param {(value: unknown) => string[]} toCells
 * @param {(cells: string[]) => string|number} toValue
 */
function mapRows({ draft, path, about }, columns, toCells, toValue, add = say('editor.add')) {
    const entries = (/** @type {string[][]} */ rows) => rows.map(([key, ...cells]) => [key, toValue(cells)]);
    return rowsField({
        ...about, place: path.join('.'), columns, add,
        read: () => Object.entries(mapOf(draft.get(path))).map(([key, value]) => [key, ...toCells(value)]),
        write: (rows) => {
            const map = mapFrom(entries(rows));
            draft.set(path, Object.keys(map).length === 0 ? undefined : map);
        },
        faults: (rows) => rowFaults(entries(rows)),
    });
}

/**
 * Rows for an array.
 * @param {Request} request
 * @param {import('./editor-fields.js').Column[]} columns
 * @param {(item: unknown) => string[]} toCells
 * @param {(cells: string[]) => unknown} toItem
 */
function listRows({ draft, path, about }, columns, toCells, toItem) {
    return rowsField({
        ...about, place: path.join('.'), columns, add: say('editor.add'),
        read: () => [draft.get(path) ?? []].flat().map(toCells),
        write: (rows) => {
            const items = rows.filter((row) => row.some(Boolean)).map(toItem);
            draft.set(path, items.length === 0 ? undefined : items);
        },
    });
}

/** @param {Request} request */
function choice({ draft, path, about, schema }) {
    const initial = schema.default ?? '';
    const options = (schema.choices ?? []).map(({ value, label }) => [value, label]);
    return { field: choiceField(draft, path, { ...about, initial, options: initial === '' ? [['', say('editor.unset')], ...options] : options }) };
}

/** @param {Request} request */
function records(request) {
    const keys = request.schema.items?.keys ?? [];
    const columns = keys.map((key) => ({ ...key, source: sourceOf(request.draft, key.format) }));
    return { field: listRows(request, columns, (item) => keys.map(({ name }) => String(mapOf(item)[name] ?? '')),
        (cells) => Object.fromEntries(keys.map(({ name }, i) => [name, cells[i]]).filter(([, cell]) => cell !== ''))) };
}

/** @param {Request} request */
function object(request) {
    const { draft, schema, path, about } = request;
    const inner = (schema.keys ?? []).map((key) => controlOf(request, { ...key, example: mapOf(schema.example)[key.name] }, [...path, key.name]));
    const clear = el('button', { type: 'button', class: 'button small', on: { click: () => {
        draft.set(path, undefined);
        inner[0].fields()[0].control.focus();
    } } }, say('editor.clear', about.label));
    const node = el('fieldset', { class: 'wide', 'data-field': path.join('.') }, el('legend', { class: 'label' }, about.label), el('p', { class: 'help' }, about.help),
        el('div', { class: 'fields' }, inner.map(({ nodes }) => nodes)), clear);
    return { nodes: [node], fields: () => inner.flatMap((control) => control.fields()), refresh: () => {
        inner.forEach((control) => control.refresh());
        clear.hidden = draft.get(path) === undefined;
    } };
}

/** @param {Request} request */
function timezone({ draft, path, about }) {
    const zones = el('datalist', { id: `zones-${path.join('-')}` });
    const field = textField(draft, path, { ...about, list: zones.id, placeholder: say('editor.zone.server') });
    field.node.append(zones);
    field.control.addEventListener('focus', () => zones.append( // only when needed: there are hundreds
        ...(Intl.supportedValuesOf?.('timeZone') ?? []).concat('UTC').map((name) => el('option', { value: name }))), { once: true });
    return { field };
}

/** @param {Request} request */
function schedule({ draft, path, about, schema }) {
    const field = textField(draft, path, { ...about, mono: true, wide: true, placeholder: placeholder(schema) });
    const choose = (/** @type {string} */ preset) => {
        const before = draft.get(path);
        draft.set(path, preset);
        // Other presets leave these fields alone: they are folded, so the user would not see them change.
        if ([before, preset].includes(FORTNIGHTLY)) {
            draft.set(['every_weeks'], preset === FORTNIGHTLY ? 2 : undefined);
        }
        if ([before, preset].includes(LAST_WORKING_DAY)) {
            draft.set(['on_excluded'], preset === LAST_WORKING_DAY ? 'before' : undefined);
        }
        if (preset === FORTNIGHTLY && !draft.get(['starts_at'])) {
            draft.set(['starts_at'], `${new Date().toISOString().slice(0, 19)}Z`);
        }
    };
    const preview = el('div', { class: 'preview', role: 'status' }, schedulePreview({}, null, null));
    field.node.append(el('div', { class: 'presets', role: 'group', 'aria-label': say('editor.presets') }, PRESETS.map((preset) =>
        el('button', { type: 'button', class: 'preset', title: preset, on: { click: () => choose(preset) } }, say(`editor.preset.${preset.replaceAll(' ', '_')}`)))), preview);
    field.node.classList.add('group-schedule');
    return { field, checked: (/** @type {CheckResult} */ result) =>
        setChildren(preview, JSON.stringify([result.schedule, result.failure?.message, ...['parent_job', 'needs', 'disabled', 'schedule'].map((name) => draft.get([name]))]),
            () => schedulePreview(draft.job, result.schedule, result.failure)) };
}

/** @param {Request} request */
function job({ draft, path, about, schema, dependents }) {
    const field = textField(draft, path, { ...about, mono: true, placeholder: say('editor.jobs.search'), source: sourceOf(draft, 'job') });
    if (schema.name !== 'parent_job' || dependents.length === 0) {
        return { field };
    }
    const links = el('div', { class: 'f' }, el('span', { class: 'label' }, say('fact.dependents')),
        el('p', { class: 'options' }, dependents.map((name) => el('a', { href: jobPage(name) }, bdi(name)))));
    return { field, nodes: [field.node, links], summary: () => [...summaryOf(schema, draft.get(path)), sayCount('editor.dependents', dependents.length)] };
}

/**
 * The choice against the one node that a new job gets. A count would contradict it.
 * @param {Request['draft']} draft
 */
function allNodes(draft) {
    const made = switchField(draft, ['all_nodes'], { label: say('editor.allNodes'), help: say('editor.allNodes.help'), wide: true });
    made.control.addEventListener('change', () => {
        if (draft.get(['all_nodes'])) {
            const uncounted = Object.entries(mapOf(draft.get(['tags']))).map(([key, tag]) => [key, partTag(tag).value]);
            draft.set(['tags'], mapFrom(uncounted));
        }
    });
    return made;
}

/** @param {Request} request */
function tags(request) {
    const { draft, path, schema, executors } = request;
    const columns = [{ label: say('editor.column.tag') }, { label: say('editor.column.value') }, { label: say('editor.column.count'), placeholder: draft.isNew ? '' : say('editor.column.all'), narrow: true }];
    const field = mapRows(request, columns, (tag) => [partTag(tag).value, partTag(tag).count], ([value, count]) => joinTag(value, count), say('editor.tags.add'));
    const preview = el('div', { class: 'preview wide', role: 'status' });
    /** @type {string[]} */
    let matching = [];
    const all = allNodes(draft);
    return {
        nodes: [field.node, all.node, preview],
        fields: () => [field, all],
        refresh: () => {
            field.refresh();
            all.node.hidden = !draft.isNew;
            all.refresh();
        },
        summary: () => [...matching, ...summaryOf(schema, draft.get(path))],
        checked: (/** @type {CheckResult} */ { targets }) => {
            const executor = executors.find(({ name }) => name === draft.get(['executor']));
            matching = targets === null ? [] : [targets.run === 0 ? say('editor.targets.zero') : sayCount('editor.targets.count', targets.run)];
            setChildren(preview, JSON.stringify([targets, executor?.name]), () => targetsPreview(targets, executor));
        },
    };
}

/** @param {Request} request */
function executorConfig({ draft, path, executors }) {
    const owner = () => String(draft.get(['executor']) ?? '');
    const keys = () => executors.find(({ name }) => name === owner())?.keys ?? [];
    const form = new ConfigForm(draft, path, owner, keys);
    return { mainNodes: [form.main], nodes: [form.rest], fields: () => form.fields, refresh: () => form.refresh(), summary: () => settingsSummary(form.restValues(), keys()) };
}
