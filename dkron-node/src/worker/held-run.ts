/** A granted run, from its grant until a server has stored its end. */

import type { Report } from '../run.js';

const MAX_OUTPUT = 256 * 1024;

/** What a report is cut to after each refusal of it. The last step fails a run that has a result. */
const OUTPUT_LIMITS = [MAX_OUTPUT, MAX_OUTPUT, 32 * 1024, 2 * 1024, 0];

export class HeldRun {
    end?: Report;
    progress?: { progress: number; message: string };
    reportDue = 0;
    refusals = 0;
    #parts: Buffer[] = [];
    #kept = 0;
    #size = 0;
    #sent = 0;

    constructor(readonly id: string) {}

    addOutput(text: string): void {
        const part = Buffer.from(text);
        this.#parts.push(part);
        this.#size += part.length;
        if ((this.#kept += part.length) > 2 * MAX_OUTPUT) {
            [this.#parts, this.#kept] = [[Buffer.from(Buffer.concat(this.#parts).subarray(-MAX_OUTPUT))], MAX_OUTPUT];
        }
    }

    /** The output since the last one, and the progress. That is sent each time, since a new leader lacks it. */
    liveReport(): object | undefined {
        const fresh = this.#size - this.#sent;
        this.#sent = this.#size;
        const output = this.#output(Math.min(fresh, MAX_OUTPUT / 2));
        return (output ?? this.progress) && { id: this.id, ...output, ...this.progress };
    }

    finalReport(): object {
        const limit = OUTPUT_LIMITS[this.refusals] ?? 0;
        if (limit > 0) {
            return { id: this.id, ...this.end, ...this.#output(limit) };
        }
        const { state, reason, retry, begun, result = {} } = this.end!;
        return Object.keys(result).length > 0
            ? { id: this.id, state: 'failed', retry: false, error: 'the server has refused the result' }
            : { id: this.id, state, reason, retry, begun };
    }

    #output(limit: number): object | undefined {
        if (limit === 0 || this.#size === 0) {
            return undefined;
        }
        const tail = Buffer.concat(this.#parts).subarray(-limit);
        const whole = tail.subarray(
            Math.max(
                0,
                tail.findIndex((byte) => byte >> 6 !== 0b10),
            ),
        ); // from a character's start
        return { output: whole.toString(), output_offset: this.#size - whole.length };
    }
}
