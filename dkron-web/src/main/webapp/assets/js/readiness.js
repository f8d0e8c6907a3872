// The readiness of the answering server, and the banner for a store that went back in time.

import { may } from './account.js';
import { doing } from './actions.js';
import { ApiError, get, request } from './api.js';
import { cluster, readCluster } from './cluster.js';
import { confirmAction } from './dialog.js';
import { bdi, el, setChildren } from './dom.js';
import { reasonsOf, rollbackOf } from './health.js';
import { note } from './news.js';
import { live } from './stream.js';
import { say } from './words.js';

/** The reasons why the server is not ready; empty if it is ready, null if it does not answer. */
export async function readReasons(signal) {
    try {
        return reasonsOf(await get('/health/ready', { signal, cache: 'no-store' }));
    } catch (failure) {
        if (!(failure instanceof ApiError)) {
            throw failure;
        }
        return failure.problem?.checks ? reasonsOf(failure.problem) : null;
    }
}

/** Shows a banner on every page if the store went back in time. It asks the server only while there is no leader. */
export function watchRollback() {
    const banner = el('div', { class: 'banner rollback', role: 'alert', prop: { hidden: true } });
    document.getElementById('banner').after(banner);
    document.addEventListener('dk-cluster', async () => {
        const reason = cluster.leader === '' ? rollbackOf(await readReasons()) : '';
        banner.hidden = reason === '';
        setChildren(banner, reason, () => (reason === '' ? [] : [
            el('div', { class: 'grow' }, el('p', { class: 'strong' }, say('rollback.title')), el('p', {}, say('rollback.what')),
                el('p', { class: 'small-print' }, bdi(reason))),
            el('button', { type: 'button', class: 'button', disabled: !may('admin'), title: may('admin') ? null : say('account.missing', 'admin'),
                on: { click: (event) => accept(event.currentTarget) } }, say('rollback.accept')),
        ]));
    });
}

async function accept(button) {
    if (!(await confirmAction({ title: say('rollback.ask'), effect: say('rollback.effect'), go: say('rollback.go') }))) {
        return;
    }
    const done = await doing(button, 'rollback.failed', cluster.node ?? '', () => request('/v1/store/accept-rollback', { method: 'POST' }));
    if (done) {
        note('done', el('p', {}, say('rollback.done', done.data?.term ?? '')));
        await readCluster();
        live.dispatchEvent(new Event('stale'));
    }
}
