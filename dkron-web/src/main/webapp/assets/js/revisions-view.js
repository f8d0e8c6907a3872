// Who changed a job and what, with a button to go back to each revision.

import { may } from './account.js';
import { doing, about } from './actions.js';
import { jobApi } from './address.js';
import { request } from './api.js';
import { needsLeader, setRefusal } from './cluster.js';
import { warningsIn } from './definition.js';
import { confirmAction } from './dialog.js';
import { bdi, el, longText, timeNode } from './dom.js';
import { icon } from './icons.js';
import { SECRET_BY_NAME } from './installed.js';
import { roleRefusal, saveRefusal } from './job-permissions.js';
import { note } from './news.js';
import { instant } from './time.js';
import { say } from './words.js';

const LONGEST = 300;
const ACTIONS = ['created', 'changed', 'enabled', 'disabled', 'deleted', 'restored'];

/** The nodes of the list. restored: called after the job was saved as it was in a revision. */
export function revisionsView(job, revisions, restored) {
    return [
        el('div', { class: 'panel-head' }, el('h2', { id: 'h-changes' }, say('changes.title')),
            may('admin') ? el('a', { href: `/ui/audit?job=${encodeURIComponent(job.name)}` }, say('changes.audit')) : null),
        el('ol', { class: 'changes' }, revisions.map((revision, i) => row(job, revision, i === 0, restored))),
    ];
}

function row(job, revision, present, restored) {
    const at = instant(revision.at);
    const how = [revision.login === 'none' ? '' : revision.login, revision.address, revision.client].filter(Boolean).join(', ');
    const action = ACTIONS.includes(revision.action) ? say(`changes.${revision.action}`) : bdi(revision.action ?? '');
    const who = at === null
        ? el('span', { class: 'muted' }, say('changes.unknown'))
        : [timeNode(at), ' ', action, ' ', bdi(revision.caller, { class: 'strong' }), el('span', { class: 'muted' }, ' ', bdi(how))];
    return el('li', {},
        el('div', { class: 'change-head' }, el('span', {}, who), present || !revision.job ? null : restoreButton(job, revision, restored)),
        revision.changes.length ? el('dl', {}, revision.changes.map(difference)) : null);
}

/** A changed field with its old and new value, as an entry of a description list. */
export function difference({ field, before, after }) {
    const hidden = SECRET_BY_NAME.test(field);
    const value = (tag, of) => (of === null ? null : el(tag, { class: 'mono' }, hidden ? '\u2022\u2022\u2022\u2022' : longText(typeof of === 'string' ? of : JSON.stringify(of), LONGEST, say('showAll'))));
    return el('div', {}, el('dt', {}, bdi(field, { class: 'mono' })), el('dd', {}, value('del', before), ' ', value('ins', after)));
}

function restoreButton(job, revision, restored) {
    const { name } = job;
    const button = el('button', { type: 'button', class: 'button small', on: { click: async () => {
        const ask = { title: say('changes.restore.title'), effect: [...about('changes.restore.effect', name)], go: say('changes.restore') };
        if (!(await confirmAction(ask))) {
            return;
        }
        const url = jobApi(name, 'revisions', revision.id, 'restore');
        const answer = await doing(button, 'changes.restore.failed', name, () => request(url, { method: 'POST' }));
        if (answer) {
            note('done', about('changes.restore.done', name));
            warningsIn(answer.response.headers.get('Warning')).forEach((warning) => note('failed', bdi(warning)));
            restored();
        }
    } } }, icon('edit'), say('changes.restore'));
    return setRefusal(needsLeader(button, 'edit'), roleRefusal('edit', job) || saveRefusal({ ...revision.job, name }));
}
