// The parents and the followers of a job, and their conditions as short texts.

import { plain } from './text.js';
import { say } from './words.js';

/**
 * @typedef {{job: string, on?: string, when?: Record<string, string|string[]|{not: string[]}>|null, optional?: boolean}} Need
 * @typedef {{job: string, parents: string[], jobs: {name: string}[]}} Chain
 */

/** The names of all direct and indirect dependents, nearest first. @param {Chain} chain */
export function followers(chain) {
    const above = new Set([...chain.parents, chain.job]);
    return chain.jobs.map(({ name }) => name).filter((name) => !above.has(name));
}

/**
 * All parents of a job: that of parent_job, then those of needs.
 * @param {{parent_job?: unknown, needs?: unknown}} job
 * @returns {Need[]}
 */
export function needsOf({ parent_job: parent, needs }) {
    return [...(parent ? [{ job: String(parent) }] : []), ...(Array.isArray(needs) ? needs.filter((need) => need?.job) : [])];
}

/** With for_each, the field tasks only limits the items. @param {{tasks?: unknown, for_each?: unknown}} job */
export function takesTasks(job) {
    return Boolean(job.tasks) && !job.for_each;
}

/** One text for each key: mode=new|mixed, or mode!=old. @param {Need['when']} when */
export function whenTerms(when) {
    const quoted = (/** @type {string} */ value) => (/^[^\s|,"]+$/.test(value) ? value : JSON.stringify(value));
    return Object.entries(when ?? {}).map(([key, values]) => {
        const negated = typeof values === 'object' && 'not' in values;
        const listed = [negated ? values.not : values].flat().map((value) => quoted(String(value)));
        return plain(`${key}${negated ? '!=' : '='}${listed.join('|')}`);
    });
}

/** All that differs from a plain "after its success". @param {Need} need @returns {string[]} */
export function needTerms({ on = 'success', when, optional }) {
    return [...(on === 'success' ? [] : [on]), ...whenTerms(when), ...(optional ? [say('chain.optional')] : [])];
}
