// Dialogs about conflicting and unsaved changes.

import { openDialog } from './dialog.js';
import { el } from './dom.js';
import { differences, isConflict, merged } from './job-merge.js';
import { versionsTable } from './versions-table.js';
import { say } from './words.js';

/**
 * Shows what each side has changed, and lets the user decide each key that both changed. Resolves to the merged job, to
 * theirs itself if the user drops their own changes, or to null to continue editing.
 * @param recreated whether theirs is another job of the same name
 */
export function askConflict({ base, theirs, mine, recreated }, isSecret) {
    return new Promise((resolve) => {
        let answer = null;
        const rows = differences(base, theirs, mine);
        const chosen = new Map();
        const conflicts = rows.filter(isConflict).length;
        const button = (words, look, result) => el('button', { type: 'button', class: `button ${look}`, on: { click: () => {
            answer = result();
            dialog.close();
        } } }, say(words));
        const merge = button('editor.conflict.merge', 'primary', () => merged(base, theirs, mine, (path) => chosen.get(JSON.stringify(path))));
        merge.disabled = conflicts > 0;
        const choice = ({ path }, side) => el('label', { class: 'choice' }, el('input', { type: 'radio', name: JSON.stringify(path), on: { change: () => {
            chosen.set(JSON.stringify(path), side);
            merge.disabled = chosen.size < conflicts;
        } } }), el('span', {}, say(`editor.conflict.keep.${side}`)));
        const title = say(recreated ? 'editor.conflict.recreated' : 'editor.conflict.title');
        const heads = { theirs: say('editor.conflict.theirs'), mine: say('editor.conflict.mine') };
        const dialog = openDialog(title, [
            el('p', { class: 'dialog-text' }, say(rows.length === 0 ? 'editor.conflict.same' : conflicts > 0 ? 'editor.conflict.choose' : 'editor.conflict.what')),
            versionsTable(rows, { title, heads, executors: [theirs.executor, mine.executor], isSecret, choice }),
            el('div', { class: 'dialog-actions padded' }, button('editor.conflict.think', '', () => null), button('editor.conflict.load', '', () => theirs), merge),
        ], 'broad');
        dialog.addEventListener('close', () => resolve(answer));
    });
}

/** Asks whether to leave without saving; resolves to the answer. */
export function askLeave() {
    return new Promise((resolve) => {
        let answer = false;
        const dialog = openDialog(say('editor.leave.title'), [
            el('p', { class: 'dialog-text' }, say('editor.leave.what')),
            el('div', { class: 'dialog-actions padded' },
                el('button', { type: 'button', class: 'button', prop: { autofocus: true }, on: { click: () => dialog.close() } }, say('editor.leave.stay')),
                el('button', { type: 'button', class: 'button danger', on: { click: () => {
                    answer = true;
                    dialog.close();
                } } }, say('editor.leave.go'))),
        ]);
        dialog.addEventListener('close', () => resolve(answer));
    });
}
