// Actions on several selected jobs.

import { actionButton } from './actions.js';
import { ApiError, request } from './api.js';
import { setRefusal } from './cluster.js';
import { confirmAction } from './dialog.js';
import { bdi, el, setChildren } from './dom.js';
import { icon } from './icons.js';
import { roleRefusal } from './job-permissions.js';
import { note } from './news.js';
import { confirmRun } from './run-confirmation.js';
import { say, sayCount } from './words.js';

const MOST = 1000; // the API's limit for one request
const MOST_NAMES = 12; // names that are listed
const ACTIONS = [['run', 'run'], ['enable', 'enable'], ['disable', 'disabled'], ['delete', 'trash']];

/** Splits the API's results of an action: {done: names, refused: [{name, detail}]}. */
export function parted(results) {
    return {
        done: results.filter(({ status }) => status < 300).map(({ name }) => name),
        refused: results.filter(({ status }) => status >= 300).map(({ name, status, detail }) => ({ name, detail: detail ?? `HTTP ${status}` })),
    };
}

/**
 * Performs an action on many jobs; send(action, names) returns the API's results. A job can only be deleted after its
 * dependents, so deletion is repeated as long as it succeeds for some jobs.
 */
export async function performed(action, names, send) {
    const done = [];
    let left = [...names];
    let refused = [];
    for (let progress = true; progress && left.length > 0;) {
        const results = [];
        for (let from = 0; from < left.length; from += MOST) {
            results.push(...await send(action, left.slice(from, from + MOST)));
        }
        const now = parted(results);
        done.push(...now.done);
        refused = now.refused;
        left = refused.map(({ name }) => name);
        progress = action === 'delete' && now.done.length > 0;
    }
    return { done, refused };
}

/**
 * The bar above the list. Calls changed() when the selection is cleared, done() after an action, and all() to select
 * all jobs that match the filters. isShown(name) tells whether a job has a row on screen.
 */
export class Bulk {
    /** The selected jobs by name, on all pages of the list. */
    jobs = new Map();
    #changed;
    #done;
    #all;
    #isShown;

    constructor({ changed, done, all, isShown }) {
        this.#isShown = isShown;
        this.#changed = changed;
        this.#done = done;
        this.#all = all;
        this.count = el('span', { class: 'strong', role: 'status' });
        this.more = el('span', {});
        this.buttons = new Map(ACTIONS.map(([action, name]) => [action, actionButton(name, say(`bulk.${action}`), (button) => this.#perform(action, button))]));
        this.node = el('div', { class: 'bulk', role: 'group', 'aria-label': say('bulk.label'), hidden: true }, this.count, this.more,
            [...this.buttons.values()],
            el('button', { type: 'button', class: 'button', on: { click: () => this.#forget() } }, icon('close'), el('span', {}, say('bulk.forget'))));
    }

    choose(jobs, on) {
        jobs.forEach((job) => (on ? this.jobs.set(job.name, job) : this.jobs.delete(job.name)));
    }

    /** @param total how many jobs match the filters */
    draw(total) {
        this.node.hidden = this.jobs.size === 0;
        this.buttons.forEach((button, action) => setRefusal(button, refusal(action, [...this.jobs.values()])));
        const words = sayCount('bulk.count', this.jobs.size);
        setChildren(this.count, words, () => words);
        const offered = total > this.jobs.size && total <= MOST ? total : 0;
        setChildren(this.more, String(offered), () => (offered === 0 ? []
            : el('button', { type: 'button', class: 'link', on: { click: () => this.#all() } }, sayCount('bulk.all', offered))));
    }

    #forget() {
        this.jobs.clear();
        this.#changed();
    }

    async #perform(action, button) {
        const jobs = [...this.jobs.values()].filter((job) => action !== 'run' || !job.disabled);
        const names = jobs.map((job) => job.name);
        if (action === 'run' && !(await confirmRun(jobs, this.jobs.size - jobs.length))) {
            return;
        }
        if (action === 'delete' && !(await confirmAction({ title: sayCount('bulk.delete.title', names.length), effect: deleted(names), go: sayCount('bulk.delete.go', names.length) }))) {
            return;
        }
        const unseen = names.filter((name) => !this.#isShown(name));
        if (['enable', 'disable'].includes(action) && unseen.length > 0 && !(await confirmUnseen(action, names.length, unseen))) {
            return;
        }
        if (names.some((name) => !this.jobs.has(name))) {
            note('failed', say('bulk.deletedMeanwhile'));
            this.#changed();
            return;
        }
        const key = crypto.randomUUID?.() ?? String(performance.now() + Math.random());
        const uids = new Map(jobs.map((job) => [job.name, job.uid])); // a new job may have its name by now
        let requests = 0;
        button.setAttribute('aria-busy', 'true');
        try {
            const { done, refused } = await performed(action, names, async (what, some) => (await request('/v1/jobs/bulk', {
                method: 'POST', body: JSON.stringify({ action: what, names: some, uids: Object.fromEntries(some.map((name) => [name, uids.get(name)])) }),
                headers: { 'Content-Type': 'application/json', 'Dkron-Key-Retention': 'short', 'Idempotency-Key': `${key}-${requests++}` },
            })).data);
            if (done.length > 0) {
                note('done', sayCount(`bulk.${action}.done`, done.length));
            }
            if (refused.length > 0) {
                note('failed', el('p', {}, sayCount(`bulk.${action}.failed`, refused.length)), namesOf(refused, ({ name, detail }) => [bdi(name, { class: 'strong' }), ': ', bdi(detail)]));
            }
            if (action === 'delete') {
                done.forEach((name) => this.jobs.delete(name));
            } else if (action !== 'run') { // also for jobs on other pages of the list
                this.choose(jobs.filter(({ name }) => done.includes(name)).map((job) => ({ ...job, disabled: action === 'disable' })), true);
            }
        } catch (failure) {
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
            note('failed', el('p', {}, say('bulk.failed')), el('p', { class: 'muted' }, bdi(failure.message)));
        } finally {
            button.removeAttribute('aria-busy');
        }
        this.#changed();
        this.#done();
    }
}

/** Why an action is not possible for these jobs; '' if it is. */
function refusal(action, jobs) {
    const role = action === 'delete' ? 'edit' : 'run';
    const refused = jobs.filter((job) => roleRefusal(role, job));
    if (refused.length > 0) {
        return sayCount('bulk.refused', refused.length, role, refused[0].name);
    }
    return action === 'run' && jobs.every((job) => job.disabled) ? say('bulk.allDisabled') : '';
}

function namesOf(list, row) {
    return el('ul', { class: 'names' }, list.slice(0, MOST_NAMES).map((entry) => el('li', {}, row(entry))),
        list.length > MOST_NAMES ? el('li', { class: 'muted' }, sayCount('names.more', list.length - MOST_NAMES)) : null);
}

function confirmUnseen(action, count, unseen) {
    const effect = [sayCount('bulk.unseen', unseen.length), namesOf(unseen, (name) => bdi(name, { class: 'mono' }))];
    return confirmAction({ title: sayCount(`bulk.${action}.title`, count), effect, go: say(`bulk.${action}`), look: 'primary' });
}

function deleted(names) {
    return [say('bulk.delete.effect'), namesOf(names, (name) => bdi(name, { class: 'mono' }))];
}
