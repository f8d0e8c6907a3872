// Creates elements. Strings are always added as text, never as markup.

import { icon } from './icons.js';
import { prefixed } from './prefix.js';
import { runs } from './text.js';
import { everyZone, instantWords, stamp } from './time.js';

/**
 * Creates an element. Attributes: `class`, `on` (event → listener), `prop` (DOM properties), `href` and `action` (get the
 * path prefix), others as they are. null, undefined and false omit an attribute; true makes it empty. Children:
 * nodes, strings, lists of them, or null.
 */
export function el(tag, attributes = {}, ...children) {
    const node = document.createElement(tag);
    for (const [name, value] of Object.entries(attributes)) {
        if (value === null || value === undefined || value === false) {
            continue;
        }
        if (name === 'on') {
            Object.entries(value).forEach(([type, listener]) => node.addEventListener(type, listener));
        } else if (name === 'prop') {
            Object.assign(node, value);
        } else if (name === 'href' || name === 'action') {
            node.setAttribute(name, prefixed(value));
        } else {
            node.setAttribute(name, value === true ? '' : value);
        }
    }
    node.append(...children.flat(9).filter((child) => child !== null && child !== undefined && child !== false));
    return node;
}

/** Text by users: its direction is isolated from the surroundings, and hidden characters are shown. */
export function bdi(text, attributes = {}) {
    const parts = runs(String(text)).map((run) => (run.hidden ? el('span', { class: 'ctl' }, run.text) : run.text));
    return el('bdi', attributes, parts);
}

/**
 * Text cut at a limit with a button that shows the rest.
 * @param {string} text
 * @param {number} limit
 * @param {string} showAll
 * @param {(text: string) => HTMLElement} [show]
 */
export function longText(text, limit, showAll, show = bdi) {
    if (text.length <= limit) {
        return show(text);
    }
    const holder = el('span', {});
    const all = el('button', { type: 'button', class: 'link', on: { click: () => holder.replaceChildren(show(text)) } }, showAll);
    holder.append(show(text.slice(0, limit)), '\u2026 ', all);
    return holder;
}

/** A button that flips its aria-expanded; a style sheet hides what it folds. */
export function foldButton(look, words) {
    const flip = () => button.setAttribute('aria-expanded', String(button.getAttribute('aria-expanded') !== 'true'));
    const button = el('button', { type: 'button', class: `folds ${look}`, 'aria-expanded': 'false', on: { click: flip } }, words, icon('down'));
    return button;
}

/** A time in the viewer's zone; other zones on hover. */
export function timeNode(at, jobZone, attributes = {}) {
    return el('time', { datetime: new Date(at).toISOString(), title: everyZone(at, jobZone), ...attributes }, stamp(at, Date.now()));
}

/** The instant that a run works for. @param {number} at @param {string} [jobZone] */
export function instantNode(at, jobZone) {
    return el('time', { datetime: new Date(at).toISOString(), title: everyZone(at, jobZone) }, instantWords(at, Date.now(), jobZone));
}

/** Sets the text only if it changed, to avoid needless repaints and announcements by screen readers. */
export function setText(node, text) {
    if (node.textContent !== text) {
        node.textContent = text;
    }
}

/** Replaces the children only if the key changed, a string that identifies their content. */
export function setChildren(node, key, build) {
    if (node.dataset.key !== key) {
        node.dataset.key = key;
        node.replaceChildren(...[build()].flat(9));
    }
}

/** Makes the nodes the only children of the parent, without touching those that are in place already. */
export function setNodes(parent, wanted) {
    const keep = new Set(wanted);
    for (const child of [...parent.childNodes]) {
        if (!keep.has(child)) {
            child.remove();
        }
    }
    wanted.forEach((node, i) => {
        if (parent.childNodes[i] !== node) {
            parent.insertBefore(node, parent.childNodes[i] ?? null);
        }
    });
}
