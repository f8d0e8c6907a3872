// How reliable jobs were in a period, and whether they got slower.

import { jobPage } from './address.js';
import { request } from './api.js';
import { bdi, el } from './dom.js';
import { Page } from './page.js';
import { dateWords, span } from './time.js';
import { number, part, say, sayCount } from './words.js';

const MOST_ROWS = 200;
const NOTABLE = 0.1;
const REASONS = ['down', 'no_leader', 'store', 'misfire', 'rollback'];

const known = (value, words) => (value === null || value === undefined ? '\u2013' : words(value));

function pace({ duration_mean_ms: now, previous }) {
    if (now === null || !previous?.duration_mean_ms) {
        return '\u2013';
    }
    const change = now / previous.duration_mean_ms - 1;
    const percent = number(Math.round(Math.abs(change) * 100));
    if (Math.abs(change) < NOTABLE) {
        return say('reports.same');
    }
    return el('span', { class: change > 0 ? 'worse' : '' }, change > 0 ? say('reports.slower', percent) : say('reports.faster', percent));
}

const COLUMNS = {
    success: (row) => el('span', { class: row.failed + row.missed > 0 ? 'worse' : '' }, known(row.success_rate, part)),
    before: (row) => known(row.previous?.success_rate, part),
    mean: (row) => known(row.duration_mean_ms, span),
    pace,
    ...Object.fromEntries(['due', 'ran', 'failed', 'missed', 'skipped'].map((count) => [count, (row) => number(row[count])])),
    p95: (row) => known(row.duration_p95_ms, span),
    late: (row) => known(row.lateness_p95_ms, span),
    kept: (row) => known(row.expectations_kept, part),
};

function headline(total) {
    const figure = (title, value, below) => el('div', { class: 'panel' }, el('dt', {}, title), el('dd', { class: 'headline' }, value), el('dd', { class: 'muted' }, below));
    const before = (name, words) => say('reports.earlier', known(total.previous?.[name], words));
    const reasons = REASONS.filter((reason) => total[`missed_${reason}`] > 0).map((reason) => say(`reports.missed.${reason}`, number(total[`missed_${reason}`])));
    return el('dl', { class: 'headlines' },
        figure(say('reports.success'), known(total.success_rate, part), before('success_rate', part)),
        figure(say('reports.trouble'), number(total.failed + total.missed), [say('reports.failures', number(total.failed)), ...reasons].join(', ')),
        figure(say('reports.duration'), known(total.duration_mean_ms, span), [before('duration_mean_ms', span), total.previous ? ' \u00b7 ' : '', total.previous ? pace(total) : '']),
        figure(say('reports.expectations'), known(total.expectations_kept, part), before('expectations_kept', part)));
}

class ReportsPage extends Page {
    prepare() {
        const given = new URLSearchParams(location.search);
        this.query = { range: given.get('range') || 'month', group: given.get('group') || 'job', q: given.get('q') ?? '' };
        const now = new Date();
        const lastMonth = new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth(), 0)).toISOString().slice(0, 7);
        const ranges = { month: say('reports.month'), [lastMonth]: say('reports.lastMonth'), ...Object.fromEntries([7, 30, 90, 365].map((days) => [`${days}d`, say('reports.days', days)])) };
        const choice = (name, options) => el('select', { name }, Object.entries({ ...options, [this.query[name]]: options[this.query[name]] ?? this.query[name] })
            .map(([value, words]) => el('option', { value, selected: value === this.query[name] }, words)));
        this.body.before(el('form', { class: 'report-form', action: '/ui/reports' },
            el('label', {}, say('reports.range'), choice('range', ranges)),
            el('label', {}, say('reports.group'), choice('group', { job: say('reports.byJob'), owner: say('reports.byOwner') })),
            el('label', {}, say('reports.search'), el('input', { type: 'search', name: 'q', value: this.query.q, placeholder: 'nightly' })),
            el('button', { type: 'submit', class: 'button primary' }, say('reports.show')),
            el('a', { class: 'button', href: `/v1/reports?${new URLSearchParams({ ...this.query, format: 'csv' })}` }, 'CSV'),
            el('button', { type: 'button', class: 'button', on: { click: () => print() } }, say('reports.print'))));
    }

    read(signal) {
        return request(`/v1/reports?${new URLSearchParams({ ...this.query, _end: MOST_ROWS })}`, { signal });
    }

    show({ data: { from, to, total, rows }, response }) {
        const all = Number(response.headers.get('X-Total-Count'));
        const [first, last] = [from, to].map((day) => dateWords(day, { dateStyle: 'long' }));
        const name = (row) => (this.query.group === 'job' ? el('a', { href: jobPage(row.name) }, bdi(row.name)) : bdi(row.name || say('reports.nobody')));
        this.body.replaceChildren(el('div', { class: 'stack' },
            el('h2', {}, sayCount('reports.jobs', total.jobs, first, last), this.query.q ? ' \u00b7 ' : '', bdi(this.query.q)), headline(total),
            el('div', { class: 'report-rows', role: 'region', tabindex: '0', 'aria-label': say('reports.order') }, el('table', {},
                el('thead', {}, el('tr', {}, ['name', ...Object.keys(COLUMNS)].map((column) => el('th', { scope: 'col' }, say(`reports.column.${column}`))))),
                el('tbody', {}, rows.map((row) => el('tr', {}, el('th', { scope: 'row' }, name(row)), Object.values(COLUMNS).map((cell) => el('td', {}, cell(row)))))))),
            el('p', { class: 'muted' }, say('reports.order'), ' ', all > rows.length ? say('reports.cut', number(rows.length), number(all)) : '', ' ', say('reports.help'))));
    }
}

customElements.define('dk-reports', ReportsPage);
