// Runs on a time axis, by job or by node. A bar's length is the duration. Dragging zooms in.

import { runPage } from './address.js';
import { bdi, el } from './dom.js';
import { UNSTARTED } from './runs-address.js';
import { MAX_LANES, arrange } from './runs-lanes.js';
import { timeTicks } from './scale.js';
import { lookOf, statusWord } from './status.js';
import { plain } from './text.js';
import { instant, span, stamp, tickLabel } from './time.js';
import { number, say, sayCount } from './words.js';

/**
 * @typedef {import('./runs-lanes.js').Bar & {label: string, href: string, title: () => string}} Bar
 * @typedef {object} TimelineData
 * @property {import('./runs-address.js').Run[]} runs
 * @property {import('./runs-rows.js').Unstarted[]} unstarted
 * @property {boolean} byNode
 * @property {number} from
 * @property {number} to
 * @property {(name: string) => string} rowPage the list of a row's runs, which is also the way to them by keyboard
 */

const TICK_WIDTH = 68;
const MIN_DRAG = 8;
const MIN_LABELLED = 64; // pixels of a bar with text in it
const MIN_SPAN = 1000;
const LEGEND = ['success', 'failed', 'running', 'waiting', 'cancelled', ...UNSTARTED, 'made_up'];

export class RunTimeline {
    /** @type {TimelineData|null} */
    #data = null;
    #width = 0;
    #zoom;
    #legend = el('div', { class: 'lane-legend muted', 'aria-hidden': 'true' });
    #axis = el('div', { class: 'lane-axis' });
    #grid = el('div', { class: 'lane-grid' });
    #rows = el('ul', { class: 'lane-rows' });

    /** @param {(from: number, to: number) => void} zoom */
    constructor(zoom) {
        this.#zoom = zoom;
        this.node = el('div', { class: 'timeline' },
            this.#legend,
            el('div', { class: 'lane-head', 'aria-hidden': 'true' }, this.#axis),
            el('div', { class: 'lane-body', on: { pointerdown: (/** @type {PointerEvent} */ event) => this.#drag(event) } }, this.#grid, this.#rows));
        new ResizeObserver(() => this.#axis.clientWidth !== this.#width && this.#draw()).observe(this.#axis);
    }

    /** @param {TimelineData} data */
    show(data) {
        this.#data = data;
        const states = new Set([...data.runs, ...data.unstarted].map(({ state }) => (state === 'lost' ? 'failed' : state)));
        this.#legend.replaceChildren(...LEGEND.filter((state) => states.has(state)).map((state) => el('span', {}, el('span', { class: `lane-bar is-${lookOf(state)}` }), statusWord(state))),
            el('span', { class: 'lane-hint' }, say('runs.timeline.hint')));
        this.#draw();
    }

    #draw() {
        this.#width = this.#axis.clientWidth;
        if (!this.#data || this.#width === 0) {
            return;
        }
        const { runs, unstarted, byNode, from, to, rowPage } = this.#data;
        const now = Date.now();
        const x = (/** @type {number} */ at) => Math.max(0, Math.min(1, (at - from) / (to - from))) * this.#width;
        const ticks = timeTicks(from, to, Math.max(1, this.#width / TICK_WIDTH)).at;
        const place = (/** @type {HTMLElement} */ node, /** @type {number} */ at) => {
            node.style.left = `${x(at)}px`;
            return node;
        };
        this.#axis.replaceChildren(...ticks.filter((at) => x(at) > 12 && x(at) < this.#width - 12).map((at) => place(el('span', {}, tickLabel(at)), at)));
        this.#grid.replaceChildren(...ticks.map((at) => place(el('i'), at)), now < to ? place(el('i', { class: 'lane-now' }), now) : '');
        const focused = this.#rows.querySelector(':focus')?.getAttribute('href');
        const rows = arrange([...runs.map((run) => runBar(run, byNode, now)), ...unstarted.map((run) => unstartedBar(run, byNode, now))]);
        this.#rows.replaceChildren(...rows.map(({ name, lanes, bars }) => {
            const track = el('div', { class: 'lane-track', 'aria-hidden': 'true' }, bars.map((bar) => barNode(bar, x)));
            track.style.setProperty('--lanes', String(lanes));
            const label = name === '' ? el('span', { class: 'lane-name muted' }, say('runs.timeline.noNode')) : el('a', { class: 'lane-name', href: rowPage(name), title: plain(name) }, bdi(name));
            return el('li', {}, label, el('span', { class: 'hidden' }, summary(bars)), track);
        }));
        if (focused) {
            [...this.#rows.querySelectorAll('a.lane-name')].find((link) => link.getAttribute('href') === focused)?.focus({ preventScroll: true });
        }
    }

    /** @param {PointerEvent} down */
    #drag(down) {
        const { left } = this.#axis.getBoundingClientRect();
        if (!this.#data || down.button !== 0 || down.pointerType === 'touch' || down.clientX < left) {
            return;
        }
        down.preventDefault();
        const { from, to } = this.#data;
        const veil = el('i', { class: 'lane-veil' });
        const stop = new AbortController();
        const ends = (/** @type {PointerEvent} */ event) => [down, event].map(({ clientX }) => Math.max(0, Math.min(this.#width, clientX - left))).sort((a, b) => a - b);
        const finish = () => {
            stop.abort();
            veil.remove();
        };
        window.addEventListener('pointermove', (event) => {
            const [start, end] = ends(event);
            Object.assign(veil.style, { left: `${start}px`, width: `${end - start}px` });
            this.#grid.append(veil);
        }, { signal: stop.signal });
        window.addEventListener('pointercancel', finish, { signal: stop.signal });
        window.addEventListener('pointerup', (event) => {
            finish();
            const pixels = ends(event);
            const [start, end] = pixels.map((pixel) => from + (pixel / this.#width) * (to - from));
            if (pixels[1] - pixels[0] >= MIN_DRAG) {
                // A drag within one bar would also open it.
                window.addEventListener('click', (click) => click.preventDefault(), { capture: true, once: true, signal: AbortSignal.timeout(100) });
                this.#zoom(start, Math.max(end, start + MIN_SPAN));
            }
        }, { signal: stop.signal });
    }
}

/**
 * @param {import('./runs-address.js').Run} run
 * @param {boolean} byNode
 * @param {number} now
 * @returns {Bar}
 */
function runBar(run, byNode, now) {
    const start = Number(instant(run.started_at));
    const end = Math.max(start, instant(run.finished_at) ?? now);
    return {
        row: byNode ? run.node_name : run.job_name, state: run.state, start, end, href: runPage(run.job_name, run.id), label: byNode ? run.job_name : span(end - start),
        title: () => say('runs.timeline.bar', plain(run.job_name), plain(run.node_name), statusWord(run.state), stamp(start, now), span(end - start)),
    };
}

/**
 * @param {import('./runs-rows.js').Unstarted} run
 * @param {boolean} byNode
 * @param {number} now
 * @returns {Bar}
 */
function unstartedBar({ job_name: job, state, first, last, href, why }, byNode, now) {
    return {
        row: byNode ? '' : job, state, start: first, end: Math.max(first, Math.min(last, now)), href, label: '',
        title: () => `${plain(job)}: ${statusWord(state)}\n${stamp(first, now)}, ${plain(why)}`,
    };
}

/**
 * @param {Bar & {lane: number}} bar
 * @param {(at: number) => number} x
 */
function barNode(bar, x) {
    const width = x(bar.end) - x(bar.start);
    const node = el('a', { class: `lane-bar is-${lookOf(bar.state)}`, href: bar.href, tabindex: '-1' }, width >= MIN_LABELLED && bar.lane < MAX_LANES - 1 && bar.label ? bdi(bar.label) : null);
    node.addEventListener('pointerenter', () => { node.title = bar.title(); }); // formatting thousands of times at once is slow
    Object.assign(node.style, { left: `${x(bar.start)}px`, width: `${width}px` });
    node.style.setProperty('--lane', String(bar.lane));
    return node;
}

/** What a row says to a screen reader. @param {Bar[]} bars */
function summary(bars) {
    const runs = bars.filter((bar) => !UNSTARTED.includes(bar.state) && bar.state !== 'made_up');
    const failed = runs.filter((bar) => lookOf(bar.state) === 'failed');
    return sayCount('runs.timeline.row', runs.length, number(failed.length)) + (bars.some((bar) => bar.state === 'missed') ? `; ${say('overview.missed')}` : '');
}
