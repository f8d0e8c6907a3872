// Groups failed tasks by their error. Pure.

import { lastErrorLine } from './cause.js';
import { limitWords } from './reason.js';
import { cut } from './text.js';
import { say } from './words.js';

/**
 * @typedef {{key: string, reason?: string, exit_code?: number, error?: string}} Failure
 * @typedef {{ending: string, line: string, keys: string[]}} FailureGroup
 */

const MAX_LINE = 300;
const MIN_KEY = 4; // a shorter key may be a word or a status code by chance
// Ids, times and addresses. Numbers of up to three digits stay, since they are often status codes.
const VARYING = /\b(?=[\da-f:.TZ-]*\d)[\da-f][\da-f:.TZ-]{2,}[\da-fZ]\b/g;

/**
 * How a task's last attempt ended, and the last error that it printed.
 * @param {Failure} task
 */
export function causeOf({ reason = '', exit_code: code, error = '' }) {
    const ending = limitWords({ reason }) || (code ? say('tasks.exitCode', code) : reason);
    const line = lastErrorLine(error.split('\n'));
    return { ending, line: line === `exit status ${code}` ? '' : cut(line, MAX_LINE) };
}

/**
 * The largest group first. Errors that differ only in the task's key, ids or times are one group.
 * @param {Failure[]} tasks
 * @returns {FailureGroup[]}
 */
export function groupFailures(tasks) {
    /** @type {Map<string, FailureGroup>} */
    const groups = new Map();
    for (const task of tasks) {
        const { ending, line: own } = causeOf(task);
        const line = (task.key.length < MIN_KEY ? own : own.replaceAll(task.key, '\u2026')).replace(VARYING, '\u2026');
        const id = `${ending}\n${line}`;
        const group = groups.get(id) ?? { ending, line, keys: /** @type {string[]} */ ([]) };
        group.keys.push(task.key);
        groups.set(id, group);
    }
    return [...groups.values()].sort((a, b) => b.keys.length - a.keys.length);
}
