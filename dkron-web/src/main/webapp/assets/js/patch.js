// Applies events to a page's data. The functions change the data in place and return whether they did.

import { compareLong } from './json.js';
import { instant } from './time.js';

const MOST_RECENT = 20;

/** Whether an execution in this state has no result yet. */
export function unfinished(state) {
    return state === 'running' || state === 'waiting';
}

/** The status of a run group: as on the server, the last attempts count that were neither cancelled nor replaced. */
export function groupStatus(executions) {
    if (executions.some((execution) => unfinished(execution.state))) {
        return 'running';
    }
    const newest = new Map();
    for (const execution of executions.filter(({ replacement, state }) => !replacement && state !== 'cancelled')) {
        const origin = execution.first_node ?? execution.node_name;
        if (!(newest.get(origin)?.attempt >= execution.attempt)) {
            newest.set(origin, execution);
        }
    }
    const cancelled = executions.filter(({ state }) => state === 'cancelled');
    const states = [...newest.values()].map((execution) => execution.state);
    const good = states.filter((state) => state === 'success').length;
    const bad = states.filter((state) => state === 'failed' || state === 'lost').length;
    if (good > 0) {
        const incomplete = bad > 0 || cancelled.some(({ reason }) => reason === 'not-started');
        return incomplete ? 'partially_failed' : cancelled.length > 0 ? 'cancelled' : 'success';
    }
    return bad > 0 ? 'failed' : 'cancelled';
}

/** Groups the executions, newest group first; each group is sorted by node and attempt. */
export function groups(executions) {
    const byGroup = new Map();
    for (const execution of executions) {
        const key = String(execution.group);
        if (!byGroup.has(key)) {
            byGroup.set(key, []);
        }
        byGroup.get(key).push(execution);
    }
    return [...byGroup]
        .sort(([a], [b]) => compareLong(b, a))
        .map(([group, members]) => {
            members.sort((a, b) => a.node_name.localeCompare(b.node_name) || a.attempt - b.attempt);
            return { group, members, status: groupStatus(members), ...extent(members) };
        });
}

function extent(members) {
    const starts = members.map((member) => instant(member.started_at)).filter((at) => at !== null);
    const ends = members.map((member) => instant(member.finished_at));
    return {
        startedAt: starts.length ? Math.min(...starts) : null,
        finishedAt: ends.every((at) => at !== null) && ends.length ? Math.max(...ends) : null,
    };
}

/** Replaces the execution with the same id, or adds it at the start. Keeps fields that the event does not contain. */
export function putExecution(executions, execution) {
    const at = executions.findIndex((known) => known.id === execution.id);
    if (at >= 0) {
        executions[at] = { ...executions[at], ...execution };
    } else {
        executions.unshift(execution);
    }
}

/** A run of an application is running even before a worker has claimed it. */
export function waitsForWorker({ state, node_name: node, worker }) {
    return state === 'running' && node.startsWith('app:') && !worker;
}

/** Whether a method succeeded after its time limit. @param {{details?: Record<string, string>}} execution */
export function endedLate({ details }) {
    return details?.late === 'true';
}

/** A job event: {name, revision, status, next}. */
export function applyJob(job, event) {
    job.status = event.status ?? job.status;
    job.next = event.next ?? job.next;
    if ('disabled' in event) {
        job.disabled = event.disabled;
    }
    const last = job.recent?.[job.recent.length - 1];
    if (last?.status === 'running' && event.status && event.status !== 'running') {
        last.status = event.status; // the status of the newest group; a new group adds its own cell
    }
}

/**
 * Whether the job must be read again to learn what this execution means for it. A rerun of an older instant is not among its
 * recent results, and only the server can tell which instants are older.
 */
export function needsReload(job, { at, trigger, backfill, group }) {
    return Boolean(at) && trigger !== 'schedule' && !backfill && !job.recent?.some((cell) => cell.group === String(group));
}

/**
 * Updates a job's recent results from an execution event. known: the executions of unfinished groups by group,
 * maintained by this function.
 */
export function applyExecution(job, execution, known) {
    if (execution.backfill) {
        return false; // it does not change the job's status
    }
    if (needsReload(job, execution)) {
        return false;
    }
    const group = String(execution.group);
    const recent = (job.recent ??= []);
    let cell = recent.find((entry) => entry.group === group);
    if (!cell) {
        const last = recent[recent.length - 1];
        if (last && compareLong(group, last.group) < 0) {
            return false; // older than what is shown
        }
        cell = { group, at: execution.scheduled_at ?? execution.started_at, status: 'running', ms: 0 };
        recent.push(cell);
        recent.splice(0, Math.max(0, recent.length - MOST_RECENT));
    }
    const members = known.get(group) ?? [];
    putExecution(members, execution);
    known.set(group, members);
    cell.status = groupStatus(members);
    const finished = instant(execution.finished_at);
    if (cell.status !== 'running') {
        known.delete(group);
        if (finished !== null) {
            cell.ms = Math.max(0, finished - (instant(cell.at) ?? finished));
        }
    }
    if (cell === recent[recent.length - 1]) {
        job.status = cell.status;
    }
    return true;
}
