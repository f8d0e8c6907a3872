// What a job says about itself: its description, links and metadata.

import { listPage, readList } from './address.js';
import { bdi, el, longText } from './dom.js';
import { cut, runs } from './text.js';
import { say } from './words.js';

/** @typedef {{title: string, url: string}} JobLink */

const PREVIEW_CHARACTERS = 500;
const PREVIEW_LINES = 4;
const PREVIEW_VALUE = 300;

/**
 * The address if it is an http or https URL, else null. The server checks this too, but not for jobs that were written
 * to the store by other means.
 * @param {string} url
 */
export function webAddress(url) {
    return /^https?:\/\//i.test(url) && URL.canParse(url) ? new URL(url) : null;
}

/**
 * The nodes of description and links; none if the job has neither.
 * @param {{description?: string, links?: JobLink[]}} job
 */
export function aboutNodes({ description = '', links = [] }) {
    return [
        description.trim() === '' ? [] : descriptionNode(description.trim().replaceAll('\r\n', '\n')),
        links.length === 0 ? [] : el('ul', { class: 'job-links' }, links.map(linkNode)),
    ];
}

/**
 * Each entry as a link to the list of the jobs that have it.
 * @param {Record<string, string>} metadata
 */
export function metadataLinks(metadata) {
    return Object.entries(metadata).map(([key, value]) => (value.length > PREVIEW_VALUE
        ? el('span', { class: 'pair mono' }, bdi(key), '=', longText(value, PREVIEW_VALUE, say('showAll')))
        : el('a', { class: 'pair mono', href: listPage({ ...readList(''), metadata: { [key]: value } }) }, bdi(key), '=', bdi(value))));
}

/** @param {string} text */
function descriptionNode(text) {
    const preview = cut(text.split('\n', PREVIEW_LINES).join('\n'), PREVIEW_CHARACTERS);
    const node = el('p', { class: 'job-description', tabindex: '-1' }, lines(preview));
    const showAll = () => {
        node.replaceChildren(lines(text));
        node.focus();
    };
    if (preview !== text) {
        node.append('\u2026 ', el('button', { type: 'button', class: 'link', on: { click: showAll } }, say('showAll')));
    }
    return node;
}

/**
 * As bdi(), but line breaks and tabs keep their effect.
 * @param {string} text
 */
function lines(text) {
    return el('bdi', {}, runs(text, '\n\t').map((run) => (run.hidden ? el('span', { class: 'ctl' }, run.text) : run.text)));
}

/**
 * The host is shown too, because a title can claim anything.
 * @param {JobLink} link
 */
function linkNode({ title, url }) {
    const address = webAddress(url);
    return address === null
        ? el('li', {}, bdi(title), ' ', bdi(url, { class: 'muted' }))
        : el('li', {}, el('a', { href: address.href, target: '_blank', rel: 'noopener noreferrer' }, bdi(title)), ' ', bdi(address.host, { class: 'muted' }));
}
