// The audit log: who changed or started what, newest first.

import { jobApi, jobPage, runPage } from './address.js';
import { ApiError, get, request } from './api.js';
import { bdi, el, timeNode } from './dom.js';
import { ListPage, emptyState, queryOf } from './list-page.js';
import { table } from './panels.js';
import { difference } from './revisions-view.js';
import { instant, stamp } from './time.js';
import { say } from './words.js';

/**
 * @typedef {Record<'id'|'at'|'action'|'caller'|'login'|'address'|'client'|'kind'|'name'|'detail', string>} AuditRecord
 * @typedef {{id: string, changes: {field: string, before: unknown, after: unknown}[]}} Revision
 */

const KINDS = ['job', 'run', 'executions', 'alert', 'dismissal', 'calendar', 'pool', 'secret', 'user', 'token', 'session', 'login', 'member', 'cordon', 'suspension', 'application', 'raft', 'cluster'];
const JOB_KINDS = ['job', 'run', 'executions', 'alert', 'dismissal'];
const COLUMNS = ['time', 'caller', 'action', 'detail'];
const HOUR = 3_600_000;
/** @type {Record<string, number>} */
const RANGES = { '1h': HOUR, '24h': 24 * HOUR, '7d': 7 * 24 * HOUR, '30d': 30 * 24 * HOUR };

/**
 * A time of the address as the value of a datetime-local field; empty if it is invalid.
 * @param {string} time
 */
function localTime(time) {
    const at = instant(time);
    return at === null ? '' : new Date(at - new Date(at).getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
}

/**
 * What was done, as the start of a sentence that the subject's name ends.
 * @param {AuditRecord} record
 */
function actionText({ kind, action }) {
    const key = `audit.action.${kind}.${action.replaceAll(' ', '-')}`;
    if (say(key) !== key) {
        return say(key);
    }
    const verb = action.charAt(0).toUpperCase() + action.slice(1);
    return kind === 'login' ? say('audit.action.logins', action) : `${verb} ${kind}`;
}

/**
 * A record's detail: a link to the run that it names, the alert in words, or the text as it is.
 * @param {AuditRecord} record
 */
function detailOf({ kind, name, detail }) {
    const [, noun, id] = (kind === 'run' && /^(group|execution) (.+)$/.exec(detail)) || [];
    if (id) {
        return el('a', { href: noun === 'group' ? jobPage(name, id) : runPage(name, id) }, say('audit.run'));
    }
    const [, expectation, until] = (kind === 'alert' && /^(start_within|done_by|longest|unusual|suspend_after|quarantine|tasks_held|tasks_late|run_lost|work_stalled)(?: until (\S+))?$/.exec(detail)) || [];
    if (expectation) {
        return [say(`alerts.kind.${expectation}`), until ? `, ${say('alerts.until', stamp(instant(until), Date.now()))}` : null];
    }
    return detail ? bdi(detail) : null;
}

class AuditPage extends ListPage {
    /** @type {Map<string, Promise<Revision[]>>} by job, for the records that are shown */
    #revisions = new Map();
    #range = el('select', { 'aria-label': say('audit.range'), on: { change: () => this.#rangeChosen() } },
        ['', ...Object.keys(RANGES), 'custom'].map((value) => el('option', { value }, say(`audit.range.${value || 'any'}`))));
    #limits = ['since', 'until'].map((name) => el('input', { type: 'datetime-local', name, min: '2000-01-01T00:00', max: '2999-12-31T23:59', on: {
        change: (/** @type {{target: HTMLInputElement}} */ { target }) => target.validity.valid
            && this.go({ [name]: target.value && new Date(target.value).toISOString() }, true),
    } }));
    #custom = el('div', { class: 'audit-limits' }, this.#limits.map((input) => el('label', {}, el('span', { class: 'muted' }, say(`audit.${input.name}`)), input)));
    #suggestions = { job: el('datalist', { id: 'audit-job' }), caller: el('datalist', { id: 'audit-caller' }) };

    prepare() {
        const exact = (/** @type {string} */ name) => this.bound(name, el('input', {
            type: 'search', name, list: `audit-${name}`, autocomplete: 'off', spellcheck: 'false', placeholder: say(`audit.${name}`), 'aria-label': say(`audit.${name}`) }));
        this.querySelector('.page-head')?.append(el('button', { type: 'button', class: 'button page-action', on: { click: () => this.reload() } }, say('audit.refresh')));
        this.append(...Object.values(this.#suggestions));
        this.startList('audit', ['job', 'caller', 'kind', 'range', 'since', 'until'],
            [exact('job'), exact('caller'), this.choice('kind', 'audit.kind', KINDS), this.#range, this.#custom]);
    }

    #rangeChosen() {
        const range = this.#range.value;
        const since = new Date(Date.now() - (RANGES[this.filter.range] ?? RANGES['24h']));
        since.setSeconds(0, 0);
        this.go(range === 'custom' ? { range: '', since: since.toISOString() } : { range, since: '', until: '' });
    }

    filterChanged() {
        const { range, since, until } = this.filter;
        // An emptied field must not vanish while the user types in it.
        const custom = Boolean(since || until) || this.#custom.contains(document.activeElement);
        this.#range.value = custom ? 'custom' : Object.hasOwn(RANGES, range) ? range : '';
        this.#custom.hidden = !custom;
        this.#limits.filter((input) => input !== document.activeElement).forEach((input) => {
            input.value = localTime(this.filter[input.name]);
        });
    }

    /** @param {AbortSignal} signal */
    read(signal) {
        const { range, ...filter } = this.filter;
        if (Object.hasOwn(RANGES, range) && !filter.since && !filter.until) {
            filter.since = new Date(Date.now() - RANGES[range]).toISOString();
        }
        return request(`/v1/audit?${queryOf({ ...filter, ...this.rows })}`, { signal });
    }

    /** @param {{data: AuditRecord[], response: Response}} answer */
    show({ data, response }) {
        if (!this.showList(Number(response.headers.get('X-Total-Count')))) {
            return;
        }
        this.#revisions.clear();
        const options = (/** @type {string[]} */ values) => [...new Set(values)].sort().map((value) => el('option', { value }));
        this.#suggestions.job.replaceChildren(...options(data.filter(({ kind }) => JOB_KINDS.includes(kind)).map(({ name }) => name)));
        this.#suggestions.caller.replaceChildren(...options(data.map(({ caller }) => caller)));
        if (data.length === 0) {
            this.body.replaceChildren(this.filtered ? emptyState(say('audit.noMatch'), say('audit.exact')) : emptyState(say('audit.none'), say('audit.about')));
            return;
        }
        const rows = el('tbody', { role: 'rowgroup' }, data.map((record) => this.#row(record)));
        this.body.replaceChildren(el('div', { class: 'panel listing' }, table('audit-list', say('audit.title'), COLUMNS, 'audit.column', rows)));
    }

    /** @param {AuditRecord} record */
    #row(record) {
        const { caller, kind, action } = record;
        const origin = [record.login === 'none' ? '' : record.login, record.address, record.client].filter(Boolean).join(' \u00b7 ');
        const alarming = kind === 'login' || action === 'deleted';
        /** @type {Record<string, unknown>} */
        const cells = {
            time: timeNode(instant(record.at)),
            caller: [caller ? this.link({ caller }, { class: 'name', title: say('audit.byCaller') }, bdi(caller)) : null, bdi(origin, { class: 'below origin', title: origin })],
            action: [bdi(actionText(record), { class: alarming ? 'alarming' : null }), ' ', this.#subject(record)],
            detail: kind === 'job' && action !== 'deleted' ? this.#changes(record) : detailOf(record),
        };
        return el('tr', { role: 'row' }, COLUMNS.map((name) => el('td', { role: 'cell', class: `c-${name}` }, cells[name])));
    }

    /** @param {AuditRecord} record */
    #subject({ kind, name, action }) {
        if (kind === 'session' || kind === 'cluster') {
            return null; // the action says it all
        }
        if (!JOB_KINDS.includes(kind)) {
            return bdi(name, { class: 'strong' });
        }
        return kind === 'job' && action === 'deleted'
            ? this.link({ job: name }, { class: 'strong' }, bdi(name))
            : el('a', { class: 'strong', href: jobPage(name) }, bdi(name));
    }

    /**
     * The fields that a record changed, read when they are unfolded. In the list of one job, edits are unfolded at once.
     * @param {AuditRecord} record
     */
    #changes(record) {
        const content = el('div', { class: 'changes' });
        const toggle = async () => details.open && content.replaceChildren(await this.#differences(record));
        const details = el('details', { open: Boolean(this.filter.job) && record.action === 'changed', on: { toggle } }, el('summary', {}, say('audit.changes')), content);
        return details;
    }

    /** @param {AuditRecord} record */
    async #differences({ id, name }) {
        const revisions = this.#revisions.get(name) ?? get(jobApi(name, 'revisions'));
        this.#revisions.set(name, revisions);
        try {
            const changes = (await revisions).find((/** @type {Revision} */ revision) => revision.id === id)?.changes ?? [];
            return changes.length > 0 ? el('dl', {}, changes.map(difference)) : el('p', { class: 'muted' }, say('audit.changes.none'));
        } catch (failure) {
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
            this.#revisions.delete(name);
            return el('p', { class: 'fault' }, bdi(failure.message));
        }
    }
}

customElements.define('dk-audit', AuditPage);
