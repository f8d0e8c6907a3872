// Links to the page of a pipeline.

import { el } from './dom.js';
import { say } from './words.js';

/**
 * Without a run, the page shows the newest one of the job's pipeline.
 * @param {{job?: string|null, run?: string|null, step?: string|null}} place
 */
export function pipelinePage(place) {
    return `/ui/pipelines?${new URLSearchParams(Object.entries(place).flatMap(([name, value]) => (value ? [[name, value]] : [])))}`;
}

/** Opens the dialog that resumes a chain run. @param {string} run @param {string} [step] */
export function resumeLink(run, step) {
    return el('a', { class: 'button small resume', href: `${pipelinePage({ run, step })}&resume` }, say('chain.resume'));
}
