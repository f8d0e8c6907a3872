// Open alerts, above every page.

import { may } from './account.js';
import { jobPage } from './address.js';
import { request } from './api.js';
import { bdi, el, setChildren } from './dom.js';
import { formDialog } from './form-dialog.js';
import { live } from './stream.js';
import { eachSecond } from './ticker.js';
import { instant, stamp } from './time.js';
import { say, sayCount } from './words.js';

const SHOWN = 3;
const READ = 100;
const HOURS = [0, 1, 8, 24, 168];

let alerts = [];
let total = 0;
let stale = true;
let reading = false;

/** Shows them, and reads them again at most once a second after they changed. */
export function startAlerts() {
    live.addEventListener('stale', () => { stale = true; });
    live.addEventListener('batch', ({ detail }) => { stale ||= detail.some(({ type }) => type === 'alert' || (type === 'job-deleted' && total > 0)); });
    eachSecond(() => (stale && !reading ? read() : draw()));
}

async function read() {
    [stale, reading] = [false, true];
    try {
        const { data, response } = await request(`/v1/alerts?open&_end=${READ}`);
        [alerts, total] = [data, Number(response.headers.get('X-Total-Count'))];
        draw();
    } catch (failure) { // the page says that the server is away
        setTimeout(() => { stale ||= !failure.needsLogin; }, 10_000);
    } finally {
        reading = false;
    }
}

export function isSeen({ acknowledged }) {
    return acknowledged !== null && (instant(acknowledged.until) ?? Infinity) > Date.now();
}

function draw() {
    const node = document.getElementById('alerts');
    const first = alerts.filter((alert) => !isSeen(alert)).slice(0, SHOWN);
    const rest = alerts.filter((alert) => !first.includes(alert));
    node.hidden = total === 0;
    node.classList.toggle('is-seen', first.length === 0);
    setChildren(node, JSON.stringify([first, rest, total]), () => [el('ul', {}, first.map(line)), rest.length === 0 ? '' : el('details', { open: node.querySelector('details')?.open },
        el('summary', {}, first.length === 0 ? sayCount('alerts.seen', total) : sayCount('alerts.more', total - first.length)), el('ul', {}, rest.map(line)))]);
}

function line(alert) {
    const { by, note, until } = alert.acknowledged ?? {};
    return el('li', {}, el('span', {}, el('a', { href: jobPage(alert.job) }, bdi(alert.job)), ' ', bdi(alert.text), ' \u00b7 ', say('alerts.since', stamp(instant(alert.opened_at), Date.now()))),
        isSeen(alert) ? el('span', {}, bdi(by, { class: 'strong' }), until ? ` ${say('alerts.until', stamp(instant(until), Date.now()))}` : '', note ? ': ' : '', bdi(note))
            : el('button', { type: 'button', class: 'button small', disabled: !may('run'), title: may('run') ? null : say('account.missing', 'run'), on: { click: () => acknowledge(alert) } },
                say('alerts.acknowledge')));
}

export function acknowledge({ job, kind }) {
    const note = el('input', { type: 'text', maxlength: '200' });
    const hours = el('select', {}, HOURS.map((count) => el('option', { value: String(count) }, say(`alerts.hours.${count}`))));
    formDialog(say('alerts.acknowledge'), [[say('alerts.note'), note], [say('alerts.long'), hours]], say('alerts.acknowledge'), () => request(
        `/v1/alerts/${encodeURIComponent(job)}/${kind}/acknowledge`,
        { method: 'POST', body: JSON.stringify({ note: note.value, until: hours.value === '0' ? null : new Date(Date.now() + hours.value * 3_600_000) }) }));
}
