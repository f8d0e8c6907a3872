// Saves a job's definition as a file.

import { definitionOf, runsOnAllNodes } from './definition.js';
import { el } from './dom.js';

/** The definition as a file. It states all for which dkron apply would choose a safe value, so that the job stays as it is. */
export function exportedText(job) {
    const file = definitionOf(job);
    if (runsOnAllNodes(job)) {
        file.all_nodes = true;
    }
    if (!job.parent_job && !job.needs?.length) {
        file.misfire_grace ??= '';
    }
    if (job.executor === 'http') {
        file.executor_config = { expectCode: '', redirects: '', ...job.executor_config };
    }
    if (job.executor_config?.shell && /[|;\n]/.test(job.executor_config.command?.trim() ?? '')) {
        file.last_command_decides = true;
    }
    return JSON.stringify(file, null, 2);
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
