// The job in the editor. Form and JSON both change it and follow each other's changes.

import { definitionOf, isMap, mapOf } from './definition.js';

function put(map, [key, ...rest], value) {
    const entries = Object.entries(mapOf(map));
    const at = entries.findIndex(([known]) => known === key);
    const inner = rest.length > 0 ? put(at < 0 ? {} : entries[at][1], rest, value) : value;
    if (inner === undefined) {
        return Object.fromEntries(entries.filter((entry, i) => i !== at));
    }
    entries.splice(at < 0 ? entries.length : at, 1, [key, inner]);
    return Object.fromEntries(entries);
}

/** Dispatches "change" (detail: {path, by}) for each change; path is empty if the whole job was replaced. */
export class Draft extends EventTarget {
    #job;

    /** @param isNew the server adds its safe values to what a new job does not state */
    constructor(job, isNew = false) {
        super();
        this.isNew = isNew;
        this.#job = definitionOf(job);
    }

    /** The definition. It must not be changed in place. */
    get job() {
        return this.#job;
    }

    /** The value at a path of keys, or undefined. */
    get(path) {
        return path.reduce((value, key) => (isMap(value) && Object.hasOwn(value, key) ? value[key] : undefined), this.#job);
    }

    /** Sets the value at a path of keys; undefined removes the last key. */
    set(path, value) {
        this.#job = definitionOf(put(this.#job, path, value));
        this.dispatchEvent(new CustomEvent('change', { detail: { path: path.join('.'), by: 'form' } }));
    }

    /** Replaces the whole job; by identifies the source of the change for listeners. */
    replace(job, by) {
        this.#job = definitionOf(job);
        this.dispatchEvent(new CustomEvent('change', { detail: { path: '', by } }));
    }
}
