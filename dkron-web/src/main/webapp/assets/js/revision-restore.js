// Saves a job as it was in an earlier revision, after showing what that changes.

import { about, doing } from './actions.js';
import { jobApi } from './address.js';
import { request } from './api.js';
import { warningsIn } from './definition.js';
import { confirmAction } from './dialog.js';
import { bdi, el } from './dom.js';
import { loadJobFields } from './job-fields.js';
import { changes } from './job-merge.js';
import { onlyIf, versionOf } from './job-version.js';
import { note } from './news.js';
import { versionsTable } from './versions-table.js';
import { say } from './words.js';

/**
 * Resolves to whether the job was saved. It is saved only if nobody has changed it since the dialog opened.
 * @param {string} name
 * @param {import('./job-merge.js').Job} earlier
 * @param {HTMLElement} button
 * @param {import('./editor-storage.js').SecretKeys} isSecret
 */
export async function restoreRevision(name, earlier, button, isSecret) {
    const found = await doing(button, 'changes.restore.failed', name, async () => (await Promise.all([request(jobApi(name)), loadJobFields()]))[0]);
    if (!found) {
        return false;
    }
    // Whoever disabled the job meant it to stop, whatever its definition is.
    const wanted = { ...earlier, disabled: found.data.disabled };
    const differences = changes(found.data, wanted);
    if (differences.length === 0) {
        note('done', about('changes.restore.same', name));
        return false;
    }
    const title = say('changes.restore.title');
    const heads = { theirs: say('changes.restore.now'), mine: say('changes.restore.then') };
    const effect = [el('p', {}, about('changes.restore.effect', name), ' ', say(wanted.disabled ? 'changes.restore.disabled' : 'changes.restore.enabled')),
        versionsTable(differences, { title, heads, executors: [found.data.executor, earlier.executor], isSecret })];
    if (!(await confirmAction({ title, effect, go: say('changes.restore'), broad: true }))) {
        return false;
    }
    const headers = { ...onlyIf(versionOf(found.response)), 'Content-Type': 'application/json' };
    const answer = await doing(button, 'changes.restore.failed', name, () => request(jobApi(name), { method: 'PUT', headers, body: JSON.stringify(wanted) }));
    if (answer) {
        note('done', about('changes.restore.done', name));
        warningsIn(answer.response.headers.get('Warning')).forEach((warning) => note('failed', bdi(warning)));
    }
    return answer !== null;
}
