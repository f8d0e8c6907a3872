// Actions on a job, the same on every page.

import { ApiError, get, request } from './api.js';
import { jobApi } from './address.js';
import { confirmAction, confirmDelete } from './dialog.js';
import { bdi, el } from './dom.js';
import { onlyIf, versionOf } from './job-version.js';
import { note } from './news.js';
import { say, sayCount } from './words.js';
import { icon } from './icons.js';
import { needsLeader } from './cluster.js';

/** A sentence that contains a job's name, with the name isolated from its text direction. */
export function about(key, name) {
    const [before, after = ''] = say(key).split('{0}');
    return [before, bdi(name, { class: 'strong' }), after];
}

function failed(key, name, failure) {
    note('failed', el('p', {}, about(key, name)), el('p', { class: 'muted' }, bdi(failure.message)));
}

/** Does work while the button is marked busy. A failure is shown with the sentence of the key, and resolves to null. */
export async function doing(button, key, name, work) {
    button?.setAttribute('aria-busy', 'true');
    try {
        return await work();
    } catch (failure) {
        failed(key, name, failure);
        return null;
    } finally {
        button?.removeAttribute('aria-busy');
    }
}

/**
 * Starts a job after a confirmation. Resolves to the new run group, or to null if it has not started. An idempotency
 * key prevents a second run if the request is repeated. The dialog has a form if the job has parameters, or if
 * initial is given: {params, at} with which the form starts.
 */
export async function runJob(job, button, initial) {
    const { name } = job;
    const headers = { Prefer: 'respond-async', 'Dkron-Key-Retention': 'short', 'Idempotency-Key': crypto.randomUUID?.() ?? String(performance.now() + Math.random()) };
    let done = null;
    let query = '';
    const onForce = (/** @type {boolean} */ force) => {
        query = force ? '?force' : '';
    };
    const start = async (input) => {
        done = await request(jobApi(name, 'run') + query, { method: 'POST', headers, body: input && JSON.stringify(input) });
    };
    const [{ confirmRun }, found] = await Promise.all([import(`./run-confirmation.js`), // backticks: not preloaded
        doing(button, 'run.failed', name, () => request(jobApi(name)))]);
    if (!found) {
        return null;
    }
    headers['Dkron-Job-Uid'] = versionOf(found.response).uid; // the job may be replaced while the dialog is open
    if (job.params || initial) {
        const [{ runForm }, { readZone }] = await Promise.all([import(`./run-form.js`), import(`./job-zones.js`)]);
        const { zone } = await readZone(name).catch(() => ({ zone: 'UTC' })); // the form names it
        await confirmRun([job], 0, runForm(job.params ?? {}, initial ?? {}, start, zone), onForce);
    } else if (await confirmRun([job], 0, undefined, onForce)) {
        await doing(button, 'run.failed', name, start);
    }
    if (done) {
        note('done', about(done.response.headers.has('Dkron-Execution-Group') ? 'run.done' : 'run.queued', name));
    }
    return done?.response.headers.get('Dkron-Execution-Group') ?? null;
}

/**
 * Disables or enables a job, whatever its state is by now. Resolves to whether that succeeded. Only the bulk route states
 * the wanted state with the role run; the job's own route toggles.
 */
export async function setDisabled({ name, uid }, disabled, button) {
    const body = JSON.stringify({ action: disabled ? 'disable' : 'enable', names: [name], uids: { [name]: uid } });
    const done = await doing(button, 'toggle.failed', name, async () => {
        const { data: [result] } = await request('/v1/jobs/bulk', { method: 'POST', body, headers: { 'Content-Type': 'application/json' } });
        if (result.status >= 300) {
            throw new ApiError(result.status, result, null);
        }
    });
    return done !== null;
}

/**
 * Deletes a job after its name was typed as confirmation; resolves to whether it was deleted. If it has dependents, the
 * dialog lists them and offers to delete them too, since the server refuses to delete it alone. It asks again if others
 * have come meanwhile.
 */
export async function deleteJob(name, button) {
    const [found, listed] = await Promise.all([doing(button, 'delete.failed', name, () => request(jobApi(name))), followersOf(name)]);
    const answer = found && await confirmDelete(name, listed.map((follower) => follower.name));
    if (!answer) {
        return false;
    }
    const followers = answer.cascade ? await followersOf(name) : [];
    if (followers.some(({ uid }) => !listed.some((shown) => shown.uid === uid))) {
        note('failed', about('delete.moreFollowers', name));
        return deleteJob(name, button);
    }
    const url = followers.length > 0 ? `${jobApi(name)}?cascade=true&followers=${followers.length}` : jobApi(name);
    const done = await doing(button, 'delete.failed', name, () => request(url, { method: 'DELETE', headers: onlyIf(versionOf(found.response)) }));
    return done !== null;
}

/** The dependents of a job; empty if they cannot be read, since the server's answer will name them. */
async function followersOf(name) {
    try {
        const { followers } = await import(`./chain-model.js`);
        const chain = await get(jobApi(name, 'chain'));
        const names = new Set(followers(chain));
        return chain.jobs.filter((job) => names.has(job.name));
    } catch (failure) {
        if (!(failure instanceof ApiError)) {
            throw failure;
        }
        return [];
    }
}

/** Cancels one execution after a confirmation. */
export async function cancelRun(name, id, button) {
    const ask = { title: say('cancel.title'), effect: about('cancel.effect', name), go: say('cancel.go') };
    if (await confirmAction(ask) && await doing(button, 'cancel.failed', name, () => request(jobApi(name, 'executions', id, 'cancel'), { method: 'POST' }))) {
        note('done', about('cancel.done', name));
    }
}

/** Cancels a job's executions after a confirmation, which offers to cancel its queued runs and backfills too. */
export async function cancelRuns(name, { running, queued, backfills, situation }, button) {
    const offer = queued > 0 && backfills > 0 ? sayCount('cancel.both', backfills, sayCount('cancel.queued', queued))
        : sayCount(backfills > 0 ? 'cancel.backfills' : 'cancel.queued', queued + backfills);
    const box = el('input', { type: 'checkbox', prop: { checked: queued + backfills > 0 && !running } });
    const effect = [el('p', {}, about('cancel.all.effect', name)), situation?.tasks ? el('p', {}, say('cancel.all.tasks')) : null,
        queued + backfills > 0 ? el('label', { class: 'choice' }, box, el('span', {}, offer)) : null];
    if (!(await confirmAction({ title: say('cancel.all.title'), effect, go: say('cancel.all.go') }))) {
        return;
    }
    const done = await doing(button, 'cancel.failed', name, () => request(`${jobApi(name, 'cancel')}${box.checked ? '?queued' : ''}`, { method: 'POST' }));
    if (done) {
        const line = (key, header) => {
            const count = Number(done.response.headers.get(header));
            return count > 0 ? el('p', {}, sayCount(key, count)) : null;
        };
        note('done', el('p', {}, about('cancel.done', name)), line('cancel.dropped', 'Dkron-Dequeued-Count'), line('cancel.left', 'Dkron-Queued-Count'),
            line('cancel.stopped', 'Dkron-Stopped-Backfill-Count'), line('cancel.continues', 'Dkron-Backfill-Count'));
    }
}

/**
 * A button with an icon and words; if compact, the words are only its label. It ignores the second click of a double
 * click, by which time it may say the opposite.
 */
export function actionButton(iconName, words, click, compact) {
    const button = el('button', {
        type: 'button', class: compact ? 'icon-button' : 'button', title: compact ? words : '',
        'aria-label': compact ? words : null, on: { click: (event) => event.detail <= 1 && click(button) },
    }, icon(iconName), compact ? null : el('span', {}, words));
    return needsLeader(button, iconName === 'trash' ? 'edit' : 'run');
}
