// What stands for a pipeline, on its page and in the list: a chain run, or the work that its newest day has left undone.

import { findChainRun, nullIfDeleted } from './chain-resume.js';
import { newestUndone } from './grid-model.js';
import { readColumns } from './grid-reader.js';
import { leadingVerdict, notableRun } from './pipeline-model.js';

/**
 * @typedef {import('./pipeline-model.js').ChainRun} ChainRun
 * @typedef {import('./grid-model.js').Undone} Undone
 */

const NEWEST = 3; // more than one, since the last instant may still wait

/** @param {string} job any of the pipeline @param {AbortSignal} signal @param {(job: string) => boolean} [counts] */
export async function readUndone(job, signal, counts = () => true) {
    return newestUndone((await readColumns(job, NEWEST, '', signal).catch(nullIfDeleted) ?? []).filter(({ name }) => counts(name)));
}

/**
 * The notable chain run, but in place of a success or a run for another day the one that left the newest day undone.
 * @param {import('./pipeline-model.js').Pipeline} pipeline
 * @param {ChainRun[]} runs the recent ones, from which a backfill can have pushed that one
 * @param {Undone|undefined} undone
 * @param {AbortSignal} signal
 * @returns {Promise<ChainRun|undefined>}
 */
export async function readHeadlineRun(pipeline, runs, undone, signal) {
    const notable = notableRun(pipeline, runs);
    const id = leadingVerdict(notable, undone)?.chain_run;
    return (id ? runs.find((run) => run.id === id) ?? await findChainRun(id, signal) : null) ?? notable;
}
