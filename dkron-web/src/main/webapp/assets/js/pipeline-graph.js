// The graph of a pipeline: a card for each job and an arrow from each parent, placed by dagre. It can be zoomed and dragged.

import { needTerms } from './chain-model.js';
import { el, setChildren, setText } from './dom.js';
import { drawableLevels } from './pipeline-model.js';
import { itemWords, took } from './pipeline-runs.js';
import { lookOf, statusIcon, statusWord } from './status.js';
import { svg } from './svg.js';
import { plain } from './text.js';
import { say, sayCount } from './words.js';

/** @typedef {import('./pipeline-model.js').Step} Step */
/** @typedef {{x: number, y: number}} Point */

const SPACING = { nodesep: 14, edgesep: 8, ranksep: 36, marginx: 16, marginy: 16 };
const USUAL_CARD = { width: 200, height: 80 }; // with its gaps
const LABEL = { charWidth: 7, lineHeight: 14, maxChars: 24, maxLines: 3 };
const READABLE_SCALE = 0.7;
const MAX_SCALE = 2;
const ZOOM_STEP = 1.25;

/** @returns {Promise<any>} */
export async function loadDagre() {
    // @ts-expect-error -- the server takes this file from the WebJar
    return (await import(`../lib/dagre.js`)).default; // backticks: not preloaded, since the list does not need it
}

export class PipelineGraph {
    #dagre;
    #canvas = el('div', { class: 'flow' });
    #extent = el('div', { class: 'flow-extent' }, this.#canvas);
    #frame = el('div', { class: 'flow-frame', role: 'group', 'aria-label': say('pipelines.graph') }, this.#extent);
    #legend = el('span', { class: 'muted grow' });
    /** @type {Map<string, HTMLElement>} */
    #cards = new Map();
    #structure = '';
    #selected = '';
    #size = { width: 1, height: 1 };
    #scale = 1;

    /** @param {any} dagre */
    constructor(dagre) {
        this.#dagre = dagre;
        /** @type {(text: string, label: string|null, scale: () => number) => HTMLElement} */
        const button = (text, label, scale) => el('button', { type: 'button', class: 'button small', 'aria-label': label, title: label, on: { click: () => this.#zoom(scale()) } }, text);
        this.node = el('div', { class: 'panel pipeline-graph' }, this.#frame, el('div', { class: 'flow-tools' }, this.#legend,
            button('\u2212', say('pipelines.zoomOut'), () => this.#scale / ZOOM_STEP), button('+', say('pipelines.zoomIn'), () => this.#scale * ZOOM_STEP),
            button(say('pipelines.fit'), null, () => this.#fittingScale())));
        this.#frame.addEventListener('wheel', (/** @type {WheelEvent} */ event) => {
            if (event.ctrlKey) { // also a pinch on a touchpad
                event.preventDefault();
                this.#zoom(this.#scale * ZOOM_STEP ** (-event.deltaY / 100));
            }
        });
        this.#frame.addEventListener('pointermove', (/** @type {PointerEvent} */ event) => {
            if (event.pointerType === 'mouse' && event.buttons === 1) {
                this.#frame.scrollBy(-event.movementX, -event.movementY);
            }
        });
    }

    /**
     * Zoom and position stay unless the structure has changed. The node must be in the page, since the cards are measured.
     * @param {Step[]} all
     * @param {string} selected
     * @param {(step: string) => string} address with the path prefix
     */
    show(all, selected, address) {
        const levels = drawableLevels(all);
        const steps = all.filter(({ name }) => levels.has(name));
        const structure = JSON.stringify(steps.map(({ name, needs, suspended, items, on_failure: onFailure }) => [name, needs, suspended, Boolean(items), onFailure]));
        const changed = structure !== this.#structure;
        if (changed) {
            this.#cards = new Map(steps.map(({ name }) => [name, el('a', { 'data-job': name, 'data-focus': `card ${name}` })]));
            this.#canvas.replaceChildren(...this.#cards.values());
        }
        steps.forEach((step) => fillCard(this.#card(step.name), step, step.name === selected, address(step.name)));
        setText(this.#legend, steps.length < all.length ? sayCount('chain.more', all.length - steps.length) : say('pipelines.legend'));
        if (changed) {
            this.#layOut(steps, this.#direction([...levels.values()]));
            this.#zoom(Math.max(READABLE_SCALE, this.#fittingScale()));
        }
        for (const line of this.#canvas.querySelectorAll('.flow-arrow')) {
            line.classList.toggle('selected', line.dataset.from === selected || line.dataset.to === selected);
        }
        if (levels.has(selected) && (changed || selected !== this.#selected)) {
            this.#reveal(this.#card(selected), changed);
        }
        this.#structure = structure;
        this.#selected = selected;
    }

    /** @param {string} name */
    #card(name) {
        return /** @type {HTMLElement} */ (this.#cards.get(name));
    }

    /** From left to right, unless it fits better from top to bottom. @param {number[]} levels */
    #direction(levels) {
        const depth = Math.max(...levels) + 1;
        const breadth = Math.max(...levels.map((level) => levels.filter((other) => other === level).length));
        const fit = (/** @type {number} */ columns, /** @type {number} */ rows) => this.#fittingScale({ width: columns * USUAL_CARD.width, height: rows * USUAL_CARD.height });
        return fit(depth, breadth) >= fit(breadth, depth) ? 'LR' : 'TB';
    }

    /** @param {Step[]} steps @param {string} rankdir */
    #layOut(steps, rankdir) {
        const graph = new this.#dagre.graphlib.Graph().setGraph({ rankdir, ...SPACING });
        const id = (/** @type {string} */ name) => `job ${name}`; // dagre keeps ids in plain objects, where "constructor" is taken
        this.#cards.forEach((card, name) => graph.setNode(id(name), { width: card.offsetWidth, height: card.offsetHeight }));
        steps.forEach(({ name, needs, on_failure: onFailure }) => needs.filter(({ job }) => this.#cards.has(job)).forEach((need) => {
            graph.setEdge(id(need.job), id(name), { from: need.job, to: name, optional: need.optional, ...edgeLabel(onFailure ? [say('pipelines.anyFailure')] : needTerms(need)) });
        }));
        this.#dagre.layout(graph);
        this.#cards.forEach((card, name) => {
            const { x, y, width, height } = graph.node(id(name));
            Object.assign(card.style, { left: `${x - width / 2}px`, top: `${y - height / 2}px` });
        });
        this.#size = { width: graph.graph().width, height: graph.graph().height };
        this.#canvas.prepend(svg('svg', { ...this.#size, 'aria-hidden': 'true' },
            graph.edges().map((/** @type {{v: string, w: string}} */ edge) => arrow(graph.edge(edge), graph.node(edge.v), graph.node(edge.w), rankdir === 'LR'))));
    }

    #fittingScale({ width, height } = this.#size) {
        return Math.min(1, (this.#frame.offsetWidth - 1) / width, (this.#frame.offsetHeight - 1) / height);
    }

    /** What is in the middle stays there. @param {number} wanted */
    #zoom(wanted) {
        const frame = this.#frame;
        const x = (frame.scrollLeft + frame.clientWidth / 2) / frame.scrollWidth;
        const y = (frame.scrollTop + frame.clientHeight / 2) / frame.scrollHeight;
        this.#scale = Math.min(MAX_SCALE, Math.max(this.#fittingScale(), wanted));
        this.#canvas.style.scale = String(this.#scale);
        Object.assign(this.#extent.style, { width: `${this.#size.width * this.#scale}px`, height: `${this.#size.height * this.#scale}px` });
        frame.scrollTo(x * frame.scrollWidth - frame.clientWidth / 2, y * frame.scrollHeight - frame.clientHeight / 2);
    }

    /** Centres the card; scrollIntoView() would move the page too. @param {HTMLElement} card @param {boolean} evenIfVisible */
    #reveal(card, evenIfVisible) {
        const [inner, outer] = [card.getBoundingClientRect(), this.#frame.getBoundingClientRect()];
        if (evenIfVisible || inner.left < outer.left || inner.right > outer.right || inner.top < outer.top || inner.bottom > outer.bottom) {
            this.#frame.scrollBy((inner.left + inner.right - outer.left - outer.right) / 2, (inner.top + inner.bottom - outer.top - outer.bottom) / 2);
        }
    }
}

/** @param {HTMLElement} card @param {Step} step @param {boolean} selected @param {string} href */
function fillCard(card, step, selected, href) {
    card.className = `flow-node is-${lookOf(step.state)} ${step.state ? '' : 'outside'}`;
    card.setAttribute('href', href);
    card.setAttribute('aria-current', String(selected));
    const name = () => el('bdi', {}, plain(step.name).split(/(?<=[_.])/).map((part) => [part, el('wbr')]));
    setChildren(card, JSON.stringify(step), () => [name(), el('span', { class: 'flow-detail' }, statusIcon(step.state),
        el('span', { class: 'flow-state' }, step.state ? statusWord(step.state) : say('pipelines.noPart')), el('span', { class: 'muted' }, took(step))),
    step.items ? el('span', { class: 'flow-detail muted' }, say('items.title'), ' ', itemWords(step)) : [],
        step.suspended ? el('span', { class: 'flow-detail muted' }, statusWord('suspended')) : []]);
}

/** The lines on an arrow, and the room that dagre leaves for them. The step's panel has what is cut. @param {string[]} terms */
function edgeLabel(terms) {
    const { charWidth, lineHeight, maxChars, maxLines } = LABEL;
    const lines = (terms.length > maxLines ? [...terms.slice(0, maxLines - 1), '\u2026'] : terms)
        .map((term) => (term.length > maxChars ? `${term.slice(0, maxChars - 1)}\u2026` : term));
    return { lines, width: charWidth * Math.max(0, ...lines.map(({ length }) => length)), height: lineHeight * lines.length, labelpos: 'c' };
}

/**
 * A curve through dagre's points, between the middles of two cards' sides. One with conditions is dashed, an optional one dotted.
 * @param {Point & {points: Point[], from: string, to: string, lines: string[], optional?: boolean}} edge
 * @param {Point & {width: number, height: number}} parent
 * @param {Point & {width: number, height: number}} dependent
 * @param {boolean} across whether the graph runs from left to right
 */
function arrow({ points, from, to, lines, optional, x, y }, parent, dependent, across) {
    const side = (/** @type {typeof parent} */ card, /** @type {number} */ sign) => (across
        ? { x: card.x + sign * card.width / 2, y: card.y } : { x: card.x, y: card.y + sign * card.height / 2 });
    const end = side(dependent, -1);
    const way = [side(parent, 1), ...(points.length === 3 && lines.length === 0 ? [] : points.slice(1, -1)), end];
    const curves = way.slice(1).map((b, i) => {
        const a = way[i];
        const middle = { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 };
        return `C${across ? [middle.x, a.y, middle.x, b.y] : [a.x, middle.y, b.x, middle.y]} ${b.x},${b.y}`;
    });
    return svg('g', { class: 'flow-arrow', 'data-from': from, 'data-to': to },
        svg('path', { d: `M${way[0].x},${way[0].y}${curves.join('')}`, class: optional ? 'line-dotted' : lines.length === 0 ? 'line-solid' : 'line-dashed' }),
        svg('path', { d: `M${end.x},${end.y}${across ? 'l-6 -4v8z' : 'l-4 -6h8z'}` }),
        lines.map((line, i) => svg('text', { x, y: y + (i - (lines.length - 1) / 2) * LABEL.lineHeight }, line)));
}
