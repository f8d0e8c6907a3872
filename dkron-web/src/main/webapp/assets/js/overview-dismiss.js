// The dialog that takes undone work off the overview.

import { jobApi } from './address.js';
import { request } from './api.js';
import { bdi, el } from './dom.js';
import { formDialog } from './form-dialog.js';
import { note } from './news.js';
import { say } from './words.js';

/**
 * @param {import('./overview-problems.js').Problem} entry
 * @param {'days'|'tasks'} kind
 * @param {() => void} dismissed
 */
export function confirmDismissal({ name, runnable_job: job = name, failures, days }, kind, dismissed) {
    formDialog(say(`dismiss.title.${kind}`), [el('p', {}, bdi(name, { class: 'strong' })), el('p', {}, say(`dismiss.what.${kind}`))], say('overview.dismiss'), async () => {
        const shown = new URLSearchParams(kind === 'days' ? { days: days.join(',') } : { failures: failures ?? '' });
        const { data: { left } } = await request(`${jobApi(job, 'dismissals', kind)}?${shown}`, { method: 'POST' });
        note('done', left.length > 0 ? [say('dismiss.left'), ' ', bdi(left.join(', '))] : say('dismiss.done'));
        dismissed();
    });
}
