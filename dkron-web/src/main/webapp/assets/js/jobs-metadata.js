// The filter by metadata in the list of jobs.

import { bdi, el, setChildren } from './dom.js';
import { icon } from './icons.js';
import { plain } from './text.js';
import { say } from './words.js';

const MAX_SUGGESTIONS = 200;
const MAX_SUGGESTION_LENGTH = 100;

/** A field that adds a key=value to the filter, and a button for each entry that removes it. */
export class MetadataFilter {
    /** @type {Record<string, string>} */
    #chosen = {};
    /** @type {Set<string>} */
    #seen = new Set();
    #onChange;
    #entries = el('span', { class: 'metadata-entries' });
    #suggestions = el('datalist', { id: 'metadata-suggestions' });
    #input = el('input', {
        type: 'text', list: 'metadata-suggestions', autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', pattern: '[^=]+=.*',
        placeholder: say('jobs.filter.metadata'), 'aria-label': say('jobs.filter.metadata'), title: say('jobs.filter.metadata.help'),
    });

    /** @param {(metadata: Record<string, string>) => void} onChange */
    constructor(onChange) {
        this.#onChange = onChange;
        this.node = el('form', { class: 'metadata-filter' }, this.#input, this.#suggestions, this.#entries);
        this.node.addEventListener('submit', (/** @type {Event} */ event) => {
            event.preventDefault();
            if (this.#input.value !== '') {
                this.#add();
            }
        });
        // A suggestion that was picked from the list needs no Enter; typed text may be the start of a longer value.
        this.#input.addEventListener('input', (/** @type {InputEvent} */ event) => {
            if ((event.inputType ?? 'insertReplacementText') === 'insertReplacementText' && this.#seen.has(this.#input.value)) {
                this.#add();
            }
        });
    }

    /** @param {Record<string, string>} chosen the filter in the address */
    show(chosen) {
        this.#chosen = chosen;
        setChildren(this.#entries, JSON.stringify(chosen), () => Object.entries(chosen).map(([key, value]) =>
            el('button', { type: 'button', class: 'button', 'aria-label': say('jobs.filter.remove', plain(`${key}=${value}`)), on: { click: () => this.#remove(key) } },
                el('span', { class: 'mono' }, bdi(key), '=', bdi(value)), icon('close'))));
    }

    /**
     * Adds the metadata of these jobs to the suggestions.
     * @param {{metadata?: Record<string, string> | null}[]} jobs
     */
    suggest(jobs) {
        for (const [key, value] of jobs.flatMap(({ metadata }) => Object.entries(metadata ?? {}))) {
            const text = `${key}=${value}`;
            if (this.#seen.size < MAX_SUGGESTIONS && text.length <= MAX_SUGGESTION_LENGTH && !key.includes('=') && plain(text) === text) {
                this.#seen.add(text);
            }
        }
        setChildren(this.#suggestions, String(this.#seen.size), () => [...this.#seen].sort().map((value) => el('option', { value })));
    }

    #add() {
        const [key, ...value] = this.#input.value.split('=');
        this.#input.value = '';
        this.#onChange({ ...this.#chosen, [key.trim()]: value.join('=').trim() });
    }

    /** @param {string} key */
    #remove(key) {
        this.#input.focus(); // the button disappears
        this.#onChange(Object.fromEntries(Object.entries(this.#chosen).filter(([other]) => other !== key)));
    }
}
