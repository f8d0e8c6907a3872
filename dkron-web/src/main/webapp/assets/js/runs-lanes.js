// Arranges runs for the timeline: a row for each job or node, and a lane for each run that overlaps others. Pure.

/**
 * @typedef {object} Bar
 * @property {string} row the job or node
 * @property {string} state
 * @property {number} start
 * @property {number} end
 */

/** In the last one, bars may overlap. */
export const MAX_LANES = 24;

const NAME_ORDER = new Intl.Collator(undefined, { numeric: true });

/**
 * Rows with a failure come first, then those with a missed run, then all by name.
 * @template {Bar} T
 * @param {T[]} bars
 * @returns {{name: string, lanes: number, bars: (T & {lane: number})[]}[]}
 */
export function arrange(bars) {
    /** @type {Map<string, {name: string, ends: number[], rank: number, bars: (T & {lane: number})[]}>} */
    const rows = new Map();
    for (const bar of [...bars].sort((a, b) => a.start - b.start)) {
        const row = rows.get(bar.row) ?? { name: bar.row, ends: [], rank: 0, bars: [] };
        rows.set(bar.row, row);
        const free = row.ends.findIndex((end) => end <= bar.start);
        const lane = free >= 0 ? free : Math.min(row.ends.length, MAX_LANES - 1);
        row.ends[lane] = Math.max(bar.end, row.ends[lane] ?? 0);
        row.rank = Math.max(row.rank, bar.state === 'failed' || bar.state === 'lost' ? 2 : Number(bar.state === 'missed'));
        row.bars.push({ ...bar, lane });
    }
    return [...rows.values()].sort((a, b) => b.rank - a.rank || NAME_ORDER.compare(a.name, b.name))
        .map(({ name, ends, bars: placed }) => ({ name, lanes: ends.length, bars: placed }));
}
