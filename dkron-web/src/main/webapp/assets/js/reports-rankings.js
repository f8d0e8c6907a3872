// The two short lists of a report: what got slower, and what is least reliable.

import { el } from './dom.js';
import { panel } from './panels.js';
import { span } from './time.js';
import { number, part, say } from './words.js';

/** @typedef {import('./reports-charts.js').Row} Row */

export const RANKED = 6;
const NOTABLE = 0.1;
const MIN_SLOWDOWN = 1000; // ms; as in the server's order

/** By which part the mean duration grew; 0 if it hardly changed, null if there is nothing to compare. @param {Row} row */
export function growth({ duration_mean_ms: now, previous }) {
    if (now === null || !previous?.duration_mean_ms) {
        return null;
    }
    const change = now / previous.duration_mean_ms - 1;
    return Math.abs(change) < NOTABLE ? 0 : change;
}

/** "12% slower", "unchanged", or a dash. @param {Row} row */
export function growthNode(row) {
    const change = growth(row);
    if (!change) {
        return change === null ? '\u2013' : say('reports.same');
    }
    return el('span', { class: change > 0 ? 'worse' : '' }, say(change > 0 ? 'reports.slower' : 'reports.faster', number(Math.round(Math.abs(change) * 100))));
}

/**
 * @param {Row[]} rows the largest slowdown first
 * @param {boolean} comparable whether anything succeeded in the previous period
 * @param {(row: Row) => Node} name
 */
export function slowerPanel(rows, comparable, name) {
    const slower = rows.filter((row) => Number(growth(row)) > 0 && Number(row.duration_mean_ms) - Number(row.previous?.duration_mean_ms) >= MIN_SLOWDOWN);
    return ranking('slower', say(comparable ? 'reports.ranking.slower.none' : 'reports.ranking.slower.unknown'), slower.map((row) => ({
        name: name(row), figure: growthNode(row), weight: Number(growth(row)),
        detail: say('reports.ranking.slower.detail', span(Number(row.previous?.duration_mean_ms)), span(Number(row.duration_mean_ms))),
    })));
}

/**
 * @param {Row[]} rows the least reliable first
 * @param {(row: Row) => Node} name
 */
export function unreliablePanel(rows, name) {
    return ranking('unreliable', say('reports.ranking.unreliable.none'), rows.filter((row) => row.failed + row.missed > 0).map((row) => ({
        name: name(row), figure: el('span', { class: 'worse' }, say('reports.ranking.rate', part(Number(row.success_rate)))), weight: 1 - Number(row.success_rate),
        detail: say('reports.ranking.unreliable.detail', [
            row.failed > 0 && say('reports.failures', number(row.failed)), row.missed > 0 && say('reports.ranking.missed', number(row.missed)),
        ].filter(Boolean).join(', '), number(row.succeeded + row.failed + row.missed)),
    })));
}

/**
 * @param {string} kind
 * @param {string} none the text for an empty list
 * @param {{name: Node, figure: Node|string, detail: string, weight: number}[]} entries the heaviest first
 */
function ranking(kind, none, entries) {
    const rows = entries.slice(0, RANKED).map(({ name, figure, detail, weight }) => {
        const bar = el('span', { class: 'ranking-bar' });
        bar.style.width = `${(100 * weight) / entries[0].weight}%`;
        return el('li', {}, el('span', { class: 'strong' }, name), ' ', figure, ' ', el('span', { class: 'muted' }, detail), bar);
    });
    return panel(`h-${kind}`, say(`reports.ranking.${kind}`), el('span', { class: 'count muted' }, say(`reports.ranking.${kind}.by`)),
        rows.length > 0 ? el('ol', { class: 'ranking' }, rows) : el('p', { class: 'muted none' }, none));
}
