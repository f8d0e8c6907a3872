// The job that the editor has opened, and what happens to the draft if somebody else changes that job.

import { definitionOf, sameJob } from './definition.js';
import { bdi, el } from './dom.js';
import { askConflict } from './editor-conflict.js';
import { differences, isConflict, merged } from './job-merge.js';
import { onlyIf, sameVersion } from './job-version.js';
import { note } from './news.js';
import { clock } from './time.js';
import { say } from './words.js';

/**
 * @typedef {import('./job-merge.js').Job} Job
 * @typedef {import('./job-version.js').JobVersion} JobVersion
 * @typedef {{base: Job, theirs: Job, mine: Job, recreated: boolean}} Versions
 * @typedef {object} Editor
 * @property {import('./editor-draft.js').Draft} draft
 * @property {import('./editor-storage.js').SecretKeys} isSecret
 * @property {() => boolean} hasBrokenJson whether there is input that the draft lacks
 * @property {() => boolean} readable the opposite, and points the user to that input
 * @property {() => void} readAgain
 */

/**
 * Keeps the definition as it was opened or last merged, with its revision and uid. The user's changes are the keys in
 * which the draft differs from it. Only these are ever applied to another version of the job, and the user decides each
 * key that both have changed.
 */
export class OpenedJob {
    /** The banners. */
    node = el('div', { class: 'editor-news' });
    deleted = false;
    #editor;
    #asking = false;
    /** @type {HTMLElement | null} */
    #warning = null;

    /**
     * @param {Job} job
     * @param {JobVersion | null} version null for a new job
     * @param {Editor} editor
     */
    constructor(job, version, editor) {
        this.job = job;
        this.version = version;
        this.#editor = editor;
    }

    /** Whether a save replaces a stored job. */
    get exists() {
        return this.version !== null && !this.deleted;
    }

    get edited() {
        return this.#editor.hasBrokenJson() || !sameJob(this.job, this.#editor.draft.job);
    }

    /** The headers with which a save overwrites nothing. */
    get condition() {
        return this.version === null || this.deleted ? { 'If-None-Match': '*' } : onlyIf(this.version);
    }

    /**
     * Continues from another version of the job.
     * @param {Job} job
     * @param {JobVersion} version
     * @param {Job} [draft]
     */
    adopt(job, version, draft = job) {
        this.job = definitionOf(job);
        this.version = version;
        this.deleted = false;
        this.#warn(null);
        this.#editor.draft.replace(draft, 'server');
    }

    /**
     * Takes note of the job as it is stored now. A draft with changes stays as it is.
     * @param {Job} theirs
     * @param {JobVersion} version
     */
    found(theirs, version) {
        if (this.#asking || (!this.deleted && this.#has(version))) {
            return;
        }
        const { mine, recreated } = this.#versions(theirs, version);
        if (!this.edited || (!this.#editor.hasBrokenJson() && sameJob(theirs, mine))) {
            this.adopt(theirs, version);
        } else if (!recreated && !this.deleted && sameJob(theirs, this.job)) {
            this.version = version; // a new revision with the same definition
            this.#warn(null);
        } else {
            this.#offerComparison(theirs, version);
        }
    }

    foundDeleted() {
        this.deleted = true;
        this.#warn(banner(say('editor.deletedMeanwhile')));
    }

    /**
     * Applies the user's changes to a newer version, unless they have to decide something. Returns whether it did.
     * @param {Job} theirs
     * @param {JobVersion} version
     */
    tryMerge(theirs, version) {
        const versions = this.#versions(theirs, version);
        if (needsDecision(versions) || this.#has(version)) {
            return false;
        }
        this.adopt(theirs, version, merged(versions.base, theirs, versions.mine));
        return true;
    }

    /**
     * Lets the user merge another version, or take it.
     * @param {Job} theirs
     * @param {JobVersion} version
     */
    async compare(theirs, version) {
        if (this.#asking || !this.#editor.readable()) {
            return;
        }
        const job = await this.#ask(this.#versions(theirs, version));
        if (job === null) {
            this.#offerComparison(theirs, version);
            return;
        }
        this.adopt(theirs, version, job);
        note('done', say(job === theirs ? 'editor.reloaded' : 'editor.merged'));
    }

    /**
     * Offers to apply the changes that the browser has kept.
     * @param {import('./editor-storage.js').KeptDraft} kept
     */
    offer(kept) {
        const { draft } = this.#editor;
        const omitted = () => (kept.omitted.length > 0 ? [say('editor.kept.omitted'), ' ', bdi(kept.omitted.join(', '))] : null);
        const restore = async () => {
            const versions = { base: kept.base, theirs: draft.job, mine: kept.job, recreated: kept.uid !== (this.version?.uid ?? null) };
            const job = needsDecision(versions) ? await this.#ask(versions) : merged(kept.base, draft.job, kept.job);
            if (job !== null) {
                draft.replace(job, 'kept');
                node.replaceWith(...(kept.omitted.length > 0 ? [banner(omitted())] : []));
            }
        };
        const text = [say('editor.kept', clock(kept.at)), ' ', omitted()];
        const restorable = differences(kept.base, draft.job, kept.job).some(({ by }) => by !== 'theirs');
        const node = restorable ? banner(text, say('editor.kept.take'), () => this.#editor.readable() && restore()) : banner(text);
        if (restorable || kept.omitted.length > 0) {
            this.node.append(node);
        }
    }

    /** @param {JobVersion} version */
    #has(version) {
        return this.version !== null && sameVersion(version, this.version);
    }

    /**
     * @param {Job} theirs
     * @param {JobVersion} version
     * @returns {Versions}
     */
    #versions(theirs, version) {
        return { base: this.job, theirs, mine: this.#editor.draft.job, recreated: version.uid !== this.version?.uid };
    }

    /**
     * The draft must not change under the dialog, so later versions of the job are read once it has closed.
     * @param {Versions} versions
     * @returns {Promise<Job | null>}
     */
    async #ask(versions) {
        this.#asking = true;
        const job = await askConflict(versions, this.#editor.isSecret);
        this.#asking = false;
        this.#editor.readAgain();
        return job;
    }

    /**
     * @param {Job} theirs
     * @param {JobVersion} version
     */
    #offerComparison(theirs, version) {
        const text = say(this.#versions(theirs, version).recreated ? 'editor.recreatedMeanwhile' : 'editor.changedMeanwhile');
        this.#warn(banner(text, say('editor.compare'), () => this.compare(theirs, version)));
    }

    /** @param {HTMLElement | null} warning about the stored job; it replaces the one before */
    #warn(warning) {
        this.#warning?.remove();
        this.#warning = warning;
        if (warning !== null) {
            this.node.prepend(warning);
        }
    }
}

/** @param {Versions} versions */
function needsDecision({ base, theirs, mine, recreated }) {
    return recreated || differences(base, theirs, mine).some(isConflict);
}

/**
 * @param {unknown} text
 * @param {string} [words] of its button
 * @param {() => unknown} [click]
 * @returns {HTMLElement}
 */
function banner(text, words, click) {
    return el('div', { class: 'banner', role: 'alert' }, el('span', {}, text), words ? el('button', { type: 'button', class: 'button small', on: { click } }, words) : null);
}
