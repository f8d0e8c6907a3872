// The progress of running methods, and the note on a job that runs one. The leader keeps progress only in memory, and
// sends no events for it, so it is polled.

import { ApiError, get } from './api.js';
import { bdi, el, setChildren } from './dom.js';
import { eachSecond } from './ticker.js';
import { number, say } from './words.js';

/** @typedef {{job: string, execution: string, worker: string, state: string, started_at: string, progress?: number, message: string}} MethodRun */
/** @typedef {{name: string, executor: string, executor_config: Record<string, string>}} MethodJob */

const MAX_BARS = 10;

/** @param {string} app */
function appLink(app) {
    return el('a', { href: `/ui/apps#app-${encodeURIComponent(app)}` }, bdi(app));
}

/**
 * A bar and the method's message; nothing if it reported neither.
 * @param {Pick<MethodRun, 'job'|'progress'|'message'>} run
 */
export function progressNode({ job, progress, message }) {
    return progress === undefined && message === '' ? null : el('span', { class: 'method-progress' },
        progress === undefined ? null : [
            el('progress', { max: 1, value: progress, 'aria-label': say('apps.progress.of', job) }),
            el('span', {}, say('apps.percent', number(Math.floor(progress * 100))))],
        bdi(message, { class: 'muted' }));
}

/**
 * Says which method a job runs.
 * @param {MethodJob} job
 */
export function methodNote({ name, executor_config: { app, method, retired } }) {
    const declared = name === `${app}-${method}`;
    return el('p', { class: 'method-note' },
        declared ? el('strong', {}, say(retired === 'true' ? 'apps.job.retired' : 'apps.job.declared'), ' ') : null,
        say('apps.job.method'), ' ', bdi(method, { class: 'mono' }), ' ', say('apps.job.of'), ' ', appLink(app), '. ',
        declared ? el('span', { class: 'muted' }, say(retired === 'true' ? 'apps.job.retired.help' : 'apps.job.declared.help')) : null);
}

/**
 * A node that shows the progress of some runs of an application.
 * @param {string} app
 * @param {() => boolean} running whether any of them may be running
 * @param {(run: MethodRun) => boolean} wanted
 */
export function followProgress(app, running, wanted) {
    const holder = el('div', { class: 'method-bars' });
    let reading = false;
    const read = async () => {
        reading = true;
        try {
            /** @type {MethodRun[]} */
            const runs = running() ? (await get(`/v1/apps/${encodeURIComponent(app)}`)).runs.filter(wanted).slice(0, MAX_BARS) : [];
            setChildren(holder, JSON.stringify(runs), () => runs.map(progressNode).filter(Boolean));
        } catch (failure) {
            if (!(failure instanceof ApiError)) { // else the page's banner reports it, and the last bars stay
                throw failure;
            }
        } finally {
            reading = false;
        }
    };
    eachSecond(() => reading || read());
    return holder;
}
