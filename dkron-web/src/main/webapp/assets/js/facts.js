// Rows and values for lists of facts.

import { jobPage } from './address.js';
import { needsOf, needTerms } from './chain-model.js';
import { bdi, el, longText } from './dom.js';
import { say } from './words.js';

export const LONGEST = 2000;

/**
 * A row of a list of facts.
 * @param {unknown} words
 * @param {unknown[]} value
 */
export function fact(words, ...value) {
    return el('div', {}, el('dt', {}, words), el('dd', {}, value));
}

/** Keys and values; long ones are cut. @param {object|null} [map] */
export function pairs(map) {
    return Object.entries(map ?? {}).map(([key, value]) =>
        el('span', { class: 'pair mono' }, bdi(key), '=', longText(String(value), 300, say('showAll'))));
}

/** A command or another text of several lines. @param {unknown} text */
export function code(text) {
    return el('pre', { tabindex: '0' }, longText(String(text), LONGEST, say('showAll'), lines));
}

/** Keeps the line breaks, which bdi would show as ^J. @param {string} text */
export function lines(text) {
    return el('span', {}, text.split('\n').map((line, i) => [i === 0 ? null : '\n', bdi(line)]));
}

/** Links to the parents of a job, each with its conditions. @param {{parent_job?: string, needs?: unknown, join?: string}} job */
export function parentLinks(job) {
    return needsOf(job).map((need, i) => [i === 0 ? null : job.join === 'any' ? ` ${say('chain.or')} ` : ', ',
        el('a', { href: jobPage(need.job) }, bdi(need.job)), needTerms(need).length === 0 ? null : [' (', bdi(needTerms(need).join(', ')), ')']]);
}
