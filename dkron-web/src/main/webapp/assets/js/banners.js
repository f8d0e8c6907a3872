// Folds the banners of suspensions and alerts into one line: if they have several lines, and always on a phone.

import { el, foldButton, setChildren } from './dom.js';

/** @typedef {{look: string, words: string, lines: number}} Summary words stand for the banner while it is folded */

/** @type {Map<string, Summary>} */
const summaries = new Map();
const line = el('span');
const toggle = foldButton('banners-toggle', line);

/**
 * Call it after the banner was drawn.
 * @param {string} id of the banner's element
 * @param {Summary} summary
 */
export function summarize(id, summary) {
    summaries.set(id, summary);
    const frame = /** @type {HTMLElement} */ (document.getElementById('banners'));
    const shown = [...frame.children].flatMap((banner) => summaries.get(banner.id) ?? []).filter(({ lines }) => lines > 0);
    const first = frame.querySelector('.alert-line > span')?.textContent ?? '';
    frame.hidden = shown.length === 0;
    frame.classList.toggle('has-several', shown.length > 1 || shown[0]?.lines > 1);
    if (!toggle.isConnected) {
        frame.prepend(toggle);
    }
    setChildren(line, JSON.stringify([shown, first]), () => [
        shown.map(({ look, words }) => el('span', { class: `chip is-${look}` }, words)), el('bdi', { class: 'muted' }, first)]);
}
