// Whether there is a leader, for the top bar and for buttons that need one.

import { may } from './account.js';
import { ApiError, request } from './api.js';
import { plain } from './text.js';
import { el, setChildren } from './dom.js';
import { say } from './words.js';

/** The answering node and the leader's name; null while unknown, '' if there is no leader. */
export const cluster = { node: null, leader: null };
let reading = null;

/** Reads the leader again and updates the top bar and the buttons. */
export function readCluster() {
    reading ??= read().finally(() => {
        reading = null;
    });
    return reading;
}

async function read() {
    try {
        const { data, response } = await request('/v1/leader', { cache: 'no-store' });
        cluster.leader = data?.Name ?? '';
        cluster.node = response.headers.get('X-Whom');
    } catch (failure) {
        if (!(failure instanceof ApiError)) {
            throw failure;
        }
        cluster.leader = failure.status === 503 ? '' : cluster.leader;
    }
    applyLeader(document);
    document.dispatchEvent(new Event('dk-cluster'));
}

/** Makes a button depend on a leader and on a role: without them it does nothing and says why. */
export function needsLeader(button, role = 'run') {
    button.classList.add('needs-leader');
    button.dataset.role = role;
    button.dataset.title = button.title;
    applyTo(button);
    return button;
}

/** Disables a button of `needsLeader` for a further reason; '' removes that reason. */
export function setRefusal(button, reason) {
    button.dataset.refusal = reason;
    applyTo(button);
    return button;
}

function applyLeader(root) {
    root.querySelectorAll('.needs-leader').forEach(applyTo);
}

function applyTo(button) {
    const { role, title, refusal } = button.dataset;
    const why = may(role) ? refusal || (cluster.leader === '' && say('cluster.noLeader.why')) : say('account.missing', role);
    button.toggleAttribute('disabled', Boolean(why));
    button.title = why || title;
}

/** The chip in the top bar: state of the event stream, and the leader. */
export function showClusterChip(node, live) {
    const kind = live.kind === 'lost' ? 'lost' : cluster.leader === '' ? 'leaderless' : live.kind;
    setChildren(node, `${kind} ${cluster.leader} ${cluster.node}`, () => [
        el('span', { class: `dot is-${kind}` }),
        el('span', { class: 'cluster-word' }, say(`live.${kind}`)),
        cluster.leader ? el('span', { class: 'muted cluster-leader' }, say('cluster.leads', plain(cluster.leader))) : null,
    ].filter(Boolean));
}
