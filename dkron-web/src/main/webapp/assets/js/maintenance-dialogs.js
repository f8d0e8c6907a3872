// The dialogs that cordon a node, suspend jobs and resume them.

import { request } from './api.js';
import { bdi, el } from './dom.js';
import { formDialog } from './form-dialog.js';
import { say, sayCount } from './words.js';

const HOURS = [0, 1, 2, 8, 24, 168];

/**
 * Asks for a reason and an end, and posts them together with further fields.
 * @param {string} words the prefix of the dialog's texts
 * @param {string} url
 * @param {([string, HTMLElement, string?]|Node)[]} first what comes before those two controls
 * @param {() => object} more
 */
function ask(words, url, first, more) {
    const reason = el('input', { type: 'text', maxlength: '200', required: true });
    const hours = el('select', {}, HOURS.map((count) => el('option', { value: String(count) }, say(`maintenance.hours.${count}`))));
    const send = () => {
        const until = hours.value === '0' ? null : new Date(Date.now() + Number(hours.value) * 3_600_000);
        return request(url, { method: 'POST', body: JSON.stringify({ ...more(), reason: reason.value, until }) });
    };
    return formDialog(say(`${words}.title`), [...first, [say('maintenance.reason'), reason], [say('maintenance.end'), hours]], say(`${words}.go`), send);
}

/** @param {string} name of the member */
export function cordon(name) {
    const effect = el('p', {}, bdi(name, { class: 'strong' }), ': ', say('cordon.effect'));
    return ask('cordon', `/v1/members/${encodeURIComponent(name)}/cordon`, [effect], () => ({}));
}

export function suspend() {
    const jobs = el('input', { type: 'text', maxlength: '256', required: true, spellcheck: 'false', autocapitalize: 'off' });
    const first = /** @type {[Node, [string, HTMLElement, string]]} */ ([el('p', {}, say('suspend.effect')), [say('suspend.jobs'), jobs, say('suspend.jobs.help')]]);
    return ask('suspend', '/v1/suspensions', first, () => ({ jobs: jobs.value.trim() }));
}

/** @param {{id: string, jobs: string, job_count: number}} suspension */
export function resume({ id, jobs, job_count: count }) {
    const effect = el('p', {}, bdi(jobs, { class: 'strong mono' }), ': ', sayCount('resume.effect', Number(count)));
    const send = () => request(`/v1/suspensions/${encodeURIComponent(id)}`, { method: 'DELETE' }).catch((failure) => {
        if (failure.status !== 404) { // 404: it has ended meanwhile
            throw failure;
        }
    });
    return formDialog(say('resume.title'), [effect], say('suspensions.resume'), send);
}
