// Sorts what needs attention into groups. Pure.

/**
 * @typedef {{job: string, kind: string, text: string, opened_at: string, may_acknowledge: boolean, acknowledged: {by: string, note: string, until: string|null}|null}} Alert
 * @typedef {{name: string, owner?: string, [field: string]: any}} ListedJob an entry of `broken`, `missed` or `overdue` of the API's overview
 * @typedef {{total: number, jobs: ListedJob[]}} Listed
 * @typedef {ListedJob & {alert?: Alert}} Problem
 * @typedef {{kind: string, total: number, problems: Problem[]}} Group
 */

const NONE = { total: 0, jobs: [] };

/**
 * @param {{broken?: Listed, missed?: Listed, overdue?: Listed}} overview
 * @param {Alert[]} alerts the open ones
 * @returns {Group[]} without empty groups
 */
export function groupProblems({ broken = NONE, missed = NONE, overdue = NONE }, alerts) {
    const hanging = overdue.jobs.map((job) => ({ ...job, alert: alerts.find((alert) => alert.job === job.name && ['longest', 'unusual'].includes(alert.kind)) }));
    const others = (/** @type {(kind: string) => boolean} */ wanted) => alerts
        .filter((alert) => wanted(alert.kind) && !hanging.some((job) => job.alert === alert))
        .map((alert) => ({ name: alert.job, alert }));
    const long = others((kind) => kind === 'longest');
    const late = others((kind) => !['longest', 'unusual', 'suspend_after', 'quarantine'].includes(kind));
    const suspended = others((kind) => kind === 'suspend_after');
    const quarantined = others((kind) => kind === 'quarantine');
    const unusual = others((kind) => kind === 'unusual');
    return [
        { kind: 'quarantined', total: quarantined.length, problems: quarantined },
        { kind: 'failed', total: broken.total, problems: broken.jobs },
        { kind: 'suspended', total: suspended.length, problems: suspended },
        { kind: 'missed', total: missed.total, problems: missed.jobs },
        { kind: 'hanging', total: Math.max(overdue.total, hanging.length + long.length), problems: [...hanging, ...long] },
        { kind: 'late', total: late.length, problems: late },
        { kind: 'unusual', total: unusual.length, problems: unusual },
    ].filter((group) => group.total > 0);
}
