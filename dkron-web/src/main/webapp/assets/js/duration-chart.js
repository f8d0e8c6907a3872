// A chart with a bar for each run, newest at the right, and a line for the median: of their durations, or their start delays.

import { Chart, DURATION_STEPS } from './chart.js';
import { quantile } from './scale.js';
import { lookOf, statusWord } from './status.js';
import { axisTime, roundSpan, stamp } from './time.js';

/**
 * @typedef {object} Bar
 * @property {number} at when the run began
 * @property {number} ms
 * @property {string} status
 * @property {string} [name] for its tooltip
 * @property {string} [href]
 * @property {() => void} [open]
 * @property {boolean} [picked]
 */

const HEIGHT = 140;
const MIN_SLOTS = 40; // keeps the bars of a few runs narrow
const MIN_AXIS = 10; // ms
const USUAL = 0.9; // share of runs that count as usual
const FAR = 3; // a run this many times longer than the usual ones would flatten the chart
const MINUTE = 60_000;
const DAY = 86_400_000;

/** @returns {import('./chart.js').Series[]} one for each status of an ended run */
export function statusSeries() {
    return [
        { label: statusWord('success'), color: '--chart-success' },
        { label: statusWord('failed'), color: '--failed', hatched: true },
        { label: statusWord('partially_failed'), color: '--waiting', hatched: true },
        { label: statusWord('cancelled'), color: '--cancelled' },
    ];
}

export class DurationChart {
    #end = MIN_AXIS;
    #series;
    #chart;

    /** @param {import('./chart.js').Series[]} series those of `statusSeries`, or a single one for all bars */
    constructor(series) {
        this.#series = series;
        this.#chart = new Chart({ kind: 'bars', height: HEIGHT, series, format: roundSpan, steps: DURATION_STEPS, slots: MIN_SLOTS, range: () => [0, this.#end] });
        this.node = this.#chart.node;
    }

    /**
     * @param {Bar[]} bars oldest first
     * @param {string} label for screen readers
     * @param {number|null} [timeout] drawn if it fits
     */
    show(bars, label, timeout = null) {
        this.#end = axisEnd(bars) * 1.08;
        const precision = bars.length > 0 && Date.now() - bars[0].at > DAY ? DAY : MINUTE;
        const points = bars.map(({ at, ms, status, name, href, open, picked }, i) => {
            const own = this.#series.length === 1 ? 0 : ['success', 'failed', 'partial', 'cancelled'].indexOf(lookOf(status));
            return {
                from: i, to: i + 1, label: axisTime(at, precision), title: [name, stamp(at, Date.now())].filter(Boolean).join(', '),
                values: this.#series.map((each, index) => (index === own ? ms : null)), href, open, picked,
            };
        });
        this.#chart.show(points, label, rules(bars, timeout));
    }
}

/**
 * The lines across the chart.
 * @param {{ms: number}[]} runs
 * @param {number|null} timeout
 */
export function rules(runs, timeout) {
    const { median } = summary(runs);
    return [
        ...(median === null ? [] : [{ value: median, color: '--text' }]),
        ...(timeout === null || timeout > axisEnd(runs) ? [] : [{ value: timeout, color: '--failed' }]),
    ];
}

/** The end of the axis: the longest run, except for a few outliers. @param {{ms: number}[]} runs */
export function axisEnd(runs) {
    const durations = runs.map((run) => run.ms);
    const usual = quantile(durations, USUAL) ?? 0;
    return Math.max(MIN_AXIS, ...durations.filter((ms) => ms <= Math.max(usual, 1) * FAR));
}

/** In milliseconds; null without runs. @param {{ms: number}[]} runs */
export function summary(runs) {
    const durations = runs.map((run) => run.ms);
    return { median: quantile(durations, 0.5), longest: durations.length ? Math.max(...durations) : null };
}
