// The one control for the fields overlap and concurrency, which answer the same question.

import { overlapOf } from './definition.js';
import { el } from './dom.js';
import { field } from './editor-fields.js';
import { summaryOf } from './editor-layout.js';
import { say } from './words.js';

/**
 * @param {import('./editor-controls.js').Request} request
 * @returns {{field: import('./editor-fields.js').Field, summary: () => string[]}}
 */
export function overlap({ draft, schema }) {
    // A job that has only forbid keeps that spelling, under which manual runs may overlap. All others get overlap: skip.
    const skip = draft.get(['concurrency']) === 'forbid' && !draft.get(['overlap']) ? undefined : 'skip';
    const choose = () => draft.replace(control.value === ''
        ? { ...draft.job, concurrency: undefined, overlap: undefined, overlap_scope: undefined }
        : { ...draft.job, concurrency: 'forbid', overlap: control.value === 'skip' ? skip : control.value }, 'form');
    const control = el('select', { on: { change: choose } },
        el('option', { value: '' }, say('editor.overlap.allow')), schema.choices?.map(({ value, label }) => el('option', { value }, label)));
    return {
        field: field({ place: 'overlap', label: schema.label, help: say('editor.overlap.help'), control, refresh: () => { control.value = overlapOf(draft.job); } }),
        summary: () => summaryOf(schema, overlapOf(draft.job)),
    };
}
