// The conditions of a job and of its parents, as short texts.

import { plain } from './text.js';
import { say } from './words.js';

/** One text for each key: mode=new|mixed. @param {import('./chain-model.js').Need['when']} when */
export function whenTerms(when) {
    const quoted = (/** @type {string} */ value) => (/^[^\s|,"]+$/.test(value) ? value : JSON.stringify(value));
    return Object.entries(when ?? {}).map(([key, values]) => plain(`${key}=${values.map(quoted).join('|')}`));
}

/** All that differs from a plain "after its success". @param {import('./chain-model.js').Need} need @returns {string[]} */
export function needTerms({ on = 'success', when, optional }) {
    return [...(on === 'success' ? [] : [on]), ...whenTerms(when), ...(optional ? [say('chain.optional')] : [])];
}
