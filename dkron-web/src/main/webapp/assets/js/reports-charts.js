// The charts of a report: success rate and duration by day, week or month.

import { Chart, DURATION_STEPS, swatch } from './chart.js';
import { el } from './dom.js';
import { panel } from './panels.js';
import { rangeOf, runsPage } from './runs-address.js';
import { dateWords, roundSpan } from './time.js';
import { number, part, say } from './words.js';

/**
 * @typedef {object} Figures
 * @property {number} succeeded
 * @property {number} failed
 * @property {number} missed
 * @property {number|null} success_rate
 * @property {number|null} duration_mean_ms
 * @property {number|null} duration_p95_ms
 *
 * @typedef {Figures & {name: string, jobs: number, previous: (Figures & Record<string, any>)|null} & Record<string, any>} Row
 * @typedef {{from: string, to: string, total: Row, rows: Row[]}} Report
 */

const HEIGHT = 220;
const DAY = 86_400_000;
const RATE_STEPS = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5];

/** Longer ranges get longer periods, since the server reads all jobs for each. @param {string} range */
export function periodFor(range) {
    const days = Number(/^(\d+)d$/.exec(range)?.[1] ?? 31);
    return days <= 31 ? 'day' : days <= 120 ? 'week' : 'month';
}

export class ReportCharts {
    #durationSeries = [{ label: say('reports.chart.mean'), color: '--link' }, { label: say('reports.chart.p95'), color: '--edge' }];
    #success = new Chart({
        kind: 'lines', height: HEIGHT, series: [{ label: say('reports.success'), color: '--success' }], format: part, steps: RATE_STEPS,
        range: (low) => [Math.max(0, 1 - Math.max(0.01, (1 - low) * 1.25)), 1],
    });
    #duration = new Chart({ kind: 'lines', height: HEIGHT, series: this.#durationSeries, format: roundSpan, steps: DURATION_STEPS });
    #period;

    /** @param {string} period of `periodFor` */
    constructor(period) {
        this.#period = period;
        const legend = el('span', { class: 'count muted chart-legend' }, this.#durationSeries.map((series) => [swatch(series), series.label]));
        this.node = el('div', { class: 'report-pair' },
            panel('h-success', say(`reports.chart.success.${period}`), null, el('div', { class: 'drawings' }, this.#success.node)),
            panel('h-duration', say(`reports.chart.duration.${period}`), legend, el('div', { class: 'drawings' }, this.#duration.node)));
    }

    /** @param {Report} report with a row for each period */
    show({ to, rows }) {
        const afterLast = new Date(Date.parse(to) + DAY).toISOString().slice(0, 10);
        const periods = rows.map((row, i) => {
            const next = rows[i + 1]?.name ?? afterLast;
            const last = new Date(Date.parse(next) - DAY).toISOString().slice(0, 10);
            const dates = last === row.name ? dateWords(last) : `${dateWords(row.name)} \u2013 ${dateWords(last)}`;
            return { row, dates, from: axisPosition(row.name), to: axisPosition(next), range: rangeOf(Date.parse(row.name), Date.parse(next)) };
        });
        const label = (/** @type {string} */ kind) => say('reports.chart.label', say(`reports.chart.${kind}.${this.#period}`));
        this.#success.show(periods.map(({ row, dates, from, to: end, range }) => ({
            from, to: end, values: [row.success_rate], title: say('reports.chart.counts', dates, number(row.failed), number(row.missed)), href: runsPage({ range }),
        })), label('success'));
        this.#duration.show(periods.map(({ row, dates, from, to: end, range }) => ({
            from, to: end, values: [row.duration_mean_ms, row.duration_p95_ms], title: dates, href: runsPage({ range }),
        })), label('duration'));
    }
}

/** Where a day in UTC begins on the axis: its point lies on the tick of that date, which is at the viewer's midnight. @param {string} date */
function axisPosition(date) {
    return new Date(`${date}T00:00`).getTime() - DAY / 2;
}
