// What the caller's grants allow with one job. It mirrors the server's rules, so that pages offer nothing that is refused.

import { account } from './account.js';
import { say } from './words.js';

/** @typedef {{name: string, executor?: string, disabled?: boolean, metadata?: Record<string, string>|null, tags?: Record<string, string>|null}} Job */

const ROLES = ['read', 'run', 'edit', 'admin'];

/**
 * Whether a pattern, in which `*` stands for any text, matches the whole text.
 * @param {string} pattern
 * @param {string} text
 */
export function matches(pattern, text) {
    const [first, ...inner] = pattern.split('*');
    const last = inner.pop();
    if (last === undefined) {
        return text === first;
    }
    let at = first.length;
    for (const piece of inner) {
        const found = text.indexOf(piece, at);
        at = found < 0 ? Infinity : found + piece.length;
    }
    return text.startsWith(first) && text.endsWith(last) && at <= text.length - last.length;
}

/** Whether it is the job that has a pipeline's name, and runs no command. @param {Job} job */
export function isHead(job) {
    return job.executor === 'pipeline' && job.metadata?.dkron_pipeline === job.name;
}

/**
 * @param {string} scope empty, a pattern of names, or KEY=PATTERN of metadata
 * @param {Job} job
 */
function covers(scope, job) {
    const equals = scope.indexOf('=');
    if (equals < 0) {
        return scope === '' || matches(scope, job.name) || (isHead(job) && matches(scope, `${job.name}-*`));
    }
    const value = job.metadata?.[scope.slice(0, equals)];
    return typeof value === 'string' && matches(scope.slice(equals + 1), value);
}

/**
 * The node limits of the caller's grants that give this role for this job, each as a list of KEY=VALUE.
 * @param {string} role
 * @param {Job} job
 */
function nodeLimits(role, job) {
    const grants = /** @type {string[]|null} */ (account.grants) ?? ['admin'];
    return grants.flatMap((grant) => {
        const [head, ...scope] = grant.split(':');
        const [granted, ...tags] = head.split('@');
        return ROLES.indexOf(granted) >= ROLES.indexOf(role) && covers(scope.join(':'), job) ? [tags] : [];
    });
}

/**
 * Why the caller may not do what needs this role; empty if they may.
 * @param {string} role
 * @param {Job} job
 */
export function roleRefusal(role, job) {
    return nodeLimits(role, job).length > 0 ? '' : say('account.missing.job', role);
}

/** Why the job cannot be started; empty if it can. @param {Job} job */
export function runRefusal(job) {
    return roleRefusal('run', job) || (job.disabled ? say('run.disabled') : '');
}

/** Why the caller may not save this definition; empty if they may. @param {Job} job */
export function saveRefusal(job) {
    const tags = Object.entries(job.tags ?? {}).map(([key, value]) => `${key}=${value.replace(/:\d+$/, '')}`);
    const shared = Object.entries(/** @type {{nodes?: Record<string, string>}} */ (account).nodes ?? {}).map((tag) => tag.join('='));
    return nodeLimits('edit', job).some((limit) => isHead(job) || [...shared, ...limit].every((tag) => tag === 'dkron_server=any' || tags.includes(tag))) ? '' : say('account.outside');
}
