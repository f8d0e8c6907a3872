// Sorts what needs attention into groups. Pure.

/**
 * @typedef {{job: string, kind: string, text: string, opened_at: string, may_acknowledge: boolean, may_settle?: boolean, job_deleted?: boolean,
 *     acknowledged: {by: string, note: string, until: string|null}|null}} Alert
 * @typedef {{name: string, owner?: string, [field: string]: any}} ListedJob an entry of `broken`, `missed`, `overdue`, `held`, `undone` or `failed_tasks` of the API's overview
 * @typedef {{total: number, jobs: ListedJob[], complete?: boolean}} Listed
 * @typedef {ListedJob & {alert?: Alert}} Problem
 * @typedef {{kind: string, total: number, problems: Problem[], complete?: boolean}} Group
 */

/** @type {Listed} */
const NONE = { total: 0, jobs: [] };

/**
 * @param {{broken?: Listed, missed?: Listed, overdue?: Listed, held?: Listed, undone?: Listed, failed_tasks?: Listed,
 *     situations?: Record<string, number>, stalledTotal?: number}} overview
 * @param {Alert[]} alerts the open ones
 * @param {ListedJob[]} [backfills] those with failed instants
 * @returns {Group[]} without empty groups, unless they are not complete
 */
export function groupProblems({ broken = NONE, missed = NONE, overdue = NONE, held = NONE, undone = NONE, failed_tasks: tasks = NONE, situations = {}, stalledTotal = 0 }, alerts, backfills = []) {
    const hanging = overdue.jobs.map((job) => ({ ...job, alert: alerts.find((alert) => alert.job === job.name && ['longest', 'unusual'].includes(alert.kind)) }));
    const others = (/** @type {(kind: string) => boolean} */ wanted) => alerts
        .filter((alert) => wanted(alert.kind) && !hanging.some((job) => job.alert === alert))
        .map((alert) => ({ name: alert.job, alert }));
    const long = others((kind) => kind === 'longest');
    const late = others((kind) => !['longest', 'unusual', 'suspend_after', 'quarantine', 'tasks_held', 'run_lost', 'work_stalled'].includes(kind));
    const stalled = others((kind) => kind === 'work_stalled');
    const heldAs = (/** @type {string} */ state) => {
        const listed = held.jobs.flatMap(({ situation, ...job }) => {
            const hold = situation.reasons.find((/** @type {{state: string}} */ reason) => reason.state === state);
            const reported = ['queued', 'waiting'].includes(state) && stalled.some(({ name }) => name === job.name);
            return hold && !reported ? { ...job, hold } : [];
        });
        const alerted = others((kind) => (state === 'suspended' && kind === 'suspend_after') || (state === 'waiting' && kind === 'tasks_held'));
        const problems = [...alerted.map((job) => ({ ...listed.find(({ name }) => name === job.name), ...job })),
            ...listed.filter((job) => !alerted.some(({ name }) => name === job.name))];
        const cut = listed.length > 0 && held.total > held.jobs.length; // otherwise the rest only waits for its parents, which is normal
        return { kind: state, total: Math.max(cut ? situations[state] : 0, problems.length), problems };
    };
    const quarantined = others((kind) => kind === 'quarantine');
    const lost = others((kind) => kind === 'run_lost');
    const unusual = others((kind) => kind === 'unusual');
    return [
        { kind: 'quarantined', total: quarantined.length, problems: quarantined },
        { kind: 'lost', total: lost.length, problems: lost },
        { kind: 'stalled', total: Math.max(stalledTotal, stalled.length), problems: stalled },
        { kind: 'failed', total: broken.total, problems: broken.jobs },
        heldAs('not_reached'),
        { kind: 'undone', total: undone.total, problems: undone.jobs, complete: undone.complete },
        { kind: 'tasks', total: tasks.total, problems: tasks.jobs, complete: tasks.complete },
        { kind: 'backfills', total: backfills.length, problems: backfills },
        { kind: 'missed', total: missed.total, problems: missed.jobs },
        { kind: 'hanging', total: Math.max(overdue.total, hanging.length + long.length), problems: [...hanging, ...long] },
        { kind: 'late', total: late.length, problems: late },
        { kind: 'unusual', total: unusual.length, problems: unusual },
        ...['queued', 'waiting', 'retrying', 'suspended'].map(heldAs),
    ].filter((/** @type {Group} */ group) => group.total > 0 || group.complete === false);
}
