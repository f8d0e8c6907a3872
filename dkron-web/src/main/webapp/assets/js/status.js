// The look of each status: word, icon and colour, never colour alone.

import { el, setChildren } from './dom.js';
import { icon } from './icons.js';
import { say } from './words.js';

const LOOKS = {
    success: { look: 'success', icon: 'success' },
    failed: { look: 'failed', icon: 'failed' },
    lost: { look: 'failed', icon: 'failed' },
    partially_failed: { look: 'partial', icon: 'partial' },
    running: { look: 'running', icon: 'running' },
    waiting: { look: 'waiting', icon: 'waiting' },
    missed: { look: 'missed', icon: 'missed' },
    made_up: { look: 'never', icon: 'success' },
    cancelled: { look: 'cancelled', icon: 'cancelled' },
    alive: { look: 'success', icon: 'success' },
    leaving: { look: 'waiting', icon: 'waiting' },
    left: { look: 'never', icon: 'never' },
    delivered: { look: 'success', icon: 'success' },
    leader: { look: 'success', icon: 'leader' },
    follower: { look: 'success', icon: 'success' },
    disabled: { look: 'never', icon: 'disabled' },
    queued: { look: 'waiting', icon: 'waiting' },
    deferred: { look: 'never', icon: 'waiting' },
    skipped: { look: 'missed', icon: 'missed' },
    incomplete: { look: 'partial', icon: 'partial' },
    unknown: { look: 'partial', icon: 'partial' },
    quarantined: { look: 'failed', icon: 'disabled' },
    retrying: { look: 'waiting', icon: 'clock' },
    suspended: { look: 'waiting', icon: 'disabled' },
    retired: { look: 'never', icon: 'disabled' },
    expired: { look: 'never', icon: 'clock' },
    not_reached: { look: 'missed', icon: 'never' },
    stale: { look: 'partial', icon: 'clock' },
    marked: { look: 'success', icon: 'edit' },
    started: { look: 'never', icon: 'run' },
    tolerated: { look: 'partial', icon: 'failed' },
    not_needed: { look: 'never', icon: 'never' },
    excluded: { look: 'never', icon: 'clock' },
    backfilled: { look: 'never', icon: 'clock' },
    not_run: { look: 'never', icon: 'never' },
    untriggered: { look: 'never', icon: 'never' },
    '': { look: 'never', icon: 'never' },
};

/** The CSS class for a status. An unknown status of a newer server looks like "never ran". */
export function lookOf(status) {
    return (LOOKS[status] ?? LOOKS['']).look;
}

/** The word for a status. */
export function statusWord(status) {
    return status in LOOKS ? say(`status.${status || 'untriggered'}`) : status;
}

/** The icon alone, for places that show the word elsewhere. */
export function statusIcon(status) {
    return icon((LOOKS[status] ?? LOOKS['']).icon);
}

/** A chip with icon, word and colour. */
export function chip(status) {
    const node = el('span', { class: 'chip' });
    setChip(node, status);
    return node;
}

/** Changes a chip in place. */
export function setChip(node, status) {
    setChildren(node, `chip ${status}`, () => [statusIcon(status), el('span', {}, statusWord(status))]);
    node.className = `chip is-${lookOf(status)}`;
}

/**
 * What a queued run or a backfill waits for.
 * @param {string[]} reasons its waits_for
 */
export function waitWords(reasons) {
    return reasons.map((what) => (what.startsWith('pool:') ? say('queue.waits.pool', what.slice('pool:'.length)) : say(`queue.waits.${what}`))).join(', ');
}
