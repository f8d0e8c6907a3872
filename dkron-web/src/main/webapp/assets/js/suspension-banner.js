// Lines above the pages that say which jobs are suspended, why, and until when.

import { readPath } from './address.js';
import { request } from './api.js';
import { summarize } from './banners.js';
import { bdi, el, setChildren } from './dom.js';
import { live } from './stream.js';
import { eachSecond } from './ticker.js';
import { instant, stamp } from './time.js';
import { say, sayCount } from './words.js';

/** @typedef {{id: string, jobs: string, reason: string, until: string|null, by: string, automatic: boolean, job_count: number, may_resume: boolean}} Suspension */

const node = el('section', { id: 'suspensions', class: 'banner suspensions' });
/** @type {Suspension[]} */
let suspensions = [];
let stale = true;
let reading = false;

/** Shows them, and reads them again at most once a second after they changed. */
export function startSuspensions() {
    node.setAttribute('aria-label', say('suspensions.banner'));
    live.addEventListener('stale', () => { stale = true; });
    live.addEventListener('batch', (event) => {
        stale ||= /** @type {CustomEvent<{type: string, data: {kind?: string}}[]>} */ (event).detail.some(({ type, data }) =>
            type === 'maintenance' || (type === 'alert' && data.kind === 'suspend_after') || (type === 'job-deleted' && suspensions.length > 0));
    });
    eachSecond(() => stale && !reading && read());
}

async function read() {
    [stale, reading] = [false, true];
    try {
        suspensions = (await request('/v1/suspensions')).data;
        draw();
    } catch (failure) { // the page says that the server is away
        setTimeout(() => { stale ||= !(/** @type {{needsLogin?: boolean}} */ (failure)).needsLogin; }, 10_000);
    } finally {
        reading = false;
    }
}

/** @param {string|undefined} id */
export function findSuspension(id) {
    return suspensions.find((suspension) => suspension.id === id);
}

/** Null unless the caller may end it. @param {Suspension|undefined} suspension */
export function endButton(suspension) {
    if (!suspension?.may_resume) {
        return null;
    }
    const click = async () => (await import(`./maintenance-dialogs.js`)).resume(suspension); // backticks: not preloaded
    return el('button', { type: 'button', class: 'button small', on: { click } }, say('suspensions.resume'));
}

function draw() {
    const { page, job } = readPath(location.pathname);
    const shown = suspensions.filter(({ jobs }) => page !== 'job' || jobs !== job); // a job's page explains its own suspension
    setChildren(node, JSON.stringify(shown), () => shown.map(line));
    if (shown.length === 0) {
        node.remove();
    } else if (!node.isConnected) {
        document.getElementById('alerts')?.before(node);
    }
    const words = shown.some(({ jobs }) => jobs === '*') ? say('suspensions.all') : sayCount('suspensions.summary', shown.length);
    summarize(node.id, { look: 'waiting', words, lines: shown.length });
    document.dispatchEvent(new Event('dk-suspensions'));
}

/** @param {Suspension} suspension */
function line(suspension) {
    const { jobs, reason, by, automatic } = suspension;
    const end = instant(suspension.until);
    return el('p', { class: 'alert-line' },
        el('span', {},
            el('strong', {}, jobs === '*' ? say('suspensions.all') : [say('suspensions.some'), ' ', bdi(jobs)]), ' ',
            end === null ? say('suspensions.open') : say('maintenance.until', stamp(end, Date.now())), ' \u2013 ', bdi(reason),
            automatic ? null : [' (', bdi(by), ')']),
        endButton(suspension));
}
