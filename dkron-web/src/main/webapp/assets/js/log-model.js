// The lines of a growing output. Pure. Offsets are bytes of the raw output.

import { NO_STYLE, ansiLine, withoutCovered, wordsOf } from './ansi.js';
import { goesBack } from './row.js';
import { cut, runs } from './text.js';

const LONGEST_LINE = 4000;
const bytes = new TextEncoder();

/** The output as lines. A resumed stream may repeat parts, so append accepts overlapping pieces. */
export class LogModel {
    #open = ''; // the text after the last line end
    #styles = [NO_STYLE]; // style at the start of each line
    #lines = []; // complete lines
    #reasonFirst;
    #decoder = new TextDecoder('utf-8', { ignoreBOM: true }); // holds a character that is split between two pieces
    /** The reason of a failure, a line before the output without a number; null if there is none. */
    reason = null;
    /** Bytes missing at the start. */
    missing = 0;
    /** Offset after the last byte. */
    end = null;

    /** @param reasonFirst whether the text begins with a reason, as for runs that failed, were lost or cancelled */
    constructor({ reasonFirst = false } = {}) {
        this.#reasonFirst = reasonFirst;
    }

    /**
     * Adds output that starts at this offset; returns whether any of it was new.
     * @param {number} offset
     * @param {string|Uint8Array} piece bytes if it is not valid UTF-8, since its text would then have another length
     */
    append(offset, piece) {
        if (this.end === null) {
            this.missing = offset;
            this.end = offset;
        }
        if (offset > this.end) {
            this.#take(`${this.#decoder.decode()}\n[\u2026 ${offset - this.end} bytes \u2026]\n`);
            this.end = offset;
        }
        const fresh = (typeof piece === 'string' ? bytes.encode(piece) : piece).subarray(this.end - offset);
        this.end += fresh.length;
        this.#take(this.#decoder.decode(fresh, { stream: true }));
        return fresh.length > 0;
    }

    /** Called at the end of the output, which may be within a character. */
    finish() {
        this.#take(this.#decoder.decode());
    }

    #take(text) {
        const parts = (this.#open + text).split('\n');
        this.#open = lasting(parts.pop());
        if (this.#reasonFirst && parts.length > 0) {
            this.reason = parts.shift();
            this.#reasonFirst = false;
        }
        for (const part of parts) {
            this.#lines.push(lasting(part.endsWith('\r') ? part.slice(0, -1) : part));
        }
    }

    /** Number of lines, including an incomplete last line unless it is empty. */
    get count() {
        return this.#reasonFirst ? 0 : this.#lines.length + (this.#open === '' ? 0 : 1);
    }

    /** How many characters of a line are hidden because it is too long. */
    over(index) {
        return Math.max(0, this.#raw(index).length - LONGEST_LINE);
    }

    #raw(index) {
        return index < this.#lines.length ? this.#lines[index] : this.#open;
    }

    /** The text of a line, without colours. */
    text(index) {
        return wordsOf(this.#raw(index));
    }

    /**
     * The full text of the lines from the first up to, but not including, the line to. Hidden characters are included.
     */
    copy(from, to) {
        const shown = [];
        for (let i = from; i < to; i++) {
            shown.push(runs(this.text(i), '\t').map((run) => run.text).join(''));
        }
        return shown;
    }

    /** The pieces of a line: {text, classes}. */
    pieces(index) {
        for (let i = this.#styles.length; i <= index; i++) {
            this.#styles.push(ansiLine(this.#raw(i - 1), this.#styles[i - 1]).style);
        }
        const short = this.#raw(index).split('\r').map((part) => cut(part, LONGEST_LINE)).join('\r');
        return ansiLine(short, this.#styles[index]).pieces;
    }

    /** The next line that contains the words, from this line on, wrapping at the end; -1 if there is none. */
    find(words, from, step = 1) {
        const wanted = words.toLocaleLowerCase();
        const count = this.count;
        for (let i = 0; i < count && wanted !== ''; i++) {
            const index = (((from + i * step) % count) + count) % count;
            if (this.text(index).toLocaleLowerCase().includes(wanted)) {
                return index;
            }
        }
        return -1;
    }
}

/** The line without overwritten text, which can be most of a progress bar. */
function lasting(line) {
    return goesBack(line) ? withoutCovered(line) : line;
}
