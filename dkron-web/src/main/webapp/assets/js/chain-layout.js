// Places the jobs of a pipeline in columns, each to the right of its parents. Pure.

/**
 * @typedef {{job: string, on?: string}} Need
 * @typedef {{name: string, needs: Need[]}} Vertex
 * @typedef {{x: number, y: number}} Point
 * @typedef {{from: string, to: string, on: string, points: Point[]}} Edge
 * @typedef {{name: string, lane: boolean, sources: Slot[], y: number}} Slot a job, or a lane for edges that pass a column
 */

export const CARD = { width: 200, height: 80 };
const GAP = { x: 72, y: 14 };
const LANE_HEIGHT = 6;

/**
 * @param {Vertex[]} jobs each after its parents; parents that are not among them get a place too
 * @returns {{places: Map<string, Point>, edges: Edge[], width: number, height: number}} places are top left corners
 */
export function layOut(jobs) {
    const columnOf = columnsOf(jobs);
    /** @type {Map<string, Slot>[]} by the job's name; a lane has the name of the job that it comes from */
    const columns = Array.from({ length: Math.max(0, ...columnOf.values()) + 1 }, () => new Map());
    const column = (/** @type {string} */ name) => columnOf.get(name) ?? 0;
    const slot = (/** @type {number} */ at, /** @type {string} */ name) => /** @type {Slot} */ (columns[at].get(name));
    columnOf.forEach((at, name) => columns[at].set(name, { name, lane: false, sources: [], y: 0 }));
    const links = jobs.flatMap(({ name, needs }) => needs.filter(({ job }) => column(job) < column(name))
        .map(({ job, on = 'success' }) => ({ from: job, to: name, on })));
    for (const { from, to } of links) {
        for (let at = column(from) + 1; at < column(to); at++) {
            columns[at].set(from, columns[at].get(from) ?? { name: from, lane: true, sources: [slot(at - 1, from)], y: 0 });
        }
        slot(column(to), to).sources.push(slot(column(to) - 1, from));
    }
    const height = Math.max(...columns.map(stack));
    const left = (/** @type {number} */ at) => at * (CARD.width + GAP.x);
    const edges = links.map((link) => {
        const points = [];
        for (let at = column(link.from); at < column(link.to); at++) {
            points.push({ x: left(at) + CARD.width, y: slot(at, link.from).y },
                { x: left(at + 1), y: slot(at + 1, at + 1 === column(link.to) ? link.to : link.from).y });
        }
        return { ...link, points };
    });
    const places = new Map([...columnOf].map(([name, at]) => [name, { x: left(at), y: slot(at, name).y - CARD.height / 2 }]));
    return { places, edges, width: left(columns.length) - GAP.x, height };
}

/** The length of the longest way to each job. A parent from outside stands just before its first follower. @param {Vertex[]} jobs */
function columnsOf(jobs) {
    const inside = new Set(jobs.map(({ name }) => name));
    /** @type {Map<string, number>} */
    const columns = new Map();
    for (const { name, needs } of jobs) {
        const at = Math.max(0, ...needs.map(({ job }) => (columns.get(job) ?? 0) + 1));
        needs.filter(({ job }) => !inside.has(job) && !columns.has(job)).forEach(({ job }) => columns.set(job, at - 1));
        columns.set(name, at);
    }
    return columns;
}

/** Orders a column by where its edges come from, and returns its height. @param {Map<string, Slot>} column */
function stack(column) {
    const pull = (/** @type {Slot} */ { sources }) => (sources.length === 0 ? Number.MAX_VALUE : sources.reduce((sum, { y }) => sum + y, 0) / sources.length);
    let top = 0;
    for (const slot of [...column.values()].sort((a, b) => pull(a) - pull(b))) {
        const height = slot.lane ? LANE_HEIGHT : CARD.height;
        slot.y = top + height / 2;
        top += height + GAP.y;
    }
    return top - GAP.y;
}
