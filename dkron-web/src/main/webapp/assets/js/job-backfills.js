// The tab of a job's backfills, and the dialogs that start one.

import { about, doing } from './actions.js';
import { jobApi, jobPage } from './address.js';
import { get, request } from './api.js';
import { backfillCalendar } from './backfill-calendar.js';
import { nullIfDeleted } from './chain-resume.js';
import { needsLeader } from './cluster.js';
import { confirmAction } from './dialog.js';
import { bdi, el, instantNode, timeNode } from './dom.js';
import { formDialog } from './form-dialog.js';
import { isHead, roleRefusal } from './job-permissions.js';
import { note } from './news.js';
import { parameterFields } from './run-form.js';
import { resumeLink } from './situation.js';
import { lookOf, statusIcon, waitWords } from './status.js';
import { cut } from './text.js';
import { zoneOfWork } from './time.js';
import { number, say, sayCount } from './words.js';

/**
 * @typedef {object} Backfill
 * @property {string} id
 * @property {string} state
 * @property {string} [reason]
 * @property {string[]} [waits_for]
 * @property {string} from
 * @property {string} to
 * @property {string} only
 * @property {boolean} chain
 * @property {number} parallel
 * @property {Record<string, string>} params
 * @property {string} created_at
 * @property {string} created_by
 * @property {number} total
 * @property {number} started
 * @property {number} succeeded
 * @property {string[]} failed
 * @property {string[]} [made_up] those of them that have been repaired since
 * @property {string} [timezone]
 * @property {number} [taken_over_count] how many instants it has left to other runs
 */
/** @typedef {{name: string, timezone?: string, dependent_jobs?: string[], params?: Record<string, import('./run-form.js').Parameter>}} Job */
/** @typedef {Backfill & {instants: import('./backfill-calendar.js').Instant[], zone: string}} Opened the backfill whose calendar is shown */

const SHOWN = 50;
const FAILURES_SHOWN = 5;
const MAX_PARAMETER = 60;

/** @type {Record<string, string>} the status whose look each state has */
const LOOKS = { running: 'running', stopping: 'waiting', stopped: 'cancelled', finished: 'success' };

/**
 * The newest backfills, with the instants of the one that the address names, or else of the newest that runs or has failures left.
 * @param {string} name of the job
 * @param {AbortSignal} signal
 * @returns {Promise<{backfills: Backfill[], opened: Opened|null}>}
 */
export async function read(name, signal) {
    const backfills = await get(`${jobApi(name, 'backfills')}?_end=${SHOWN}`, { signal });
    const open = backfills.find((/** @type {Backfill} */ each) => each.state === 'running' || each.failed.length > (each.made_up?.length ?? 0));
    const id = new URLSearchParams(location.search).get('backfill') || (open ?? backfills[0])?.id;
    return { backfills, opened: id ? await readOpened(name, id, signal).catch(nullIfDeleted) : null };
}

/** @param {string} name @param {string} id @param {AbortSignal} signal */
async function readOpened(name, id, signal) {
    const [backfill, instants, schedule] = await Promise.all(
        [['backfills', id], ['backfills', id, 'instants'], ['schedule']].map((path) => get(jobApi(name, ...path), { signal })));
    return { ...backfill, instants, zone: zoneOfWork(backfill, zoneOfWork(schedule, 'UTC')) };
}

/**
 * @param {Job} job
 * @param {{backfills: Backfill[], opened: Opened|null}} data
 * @param {() => void} changed
 */
export function view(job, { backfills, opened }, changed) {
    const head = ['range', 'state', 'progress', 'requested', 'actions'].map((column) => el('th', { scope: 'col' }, say(`backfills.column.${column}`)));
    return [
        el('div', { class: 'panel-head' }, el('h2', { id: 'h-backfills' }, say('backfills.title')), el('span', { class: 'grow' }),
            button(job, say('backfills.new'), () => openForm(job, () => {
                history.replaceState(null, '', `?tab=backfills`); // the calendar turns to the new one
                changed();
            }))),
        opened ? calendar(job, opened, changed) : el('p', { class: 'muted none', hidden: backfills.length === 0 }, say('backfills.gone')),
        backfills.length === 0 ? el('p', { class: 'muted none' }, say('backfills.none'))
            : el('div', { class: 'scrolls backfill-list', tabindex: '0', role: 'region', 'aria-label': say('backfills.table') },
                el('table', {}, el('thead', {}, el('tr', {}, head)), el('tbody', {}, backfills.map((backfill) => row(job, backfill, backfill.id === opened?.id, changed))))),
    ];
}

/** @param {Job} job @param {Opened} backfill @param {() => void} changed */
function calendar(job, backfill, changed) {
    const zoned = { ...job, timezone: backfill.zone };
    return backfillCalendar(job.name, backfill, ({ at, chain_run: run, resumable }) => !roleRefusal('run', job) && el('span', { class: 'names' }, run && resumable && resumeLink(run),
        button(job, say('backfills.retry'), async (pressed) => {
            history.replaceState(null, '', `?backfill=${encodeURIComponent(backfill.id)}`); // or the calendar would turn to the retry
            await repeatFailed(zoned, { ...backfill, from: at, to: at }, pressed);
            changed();
        })));
}

/**
 * @param {Job} job
 * @param {string} words
 * @param {(button: HTMLElement) => void} click
 */
function button(job, words, click) {
    const made = el('button', { type: 'button', class: 'button small', on: { click: () => click(made) } }, words);
    return roleRefusal('run', job) ? null : needsLeader(made, 'run');
}

/**
 * @param {Job} job
 * @param {Backfill} backfill
 * @param {boolean} opened
 * @param {() => void} changed
 */
function row(job, backfill, opened, changed) {
    const { state, total, succeeded, failed } = backfill;
    const madeUp = backfill.made_up?.length ?? 0;
    const look = state === 'finished' && failed.length > madeUp ? 'partially_failed' : LOOKS[state] ?? '';
    const bound = (/** @type {string} */ text) => (text.includes('T') ? instantNode(Date.parse(text), job.timezone) : bdi(text));
    const options = [backfill.only && say(`backfills.only.${backfill.only}`), backfill.chain && say('backfills.chain'),
        ...Object.entries(backfill.params).map((pair) => cut(pair.join('='), MAX_PARAMETER))].filter(Boolean).join(', ');
    return el('tr', { class: opened ? 'picked' : null },
        el('td', {}, el('a', { href: `${jobPage(job.name)}?backfill=${encodeURIComponent(backfill.id)}`, 'aria-current': String(opened) },
            bound(backfill.from), backfill.to === backfill.from ? null : [' \u2013 ', bound(backfill.to)]), el('div', { class: 'muted' }, bdi(options))),
        el('td', {}, el('span', { class: `chip is-${lookOf(look)}` }, statusIcon(look), state in LOOKS ? say(`backfills.${state}`) : bdi(state)),
            el('div', { class: 'muted' }, bdi(backfill.waits_for?.length ? say('backfills.waits', waitWords(backfill.waits_for)) : backfill.reason ?? ''))),
        el('td', {}, el('progress', { max: Math.max(1, total), value: total === 0 ? 1 : succeeded + madeUp, 'aria-label': say('backfills.column.progress') }), ' ',
            say('backfills.counts', number(succeeded), number(total)),
            failed.length === 0 ? null : el('div', { class: 'muted' }, sayCount('backfills.failed', failed.length), madeUp > 0 ? `, ${say('backfills.madeUp', number(madeUp))}` : null),
            backfill.taken_over_count ? el('div', { class: 'muted' }, say('backfills.takenOver', number(backfill.taken_over_count))) : null),
        el('td', {}, timeNode(Date.parse(backfill.created_at)), ' ', bdi(backfill.created_by, { class: 'muted' })),
        el('td', {}, state === 'running' ? button(job, say('backfills.stop'), (pressed) => stop(job, backfill, pressed).then(changed)) : null, ' ',
            state === 'stopped' && backfill.started < total ? button(job, say('backfills.continue'), (pressed) => continueStopped(job, backfill, pressed).then(changed)) : null, ' ',
            failed.length > madeUp ? button(job, say('backfills.repeat'), (pressed) => repeatFailed({ ...job, timezone: backfill.timezone ?? job.timezone }, backfill, pressed).then(changed)) : null));
}

/**
 * @param {Job} job
 * @param {string[]} times
 */
function instants(job, times) {
    return [times.slice(0, FAILURES_SHOWN).map((at, i) => [i === 0 ? '' : ', ', instantNode(Date.parse(at), job.timezone)]), times.length > FAILURES_SHOWN ? ', \u2026' : null];
}

/**
 * @param {Job} job
 * @param {Backfill} backfill
 * @param {HTMLElement} pressed
 */
async function stop({ name }, { id }, pressed) {
    if (await confirmAction({ title: say('backfills.stop.title'), effect: say('backfills.stop.effect'), go: say('backfills.stop') })) {
        await doing(pressed, 'backfills.stop.failed', name, () => request(jobApi(name, 'backfills', id), { method: 'DELETE' }));
    }
}

/**
 * @param {Job} job
 * @param {Backfill} backfill
 * @param {HTMLElement} pressed
 */
async function continueStopped(job, { id, reason = '' }, pressed) {
    const send = (/** @type {string} */ query) => doing(pressed, 'run.failed', job.name, () => request(jobApi(job.name, 'backfills', id, 'continue') + query, { method: 'POST' }));
    const plan = (await send('?dry_run'))?.data;
    const effect = () => el('div', { class: 'backfill-preview' }, el('p', {}, sayCount('backfills.failed.effect', plan.instants.length), ' ', instants(job, plan.instants)),
        el('p', { class: 'muted' }, say('backfills.continue.why'), ' ', bdi(reason)), warningNodes(plan));
    if (plan && await confirmAction({ title: say('backfills.continue.title'), effect: effect(), go: say('backfills.continue'), look: 'primary' }) && await send('')) {
        note('done', about('backfills.started', job.name));
    }
}

/**
 * @param {string} name
 * @param {object} body
 * @returns {Promise<{instants: string[], warnings?: string[]}>} what such a backfill would run
 */
async function preview(name, body) {
    return (await request(`${jobApi(name, 'backfills')}?dry_run`, { method: 'POST', body: JSON.stringify(body) })).data;
}

/** @param {{warnings?: string[]}} response */
function warningNodes({ warnings = [] }) {
    return warnings.map((text) => el('p', { class: 'banner' }, bdi(text)));
}

/**
 * @param {string} name
 * @param {object} body
 */
async function start(name, body) {
    const { data } = await request(jobApi(name, 'backfills'), { method: 'POST', body: JSON.stringify(body) });
    note('done', el('p', {}, about('backfills.started', name)), warningNodes(data));
}

/**
 * @param {Job} job
 * @param {() => void} changed
 */
export function openForm(job, changed) {
    const [from, to] = [el('input', { type: 'date', required: true }), el('input', { type: 'date', required: true })];
    const parallel = el('input', { type: 'number', min: '1', max: '100', value: '1', required: true });
    const [missed, chain] = [el('input', { type: 'checkbox' }), el('input', { type: 'checkbox', prop: { checked: Boolean(job.dependent_jobs?.length) } })];
    const params = parameterFields(job.params ?? {});
    const outlook = el('div', { class: 'backfill-preview', role: 'status' });
    const line = (/** @type {string} */ text) => el('p', { class: 'muted' }, bdi(text));
    const body = () => ({ from: from.value, to: to.value, parallel: Number(parallel.value), only: missed.checked ? 'missed' : '', chain: chain.checked, params: params.read() });
    const dialog = formDialog(say('backfills.new'), [
        [say('backfills.from'), from], [say('backfills.to'), to, say('backfills.to.help')], params.node, [say('backfills.parallel'), parallel],
        el('label', { class: 'choice' }, missed, el('span', {}, say('backfills.only.missed'))),
        el('label', { class: 'choice', hidden: isHead(job) }, chain, el('span', {}, say('backfills.chain'))),
        outlook,
    ], say('backfills.start'), async () => {
        await start(job.name, body());
        changed();
    });
    dialog.addEventListener('change', async () => {
        const asked = body();
        const nodes = [from, to].every(({ value }) => /^[1-9]/.test(value)) // a year that is being typed is 0002, 0020, 0202
            ? await preview(job.name, asked).then((plan) => [line(sayCount('backfills.instants', plan.instants.length)), ...warningNodes(plan)],
                (failure) => [line(failure.message)]) : [];
        if (JSON.stringify(asked) === JSON.stringify(body())) {
            outlook.replaceChildren(...nodes);
        }
    });
}

/**
 * Makes up for a record of missed runs, after a confirmation. Resolves to whether a backfill was started.
 * @param {Job} job
 * @param {{first: string, last: string}} record
 * @param {HTMLElement} pressed
 */
export function runMissed(job, { first, last }, pressed) {
    return confirmAndStart(job, { from: first, to: last, only: 'missed', chain: true }, pressed);
}

/**
 * @param {Job} job
 * @param {Backfill} backfill
 * @param {HTMLElement} pressed
 */
function repeatFailed(job, { from, to, params, chain, parallel }, pressed) {
    return confirmAndStart(job, { from, to, params, chain, parallel, only: 'failed' }, pressed);
}

/**
 * @param {Job} job
 * @param {Partial<Backfill> & {only: 'missed'|'failed'}} body
 * @param {HTMLElement} pressed
 */
async function confirmAndStart(job, body, pressed) {
    const plan = await doing(pressed, 'run.failed', job.name, () => preview(job.name, body));
    if (plan?.instants.length === 0) {
        note('done', say('backfills.nothingLeft'));
    }
    const effect = () => el('div', { class: 'backfill-preview' },
        el('p', {}, sayCount(`backfills.${body.only}.effect`, plan.instants.length), ' ', instants(job, plan.instants)),
        body.chain && job.dependent_jobs?.length ? el('p', {}, say('backfills.followers')) : null, warningNodes(plan));
    return plan?.instants.length > 0
        && await confirmAction({ title: say(`backfills.${body.only}.title`), effect: effect(), go: say('backfills.start'), look: 'primary' })
        && await doing(pressed, 'run.failed', job.name, () => start(job.name, body)) !== null;
}
