// Reads a chain run, and resumes, cancels or marks it after a confirmation.

import { may } from './account.js';
import { about, doing } from './actions.js';
import { jobApi } from './address.js';
import { get, request } from './api.js';
import { warningsIn } from './definition.js';
import { confirmAction } from './dialog.js';
import { bdi, el } from './dom.js';
import { formDialog } from './form-dialog.js';
import { roleRefusal } from './job-permissions.js';
import { note } from './news.js';
import { isBroken, withStepStates } from './pipeline-model.js';
import { instant, instantWords, zoneOfWork } from './time.js';
import { say, sayCount } from './words.js';

/** @typedef {import('./pipeline-model.js').ChainRun} ChainRun */

const MAX_NAMED = 12;

/** @param {string} id */
function chainRunApi(id) {
    return `/v1/chain-runs/${encodeURIComponent(id)}`;
}

/** @param {{status: number}} failure */
export function nullIfDeleted(failure) {
    return failure.status === 404 ? null : Promise.reject(failure);
}

/** Resolves to null if it no longer exists. @param {string} id @param {AbortSignal} [signal] */
export function findChainRun(id, signal) {
    return get(chainRunApi(id), { signal }).then(withStepStates, nullIfDeleted);
}

/** Its executions and inputs, or null. @param {string} id @param {string} job @param {AbortSignal} signal */
export function readStep(id, job, signal) {
    return get(`${chainRunApi(id)}/steps/${encodeURIComponent(job)}`, { signal }).catch(nullIfDeleted);
}

/**
 * @param {string} id
 * @param {string} [from] the job that starts; by default those that did not succeed
 * @returns {Promise<boolean>} whether it shows a warning, which leaving the page would hide
 */
async function resume(id, from) {
    const { response } = await request(`${chainRunApi(id)}/resume`, { method: 'POST', body: from && JSON.stringify({ from }) });
    const warnings = warningsIn(response.headers.get('Warning'));
    warnings.forEach((/** @type {string} */ text) => note('failed', bdi(text)));
    return warnings.length > 0;
}

/**
 * Repeats a step after a confirmation. A manual run would lack its parents' results.
 * @param {string} id of the chain run
 * @param {string} job
 * @param {HTMLElement} button
 * @param {(warned: boolean) => unknown} resumed
 */
export function repeatStep(id, job, button, resumed) {
    return doing(button, 'run.failed', job, async () => {
        const run = await findChainRun(id);
        if (!run || run.state === 'running') {
            note('failed', el('p', {}, about('run.failed', job)), el('p', { class: 'muted' }, say(run ? 'chain.again.running' : 'chain.again.gone')));
            return;
        }
        resumeDialog(el('span', {}, about('chain.again.title', job)), [el('p', {}, say('chain.day', dayOf(run)), ' ', say('chain.again.effect'))], say('action.runAgain'), { id, from: job }, resumed);
    });
}

/** The instant that it works for, in its own zone. @param {ChainRun} run */
function dayOf(run) {
    return instantWords(Number(instant(run.at)), 0, zoneOfWork(run, 'UTC'));
}

/** @param {string[]} names */
function jobList(names) {
    return el('ul', {}, names.slice(0, MAX_NAMED).map((name) => el('li', {}, bdi(name, { class: 'mono' }))),
        names.length > MAX_NAMED ? el('li', { class: 'muted' }, sayCount('names.more', names.length - MAX_NAMED)) : null);
}

/**
 * Confirms a resume. Its warnings fill in when the server has answered, and a refusal replaces the effect and the button.
 * @param {string|Node} title
 * @param {Node[]} effect
 * @param {string} go
 * @param {{id: string, from?: string}} wanted
 * @param {(warned: boolean) => unknown} resumed
 */
function resumeDialog(title, effect, go, { id, from }, resumed) {
    const status = el('div', { role: 'status' });
    const dialog = formDialog(title, [...effect, status], go, () => resume(id, from).then(resumed));
    request(`${chainRunApi(id)}/resume?dry_run`, { method: 'POST', body: from && JSON.stringify({ from }) }).then(
        ({ data }) => status.append(...data.warnings.map((/** @type {string} */ text) => el('p', { class: 'banner' }, bdi(text)))),
        (failure) => {
            if (failure.kind === 'not-resumable') {
                effect.forEach((node) => node.parentNode?.removeChild(node));
                dialog.querySelector('button[type=submit]')?.remove();
                status.append(el('p', { class: 'banner' }, bdi(failure.message)));
            } else {
                status.append(el('p', { class: 'muted' }, say('chain.resume.unchecked')));
            }
        });
}

/** @param {ChainRun} run @param {() => void} resumed */
export function confirmResume(run, resumed) {
    const { id, jobs, restarts = [] } = run;
    const atRoot = !jobs.some((step) => restarts.includes(step.name) && (isBroken(step) || !step.group));
    resumeDialog(say('chain.resume.title', dayOf(run)), [el('p', {}, say(atRoot ? 'chain.resume.atRoot' : 'chain.resume.effect')), jobList(restarts)], say('chain.resume'), { id }, resumed);
}

/** @param {ChainRun} run @param {HTMLElement} button @param {() => void} cancelled */
export async function confirmCancel(run, button, cancelled) {
    const { id, jobs } = run;
    const active = jobs.filter(({ state }) => ['running', 'queued'].includes(state ?? '')).map(({ name }) => name);
    if (await confirmAction({ title: say('chain.cancel.title', dayOf(run)), effect: [el('p', {}, say('chain.cancel.effect')), jobList(active)], go: say('chain.cancel') })) {
        await doing(button, 'chain.cancel.failed', jobs[0].name, () => request(`${chainRunApi(id)}/cancel`, { method: 'POST' }));
        cancelled();
    }
}

/** @param {ChainRun} run @param {string} job whose step failed @param {() => void} marked */
export function confirmMark(run, job, marked) {
    const { id, jobs } = run;
    const reason = el('input', { type: 'text', required: true, maxlength: '500', autocomplete: 'off' });
    const blocked = jobs.filter(({ needs, state }) => ['not_reached', 'deferred'].includes(state ?? '') && needs.some((need) => need.job === job)).map(({ name }) => name);
    formDialog(el('span', {}, about('chain.mark.title', job)),
        [el('p', {}, say('chain.day', dayOf(run)), ' ', say(blocked.length > 0 ? 'chain.mark.effect' : 'chain.mark.nothing')), jobList(blocked), [say('chain.mark.reason'), reason, say('chain.mark.help')]],
        say('chain.mark'), () => request(`${chainRunApi(id)}/steps/${encodeURIComponent(job)}/mark`, { method: 'POST', body: JSON.stringify({ reason: reason.value }) }).then(marked));
}

/** A grant can select jobs by metadata, which a chain run does not show. @param {string} name */
export async function mayRun(name) {
    const job = may('run') && roleRefusal('run', { name }) ? await get(jobApi(name)).catch(nullIfDeleted) : { name };
    return job !== null && !roleRefusal('run', job);
}
