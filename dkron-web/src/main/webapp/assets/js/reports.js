// How reliable jobs were in a period, and whether they got slower.

import { jobPage } from './address.js';
import { get, request } from './api.js';
import { bdi, el } from './dom.js';
import { Page } from './page.js';
import { panel } from './panels.js';
import { ReportCharts, periodFor } from './reports-charts.js';
import { RANKED, growthNode, slowerPanel, unreliablePanel } from './reports-rankings.js';
import { dateWords, span } from './time.js';
import { number, part, say, sayCount } from './words.js';

/** @typedef {import('./reports-charts.js').Row} Row */
/** @typedef {import('./reports-charts.js').Report} Report */

const MOST_ROWS = 200;
const REASONS = ['down', 'no_leader', 'store', 'misfire', 'rollback', 'cordoned', 'queue_full', 'queue_timeout'];

/** @type {(value: number|null|undefined, words: (value: number) => string) => string} */
const known = (value, words) => (value === null || value === undefined ? '\u2013' : words(value));

/** @type {Record<string, (row: Row) => Node|string>} */
const COLUMNS = {
    success: (row) => el('span', { class: row.failed + row.missed > 0 ? 'worse' : '' }, known(row.success_rate, part)),
    before: (row) => known(row.previous?.success_rate, part),
    mean: (row) => known(row.duration_mean_ms, span),
    pace: growthNode,
    ...Object.fromEntries(['due', 'ran', 'failed', 'missed', 'skipped'].map((count) => [count, (/** @type {Row} */ row) => number(row[count])])),
    p95: (row) => known(row.duration_p95_ms, span),
    late: (row) => known(row.lateness_p95_ms, span),
    kept: (row) => known(row.expectations_kept, part),
};

/** @param {Row} total */
function headline(total) {
    /** @type {(title: string, value: string, below: unknown) => Node} */
    const figure = (title, value, below) => el('div', { class: 'panel' }, el('dt', {}, title), el('dd', { class: 'headline' }, value), el('dd', { class: 'muted' }, below));
    /** @type {(name: string, words: (value: number) => string) => string} */
    const before = (name, words) => say('reports.earlier', known(total.previous?.[name], words));
    const reasons = REASONS.filter((reason) => total[`missed_${reason}`] > 0).map((reason) => say(`reports.missed.${reason}`, number(total[`missed_${reason}`])));
    return el('dl', { class: 'headlines' },
        figure(say('reports.success'), known(total.success_rate, part), before('success_rate', part)),
        figure(say('reports.trouble'), number(total.failed + total.missed), [say('reports.failures', number(total.failed)), ...reasons].join(', ')),
        figure(say('reports.duration'), known(total.duration_mean_ms, span), [before('duration_mean_ms', span), total.previous ? ' \u00b7 ' : '', total.previous ? growthNode(total) : '']),
        total.expectations_kept === null ? null : figure(say('reports.expectations'), known(total.expectations_kept, part), before('expectations_kept', part)));
}

/** @param {string} search */
function readQuery(search) {
    const given = new URLSearchParams(search);
    return { range: given.get('range') || '7d', group: given.get('group') || 'job', q: given.get('q') ?? '' };
}

class ReportsPage extends Page {
    #query = readQuery(location.search);
    #charts = new ReportCharts(periodFor(this.#query.range));

    prepare() {
        const now = new Date();
        const lastMonth = new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth(), 0)).toISOString().slice(0, 7);
        const ranges = { ...Object.fromEntries([7, 30, 90, 365].map((days) => [`${days}d`, say('reports.days', days)])), month: say('reports.month'), [lastMonth]: say('reports.lastMonth') };
        /** @type {(name: 'range'|'group', options: Record<string, string>) => Node} */
        const choice = (name, options) => el('select', { name }, Object.entries({ ...options, [this.#query[name]]: options[this.#query[name]] ?? this.#query[name] })
            .map(([value, words]) => el('option', { value, selected: value === this.#query[name] }, words)));
        this.body.before(el('form', { class: 'report-form', action: '/ui/reports' },
            el('label', {}, say('reports.range'), choice('range', ranges)),
            el('label', {}, say('reports.group'), choice('group', { job: say('reports.byJob'), owner: say('reports.byOwner') })),
            el('label', {}, say('reports.search'), el('input', { type: 'search', name: 'q', value: this.#query.q })),
            el('button', { type: 'submit', class: 'button primary' }, say('reports.show')),
            el('a', { class: 'button', href: `/v1/reports?${new URLSearchParams({ ...this.#query, format: 'csv' })}` }, 'CSV'),
            el('button', { type: 'button', class: 'button report-print', on: { click: () => print() } }, say('reports.print'))));
    }

    /** @param {AbortSignal} signal */
    async read(signal) {
        const url = (/** @type {Record<string, string>} */ more) => `/v1/reports?${new URLSearchParams({ ...this.#query, ...more })}`;
        const [{ data, response }, slower, periods] = await Promise.all([
            request(url({ _end: String(MOST_ROWS) }), { signal }),
            get(url({ sort: 'slowdown', _end: String(RANKED) }), { signal }),
            get(url({ group: periodFor(this.#query.range) }), { signal }),
        ]);
        return { report: data, all: Number(response.headers.get('X-Total-Count')), slower, periods };
    }

    /** @param {{report: Report, all: number, slower: Report, periods: Report}} data */
    show({ report: { from, to, total, rows }, all, slower, periods }) {
        const [first, last] = [from, to].map((day) => dateWords(day, { dateStyle: 'long' }));
        const name = (/** @type {Row} */ row) => (this.#query.group === 'job' ? el('a', { href: jobPage(row.name) }, bdi(row.name)) : bdi(row.name || say('reports.nobody')));
        this.body.replaceChildren(el('div', { class: 'stack' },
            el('h2', {}, sayCount('reports.jobs', total.jobs, first, last), this.#query.q ? ' \u00b7 ' : '', bdi(this.#query.q)), headline(total),
            this.#charts.node,
            el('div', { class: 'report-pair' }, slowerPanel(slower.rows, Boolean(total.previous?.succeeded), name), unreliablePanel(rows, name)),
            panel('h-rows', say(this.#query.group === 'job' ? 'reports.rows.job' : 'reports.rows.other'), el('span', { class: 'count muted' }, say('reports.order')),
                el('div', { class: 'report-rows', role: 'group', tabindex: '0', 'aria-labelledby': 'h-rows' }, el('table', {},
                    el('thead', {}, el('tr', {}, ['name', ...Object.keys(COLUMNS)].map((column) => el('th', { scope: 'col' }, say(`reports.column.${column}`))))),
                    el('tbody', {}, rows.map((row) => el('tr', {}, el('th', { scope: 'row' }, name(row)), Object.values(COLUMNS).map((cell) => el('td', {}, cell(row))))))))),
            el('p', { class: 'muted' }, all > rows.length ? say('reports.cut', number(rows.length), number(all)) : '', ' ', say('reports.help'))));
        this.#charts.show(periods);
    }
}

customElements.define('dk-reports', ReportsPage);
