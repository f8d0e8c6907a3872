// The filters of the page of runs, in its address and as requests to the API. Pure.

const HOUR = 3_600_000;
const CONTEXT = HOUR / 2;

/** @type {Record<string, number>} */
export const RANGES = { '1h': HOUR, '6h': 6 * HOUR, '24h': 24 * HOUR, '7d': 168 * HOUR, all: Infinity };
/** The states of runs that have no execution. */
export const UNSTARTED = ['queued', 'not_reached', 'missed', 'suspended', 'skipped'];
export const STATES = ['failed', 'running', 'waiting', 'success', 'cancelled', ...UNSTARTED];
export const TRIGGERS = ['schedule', 'manual', 'dependent', 'retry', 'create', 'backfill', 'hook', 'task'];
export const VIEWS = ['list', 'jobs', 'nodes'];

const DEFAULTS = { view: 'list', range: '24h', state: '', q: '', job: '', owner: '', node: '', trigger: '', cursor: '', before: '' };

/**
 * @typedef {typeof DEFAULTS} Filter `range` is a key of RANGES, or "FROM-TO" in milliseconds. `before` is the time at which the page before `cursor` ended
 * @typedef {{from: number|null, to: number|null}} Period null for no limit
 * @typedef {{id: string, job_name: string, node_name: string, state: string, trigger: string, attempt: number, started_at: string,
 *     finished_at: string, started_by?: string, reason?: string, group: string, at?: string, scheduled_at?: string, backfill?: string,
 *     not_before?: string, chain_run?: string, task?: string, item?: number, details?: Record<string, string>}} Run
 */

/**
 * Invalid values are replaced by their defaults.
 * @param {string} search
 * @returns {Filter}
 */
export function readFilter(search) {
    const given = { ...DEFAULTS, ...Object.fromEntries([...new URLSearchParams(search)].filter(([key]) => Object.hasOwn(DEFAULTS, key))) };
    const [, from, to] = /^(\d{12,13})-(\d{12,13})$/.exec(given.range) ?? [];
    return {
        ...given,
        view: VIEWS.includes(given.view) ? given.view : DEFAULTS.view,
        range: Object.hasOwn(RANGES, given.range) || Number(from) < Number(to) ? given.range : DEFAULTS.range,
        state: STATES.includes(given.state) ? given.state : '',
        before: /^\d{12,13}$/.test(given.before) ? given.before : '',
        trigger: TRIGGERS.includes(given.trigger) ? given.trigger : '',
    };
}

/** The address of the page; defaults are left out. @param {Partial<Filter>} [filter] */
export function runsPage(filter = {}) {
    const query = new URLSearchParams(Object.entries(filter).filter(([key, value]) => value !== DEFAULTS[/** @type {keyof Filter} */ (key)]));
    return query.size > 0 ? `/ui/runs?${query}` : '/ui/runs';
}

/**
 * @param {number} from
 * @param {number} to
 */
export function rangeOf(from, to) {
    return `${Math.round(from)}-${Math.round(to)}`;
}

/**
 * The timeline of all that ran on a node around a run.
 * @param {string} node
 * @param {number} start
 * @param {number|null} end null while it runs
 */
export function nodeTimeline(node, start, end) {
    return runsPage({ view: 'jobs', node, range: rangeOf(start - CONTEXT, (end ?? Date.now()) + CONTEXT) });
}

/**
 * @param {string} range
 * @param {number} now
 * @returns {Period}
 */
export function periodOf(range, now) {
    if (Object.hasOwn(RANGES, range)) {
        // The overview has only whole hours, and both pages must count the same runs.
        const end = range === '1h' ? now : Math.floor(now / HOUR) * HOUR;
        return { from: range === 'all' ? null : end - RANGES[range], to: null };
    }
    const [from, to] = range.split('-').map(Number);
    return { from, to };
}

/**
 * @param {Filter} filter
 * @param {Period} period
 * @param {Record<string, string>} more
 */
export function apiQuery({ q, job, owner }, { from, to }, more) {
    const time = (/** @type {number|null} */ at) => (at === null ? '' : new Date(at).toISOString());
    return new URLSearchParams(Object.entries({ from: time(from), to: time(to), search: q, job, owner, ...more }).filter(([, value]) => value));
}

/**
 * @param {Filter} filter
 * @param {number} now
 * @param {number} limit
 */
export function executionsApi(filter, now, limit) {
    const { node, trigger, cursor } = filter;
    const state = filter.state === 'failed' ? 'failed,lost' : filter.state;
    return `/v1/executions?${apiQuery(filter, periodOf(filter.range, now), { state, node, trigger, cursor, limit: String(limit), output_size_limit: '0' })}`;
}
