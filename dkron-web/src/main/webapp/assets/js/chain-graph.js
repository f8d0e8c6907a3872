// Draws jobs that have several parents: cards from left to right, with an arrow from each parent.

import { jobPage } from './address.js';
import { CARD, layOut } from './chain-layout.js';
import { bdi, el } from './dom.js';
import { chip, lookOf } from './status.js';
import { say, sayCount } from './words.js';

/** @typedef {import('./chain-layout.js').Vertex & {status: string, detail: string, group?: string}} Card */

const SVG = 'http://www.w3.org/2000/svg';
const MAX_CARDS = 200;
const ARROW = 6;

/**
 * @param {Card[]} all each after its parents
 * @param {string} self the page's job
 * @param {string} label names the drawing for screen readers
 */
export function chainGraph(all, self, label) {
    const cards = all.slice(0, MAX_CARDS);
    const { places, edges, width, height } = layOut(cards);
    const byName = new Map(cards.map((card) => [card.name, card]));
    const lines = shape('svg', { width, height, 'aria-hidden': 'true' });
    lines.append(...edges.flatMap(arrow));
    const canvas = el('div', { class: 'flow' }, lines, [...places].map(([name, { x, y }]) => {
        const node = cardNode(name, byName.get(name), name === self);
        Object.assign(node.style, { left: `${x}px`, top: `${y}px`, width: `${CARD.width}px`, height: `${CARD.height}px` });
        return node;
    }));
    Object.assign(canvas.style, { width: `${width}px`, height: `${height}px` });
    return [el('div', { class: 'flow-frame', role: 'group', 'aria-label': label, 'data-scroll': 'flow' }, canvas),
        all.length > cards.length ? el('p', { class: 'muted small-print' }, sayCount('chain.more', all.length - cards.length)) : []];
}

/**
 * @param {string} name
 * @param {Card|undefined} card none for a parent that belongs to another chain
 * @param {boolean} self
 */
function cardNode(name, card, self) {
    const detail = card ? card.detail : say('chain.outside');
    const needs = (card?.needs ?? []).map(({ job, on = 'success' }) => `${job} (${on})`).join(', ');
    return el('a', {
        href: jobPage(name, card?.group), 'data-focus': `job ${name}`, 'data-job': name, 'aria-current': self ? 'true' : null,
        title: [name, detail, needs && `${say('fact.parent')}: ${needs}`].filter(Boolean).join('\n'),
        class: `flow-node is-${lookOf(card?.status ?? '')} ${self ? 'self' : ''} ${card ? '' : 'outside'}`,
    }, bdi(name, { class: 'strong' }), el('span', { class: 'flow-detail muted' }, card ? chip(card.status) : null, bdi(detail)));
}

/** A condition other than success is dashed, and written at the arrow's end. @param {import('./chain-layout.js').Edge} edge */
function arrow({ points, on }) {
    const path = points.map(({ x, y }, i) => {
        if (i % 2 === 0) {
            return `${i === 0 ? 'M' : 'L'}${x} ${y}`;
        }
        const from = points[i - 1];
        return `C${(from.x + x) / 2} ${from.y} ${(from.x + x) / 2} ${y} ${x} ${y}`;
    });
    const [from, end] = points.slice(-2);
    const parts = [shape('path', { d: path.join(''), class: on === 'success' ? 'line-solid' : 'line-dashed' }),
        shape('path', { d: `M${end.x} ${end.y}l-${ARROW} -4v8z`, class: 'line-head' })];
    if (on !== 'success') {
        const text = shape('text', { x: (from.x + end.x) / 2, y: (from.y + end.y) / 2 - 5 });
        text.textContent = on;
        parts.push(text);
    }
    return parts;
}

/** @param {string} tag @param {Record<string, string|number>} attributes */
function shape(tag, attributes) {
    const node = document.createElementNS(SVG, tag);
    Object.entries(attributes).forEach(([name, value]) => node.setAttribute(name, String(value)));
    return node;
}
