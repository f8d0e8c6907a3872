// A line above the pages with the newest alert that nobody has acknowledged, and the dialog that acknowledges alerts.

import { alertPage, readPath } from './address.js';
import { request } from './api.js';
import { summarize } from './banners.js';
import { bdi, el, setChildren } from './dom.js';
import { formDialog } from './form-dialog.js';
import { settleButton } from './settle.js';
import { live } from './stream.js';
import { eachSecond } from './ticker.js';
import { instant } from './time.js';
import { say, sayCount } from './words.js';

const READ = 100;
const HOURS = [0, 1, 8, 24, 168];

let alerts = [];
let total = 0;
let stale = true;
let reading = false;

/** Shows them, and reads them again at most once a second after they changed. */
export function startAlerts() {
    live.addEventListener('stale', () => { stale = true; });
    live.addEventListener('batch', ({ detail }) => { stale ||= detail.some(({ type }) => type === 'alert' || type === 'maintenance' || (type === 'job-deleted' && total > 0)); });
    eachSecond(() => (stale && !reading ? read() : draw()));
}

async function read() {
    [stale, reading] = [false, true];
    try {
        const { data, response } = await request(`/v1/alerts?open&_end=${READ}`);
        alerts = data.filter(({ kind }) => kind !== 'suspend_after'); // shown as suspensions
        total = Number(response.headers.get('X-Total-Count')) - (data.length - alerts.length);
        draw();
    } catch (failure) { // the page says that the server is away
        setTimeout(() => { stale ||= !failure.needsLogin; }, 10_000);
    } finally {
        reading = false;
    }
}

/** Whether the alert has an acknowledgement that has not expired. */
export function isSeen({ acknowledged }) {
    return acknowledged !== null && (instant(acknowledged.until) ?? Infinity) > Date.now();
}

/**
 * The job's open alert of a quarantine, if it has one.
 * @param {string|undefined} name
 */
export function quarantineOf(name) {
    return alerts.find(({ job, kind }) => job === name && kind === 'quarantine');
}

function draw() {
    const node = document.getElementById('alerts');
    const first = quarantineOf(readPath(location.pathname).job) ?? alerts.find((alert) => !isSeen(alert));
    const all = (words) => el('a', { href: '/ui/alerts' }, words);
    node.hidden = total === 0;
    node.classList.toggle('is-seen', !first);
    setChildren(node, JSON.stringify([first, total]), () => el('p', { class: 'alert-line' }, !first ? all(sayCount('alerts.seen', total)) : [
        el('span', {}, el('a', { href: alertPage(first) }, bdi(first.job)), ' ', bdi(first.text)),
        total > 1 ? all(sayCount('alerts.more', total - 1)) : null,
        first.may_settle ? settleButton(first) : null,
        first.may_acknowledge && !isSeen(first) ? el('button', { type: 'button', class: 'button small', on: { click: () => acknowledge(first) } }, say('alerts.acknowledge')) : null,
    ]));
    summarize(node.id, { look: first ? 'failed' : 'plain', words: sayCount('alerts.summary', total), lines: Math.min(total, 1) });
}

/** Asks for a note and a duration, and acknowledges the alerts. Returns the dialog. */
export function acknowledge(...chosen) {
    const text = el('input', { type: 'text', maxlength: '200' });
    const hours = el('select', {}, HOURS.map((count) => el('option', { value: String(count) }, say(`alerts.hours.${count}`))));
    const subject = chosen.length === 1 ? [bdi(chosen[0].job, { class: 'strong' }), ' ', bdi(chosen[0].text)] : bdi(chosen.map(({ job }) => job).join(', '));
    const pending = [...chosen];
    const send = async () => {
        const body = JSON.stringify({ note: text.value, until: hours.value === '0' ? null : new Date(Date.now() + hours.value * 3_600_000) });
        for (; pending.length > 0; pending.shift()) { // after a failure, the button goes on with the rest
            await request(`/v1/alerts/${encodeURIComponent(pending[0].job)}/${pending[0].kind}/acknowledge`, { method: 'POST', body }).catch((failure) => {
                if (failure.status !== 404) { // 404: it has closed meanwhile
                    throw failure;
                }
            });
        }
    };
    return formDialog(chosen.length === 1 ? say('alerts.acknowledge.title') : sayCount('alerts.acknowledge.many', chosen.length),
        [el('p', {}, subject), [say('alerts.note'), text], [say('alerts.long'), hours, say('alerts.long.help')]], say('alerts.acknowledge'), send);
}
