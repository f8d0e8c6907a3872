// The choice of executor and processors, and their settings: a control for each known key, rows for all others.

import { environmentRows, environmentText, headerRows, headerText, mapFrom, mapOf, rowFaults } from './definition.js';
import { bdi, el } from './dom.js';
import { areaField, choiceField, field, rowsField, switchField, textField } from './editor-fields.js';
import { keyLabel, sayOr } from './editor-layout.js';
import { secretInserter, sourceOf } from './editor-pickers.js';
import { icon } from './icons.js';
import { isHead } from './job-permissions.js';
import { say } from './words.js';

const TRUTH = [['', 'editor.truth.unset'], ['true', 'editor.truth.true'], ['false', 'editor.truth.false']];
const CHOICES = { method: ['', 'GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'HEAD', 'OPTIONS'], pull: ['', 'missing', 'always', 'never'] };

/** Controls other than a line of text, by owner and key. */
const SUITED = {
    shell: { script: 'area', command: 'command', shell: 'switch', env: 'environment', env_secrets: 'secrets' },
    docker: { script: 'area', command: 'command', shell: 'switch', env: 'environment', env_secrets: 'secrets', registry_secret: 'secret', pull: 'pull' },
    kubernetes: { script: 'area', command: 'command', shell: 'switch', env: 'environment', env_secrets: 'secrets' },
    http: { method: 'method', headers: 'headers', body: 'area', tlsNoVerifyPeer: 'truth' },
    grpc: { body: 'area', headers: 'headers', tlsNoVerifyPeer: 'truth' },
    kafka: { message: 'area', tlsEnable: 'truth', tlsInsecureSkipVerify: 'truth', debug: 'truth' },
    nats: { message: 'area', debug: 'truth' },
    rabbitmq: { 'message.body': 'area', 'queue.create': 'truth', 'queue.durable': 'truth', 'queue.auto_delete': 'truth', 'queue.exclusive': 'truth' },
    gcppubsub: { data: 'area', attributes: 'area' },
    fluent: { ack: 'truth' },
};

/** Optional keys that say what is run, and so are shown with the required ones. */
const MAIN_KEYS = { kubernetes: ['image', 'namespace', 'template'],
    kafka: ['message'], nats: ['message'], rabbitmq: ['url', 'message.body'], gcppubsub: ['data'] };

/**
 * The keys for the code that a job runs: those that it uses, and for a new job the script.
 * @param {string} owner
 * @param {Record<string, unknown>} config
 */
function codeKeys(owner, config) {
    if (!SUITED[owner]?.script) {
        return [];
    }
    return config.command ? ['command', 'shell', ...(config.script ? ['script'] : [])] : ['script'];
}

/** Keys in whose text a reference to a secret is replaced. */
const SECRET_TEXTS = {
    http: ['url', 'headers', 'body', 'signingSecret', 'previousSigningSecret'], grpc: ['url', 'headers', 'body'],
    kafka: ['saslUsername', 'saslPassword', 'message'],
    nats: ['url', 'userName', 'password', 'message'], rabbitmq: ['url', 'message.body'],
};

/** How the controls with rows read their text. */
const ROWS = { environment: environmentRows, secrets: environmentRows, headers: headerRows };

function controlOf(draft, path, owner, key, value) {
    const suited = SUITED[owner]?.[key.name] ?? (key.name === 'forward' ? 'switch' : 'text');
    const about = { label: keyLabel(key.name), help: key.required ? [el('span', { class: 'needed' }, say('editor.needed')), ' ', key.text] : key.text };
    if (ROWS[suited]?.(value)) {
        const environment = suited !== 'headers';
        return rowsField({
            place: path.join('.'), label: about.label, help: say(`editor.help.${suited}`), secret: key.secret, add: say('editor.add'),
            columns: [{ label: say('editor.column.name') }, suited === 'secrets' ? { label: say('editor.column.secret'), source: sourceOf(draft, 'secret') } : { label: say('editor.column.value') }],
            read: () => ROWS[suited](String(draft.get(path) ?? '')) ?? [],
            write: (changed) => draft.set(path, (environment ? environmentText : headerText)(changed) || undefined),
            faults: (changed) => [...rowFaults(changed).filter(({ fault }) => environment || fault === 'missing'),
                ...(environment ? changed.flatMap(([, text], row) => (text.includes(',') ? [{ row, fault: 'comma' }] : [])) : [])],
        });
    }
    if (suited === 'command') {
        const typed = () => String(draft.get(path) ?? '');
        const own = () => (/^\s*#!/.test(typed()) && (draft.isNew || typed() !== value) ? say('editor.command.shebang') : '');
        return Object.assign(areaField(draft, path, about), { own });
    }
    if (suited === 'area') {
        return areaField(draft, path, about);
    }
    if (suited === 'switch' && ['', 'true', 'false'].includes(value)) {
        return switchField(draft, path, { ...about, help: sayOr(`editor.help.${key.name}`, key.text), on: 'true', wide: true });
    }
    if (suited === 'truth') {
        return choiceField(draft, path, { ...about, options: TRUTH.map(([known, words]) => [known, say(words)]) });
    }
    if (suited in CHOICES) {
        return choiceField(draft, path, { ...about, options: CHOICES[suited].map((choice) => [choice, choice || say('editor.choose')]) });
    }
    return textField(draft, path, { ...about, mono: true, secret: key.secret, wide: key.name === 'url', source: sourceOf(draft, suited) });
}

/** Identifies the layout of the form; if it changes, the form is built again. */
function shapeOf(owner, keys, config) {
    const odd = keys.filter(({ name }) => ROWS[SUITED[owner]?.[name]]?.(String(config[name] ?? '')) === null);
    return JSON.stringify([owner, keys.map(({ name }) => name), odd.map(({ name }) => name)]);
}

/** The settings below a path of the draft. The form is built again for another executor or processor. */
export class ConfigForm {
    #draft;
    #path;
    #owner;
    #keys;
    #shape = '';
    #owned = null;
    #fields = [];
    #mainKeys = [];
    /** The settings that are needed to run it. */
    main = el('div', { class: 'config' });
    /** All other settings. */
    rest = el('div', { class: 'config' });

    /**
     * @param owner returns the name of the executor or processor; keys(owner): its known keys, empty if it is unknown
     */
    constructor(draft, path, owner, keys) {
        this.#draft = draft;
        this.#path = path;
        this.#owner = owner;
        this.#keys = keys;
    }

    get fields() {
        return this.#fields;
    }

    /** The values of the settings in rest. */
    restValues() {
        return Object.fromEntries(Object.entries(mapOf(this.#draft.get(this.#path))).filter(([name]) => !this.#mainKeys.includes(name)));
    }

    /** Updates all controls from the draft. */
    refresh() {
        const owner = this.#owner();
        const keys = this.#keys(owner);
        const config = mapOf(this.#draft.get(this.#path));
        const shape = shapeOf(owner, keys, config);
        if (shape !== this.#shape && !(this.#owned === owner && this.#inUse())) {
            this.#shape = shape;
            this.#owned = owner;
            this.#build(owner, keys, config);
        }
        this.#fields.forEach((each) => each.refresh());
    }

    /** Whether the user types in these settings, or left invalid input. Then the controls must stay. */
    #inUse() {
        return this.#fields.some((each) => each.node.contains(document.activeElement) || (each.own?.() ?? '') !== '');
    }

    #build(owner, keys, config) {
        const made = keys.map((key) => controlOf(this.#draft, [...this.#path, key.name], owner, key, String(config[key.name] ?? '')));
        made.filter((each, i) => SECRET_TEXTS[owner]?.includes?.(keys[i].name)).forEach((each) => each.node.append(secretInserter(each)));
        const code = codeKeys(owner, config);
        this.#mainKeys = keys.filter((key) => key.required || code.includes(key.name) || MAIN_KEYS[owner]?.includes?.(key.name)).map(({ name }) => name);
        this.#fields = [...made, this.#others(new Set(keys.map(({ name }) => name)))];
        const isMain = (i) => keys.length === 0 || this.#mainKeys.includes(keys[i]?.name);
        this.main.replaceChildren(...this.#fields.filter((each, i) => isMain(i)).map(({ node }) => node));
        this.rest.replaceChildren(...this.#fields.filter((each, i) => !isMain(i)).map(({ node }) => node));
    }

    #others(known) {
        const foreign = () => Object.entries(mapOf(this.#draft.get(this.#path))).filter(([name]) => !known.has(name));
        return rowsField({
            place: this.#path.join('.'), label: say(known.size > 0 ? 'editor.others' : 'editor.settings'), help: say(known.size > 0 ? 'editor.others.help' : 'editor.settings.help'),
            add: say('editor.add'), columns: [{ label: say('editor.column.key') }, { label: say('editor.column.value') }],
            read: () => foreign().map(([name, value]) => [name, typeof value === 'string' ? value : JSON.stringify(value)]),
            write: (rows) => {
                const kept = Object.entries(mapOf(this.#draft.get(this.#path))).filter(([name]) => known.has(name));
                this.#draft.set(this.#path, mapFrom([...kept, ...rows.filter(([name]) => !known.has(name))]));
            },
            faults: (rows) => [...rowFaults(rows), ...rows.flatMap(([name], row) => (known.has(name) ? [{ row, fault: 'above' }] : []))],
        });
    }
}

/** The choice of the executor: an installed one, or any name. An executor's settings return if it is chosen again. */
export function executorField(draft, label, executors) {
    const installed = [...executors.map(({ name }) => name), ...(isHead(draft.job) ? [draft.job.executor] : [])];
    const settings = new Map(executors.map(({ name, initial }) => [name, initial]));
    const other = textField(draft, ['executor'], { label: say('editor.executor.name'), help: say('editor.executor.name.help'), mono: true });
    const choice = el('select', { on: { change: () => {
        const name = choice.value === '*' ? '' : choice.value;
        other.node.hidden = choice.value !== '*';
        if (choice.value === '*') {
            other.control.focus();
        }
        settings.set(draft.job.executor ?? '', draft.job.executor_config);
        draft.set(['executor'], name || undefined);
        draft.set(['executor_config'], settings.get(name));
    } } }, el('option', { value: '' }, say('editor.executor.none')), installed.map((name) => el('option', { value: name }, name)), el('option', { value: '*' }, say('editor.another')));
    const made = field({ place: 'executor', label, control: choice, refresh: () => {
        const name = String(draft.get(['executor']) ?? '');
        if (choice.value !== '*' || ![other.control, choice].includes(document.activeElement)) {
            choice.value = name === '' || installed.includes(name) ? name : '*';
            other.node.hidden = choice.value !== '*';
        }
        other.refresh();
    } });
    made.node.append(other.node);
    return made;
}

/** The processors of a job, in the order in which they run. */
export class ProcessorsForm {
    #draft;
    #installed;
    #forms = [];
    #names = null;

    constructor(draft, about, installed) {
        this.#draft = draft;
        this.#installed = installed;
        this.list = el('ol', { class: 'steps' });
        const names = installed.map(({ name }) => name);
        this.choice = el('select', { 'aria-label': say('editor.processor.choose') },
            [...names.map((name) => el('option', { value: name }, name)), el('option', { value: '' }, say('editor.another'))]);
        this.other = el('input', { type: 'text', class: 'mono', autocomplete: 'off', spellcheck: 'false', hidden: names.length > 0, 'aria-label': say('editor.processor.name'), placeholder: say('editor.processor.name') });
        this.choice.addEventListener('change', () => { this.other.hidden = this.choice.value !== ''; });
        const add = el('button', { type: 'button', class: 'button small', on: { click: () => this.#add() } }, icon('add'), say('editor.processor.add'));
        this.field = field({
            place: 'processors', ...about, wide: true, group: true,
            control: el('div', { class: 'pairs' }, this.list, el('div', { class: 'pairs-foot' }, this.choice, this.other, add)), refresh: () => this.refresh(),
        });
    }

    get fields() {
        return [this.field, ...this.#forms.flatMap((form) => form.fields)];
    }

    refresh() {
        const names = Object.keys(mapOf(this.#draft.get(['processors'])));
        if (JSON.stringify(names) !== this.#names) {
            this.#names = JSON.stringify(names);
            this.#forms = names.map((name) => new ConfigForm(this.#draft, ['processors', name], () => name, (owner) => this.#keys(owner)));
            this.list.replaceChildren(...names.map((name, at) => el('li', { class: 'step' },
                el('div', { class: 'step-head' }, bdi(name, { class: 'mono strong' }), this.#installed.some((each) => each.name === name) ? null : el('span', { class: 'chip is-waiting' }, say('editor.unknown')),
                    el('span', { class: 'grow' }),
                    this.#button('up', 'editor.earlier', name, at > 0, () => this.#move(name, -1)), this.#button('down', 'editor.laterOne', name, at < names.length - 1, () => this.#move(name, 1)),
                    this.#button('close', 'editor.remove', name, true, () => this.#put(this.#entries().filter(([other]) => other !== name), this.choice))),
                el('div', { class: 'fields' }, this.#forms[at].main, this.#forms[at].rest))));
        }
        this.#forms.forEach((form) => form.refresh());
    }

    #button(name, words, processor, enabled, click) {
        return el('button', { type: 'button', class: 'icon-button', disabled: !enabled, 'data-move': `${name} ${processor}`, 'aria-label': say(words, processor), title: say(words, processor), on: { click } }, icon(name));
    }

    #keys(name) {
        return this.#installed.find((each) => each.name === name)?.keys ?? [];
    }

    #entries() {
        return Object.entries(mapOf(this.#draft.get(['processors'])));
    }

    #put(entries, focus) {
        this.#draft.set(['processors'], entries.length === 0 ? undefined : Object.fromEntries(entries));
        focus?.focus();
    }

    #move(name, by) {
        const entries = this.#entries();
        const at = entries.findIndex(([other]) => other === name);
        const [entry] = entries.splice(at, 1);
        entries.splice(at + by, 0, entry);
        this.#put(entries);
        const buttons = ['up', 'down'].map((way) => this.list.querySelector(`[data-move="${CSS.escape(`${way} ${name}`)}"]`));
        (by < 0 ? buttons : buttons.reverse()).find((button) => !button.disabled)?.focus();
    }

    #add() {
        const name = this.choice.value || this.other.value.trim();
        if (name === '' || this.#entries().some(([other]) => other === name)) {
            this.field.fault(say(name === '' ? 'editor.processor.nameless' : 'editor.processor.twice', name));
            return;
        }
        this.field.fault('');
        this.#put([...this.#entries(), [name, {}]]);
        (this.list.lastElementChild.querySelector('input, textarea, select') ?? this.list.lastElementChild.querySelector('button:not(:disabled)')).focus();
    }
}
