// Charts over time, drawn by uPlot: stacked bars or lines, in the theme's colours, usable by mouse and keyboard.

import { el } from './dom.js';
import { navigate } from './prefix.js';
import { timeTicks } from './scale.js';
import { tickLabel } from './time.js';
import { number } from './words.js';

/**
 * @typedef {object} Series
 * @property {string} label
 * @property {string} color a custom property of the theme, such as `--success`
 * @property {boolean} [hatched] for bars that must differ by more than their colour
 *
 * @typedef {object} Point a period, such as an hour or a day
 * @property {number} from milliseconds since 1970
 * @property {number} to
 * @property {string} title heading of its tooltip
 * @property {(number|null)[]} values one for each series; null leaves a gap
 * @property {string} [href] the page that a click or Enter opens
 * @property {() => void} [open] called instead
 * @property {string} [label] its text on the axis, if the chart has `slots`
 * @property {boolean} [picked] stays highlighted
 *
 * @typedef {{value: number, color: string}} Rule a dashed horizontal line
 *
 * @typedef {object} ChartOptions
 * @property {'bars'|'lines'} kind bars are stacked, the first series at the bottom
 * @property {number} height in pixels
 * @property {Series[]} series
 * @property {(value: number) => string} [format] for the axis and the tooltip
 * @property {number[]} [steps] the allowed distances of grid lines, ascending; by default 1, 2, 5, 10 …
 * @property {(low: number, high: number) => [number, number]} [range] the ends of the axis for the values; by default from 0
 * @property {number} [slots] if the points are numbered from 0 instead of timed: how many the width is divided into, at least
 */

const TICK_WIDTH = 68; // pixels; more than the widest label
const CHARACTER_WIDTH = 7.5;
const MIN_SEGMENT = 3; // pixels, so that one failure among thousands of runs is seen
const WHOLE_STEPS = Array.from({ length: 30 }, (none, i) => [1, 2, 5][i % 3] * 10 ** Math.floor(i / 3));

/** Distances of grid lines for durations in milliseconds. */
export const DURATION_STEPS = [1, 2, 5, 10, 20, 50, 100, 200, 500]
    .concat([1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800].map((seconds) => seconds * 1000))
    .concat([1, 2, 3, 6, 12, 24, 48, 120, 240, 720, 2400].map((hours) => hours * 3_600_000));

// @ts-expect-error -- the server takes this file from the WebJar
const loadLibrary = () => import('../lib/uplot.js');

/** Append `node` to the page, then call `show` as often as the data change. */
export class Chart {
    #options;
    /** @type {Point[]} */
    #points = [];
    /** @type {any} */
    #plot = null;
    /** @type {Rule[]} */
    #rules = [];
    #current = -1;
    #band = el('div', { class: 'chart-band', hidden: true });
    #tip = el('div', { class: 'chart-tip', role: 'status' });

    /** @param {ChartOptions} options */
    constructor(options) {
        this.#options = { format: number, steps: WHOLE_STEPS, range: fromZero, ...options };
        this.node = el('div', { class: 'chart', role: 'group', tabindex: '0' }, this.#tip);
        this.node.style.height = `${options.height}px`;
        this.node.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => this.#key(event));
        this.node.addEventListener('blur', () => this.#select(-1));
        loadLibrary().then(({ default: UPlot }) => this.#start(UPlot));
    }

    /**
     * @param {Point[]} points oldest first
     * @param {string} label what the chart says, for screen readers
     * @param {Rule[]} [rules]
     */
    show(points, label, rules = []) {
        this.#points = points;
        this.#rules = rules;
        this.node.setAttribute('aria-label', label);
        this.node.classList.toggle('has-links', points.some((point) => point.href ?? point.open));
        this.#plot?.setData(this.#data());
    }

    /** @param {any} UPlot */
    #start(UPlot) {
        const { height } = this.#options;
        const plot = new UPlot(this.#config(), this.#data(), this.node);
        this.#plot = plot;
        plot.under.append(this.#band);
        const under = (/** @type {MouseEvent} */ event) => {
            const at = plot.posToVal(event.clientX - plot.over.getBoundingClientRect().left, 'x');
            return this.#points.findIndex((point) => at >= point.from && at < point.to);
        };
        plot.over.addEventListener('mousemove', (/** @type {MouseEvent} */ event) => this.#select(under(event)));
        plot.over.addEventListener('mouseleave', () => this.#select(-1));
        plot.over.addEventListener('click', (/** @type {MouseEvent} */ event) => this.#open(under(event)));
        new ResizeObserver(() => this.node.clientWidth > 0 && plot.setSize({ width: this.node.clientWidth, height })).observe(this.node);
        matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => plot.redraw(true, true));
    }

    #config() {
        const { kind, height, series, format, steps, range, slots } = this.#options;
        const style = { font: `12px ${getComputedStyle(document.body).fontFamily}`, stroke: () => color('--muted') };
        const line = { stroke: () => color('--line'), width: 1 };
        return {
            width: this.node.clientWidth || 300,
            height,
            ms: 1,
            padding: [8, 20, 0, 0],
            legend: { show: false },
            cursor: { show: false },
            scales: {
                x: { range: () => [this.#points[0]?.from ?? 0, Math.max(slots ?? 0, this.#points.at(-1)?.to ?? 1)] },
                y: { range: (/** @type {any} */ plot, /** @type {number|null} */ low, /** @type {number|null} */ high) => range(low ?? 0, high ?? 0) },
            },
            axes: [{
                ...style, size: 30, grid: { show: false }, ticks: { ...line, size: 5 },
                splits: (/** @type {any} */ plot) => this.#ticks(plot),
                values: (/** @type {any} */ plot, /** @type {number[]} */ ticks) => ticks.map((at) => (slots ? this.#points[Math.floor(at)].label : tickLabel(at))),
            }, {
                ...style, grid: line, ticks: { show: false }, incrs: steps, space: 40,
                values: (/** @type {any} */ plot, /** @type {number[]} */ values) => values.map((value) => (value === 0 ? '0' : format(value))),
                size: (/** @type {any} */ plot, /** @type {string[]|null} */ labels) => 10 + CHARACTER_WIDTH * Math.max(2, ...(labels ?? []).map((text) => text.length)),
            }],
            series: [{}, ...(kind === 'bars'
                ? [{ paths: () => null, points: { show: false } }]
                : series.map((each) => ({ stroke: () => color(each.color), width: 2, points: { size: 5, fill: () => color(each.color) } })))],
            hooks: { draw: [(/** @type {any} */ plot) => kind === 'bars' && this.#drawBars(plot), (/** @type {any} */ plot) => this.#drawRules(plot)] },
        };
    }

    /** As many as fit, but none within a point's period. @param {any} plot */
    #ticks(plot) {
        const points = this.#points;
        const { min, max } = plot.scales.x;
        const fitting = plot.bbox.width / devicePixelRatio / TICK_WIDTH;
        if (this.#options.slots) {
            const stride = Math.ceil((max - min) / fitting);
            return points.map(({ from }) => from + 0.5).filter((at, i) => i % stride === 0 && points[i].label !== points[i - stride]?.label);
        }
        return points.length > 0 ? timeTicks(min, max, Math.max(1, Math.min(points.length + 0.5, fitting))).at : [];
    }

    /** For bars uPlot gets only the totals, which set the scale. */
    #data() {
        const times = this.#points.map(({ from, to }) => (from + to) / 2);
        return this.#options.kind === 'bars'
            ? [times, this.#points.map(({ values }) => values.reduce((sum, value) => (sum ?? 0) + (value ?? 0), 0))]
            : [times, ...this.#options.series.map((each, i) => this.#points.map(({ values }) => values[i]))];
    }

    /** uPlot does not stack bars. @param {any} plot */
    #drawBars(plot) {
        const { ctx } = plot;
        const fills = this.#options.series.map((each) => (each.hatched ? hatching(ctx, color(each.color)) : color(each.color)));
        const base = plot.valToPos(0, 'y', true);
        ctx.save();
        for (const { from, to, values, picked } of this.#points) {
            const [left, right] = [from, to].map((at) => Math.round(plot.valToPos(at, 'x', true)));
            const gap = right - left < 3 ? 0 : Math.max(1, Math.round((right - left) * 0.16));
            if (picked) {
                ctx.fillStyle = color('--line');
                ctx.fillRect(left, plot.bbox.top, right - left, plot.bbox.height);
            }
            let top = Math.round(base);
            values.forEach((value, i) => {
                const height = value ? Math.round(Math.max(MIN_SEGMENT * devicePixelRatio, base - plot.valToPos(Math.min(value, plot.scales.y.max), 'y', true))) : 0;
                top -= height;
                ctx.fillStyle = fills[i];
                ctx.fillRect(left + Math.floor(gap / 2), top, right - left - gap, height);
            });
            if (values.some((value) => Number(value) > plot.scales.y.max)) { // a gap marks a bar that is cut off
                ctx.clearRect(left, plot.bbox.top + 5 * devicePixelRatio, right - left, 3 * devicePixelRatio);
            }
        }
        ctx.restore();
    }

    /** @param {any} plot */
    #drawRules(plot) {
        const { ctx, bbox } = plot;
        ctx.save();
        ctx.setLineDash([5 * devicePixelRatio, 4 * devicePixelRatio]);
        for (const rule of this.#rules.filter(({ value }) => value <= plot.scales.y.max)) {
            Object.assign(ctx, { strokeStyle: color(rule.color), lineWidth: devicePixelRatio });
            ctx.stroke(new Path2D(`M${bbox.left} ${Math.round(plot.valToPos(rule.value, 'y', true)) + 0.5}h${bbox.width}`));
        }
        ctx.restore();
    }

    /** @param {KeyboardEvent} event */
    #key(event) {
        const last = this.#points.length - 1;
        /** @type {Record<string, number>} */
        const moves = { ArrowLeft: this.#current < 0 ? last : Math.max(0, this.#current - 1), ArrowRight: Math.min(last, this.#current + 1), Home: 0, End: last, Escape: -1 };
        if (event.key === 'Enter') {
            this.#open(this.#current);
        } else if (Object.hasOwn(moves, event.key) && !event.altKey && !event.metaKey) {
            event.preventDefault();
            this.#select(moves[event.key]);
        }
    }

    /** @param {number} index */
    #open(index) {
        const point = this.#points[index];
        point?.open?.();
        if (point?.href) {
            navigate(point.href);
        }
    }

    /** Highlights a point and shows its values beside it. @param {number} index -1 for none */
    #select(index) {
        if (index === this.#current || !this.#plot) {
            return;
        }
        this.#current = index;
        const point = this.#points[index];
        this.#band.hidden = !point;
        this.#tip.replaceChildren(...(point ? this.#describe(point) : []));
        if (point) {
            const [left, right] = [point.from, point.to].map((at) => this.#plot.valToPos(at, 'x'));
            Object.assign(this.#band.style, { left: `${left}px`, width: `${right - left}px` });
            const { offsetLeft } = this.#plot.over;
            const fits = offsetLeft + right + 8 + this.#tip.offsetWidth <= this.node.clientWidth;
            this.#tip.style.left = `${Math.max(0, offsetLeft + (fits ? right + 8 : left - 8 - this.#tip.offsetWidth))}px`;
        }
    }

    /** @param {Point} point */
    #describe({ title, values }) {
        return [el('p', { class: 'strong' }, title), ...this.#options.series.flatMap((each, i) => {
            const value = values[i];
            return value === null && this.#options.kind === 'bars' ? [] : el('p', {}, swatch(each), el('span', { class: 'grow muted' }, each.label), ' ', value === null ? '\u2013' : this.#options.format(value));
        })];
    }
}

/**
 * @param {number} low
 * @param {number} high
 * @returns {[number, number]}
 */
function fromZero(low, high) {
    return [0, (high || 1) * 1.08];
}

/** A sample of a series' colour, for legends. @param {Series} series */
export function swatch(series) {
    const node = el('span', { class: series.hatched ? 'swatch is-hatched' : 'swatch' });
    node.style.setProperty('--state', `var(${series.color})`);
    return node;
}

/** @param {string} property */
function color(property) {
    return getComputedStyle(document.documentElement).getPropertyValue(property);
}

/**
 * @param {CanvasRenderingContext2D} ctx
 * @param {string} stroke
 */
function hatching(ctx, stroke) {
    const size = Math.round(6 * devicePixelRatio);
    const tile = Object.assign(document.createElement('canvas'), { width: size, height: size });
    const pen = /** @type {CanvasRenderingContext2D} */ (tile.getContext('2d'));
    Object.assign(pen, { strokeStyle: stroke, lineWidth: size / 2.6 });
    pen.stroke(new Path2D([0, 1, 2].map((i) => `M${i * size + size} ${-size}l${-3 * size} ${3 * size}`).join('')));
    return ctx.createPattern(tile, 'repeat');
}
