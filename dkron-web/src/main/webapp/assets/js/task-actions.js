// The buttons that change tasks, and the form that adds one.

import { about, doing } from './actions.js';
import { jobApi } from './address.js';
import { get, request } from './api.js';
import { takesTasks } from './chain-model.js';
import { needsLeader, setRefusal } from './cluster.js';
import { confirmAction } from './dialog.js';
import { bdi, el, setText } from './dom.js';
import { formDialog } from './form-dialog.js';
import { roleRefusal } from './job-permissions.js';
import { note } from './news.js';
import { parameterFields } from './run-form.js';
import { groupFailures } from './task-failures.js';
import { number, say, sayCount } from './words.js';

/**
 * @typedef {{name: string, timezone?: string, tasks?: object|null, params?: Record<string, import('./run-form.js').Parameter>}} Job
 * @typedef {import('./task-failures.js').FailureGroup} FailureGroup
 * @typedef {import('./job-tasks.js').Task} Task
 */

const GROUPED = 500; // the server reads two records for each
const AT_ONCE = 4; // leaves the browser connections for the event stream and for reloads

/**
 * The oldest failed tasks of a job, by error.
 * @param {string} name
 * @param {AbortSignal} [signal]
 * @returns {Promise<{groups: FailureGroup[], read: number, partial: boolean}>}
 */
export async function readFailures(name, signal) {
    const { tasks, cursor } = await get(`${jobApi(name, 'tasks')}?state=failed&limit=${GROUPED}`, { signal });
    return { groups: groupFailures(tasks), read: tasks.length, partial: Boolean(cursor) };
}

export class TaskActions {
    #job;
    #changed;

    /**
     * @param {Job} job
     * @param {(key?: string) => void} changed called after each change, with the key of a task that was added
     */
    constructor(job, changed) {
        this.#job = job;
        this.#changed = changed;
    }

    /**
     * @param {string} id unique on the page, to keep the focus
     * @param {string} words
     * @param {(button: HTMLElement) => unknown} click
     * @param {string} [refusal]
     * @param {string} [role]
     * @returns {HTMLElement}
     */
    #button(id, words, click, refusal = '', role = 'run') {
        const button = el('button', { type: 'button', class: 'button small', 'data-focus': id, on: { click: () => button.hasAttribute('aria-busy') || click(button) } }, words);
        return setRefusal(needsLeader(button, role), roleRefusal(role, this.#job) || refusal);
    }

    /** @param {HTMLElement} button @param {() => Promise<unknown>} work */
    async #change(button, work) {
        await doing(button, 'tasks.change.failed', this.#job.name, work);
        this.#changed();
    }

    /** @param {string} key @param {string} verb run, retry or cancel @param {string} state in which the task was shown */
    #send(key, verb, state) {
        return verb === 'cancel' ? request(`${jobApi(this.#job.name, 'tasks', key)}?state=${state}`, { method: 'DELETE' })
            : request(jobApi(this.#job.name, 'tasks', key, verb), { method: 'POST' });
    }

    /**
     * The leader checks only the state. A task that has failed again, or was replaced, is not the one shown either.
     * @param {Task} shown
     * @param {string} verb
     */
    async #changeShown(shown, verb) {
        const facts = (/** @type {Task} */ task) => JSON.stringify([task.state, task.held, task.due_at, task.finished_at]);
        if (facts(await get(`${jobApi(this.#job.name, 'tasks', shown.key)}?consistent`)) === facts(shown)) {
            await this.#send(shown.key, verb, shown.state);
        } else {
            note('failed', about('tasks.changedMeanwhile', shown.key));
        }
    }

    /**
     * The buttons that a task's state allows.
     * @param {Task} task
     * @param {string} place tells two sets of buttons for one task apart
     */
    forTask(task, place) {
        const { key, state, held, retriable, due_at: due } = task;
        const scheduled = Date.parse(due ?? '') > Date.now() ? ['run', 'cancel'] : ['cancel'];
        const kind = held ? 'held' : state;
        const changes = { held: ['retry', 'cancel'], failed: ['retry', 'cancel'], scheduled, running: ['cancel'], cancelled: retriable ? ['retry'] : [] }[kind] ?? [];
        return changes.map((verb) => this.#button(`${place} ${verb} ${key}`, say(`tasks.${verb}-${kind}`), async (button) => {
            if (`${verb}-${kind}` === 'retry-failed' || await confirmChange(`${verb}-${kind}`, 1, bdi(key, { class: 'mono' }))) {
                await this.#change(button, () => this.#changeShown(task, verb));
            }
        }));
    }

    /**
     * The button for a bulk change, which the leader carries out.
     * @param {string} change such as retry-failed
     * @param {number} count
     * @param {boolean} busy whether another one is under way
     * @param {string} [failures] names the failed tasks that were counted, so that later ones are left alone
     */
    forAll(change, count, busy, failures) {
        const uncounted = change.endsWith('-failed') && !failures ? say('tasks.needsUpgrade') : '';
        const refusal = busy ? say('tasks.busy') : uncounted;
        return this.#button(change, say(`tasks.${change}.all`), async (button) => {
            if (await confirmChange(change, count)) {
                await this.#change(button, () => request(jobApi(this.#job.name, 'task-changes'), { method: 'POST', body: JSON.stringify({ change, failures }) }));
            }
        }, refusal, change === 'delete-ended' ? 'admin' : 'run');
    }

    /** @param {FailureGroup} group */
    forGroup(group) {
        const cause = [group.ending, group.line].filter(Boolean).join(': ');
        return ['retry', 'cancel'].map((verb) => this.#button(`group ${verb} ${cause}`, say(`tasks.${verb}-failed`), async (button) => {
            if (await confirmChange(`${verb}-failed`, group.keys.length, bdi(cause, { class: 'mono' }))) {
                await this.#change(button, () => this.#changeGroup(group, verb));
            }
        }));
    }

    /**
     * The API has no bulk change by error, so this sends a request for each task. It stops at the first that is refused.
     * @param {FailureGroup} group
     * @param {string} verb retry or cancel
     */
    async #changeGroup(group, verb) {
        // A task may have been retried since the page was drawn, and have failed with another error.
        const { groups } = await readFailures(this.#job.name);
        const current = groups.find(({ ending, line }) => ending === group.ending && line === group.line)?.keys ?? [];
        const keys = group.keys.filter((key) => current.includes(key));
        const [bar, words] = [el('progress', { max: Math.max(1, keys.length), value: 0, 'aria-label': say('tasks.progress') }), el('span')];
        const progress = el('p', { class: 'banner' }, bar, words);
        document.querySelector('.task-progress')?.append(progress);
        try {
            for (let done = 0; done < keys.length; done += AT_ONCE) {
                bar.value = done;
                setText(words, say('tasks.group.progress', number(done), number(keys.length)));
                await Promise.all(keys.slice(done, done + AT_ONCE).map((key) => this.#send(key, verb, 'failed')));
            }
        } finally {
            progress.remove();
        }
        note('done', sayCount(verb === 'retry' ? 'tasks.group.retried' : 'tasks.group.discarded', keys.length));
    }

    forAdding() {
        return this.#button('add task', say('tasks.add'), () => this.#openForm(), takesTasks(this.#job) ? '' : say('tasks.noField'));
    }

    #openForm() {
        const [key, delay, partition] = [0, 1, 2].map(() => el('input', { type: 'text', class: 'mono', autocomplete: 'off', spellcheck: 'false' }));
        const payload = el('textarea', { rows: '4', spellcheck: 'false' });
        const params = parameterFields(this.#job.params ?? {});
        formDialog(say('tasks.add'), [
            [say('tasks.key'), key, say('tasks.add.key.help')], [say('tasks.add.in'), delay, say('tasks.add.in.help')],
            [say('tasks.payload'), payload, say('tasks.add.payload.help')], params.node, [say('tasks.partition'), partition, say('tasks.add.partition.help')],
        ], say('tasks.add.go'), async () => {
            const fields = { key: key.value.trim() || undefined, in: delay.value.trim() || undefined, partition: partition.value || undefined, params: params.read() };
            const { data: [task] } = await request(jobApi(this.#job.name, 'tasks'), { method: 'POST', body: `[${withPayload(fields, payload.value)}]` });
            if (!task.created) {
                throw new Error(say('tasks.add.known'));
            }
            this.#changed(task.key);
        });
    }
}

/**
 * The payload is sent as it was typed, since parsing would round long numbers.
 * @param {object} fields at least one
 * @param {string} payload
 */
function withPayload(fields, payload) {
    if (payload.trim() === '') {
        return JSON.stringify(fields);
    }
    try {
        JSON.parse(payload);
    } catch (cause) {
        throw new Error(say('tasks.add.notJson'), { cause });
    }
    return `${JSON.stringify(fields).slice(0, -1)},"payload":${payload}}`;
}

/**
 * @param {string} change such as cancel-failed
 * @param {number} count
 * @param {Node} [subject]
 * @returns {Promise<boolean>}
 */
function confirmChange(change, count, subject) {
    return confirmAction({
        title: sayCount(`tasks.${change}.title`, count),
        effect: [subject ? el('p', { class: 'task-subject' }, subject) : null, el('p', {}, say(`tasks.${change}.effect`))],
        go: say(`tasks.${change}.go`),
        look: ['retry-failed', 'run-scheduled'].includes(change) ? 'primary' : 'danger',
    });
}
