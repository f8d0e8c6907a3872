// A pipeline's recent chain runs, as a strip.

import { pipelinePage } from './address.js';
import { get } from './api.js';
import { bdi, el } from './dom.js';
import { withStepStates } from './pipeline-model.js';
import { lookOf, statusIcon, statusWord } from './status.js';
import { plain } from './text.js';
import { instant, instantWords, span, zoneOfWork } from './time.js';
import { number, say } from './words.js';

/** @typedef {import('./pipeline-model.js').ChainRun} ChainRun */

/**
 * @param {string} job any of the pipeline
 * @param {number} limit
 * @param {AbortSignal} [signal]
 * @param {'pipeline'|'job'} [scope] job: only those that this job took part in
 * @returns {Promise<ChainRun[]>} newest first
 */
export async function readRuns(job, limit, signal, scope = 'pipeline') {
    return (await get(`/v1/chain-runs?${scope}=${encodeURIComponent(job)}&limit=${limit}`, { signal })).map(withStepStates);
}

/** A pipeline is named after its first jobs. @param {string[]} roots */
export function pipelineName([first, ...others]) {
    return [bdi(first), others.length > 0 ? el('span', { class: 'muted other-roots' }, ' ', say('pipelines.otherRoots', number(others.length))) : ''];
}

/** Empty until it has ended. @param {{started_at?: string, finished_at?: string|null}} run */
export function took(run) {
    const [start, end] = [instant(run.started_at), instant(run.finished_at)];
    return start === null || end === null ? '' : span(end - start);
}

/** Such as "37 of 40"; empty without items. @param {{items?: import('./pipeline-model.js').ItemCount}} step or a verdict */
export function itemWords({ items }) {
    return items ? say('items.count', number(items.succeeded), number(items.count)) : '';
}

/** @param {string} state @param {string} words @param {string} href @param {object} attributes */
function square(state, words, href, attributes) {
    return el('a', { class: `state-square is-${lookOf(state)}`, href, title: words, 'aria-label': words, ...attributes }, statusIcon(state));
}

/** The newest is at the right, as in the list of jobs. @param {ChainRun[]} runs @param {string} zone @param {string} [shown] its id */
export function runStrip(runs, zone, shown) {
    return el('div', { class: 'run-strip', role: 'group', 'aria-label': say('chain.grid') }, [...runs].reverse().map(({ id, at, state, timezone, task, root = '' }) => square(
        state, `${plain(root)} ${task ?? instantWords(Number(instant(at)), Date.now(), zoneOfWork({ timezone }, zone))}: ${statusWord(state)}`, pipelinePage({ run: id }),
        { 'data-focus': `run ${id}`, 'aria-current': id === shown ? 'true' : null })));
}
