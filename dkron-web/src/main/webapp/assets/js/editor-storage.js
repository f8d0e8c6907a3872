// Keeps the editor's unsaved input in this tab, for a reload or a lost connection. It holds no secrets.

import { definitionOf, isMap, mapOf, readText } from './definition.js';
import { SECRET_BY_NAME } from './installed.js';
import { changes } from './job-merge.js';

/**
 * @typedef {import('./job-merge.js').Job} Job
 * @typedef {(owner: string, key: string) => boolean} SecretKeys whether an executor or processor declares a setting secret
 * @typedef {object} KeptDraft
 * @property {Job} base the job as it was opened; what differs in `job` is the user's changes
 * @property {Job} job
 * @property {string | null} uid of the job that was opened; null for a new one
 * @property {string[]} omitted the secrets that the user had changed, by their paths
 * @property {number} at
 */

export class DraftStorage {
    #storage;
    #place;
    #isSecret;

    /**
     * @param {Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>} storage
     * @param {() => string} place the key, which changes once a new job is saved
     * @param {SecretKeys} isSecret
     */
    constructor(storage, place, isSecret) {
        this.#storage = storage;
        this.#place = place;
        this.#isSecret = isSecret;
    }

    /**
     * @param {Job} base
     * @param {Job} job
     * @param {string | null} uid
     */
    keep(base, job, uid) {
        const omitted = changes(this.#withSecretsOf(base, job), job).map(({ path }) => path.join('.'));
        const kept = { base: this.#withSecretsOf({}, base), job: this.#withSecretsOf({}, job), uid, omitted, at: Date.now() };
        try {
            this.#storage.setItem(this.#place(), JSON.stringify(kept));
        } catch (full) {
            console.warn(String(full)); // the draft is still on screen
        }
    }

    forget() {
        this.#storage.removeItem(this.#place());
    }

    /**
     * The kept draft; null if there is none. Both of its versions get the present secrets, so these count as unchanged.
     * @param {Job} present
     * @returns {KeptDraft | null}
     */
    read(present) {
        const kept = /** @type {KeptDraft | undefined} */ (readText(this.#storage.getItem(this.#place()) ?? 'null').job);
        if (!kept || !isMap(kept.base) || !isMap(kept.job)) {
            return null;
        }
        return { ...kept, base: this.#withSecretsOf(present, kept.base), job: this.#withSecretsOf(present, kept.job) };
    }

    /**
     * The job with the source's secrets in place of its own. A key is secret if it is declared so, or if its name suggests it.
     * @param {Job} source
     * @param {Job} job
     * @returns {Job}
     */
    #withSecretsOf(source, job) {
        /** @type {(owner: string, from: unknown, map: unknown) => Job} */
        const replaced = (owner, from, map) => {
            const secret = (/** @type {[string, unknown]} */ [key]) => SECRET_BY_NAME.test(key) || this.#isSecret(owner, key);
            return Object.fromEntries([...Object.entries(mapOf(map)).filter((entry) => !secret(entry)), ...Object.entries(mapOf(from)).filter(secret)]);
        };
        const processors = Object.entries(mapOf(job.processors)).map(([name, config]) => [name, replaced(name, mapOf(source.processors)[name], config)]);
        return definitionOf({
            ...job,
            executor_config: replaced(job.executor, source.executor === job.executor ? source.executor_config : null, job.executor_config),
            processors: Object.fromEntries(processors),
            metadata: replaced('', source.metadata, job.metadata),
        });
    }
}
