// Who changed a job and what, with a button to go back to each revision.

import { may } from './account.js';
import { needsLeader, setRefusal } from './cluster.js';
import { bdi, el, longText, timeNode } from './dom.js';
import { lines } from './facts.js';
import { icon } from './icons.js';
import { SECRET_BY_NAME } from './installed.js';
import { roleRefusal, saveRefusal } from './job-permissions.js';
import { instant } from './time.js';
import { say } from './words.js';

const LONGEST = 300;
const ACTIONS = ['created', 'changed', 'enabled', 'disabled', 'deleted', 'restored'];

/** The nodes of the list. restored: called after the job was saved as it was in a revision. */
export function revisionsView(job, revisions, isSecret, restored) {
    return [
        el('div', { class: 'panel-head' }, el('h2', { id: 'h-changes' }, say('changes.title')),
            may('admin') ? el('a', { href: `/ui/audit?job=${encodeURIComponent(job.name)}` }, say('changes.audit')) : null),
        el('ol', { class: 'changes' }, revisions.map((revision, i) => row(revision, i === 0 || !revision.job ? null : restoreButton(job, revision, isSecret, restored)))),
    ];
}

function row(revision, button) {
    const at = instant(revision.at);
    const how = [revision.login === 'none' ? '' : revision.login, revision.address, revision.client].filter(Boolean).join(', ');
    const action = ACTIONS.includes(revision.action) ? say(`changes.${revision.action}`) : bdi(revision.action ?? '');
    const who = at === null
        ? el('span', { class: 'muted' }, say('changes.unknown'))
        : [timeNode(at), ' ', action, ' ', bdi(revision.caller, { class: 'strong' }), el('span', { class: 'muted' }, ' ', bdi(how))];
    return el('li', {},
        el('div', { class: 'change-head' }, el('span', {}, who), button),
        revision.changes.length ? el('dl', {}, revision.changes.map(difference)) : null);
}

/** A changed field with its old and new value, as an entry of a description list. */
export function difference({ field, before, after }) {
    const hidden = SECRET_BY_NAME.test(field);
    const value = (tag, of) => (of === null ? null : el(tag, { class: 'mono' }, hidden ? '\u2022\u2022\u2022\u2022' : longText(typeof of === 'string' ? of : JSON.stringify(of), LONGEST, say('showAll'), lines)));
    return el('div', {}, el('dt', {}, bdi(field, { class: 'mono' })), el('dd', {}, value('del', before), ' ', value('ins', after)));
}

function restoreButton(job, revision, isSecret, restored) {
    const { name } = job;
    const button = el('button', { type: 'button', class: 'button small', on: { click: async () => {
        const { restoreRevision } = await import(`./revision-restore.js`); // backticks: not preloaded
        if (await restoreRevision(name, revision.job, button, isSecret)) {
            restored();
        }
    } } }, icon('edit'), say('changes.restore'));
    return setRefusal(needsLeader(button, 'edit'), roleRefusal('edit', job) || saveRefusal({ ...revision.job, name }));
}
