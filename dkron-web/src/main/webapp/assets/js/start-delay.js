// The time from the due instant of a run to its start. Pure.

import { quantile } from './scale.js';
import { instant } from './time.js';

/** The point for an execution; null if it was not started by a schedule, or has not started yet. */
export function delayOf(execution) {
    const due = instant(execution.scheduled_at);
    const started = instant(execution.started_at);
    const told = execution.trigger === 'schedule' && due !== null && started !== null && execution.state !== 'waiting' && execution.state !== 'lost';
    return told ? { id: `${execution.job_name} ${execution.id}`, job: execution.job_name, at: due, ms: Math.max(0, started - due) } : null;
}

/** {median, most, count}, where most is the 95th percentile; null if there are no points. */
export function delays(points) {
    const ms = points.map((point) => point.ms);
    return { median: quantile(ms, 0.5), most: quantile(ms, 0.95), count: ms.length };
}
