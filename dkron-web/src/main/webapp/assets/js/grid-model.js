// The columns of a pipeline's grid of verdicts, and what its newest day has left undone. Pure.

/**
 * @typedef {{at: string, day: string, state: string, reason?: string, chain_run?: string, execution?: string, started_at?: string,
 *     finished_at?: string, marked?: string, unit?: string, groups?: string[], hiddenUndone?: boolean,
 *     items?: import('./pipeline-model.js').ItemCount}} Verdict
 * @typedef {{name: string, timezone: string, instants: Verdict[]}} Row
 * @typedef {{key: string, at: string, day: string, cells: Map<string, Verdict[]>}} Column
 * @typedef {Verdict & {job: string, zone: string}} Undone `job` is empty for followers that the caller may not read
 */

const MINUTE = 60_000;
const DAY = 86_400_000;
const MAX_PER_DAY = 288; // every five minutes; a response must hold a whole day
const FORGOTTEN = ['expired', 'no-record'];
const DONE = ['success', 'not_needed'];
/** The worst comes last. Causes rank above their effects. */
const SEVERITY = ['not_needed', 'started', 'success', 'tolerated', 'waiting', 'incomplete', 'running', 'unknown', 'stale', 'not_reached', 'cancelled', 'missed', 'failed'];

/**
 * The rows of a response. The server gives only the days on which hidden followers are undone, so all verdicts of such a day are marked.
 * @param {{jobs: Row[], hidden_undone?: string[]}} grid
 * @returns {Row[]}
 */
export function rowsOf({ jobs, hidden_undone: days = [] }) {
    return jobs.map((row) => ({ ...row, instants: row.instants.map((verdict) => (days.includes(verdict.day) ? { ...verdict, hiddenUndone: true } : verdict)) }));
}

/** Stands for the hidden followers, if they are undone on the day of one of these verdicts. @param {Verdict[]} verdicts @returns {Verdict[]} */
export function hiddenVerdict(verdicts) {
    const last = verdicts.findLast(({ hiddenUndone }) => hiddenUndone);
    return last ? [{ at: last.at, day: last.day, state: 'incomplete' }] : [];
}

/** A tolerated failure is done, and so is a head that has begun its chain run, but neither must look like a success. @param {Verdict} verdict */
export function shownState({ state, reason }) {
    return state === 'success' && (reason === 'tolerated' || reason === 'started') ? reason : state;
}

/**
 * The first of the worst. A state of a newer server counts as unknown.
 * @template {Verdict} T
 * @param {T[]} verdicts
 * @returns {T|undefined}
 */
function worstOf(verdicts) {
    const rank = (/** @type {T} */ verdict) => SEVERITY.indexOf(SEVERITY.includes(verdict.state) ? shownState(verdict) : 'unknown');
    return [...verdicts].sort((a, b) => rank(b) - rank(a))[0];
}

/** Each instant once: verdicts that differ only in their unit share one. @param {Verdict[]} verdicts */
export function timesOf(verdicts) {
    return [...new Set(verdicts.map(({ at }) => at))];
}

/** What a cell shows: the worst of its verdicts, and how many have that state. @param {Verdict[]} verdicts at least one */
export function cellOf(verdicts) {
    const verdict = /** @type {Verdict} */ (worstOf(verdicts));
    return { verdict, count: verdicts.filter((each) => shownState(each) === shownState(verdict)).length };
}

/**
 * About how many instants a day has, if they are to be folded into days; otherwise 0. Runs by hand are not, since each is
 * a piece of work of its own. Unlike those of a schedule, they are not whole minutes apart.
 * @param {Row[]} rows
 */
export function perDay(rows) {
    const rates = rows.map(({ instants }) => {
        const times = timesOf(instants).map(Date.parse);
        const gaps = times.slice(1).map((at, i) => at - times[i]).sort((a, b) => a - b);
        const regular = gaps.filter((gap) => gap % MINUTE === 0);
        const usual = regular[Math.floor(regular.length / 4)]; // neither a pause over night, nor a single run for an odd time
        return regular.length > gaps.length / 2 ? Math.round(DAY / usual) : 0;
    });
    const most = Math.max(0, ...rates);
    return most > 1 && most <= MAX_PER_DAY ? most : 0;
}

/**
 * Leaves out the oldest day if it may have more instants than were read.
 * @param {Row[]} rows
 * @param {number} asked how many instants
 * @returns {Row[]}
 */
export function wholeDays(rows, asked) {
    const full = rows.find(({ instants }) => instants.length >= asked)?.instants;
    return full && full[0].day !== full.at(-1)?.day ? rows.map((row) => ({ ...row, instants: row.instants.filter(({ day }) => day > full[0].day) })) : rows;
}

/**
 * A verdict has the times of the processes, and a step those from its dispatch to its report. A page must show only one of them.
 * @param {Row[]} rows
 * @param {import('./pipeline-model.js').ChainRun[]} runs
 * @returns {Row[]}
 */
export function withStepTimes(rows, runs) {
    return rows.map((row) => ({ ...row, instants: row.instants.map((verdict) => {
        const step = runs.find(({ id }) => id === verdict.chain_run)?.jobs.find(({ name }) => name === row.name);
        return step && verdict.groups?.some((group) => String(group) === String(step.group))
            ? { ...verdict, started_at: step.started_at, finished_at: step.finished_at ?? undefined } : verdict;
    }) }));
}

/**
 * A job's last verdict, or all of its day. While the last one waits, the one before it counts too. Those before the job's
 * first record do not, since the job may not have existed then.
 * @param {Verdict[]} instants
 * @param {boolean} folded
 */
function newestOf(instants, folded) {
    const first = instants.findIndex(({ reason }) => reason !== 'no-record');
    const recorded = first < 0 ? [] : instants.slice(first);
    const last = timesOf(recorded).slice(recorded.at(-1)?.state === 'waiting' ? -2 : -1);
    // A frequent job keeps less than a day of its successes.
    return recorded.filter((verdict) => last.includes(verdict.at) || (folded && verdict.day === instants.at(-1)?.day && !FORGOTTEN.includes(verdict.reason ?? '')));
}

/**
 * The worst of the jobs' newest verdicts, unless they are all done.
 * @param {Row[]} rows
 * @returns {Undone|undefined}
 */
export function newestUndone(rows) {
    const folded = perDay(rows) > 0;
    return worstOf(rows.flatMap(({ name, timezone, instants }) => {
        const newest = newestOf(instants, folded);
        return [...newest.filter(({ state }) => !DONE.includes(state)).map((verdict) => ({ job: name, zone: timezone, ...verdict })),
            ...hiddenVerdict(newest).map((verdict) => ({ job: '', zone: timezone, ...verdict }))];
    }));
}

/** The days on which a job needs a repair or a hidden follower is undone, oldest first. @param {Row[]} rows */
export function undoneDays(rows) {
    return [...new Set(rows.flatMap(({ instants }) => instants.filter((verdict) => needsRepair(verdict) || verdict.hiddenUndone).map(({ day }) => day)))].sort();
}

/** @param {{state: string}|undefined} verdict */
export function needsRepair(verdict) {
    return ['failed', 'missed', 'not_reached', 'stale'].includes(verdict?.state ?? '');
}

/** @param {Row} row */
export function hasSeveralADay({ instants }) {
    return new Set(instants.map(({ day }) => day)).size < timesOf(instants).length;
}

/**
 * A column for each day if the instants are folded or no job has several in one, and otherwise for each instant. The days
 * are the jobs' own.
 * @param {Row[]} rows
 * @param {boolean} [opened] whether the rows are those of one day, whose instants are wanted
 * @returns {{byDay: boolean, columns: Column[]}} oldest first
 */
export function columnsOf(rows, opened = false) {
    const byDay = !opened && (perDay(rows) > 0 || !rows.some(hasSeveralADay));
    /** @type {Map<string, Column>} */
    const columns = new Map();
    for (const { name, instants } of rows) {
        for (const verdict of instants) {
            const key = byDay ? verdict.day : verdict.at;
            const column = columns.get(key) ?? { key, at: verdict.at, day: verdict.day, cells: new Map() };
            columns.set(key, column);
            column.cells.set(name, [...column.cells.get(name) ?? [], verdict]);
        }
    }
    return { byDay, columns: [...columns.values()].sort((a, b) => a.key.localeCompare(b.key)) };
}

/**
 * The instants of these columns, as a repair names them.
 * @param {Column[]} columns at least one
 */
export function instantsOf(columns) {
    const instants = [...new Set(columns.flatMap(({ cells }) => [...cells.values()].flat().map(({ at }) => at)))].sort((a, b) => Date.parse(a) - Date.parse(b));
    return { from: instants[0], to: instants[instants.length - 1], instants };
}
