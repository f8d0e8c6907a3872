// Saves a job's definition as a file.

import { chosen, textOf } from './definition.js';
import { el } from './dom.js';

/** The definition as a file. It says if the job runs on all matching nodes, since dkron apply would choose one. */
export function exportedText(job) {
    const onAllNodes = job.executor !== 'worker' && chosen(job.tags, Infinity) === Infinity;
    return textOf(onAllNodes ? { ...job, all_nodes: true } : job);
}

/** Downloads the definition as NAME.json, for dkron apply or the API. */
export function exportJob(job) {
    const address = URL.createObjectURL(new Blob([`${exportedText(job)}\n`], { type: 'application/json' }));
    const link = el('a', { href: address, download: `${job.name || 'job'}.json`, hidden: true });
    document.body.append(link);
    link.click();
    link.remove();
    setTimeout(() => URL.revokeObjectURL(address), 60_000); // the download has begun by then
}
