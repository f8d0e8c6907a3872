// The columns of a pipeline's grid of verdicts, and what its newest day has left undone. Pure.

/**
 * @typedef {{at: string, day: string, state: string, reason?: string, chain_run?: string, execution?: string, started_at?: string,
 *     finished_at?: string, marked?: string}} Verdict
 * @typedef {{name: string, timezone: string, instants: Verdict[]}} Row
 * @typedef {{key: string, at: string, day: string, cells: Map<string, Verdict>}} Column
 * @typedef {Verdict & {job: string, zone: string}} Undone
 */

const DONE = ['success', 'not_needed'];
/** The worst comes last. Causes rank above their effects. */
const SEVERITY = ['not_needed', 'success', 'waiting', 'running', 'unknown', 'stale', 'not_reached', 'cancelled', 'missed', 'failed'];

/**
 * The first of the worst. A state of a newer server counts as unknown.
 * @template {Verdict} T
 * @param {T[]} verdicts
 * @returns {T|undefined}
 */
function worstOf(verdicts) {
    const rank = (/** @type {T} */ { state }) => SEVERITY.indexOf(SEVERITY.includes(state) ? state : 'unknown');
    return [...verdicts].sort((a, b) => rank(b) - rank(a))[0];
}

/** A job's last verdict. While that waits, the one before it counts too. @param {Verdict[]} instants */
function newestOf(instants) {
    return instants.slice(instants.at(-1)?.state === 'waiting' ? -2 : -1);
}

/**
 * The worst of the jobs' newest verdicts, unless they are all done.
 * @param {Row[]} rows
 * @returns {Undone|undefined}
 */
export function newestUndone(rows) {
    return worstOf(rows.flatMap(({ name, timezone, instants }) => newestOf(instants)
        .filter(({ state }) => !DONE.includes(state)).map((verdict) => ({ job: name, zone: timezone, ...verdict }))));
}

/**
 * A column for each day if no job has several instants in one, and otherwise for each instant. The days are the jobs' own.
 * @param {Row[]} rows
 * @returns {{byDay: boolean, columns: Column[]}} oldest first
 */
export function columnsOf(rows) {
    const byDay = rows.every(({ instants }) => new Set(instants.map(({ day }) => day)).size === instants.length);
    /** @type {Map<string, Column>} */
    const columns = new Map();
    for (const { name, instants } of rows) {
        for (const verdict of instants) {
            const key = byDay ? verdict.day : verdict.at;
            const column = columns.get(key) ?? { key, at: verdict.at, day: verdict.day, cells: new Map() };
            columns.set(key, column);
            column.cells.set(name, verdict);
        }
    }
    return { byDay, columns: [...columns.values()].sort((a, b) => a.key.localeCompare(b.key)) };
}

/**
 * The instants of these columns, as a repair names them.
 * @param {Column[]} columns at least one
 */
export function instantsOf(columns) {
    const instants = [...new Set(columns.flatMap(({ cells }) => [...cells.values()].map(({ at }) => at)))].sort((a, b) => Date.parse(a) - Date.parse(b));
    return { from: instants[0], to: instants[instants.length - 1], instants };
}
