// A job's chain from top to bottom. Only forks are indented, so that a chain of any depth fits the page.

import { jobPage } from './address.js';
import { chainSteps } from './chain-model.js';
import { agoNode } from './counting.js';
import { bdi, el } from './dom.js';
import { chip, lookOf, statusWord } from './status.js';
import { plain } from './text.js';
import { say, sayCount } from './words.js';

/** @typedef {import('./chain-model.js').Step} Step */

/** The jobs are links; arrow keys move between them. @param {import('./chain-model.js').Chain} chain */
export function chainView(chain) {
    const { steps, more } = chainSteps(chain);
    /** @type {Map<Step, HTMLElement>} in the order of the page */
    const links = new Map();

    /** @param {Step} step @param {KeyboardEvent} event */
    const move = (step, event) => {
        const order = [...links.keys()];
        const at = order.indexOf(step);
        /** @type {Record<string, Step|null>} */
        const targets = { ArrowLeft: step.parent, ArrowRight: step.dependents[0], ArrowUp: order[at - 1], ArrowDown: order[at + 1] };
        const target = targets[event.key];
        if (target && !event.altKey && !event.metaKey) {
            event.preventDefault();
            links.get(target)?.focus();
        }
    };

    /** The steps up to the next fork, and its branches. @param {Step} first @returns {HTMLElement} */
    const sequence = (first) => {
        const line = [first];
        while (line[line.length - 1].dependents.length === 1) {
            line.push(line[line.length - 1].dependents[0]);
        }
        return el('ol', { class: 'chain-steps' }, line.map((step) => {
            const link = card(step, step.name === chain.job);
            link.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => move(step, event));
            links.set(step, link);
            return el('li', {}, link,
                step.dependents.length > 1 ? el('ul', { class: 'chain-fork' }, step.dependents.map((each) => el('li', {}, sequence(each)))) : null);
        }));
    };

    return el('div', {}, el('div', { class: 'chain-tree', role: 'group', 'aria-label': say('chain.graph', plain(chain.job)) }, sequence(steps[0])),
        el('p', { class: 'muted small-print' }, say('chain.legend'), more > 0 ? ` ${sayCount('chain.more', more)}` : null));
}

/**
 * @param {Step} step
 * @param {boolean} self whether this is the page's job
 */
function card({ name, status, lastStatus, lastRun, obstacle }, self) {
    const held = obstacle !== null && obstacle.name !== name;
    const [before, after] = held ? say(`chain.after.${obstacle.status}`).split('{0}') : [];
    return el('a', {
        href: jobPage(name), 'data-job': name, 'aria-current': self ? 'true' : null,
        class: `chain-node is-${lookOf(status)} ${self ? 'self' : ''} ${held ? 'held' : ''}`,
    }, bdi(name, { class: 'strong' }), chip(status), el('span', { class: 'chain-detail muted' },
        held ? [before, bdi(obstacle.name), after, ' '] : null,
        lastRun === null ? null : [say('chain.lastRun'), ' ', agoNode(lastRun), status === lastStatus ? null : ` (${statusWord(lastStatus)})`]));
}
