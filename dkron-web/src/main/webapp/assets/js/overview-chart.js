// The main chart: all runs of the range by hour, from the stored totals. A bar leads to its runs.

import { ApiError, get } from './api.js';
import { Chart, swatch } from './chart.js';
import { bdi, el, setChildren, setText } from './dom.js';
import { panel } from './panels.js';
import { rangeOf, runsPage } from './runs-address.js';
import { statusWord } from './status.js';
import { axisTime, instant } from './time.js';
import { number, part, say, sayCount } from './words.js';

/** @typedef {{at: string, complete: boolean} & Record<string, any>} Hour */

const HOUR = 3_600_000;
const DEFAULT_RANGE = '24h';
const MIN_BAR = 6; // pixels; narrower bars are merged
const MERGED_HOURS = [1, 2, 3, 6, 12];
const REFRESH_INTERVAL = 10_000;

/** @type {Record<string, number>} */
const RANGES = { '6h': 6, '24h': 24, '7d': 168 };

// From the bottom, where small counts are easiest to compare.
const SERIES = [
    { state: 'failed', color: '--failed' },
    { state: 'missed', color: '--missed', hatched: true },
    { state: 'cancelled', color: '--cancelled' },
    { state: 'success', color: '--chart-success' },
];

export class RunChart {
    #series = SERIES.map((each) => ({ ...each, label: statusWord(each.state) }));
    #chart = new Chart({ kind: 'bars', height: 280, series: this.#series });
    #ranges = el('div', { class: 'ranges', role: 'group', 'aria-label': say('range.label') });
    #rate = el('span', { class: 'run-rate muted' });
    #totals = el('ul', { class: 'legend' });
    #note = el('p', { class: 'muted small-print' });
    #range = DEFAULT_RANGE;
    /** @type {Hour[]} */
    #hours = [];
    #timer = 0;
    #lastRead = 0;

    node = panel('h-results', say('runs.title'), [this.#rate, this.#ranges], this.#totals, el('div', { class: 'drawings' }, this.#chart.node), this.#note);

    constructor() {
        this.#ranges.append(...Object.keys(RANGES).map((name) => el('button', { type: 'button', class: 'button small', value: name, on: { click: () => {
            history.pushState(null, '', name === DEFAULT_RANGE ? location.pathname : `?range=${name}`);
            this.#open();
        } } }, say(`range.${name}`))));
        window.addEventListener('popstate', () => this.#open());
        new ResizeObserver(() => this.#draw()).observe(this.#chart.node);
        this.#open();
    }

    #open() {
        const given = new URLSearchParams(location.search).get('range') ?? '';
        this.#range = given === '1h' ? '6h' : Object.hasOwn(RANGES, given) ? given : DEFAULT_RANGE; // bookmarks may have 1h
        [...this.#ranges.children].forEach((button) => button.setAttribute('aria-pressed', String(button.value === this.#range)));
        this.#read();
    }

    /** Reads again, at most once in the interval. */
    refreshSoon() {
        this.#timer ||= setTimeout(() => this.#read(), Math.max(0, this.#lastRead + REFRESH_INTERVAL - Date.now()));
    }

    async #read() {
        clearTimeout(this.#timer);
        [this.#timer, this.#lastRead] = [0, Date.now()];
        const range = this.#range;
        try {
            const { hours } = await get(`/v1/stats/hourly?hours=${RANGES[range] + 1}`); // the last one has only begun
            if (range === this.#range) {
                this.#hours = hours;
                setText(this.#note, say(hours.every((/** @type {Hour} */ hour) => hour.complete) ? 'overview.results.what' : 'overview.results.incomplete'));
                this.#draw();
            }
        } catch (failure) {
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
            this.#note.replaceChildren(say('error.read'), ' ', bdi(failure.message));
        }
    }

    #draw() {
        if (this.#hours.length === 0) {
            return;
        }
        const size = MERGED_HOURS.find((hours) => this.#chart.node.clientWidth / (this.#hours.length / hours) >= MIN_BAR) ?? 1;
        const points = merged(this.#hours, size).map(({ from, to, values }) => ({
            from, to, values, title: `${axisTime(from, 24 * HOUR)}, ${axisTime(from, HOUR)} \u2013 ${axisTime(to, HOUR)}`, href: runsPage({ range: rangeOf(from, to) }),
        }));
        const totals = SERIES.map((each, i) => points.reduce((sum, point) => sum + point.values[i], 0));
        const [failed, , , success] = totals;
        const rate = success + failed === 0 ? say('overview.rate.none') : sayCount('overview.rate', success + failed, part(success / (success + failed)));
        setText(this.#rate, rate);
        this.#chart.show(points, say('overview.results.label', rate));
        const range = rangeOf(points[0].from, points[points.length - 1].to);
        setChildren(this.#totals, `${range} ${totals}`, () => [3, 0, 1, 2].filter((i) => totals[i] > 0 || i !== 2).map((i) => el('li', {},
            el('a', { href: runsPage({ range, state: SERIES[i].state }) }, swatch(this.#series[i]), el('span', { class: 'figure' }, number(totals[i])), el('span', { class: 'muted' }, this.#series[i].label)))));
    }
}

/**
 * Adds up neighbouring hours, in periods that begin at the viewer's midnight.
 * @param {Hour[]} hours
 * @param {number} size hours of a period
 */
function merged(hours, size) {
    /** @type {{from: number, to: number, values: number[]}[]} */
    const periods = [];
    for (const hour of hours) {
        const from = Number(instant(hour.at));
        if (periods.length === 0 || new Date(from).getHours() % size === 0) {
            periods.push({ from, to: from, values: SERIES.map(() => 0) });
        }
        const last = periods[periods.length - 1];
        last.to = from + HOUR;
        last.values = last.values.map((sum, i) => sum + Number(hour[SERIES[i].state]));
    }
    return periods;
}
