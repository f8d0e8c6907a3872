// The head of a job's page: what the job is doing and why, what one can do, and when it runs next.

import { jobPage, tasksPage } from './address.js';
import { agoNode } from './counting.js';
import { bdi, el, foldButton, setChildren } from './dom.js';
import { settleButton } from './settle.js';
import { lastRunTime, reasonLinks } from './situation.js';
import { lookOf, statusIcon } from './status.js';
import { endButton, findSuspension } from './suspension-banner.js';
import { everyZone, instant } from './time.js';
import { say } from './words.js';

export class SituationPanel {
    #job;
    #reasons = el('ul', { class: 'reasons' });
    #times = el('span', { class: 'situation-times muted' });
    #details = foldButton('link situation-details', say('situation.details'));

    /**
     * @param {string} job
     * @param {() => void} ask opens the form that asks about an instant
     */
    constructor(job, ask) {
        this.#job = job;
        this.node = el('section', { 'aria-label': say('situation.title') }, this.#reasons, el('p', { class: 'situation-foot' },
            this.#times, this.#details, el('button', { type: 'button', class: 'link', on: { click: ask } }, say('instant.title'))));
    }

    /** @param {import('./situation.js').Situation} situation */
    show({ state, reasons, last_run: last, next_message: next, next_retry: retry, timezone, tasks }) {
        const suspensions = reasons.map((reason) => findSuspension(reason.suspension));
        const retryAt = instant(retry);
        this.node.className = `situation is-${lookOf(state)}`;
        this.#details.hidden = reasons.length < 2 && !reasons[0]?.advice;
        setChildren(this.#reasons, JSON.stringify([reasons, suspensions]), () => reasons.map((reason, i) =>
            reasonItem(this.#job, reason, i === 0 ? 'situation-message' : null, endButton(suspensions[i]))));
        setChildren(this.#times, JSON.stringify([last, next, retry, tasks?.message]), () => [
            retryAt === null ? [] : el('span', {}, say('situation.retry'), ' ', el('span', { 'data-until': retryAt, title: everyZone(retryAt, timezone) })),
            tasks ? el('a', { href: tasksPage(this.#job) }, bdi(tasks.message)) : [],
            next ? bdi(next) : [],
            last ? el('a', { href: jobPage(this.#job, last.group) }, say('situation.last'), ' ', agoNode(lastRunTime(last), timezone)) : [],
        ]);
    }
}

/**
 * @param {string} job
 * @param {import('./situation.js').Reason} reason
 * @param {string|null} [messageClass]
 * @param {HTMLElement|null} [action] stands before the links
 */
export function reasonItem(job, reason, messageClass, action) {
    const settle = reason.settle ? settleButton({ ...reason.settle, job_deleted: reason.code === 'deleted-job' }) : null;
    return el('li', { class: `is-${lookOf(reason.state)}` }, statusIcon(reason.state),
        el('div', { class: 'reason-text' }, el('p', { class: messageClass }, bdi(reason.message)), reason.advice ? el('p', { class: 'advice muted' }, bdi(reason.advice)) : null),
        el('div', { class: 'reason-links' }, action, settle, reasonLinks(job, reason)));
}
