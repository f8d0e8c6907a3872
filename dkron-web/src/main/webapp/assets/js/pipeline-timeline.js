// When the steps of a chain run waited and ran, and which of them decided its total time.

import { pipelinePage } from './address.js';
import { bdi, el } from './dom.js';
import { panel } from './panels.js';
import { timingsOf } from './pipeline-model.js';
import { lookOf, statusIcon, statusWord } from './status.js';
import { instant, span } from './time.js';
import { say } from './words.js';

/** @typedef {import('./pipeline-model.js').Step} Step */

/**
 * @param {import('./pipeline-model.js').ChainRun} run
 * @param {Step[]} steps
 * @param {string} selected
 */
export function timeline(run, steps, selected) {
    const timings = timingsOf(run, steps, Date.now());
    const begin = Number(instant(run.started_at));
    const total = Math.max(1, ...[...timings.values()].map(({ end }) => end - begin));
    const bar = (/** @type {string} */ look, /** @type {number} */ from, /** @type {number} */ to) => {
        const node = el('span', { class: look });
        Object.assign(node.style, { left: `${100 * (from - begin) / total}%`, width: `${100 * (to - from) / total}%` });
        return node;
    };
    const row = (/** @type {Step} */ { name, state }) => {
        const timing = timings.get(name);
        const waited = timing ? timing.start - timing.ready : 0;
        const ran = timing && state !== 'queued';
        return el('li', {}, el('a', {
            class: `step-row is-${lookOf(state)} ${timing?.critical ? 'critical' : ''}`, href: pipelinePage({ run: run.id, step: name }),
            'data-focus': `time ${name}`, 'aria-current': String(name === selected),
        }, el('span', { class: 'step-name' }, statusIcon(state), bdi(name)),
        el('span', { class: 'step-track' }, timing && bar('bar-waiting', timing.ready, timing.start), ran && bar('bar-running', timing.start, timing.end)),
        el('span', { class: 'step-times muted' }, ran ? span(timing.end - timing.start) : statusWord(state),
            waited >= total / 100 ? `, ${say('pipelines.waited', span(waited))}` : null),
        ran && el('span', { class: 'hidden' }, statusWord(state), timing.critical ? `, ${say('pipelines.key.critical')}` : null)));
    };
    const startOf = (/** @type {Step} */ { name }) => timings.get(name)?.start ?? Number.MAX_VALUE;
    return panel('h-timeline', say('pipelines.timeline'),
        el('span', { class: 'count step-key muted is-never' }, ['waiting', 'running', 'critical'].map((key) => el('span', {}, el('span', { class: `bar-${key}` }), say(`pipelines.key.${key}`)))),
        el('ol', { class: 'step-rows' },
            timings.size > 0 && el('li', { class: 'step-row step-axis', 'aria-hidden': 'true' },
                el('span', { class: 'step-track' }, ['0', span(total / 2), span(total)].map((text) => el('span', {}, text)))),
            [...run.jobs].sort((a, b) => startOf(a) - startOf(b)).map(row)));
}
