// The cause of a failure in two lines: how the run ended, and the last error that it printed.

import { jobApi } from './address.js';
import { wordsOf } from './ansi.js';
import { ApiError, request } from './api.js';
import { bdi, el } from './dom.js';
import { limitWords } from './reason.js';
import { cut, plain } from './text.js';

const PART = 4096; // bytes read of each end of an output
const LAST_LINES = 30;
const MAX_LINE = 300;
const ERROR = /\b(error|fatal|panic|failed|failure|denied|refused|cannot|timed out|killed)\b|\w(Error|Exception)\b/i;
const HARMLESS = /\b(0|no) (errors?|failed|failures?|refused)\b/i;

/**
 * The last of the last lines that reads like an error; else the last line, since a program usually ends with its complaint.
 * @param {string[]} lines
 */
export function lastErrorLine(lines) {
    const last = lines.map((line) => wordsOf(line.replace(/\r$/, '')).trim()).filter(Boolean).slice(-LAST_LINES).reverse();
    return last.find((line) => ERROR.test(line) && !HARMLESS.test(line)) ?? last[0] ?? '';
}

/**
 * @param {string} job
 * @param {string} id
 * @param {string} range
 * @returns {Promise<{lines: string[], size: number}>} size of the whole output
 */
async function readPart(job, id, range) {
    const { text, response } = await request(jobApi(job, 'executions', id, 'output'), { headers: { Accept: 'text/plain', Range: `bytes=${range}` }, raw: true });
    return { lines: String(text).split('\n'), size: Number(response.headers.get('Content-Range')?.split('/')[1] ?? 0) };
}

/**
 * The output of a failed run begins with the reason.
 * @param {string} job
 * @param {string} id
 * @returns {Promise<{reason: string, line: string}>}
 */
async function readCause(job, id) {
    try {
        const { lines: [reason, ...rest], size } = await readPart(job, id, `0-${PART - 1}`);
        return { reason: reason.trim(), line: lastErrorLine(size > PART ? (await readPart(job, id, `-${Math.min(PART, size - 1)}`)).lines.slice(1) : rest) };
    } catch (failure) {
        if (!(failure instanceof ApiError)) {
            throw failure;
        }
        return { reason: '', line: '' }; // no output, or deleted meanwhile
    }
}

/**
 * An element that fills itself once the output is read.
 * @param {string} job
 * @param {string} id of the execution
 * @param {{reason?: string}} termination
 */
export function causeNode(job, id, { reason: kind = '' }) {
    const node = el('span', { class: 'cause' });
    readCause(job, id).then(({ reason, line }) => {
        const shown = (/** @type {string} */ text, /** @type {string} */ look) => (text ? bdi(cut(text, MAX_LINE), { class: look, title: plain(cut(text, MAX_LINE)) }) : '');
        node.append(shown(limitWords({ reason: kind }) || reason || kind, 'cause-reason'), ' ', shown(line === reason ? '' : line, 'cause-line mono'));
    });
    return node;
}
