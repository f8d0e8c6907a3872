// One job in the list of jobs.

import { about, actionButton, deleteJob, runJob, setDisabled } from './actions.js';
import { jobPage, listPage, readList } from './address.js';
import { Cells } from './cells.js';
import { setRefusal } from './cluster.js';
import { needsOf } from './chain-model.js';
import { bdi, el, setChildren, setText } from './dom.js';
import { icon } from './icons.js';
import { roleRefusal, runRefusal } from './job-permissions.js';
import { announce, note } from './news.js';
import { navigate } from './prefix.js';
import { HELD, lastRunTime, resumeLinks } from './situation.js';
import { chip, setChip } from './status.js';
import { plain } from './text.js';
import { ago, everyZone, instant, until } from './time.js';
import { say } from './words.js';

/** One job in the list; its nodes stay while its values change. */
export class JobRow {
    constructor(name, list) {
        this.name = name;
        this.list = list;
        this.chosen = el('input', { type: 'checkbox', 'aria-label': say('bulk.choose', plain(name)), on: { change: () => list.choose([this.job], this.chosen.checked) } });
        this.link = el('a', { href: jobPage(name), class: 'job-name' });
        this.cells = new Cells(say('cells.label', plain(name)), (group) => navigate(jobPage(name, group)));
        this.chip = chip('');
        this.resume = el('span');
        this.message = el('p', { class: 'situation-message muted' });
        this.alsoHeld = el('p', { class: 'muted' });
        this.last = el('span', { class: 'last-run muted' });
        this.schedule = el('td', { role: 'cell', class: 'c-schedule' });
        this.next = el('td', { role: 'cell', class: 'c-next' });
        this.owner = el('td', { role: 'cell', class: 'c-owner' });
        this.runButton = actionButton('run', say('action.run.job', plain(name)), (button) => runJob(this.job, button), true);
        this.toggleButton = actionButton('disabled', say('action.disable.job', plain(name)), async (button) => {
            const disabled = !this.job.disabled;
            if (await setDisabled(this.job, disabled, button)) {
                this.update({ ...this.job, disabled });
                list.choose([this.job], this.chosen.checked);
                announce(say(disabled ? 'toggle.off' : 'toggle.on', plain(name)));
                list.reload();
            }
        }, true);
        this.deleteButton = actionButton('trash', say('action.delete.job', plain(name)), async (button) => {
            if (await deleteJob(name, button)) {
                note('done', about('delete.done', name));
                this.gone();
                list.reload();
            }
        }, true);
        this.node = el('tr', { role: 'row' },
            el('td', { role: 'cell', class: 'c-choose' }, el('label', {}, this.chosen)),
            el('td', { role: 'cell', class: 'c-name' }, this.link),
            el('td', { role: 'cell', class: 'c-status' }, el('div', {}, this.chip, this.resume), this.message, this.alsoHeld),
            this.schedule,
            el('td', { role: 'cell', class: 'c-recent' }, this.cells.node, this.last),
            this.next, this.owner,
            el('td', { role: 'cell', class: 'c-actions' }, this.runButton, this.toggleButton, this.deleteButton));
    }

    update(job) {
        this.job = job;
        setChildren(this.link, `${job.displayname}`, () => (job.displayname
            ? [bdi(job.displayname), el('span', { class: 'muted mono below' }, bdi(this.name))] : bdi(this.name)));
        this.#drawSituation(job.situation);
        setChildren(this.schedule, JSON.stringify([job.schedule, job.parent_job, job.needs, job.timezone, job.situation.schedule_description]), () => scheduleOf(job));
        this.cells.show(job.recent ?? []);
        setChildren(this.owner, String(job.owner), () => (job.owner ? this.#ownerLink(job.owner) : []));
        this.node.classList.toggle('off', job.disabled);
        const words = say(job.disabled ? 'action.enable.job' : 'action.disable.job', plain(this.name));
        if (this.toggleButton.getAttribute('aria-label') !== words) {
            this.toggleButton.setAttribute('aria-label', words);
            this.toggleButton.dataset.title = words;
            this.toggleButton.replaceChildren(icon(job.disabled ? 'enable' : 'disabled'));
        }
        setRefusal(this.runButton, runRefusal(job));
        setRefusal(this.toggleButton, roleRefusal('run', job));
        setRefusal(this.deleteButton, roleRefusal('edit', job));
        this.count(Date.now());
    }

    #drawSituation({ state, message, reasons, last_run: last, tasks }) {
        setChip(this.chip, state);
        setChildren(this.message, message, () => bdi(message));
        this.message.hidden = !HELD.includes(state);
        this.message.title = this.chip.title = plain(message);
        const hold = this.message.hidden ? reasons.find((reason) => ['queued', 'suspended', 'excluded', 'waiting'].includes(reason.state))?.message ?? '' : ''; // as of a job that runs
        const more = [hold, tasks?.message].filter(Boolean).join(' ');
        setChildren(this.alsoHeld, more, () => bdi(more));
        this.alsoHeld.hidden = more === '';
        const links = resumeLinks(this.name, reasons);
        setChildren(this.resume, links[0]?.href ?? '', () => links);
        this.last.title = last ? everyZone(lastRunTime(last), this.job.timezone) : '';
    }

    #ownerLink(owner) {
        return el('a', { href: listPage({ ...readList(''), owner }), title: say('jobs.ofOwner', plain(owner)), on: { click: (event) => {
            if (!event.ctrlKey && !event.metaKey && !event.shiftKey) {
                event.preventDefault();
                this.list.go({ owner });
            }
        } } }, bdi(owner));
    }

    count(now) {
        const { last_run: last, next_run: next, next_retry: retry, next_message: why, tasks } = this.job.situation;
        const at = instant(retry ?? next);
        const task = instant(tasks?.first_due_at);
        setText(this.last, last ? ago(lastRunTime(last), now) : '');
        if (this.job.disabled) {
            setText(this.next, say('status.disabled'));
            this.next.title = '';
        } else if (task !== null && (at === null || task < at)) {
            setText(this.next, task > now ? say('jobs.next.task', until(task, now)) : say('jobs.next.taskDue'));
            this.next.title = everyZone(task, this.job.timezone);
        } else if (at === null) {
            setText(this.next, '\u2013');
            this.next.title = plain(why ?? say('jobs.next.none'));
        } else {
            setText(this.next, retry ? say('jobs.next.retry', until(at, now)) : until(at, now));
            this.next.title = everyZone(at, this.job.timezone);
        }
    }

    gone() {
        this.node.classList.add('gone');
    }
}

export function scheduleOf(job) {
    if (needsOf(job).length > 0 && !job.schedule) {
        return [el('span', { class: 'muted' }, say('schedule.after'), ' '), bdi(needsOf(job).map((need) => need.job).join(', '))];
    }
    const expression = bdi(job.schedule, { class: 'mono' });
    const words = job.situation.schedule_description;
    const zone = job.timezone ? [words ? ' \u00b7 ' : '', bdi(job.timezone)] : [];
    return [words ? bdi(words, { class: 'schedule-text', title: plain(words) }) : expression,
        words || job.timezone ? el('span', { class: 'muted below' }, words ? expression : [], zone) : []];
}
