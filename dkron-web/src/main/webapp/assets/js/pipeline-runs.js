// A pipeline's recent chain runs: as a strip, and as a grid of jobs by chain runs.

import { pipelinePage } from './address.js';
import { get } from './api.js';
import { bdi, el } from './dom.js';
import { panel } from './panels.js';
import { withStepStates } from './pipeline-model.js';
import { lookOf, statusIcon, statusWord } from './status.js';
import { plain } from './text.js';
import { instant, instantWords, span, stamp } from './time.js';
import { number, say, sayCount } from './words.js';

/** @typedef {import('./pipeline-model.js').ChainRun} ChainRun */

const MAX_ROWS = 200;

/**
 * @param {string} job any of the pipeline
 * @param {number} limit
 * @param {AbortSignal} [signal]
 * @returns {Promise<ChainRun[]>} newest first
 */
export async function readRuns(job, limit, signal) {
    return (await get(`/v1/chain-runs?pipeline=${encodeURIComponent(job)}&limit=${limit}`, { signal })).map(withStepStates);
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

/** @param {string} state @param {string} words @param {string} href @param {object} attributes */
function square(state, words, href, attributes) {
    return el('a', { class: `state-square is-${lookOf(state)}`, href, title: words, 'aria-label': words, ...attributes }, statusIcon(state));
}

/** The newest is at the right, as in the list of jobs. @param {ChainRun[]} runs @param {string} zone @param {string} [shown] its id */
export function runStrip(runs, zone, shown) {
    return el('div', { class: 'run-strip', role: 'group', 'aria-label': say('chain.grid') }, [...runs].reverse().map(({ id, at, state, root = '' }) => square(
        state, `${plain(root)} ${instantWords(Number(instant(at)), Date.now(), zone)}: ${statusWord(state)}`, pipelinePage({ run: id }),
        { 'data-focus': `run ${id}`, 'aria-current': id === shown ? 'true' : null })));
}

/** @param {ChainRun[]} runs @param {string[]} names of the jobs @param {string} zone @param {string} [shown] */
export function runGrid(runs, names, zone, shown) {
    const chosen = (/** @type {ChainRun} */ run) => (run.id === shown ? 'chosen' : null);
    const cell = (/** @type {ChainRun} */ { id, jobs }, /** @type {string} */ name) => {
        const step = jobs.find((each) => each.name === name);
        return step && square(step.state, [statusWord(step.state), plain(step.message ?? took(step))].filter(Boolean).join(': '),
            pipelinePage({ run: id, step: name }), { 'data-focus': `cell ${id} ${name}` });
    };
    return panel('h-chain-grid', say('chain.grid'), el('span', { class: 'muted count' }, say('chain.grid.order', zone)),
        el('div', { class: 'chain-grid' }, el('table', {},
            el('thead', {}, el('tr', {}, el('th', { scope: 'col' }, say('chain.grid.job')),
                runs.map((run) => el('th', { scope: 'col', class: chosen(run) }, stamp(instant(run.at), Date.now(), zone))))),
            el('tbody', {}, names.slice(0, MAX_ROWS).map((name) => el('tr', {}, el('th', { scope: 'row' }, bdi(name)),
                runs.map((run) => el('td', { class: chosen(run) }, cell(run, name)))))))),
        names.length > MAX_ROWS ? el('p', { class: 'muted small-print' }, sayCount('chain.more', names.length - MAX_ROWS)) : null);
}
