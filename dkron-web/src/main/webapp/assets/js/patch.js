// Applies events to a page's data. The functions change the data in place.

import { compareLong } from './json.js';
import { instant } from './time.js';

const MOST_RECENT = 20;

/** Whether an execution in this state has no result yet. */
export function unfinished(state) {
    return state === 'running' || state === 'waiting';
}

/**
 * Groups the executions, newest group first; each group is sorted by node and attempt. Only the server decides a group's
 * status: events keep the job's recent results up to date, and the list of executions has that of all other groups.
 */
export function groups(executions, recent = []) {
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
            const status = recent.find((cell) => cell.group === group)?.status ?? members.find((member) => member.run_status)?.run_status ?? 'running';
            return { group, members, status, ...extent(members) };
        });
}

/** Whether it stands for the items of a step, or for the steps of a task, and so runs on no node. @param {{node_name: string}} execution */
export function isComposite({ node_name: node }) {
    return node === 'dkron:items' || node === 'dkron:steps';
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

/** A job event: {name, revision, status, next, recent}. */
export function applyJob(job, event) {
    job.status = event.status ?? job.status;
    job.next = event.next ?? job.next;
    if ('disabled' in event) {
        job.disabled = event.disabled;
    }
    const cells = new Map((job.recent ?? []).map((cell) => [cell.group, cell]));
    event.recent?.forEach((cell) => cells.set(cell.group, { ...cells.get(cell.group), ...cell }));
    job.recent = [...cells.values()].slice(-MOST_RECENT);
}
