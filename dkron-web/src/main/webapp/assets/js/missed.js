// The words and the status of missed runs.

import { say, sayCount } from './words.js';

const REASONS = ['down', 'no-leader', 'store', 'rollback', 'misfire', 'forbid', 'suspended', 'cordoned', 'queue-full', 'queue-timeout', 'cancelled', 'quarantined',
    'no-target', 'results-too-large', 'incomplete-period', 'missing-key', 'chain-timeout', 'results-differ'];

/**
 * The words for a record of missed runs, such as "3 missed: there was no leader".
 * @param {{reason: string, count: number|string, made_up?: boolean}} record
 * @returns {string}
 */
export function missedWords({ reason, count, made_up: madeUp }) {
    const words = sayCount(`missed.${REASONS.includes(reason) ? reason : 'other'}`, Number(count));
    if (madeUp) {
        return say('missed.madeUp', words);
    }
    return reason === 'incomplete-period' ? say('missed.rerunParent', words) : words;
}

/** The status to show for a record of missed runs. @param {{made_up?: boolean}} record */
export function missedStatus(record) {
    return record.made_up ? 'made_up' : 'missed';
}
