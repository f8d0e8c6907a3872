// The overview's warnings of what is about to run out.

import { jobPage } from './address.js';
import { bdi, el, setChildren } from './dom.js';
import { panel } from './panels.js';
import { statusIcon } from './status.js';
import { number, say } from './words.js';

/** @typedef {{kind: string, subject: string, text: string}} Warning */

export class WarningPanel {
    #list = el('ul', { class: 'cluster-warnings' });
    node = panel('h-warnings', say('overview.warnings'), null, this.#list);

    /** @param {{total: number, items: Warning[]}} warnings */
    show({ total, items }) {
        this.node.hidden = total === 0;
        setChildren(this.#list, JSON.stringify([total, items]), () => [
            ...items.map(warningRow),
            ...(total > items.length ? [el('li', { class: 'muted' }, say('overview.warnings.more', number(total - items.length)))] : []),
        ]);
    }
}

/** @param {Warning} warning */
function warningRow({ kind, subject, text }) {
    return el('li', { class: 'is-partial' }, statusIcon('partially_failed'),
        kind === 'calendar' ? el('a', { href: jobPage(subject) }, bdi(subject)) : bdi(subject),
        bdi(text, { class: 'warning-text' }));
}
