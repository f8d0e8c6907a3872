// The form of a job, built from the table of job fields: the main fields, and a folded section for each group.

import { placeOf } from './definition.js';
import { bdi, el, setChildren, setText } from './dom.js';
import { controlOf } from './editor-controls.js';
import { sayOr, withLabels } from './editor-layout.js';
import { icon } from './icons.js';
import { jobFields, shownFields } from './job-fields.js';
import { cut } from './text.js';
import { say, sayCount } from './words.js';

/** @typedef {import('./editor-controls.js').Control} Control */
/** @typedef {import('./editor-fields.js').Field} Field */
/** @typedef {{field: string, message: string, immediate?: boolean}} Fault */

/** The fields that are never folded, in their order. Of the executor's settings these are the required ones. */
const MAIN = ['name', 'executor', 'executor_config', 'schedule'];
const MAX_SUMMARY = 200;

/**
 * Opens the folded elements around a node.
 * @param {Element} node
 */
export function unfold(node) {
    for (let fold = node.closest('details'); fold; fold = fold.parentElement?.closest('details') ?? null) {
        fold.open = true;
    }
}

/** A group of fields, folded into a line that summarizes them. */
class Section {
    #controls;
    #state = el('span', { class: 'section-state' });
    #problems = el('span', { hidden: true });

    /**
     * @param {import('./job-fields.js').Named} group
     * @param {Control[]} usual
     * @param {Control[]} advanced
     */
    constructor({ name, label }, usual, advanced) {
        const fields = (/** @type {Control[]} */ controls) => el('div', { class: 'fields' }, controls.map(({ nodes }) => nodes));
        this.name = name;
        this.#controls = [...usual, ...advanced];
        this.node = el('details', { class: 'section', 'data-group': name },
            el('summary', {}, icon('forward'), el('span', { class: 'strong' }, sayOr(`editor.section.${name}`, label)), this.#state, this.#problems), fields(usual),
            advanced.length === 0 ? null : el('details', { class: 'advanced' }, el('summary', {}, say('editor.advanced')), fields(advanced)));
        this.node.addEventListener('toggle', () => {
            if (this.node.open) {
                this.#controls.flatMap((control) => control.fields()).forEach((field) => field.unfolded?.());
                advanced.filter((control) => control.summary().length > 0).forEach((control) => unfold(control.fields()[0].node));
            }
        });
    }

    refresh() {
        const text = cut(this.#controls.flatMap((control) => control.summary()).join(' \u00b7 '), MAX_SUMMARY);
        const errors = this.node.querySelectorAll('.f.is-wrong').length;
        setChildren(this.#state, text, () => bdi(text || sayOr(`editor.default.${this.name}`, say('editor.default'))));
        this.#state.classList.toggle('muted', text === '');
        const warnings = this.node.querySelectorAll('.field-warning > p').length;
        setText(this.#problems, errors > 0 ? sayCount('editor.errors', errors) : sayCount('editor.warnings', warnings));
        this.#problems.className = `chip ${errors > 0 ? 'is-failed' : 'is-waiting'}`;
        this.#problems.hidden = errors + warnings === 0;
        this.node.hidden = this.node.querySelector('.f') === null;
    }
}

/** The form, with its fields and their faults. */
export class Form {
    #controls;
    #sections;
    #main;
    #visited = new Set();
    #warned = new Set();
    #showAll = false;

    /**
     * @param {import('./editor-controls.js').Context} context
     * @param {() => void} visited called when the user has left a field, whose faults are then due
     */
    constructor(context, visited) {
        const { groups } = jobFields();
        const made = shownFields().map((field) => ({ ...field, control: controlOf(context, field) }));
        const folded = made.filter(({ name, control }) => !MAIN.includes(name) || control.mainNodes);
        const controls = (/** @type {string} */ group, /** @type {boolean} */ advanced) =>
            folded.filter((each) => each.group === group && each.advanced === advanced).map(({ control }) => control);
        this.#controls = made.map(({ control }) => control);
        this.#sections = groups.map((group) => new Section(group, controls(group.name, false), controls(group.name, true)));
        this.#main = el('div', { class: 'panel fields editor-main' },
            MAIN.flatMap((name) => made.filter((each) => each.name === name)).map(({ control }) => control.mainNodes ?? control.nodes));
        this.node = el('div', { class: 'editor-form' }, this.#main, el('div', { class: 'panel sections' }, this.#sections.map(({ node }) => node)));
        this.#followFocus(visited);
        this.refresh();
        this.#followAddress();
    }

    /** The fragment of the address lists the open sections. */
    #followAddress() {
        const wanted = location.hash.slice(1).split(',');
        for (const { name, node } of this.#sections) {
            node.open = wanted.includes(name);
            node.addEventListener('toggle', () => {
                const open = this.#sections.filter((section) => section.node.open).map((section) => section.name).join(',');
                history.replaceState(history.state, '', location.pathname + location.search + (open && `#${open}`));
            });
        }
    }

    /** Updates all controls from the draft. */
    refresh() {
        this.#controls.forEach((control) => control.refresh());
        this.#sections.forEach((section) => section.refresh());
    }

    /**
     * Shows the server's response about schedule and nodes.
     * @param {import('./editor-controls.js').CheckResult} result
     */
    told(result) {
        this.#controls.forEach((control) => control.checked?.(result));
    }

    #fields() {
        return this.#controls.flatMap((control) => control.fields());
    }

    /** Faults of the form itself, which the server cannot know. */
    own() {
        return this.#fields().map((field) => ({ field: field.place, message: field.own?.() ?? '' })).filter(({ message }) => message !== '');
    }

    /**
     * Shows faults beside their fields, and opens the sections with new ones.
     * @param {Fault[]} list
     * @param {boolean} all whether to show, from now on, also those of fields that the user has not filled in yet
     */
    faults(list, all = false) {
        this.#showAll ||= all;
        const shown = list.filter((fault) => this.wants(fault)).map((fault) => ({ at: this.placeOf(fault.field), text: this.describe(fault) }));
        for (const field of this.#fields()) {
            const text = shown.filter(({ at }) => at === field).map((fault) => fault.text).join(' ');
            if (text !== '' && (all || !field.node.classList.contains('is-wrong'))) {
                unfold(field.node);
            }
            field.fault(text);
        }
        this.#sections.forEach((section) => section.refresh());
    }

    /**
     * Shows warnings beside their fields. A field is unfolded only for its first one, since warnings may stay.
     * @param {Fault[]} list
     */
    warnings(list) {
        const placed = list.map(({ field, message }) => ({ at: this.placeOf(field), text: withLabels(message) }));
        for (const field of this.#fields()) {
            const texts = placed.filter(({ at }) => at === field).map(({ text }) => text);
            if (texts.length > 0 && !this.#warned.has(field.place)) {
                this.#warned.add(field.place);
                unfold(field.node);
            }
            field.warn(texts);
        }
        this.#sections.forEach((section) => section.refresh());
    }

    /**
     * Whether to show a fault already. It waits while the user has yet to reach a main field, or first types in any field.
     * @param {Fault} fault
     */
    wants({ field, immediate }) {
        const at = this.placeOf(field);
        return this.#showAll || immediate || at === null || this.#visited.has(at.place) || !(this.#main.contains(at.node) || at.control.contains(document.activeElement));
    }

    /**
     * The field that shows the faults of this name, or null.
     * @param {string} name
     * @returns {Field|null}
     */
    placeOf(name) {
        const places = new Map(this.#fields().reverse().map((field) => [field.place, field]));
        return places.get(placeOf(name === 'concurrency' ? 'overlap' : name, places) ?? '') ?? null;
    }

    /**
     * The message of a fault, with the row or key if it is about a part of its field.
     * @param {Fault} fault
     */
    describe({ field, message }) {
        const at = this.placeOf(field);
        const part = field.slice(at?.place.length ?? 0).replace(/^\./, '');
        return (part === '' ? '' : `${at?.partLabel?.(part) ?? part}: `) + withLabels(message);
    }

    /**
     * A fault that appears during a click would move the target away from the pointer, so it waits for the click's end.
     * @param {() => void} visited
     */
    #followFocus(visited) {
        let pressed = false;
        /** @type {string[]} */
        const left = [];
        const flush = () => {
            if (!pressed && left.length > 0) {
                left.splice(0).forEach((place) => this.#visited.add(place));
                visited();
            }
        };
        for (const type of ['mousedown', 'mouseup', 'keydown']) { // a select or a context menu can swallow mouseup
            document.addEventListener(type, () => {
                pressed = type === 'mousedown';
                setTimeout(flush);
            }, true);
        }
        this.node.addEventListener('focusout', (/** @type {FocusEvent} */ { target }) => {
            left.push(...this.#fields().filter((field) => field.control.contains(target)).map((field) => field.place));
            setTimeout(flush); // not at once: the focus also leaves a control while that is being removed
        });
    }
}
