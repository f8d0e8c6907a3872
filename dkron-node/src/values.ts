/** Converts durations, payloads and results to the forms of the API. Types are marked as in the Python library. */

/** Milliseconds, or a text such as `1h30m`. */
export type Duration = number | string;

/** What a function has returned, as others get it: an object as it is, and any other value under the key `value`. */
export type Result<R> = R extends void | null
    ? Record<string, never>
    : R extends string | number | boolean | Date | readonly unknown[]
      ? { value: R }
      : R;

export type Texts = Record<string, string>;

const UNITS: Record<string, number> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };
const DURATION_PART = /(\d+(?:\.\d+)?)(ms|s|m|h|d)/g;
const RESULT_KEY = /^[A-Za-z_]\w{0,127}$/;
const TYPE_KEY = '_type_';

export function millis(duration: Duration): number {
    if (typeof duration === 'number' && duration >= 0) {
        return duration;
    }
    if (typeof duration !== 'string' || !duration || duration.replace(DURATION_PART, '')) {
        throw new TypeError(`${duration} is no duration such as 90s, 1h30m or a number of milliseconds`);
    }
    return duration.matchAll(DURATION_PART).reduce((sum, [, count, unit]) => sum + Number(count) * UNITS[unit!]!, 0);
}

export function isPlainObject(value: unknown): value is Record<string, unknown> {
    return (
        typeof value === 'object' && value !== null && [null, Object.prototype].includes(Object.getPrototypeOf(value))
    );
}

/** Throws for a value that would arrive as something else, such as a Map, which JSON.stringify turns into `{}`. */
export function stringify(value: unknown): string {
    return JSON.stringify(value ?? null, function (this: Record<string, unknown>, key) {
        const own = this[key]; // before its toJSON
        if (own instanceof Date && !Number.isNaN(own.getTime())) {
            return { 'dkron:datetime': own.toISOString() };
        }
        if (isPlainObject(own)) {
            // One that only looks like a tagged value must stay an object.
            const entries = Object.entries(own).filter(([, each]) => each !== undefined);
            const isTagLike = entries.length === 1 && entries[0]![0].startsWith('dkron:');
            return isTagLike ? { 'dkron:object': entries[0] } : own;
        }
        if (own === undefined || own === null || Array.isArray(own) || Number.isFinite(own)) {
            return own;
        }
        if ((typeof own === 'string' && own.isWellFormed()) || typeof own === 'boolean') {
            return own;
        }
        const kinds: Record<string, unknown> = { Number: own, String: 'half of a character', Date: 'an invalid Date' };
        const kind = kinds[own.constructor?.name] ?? `a ${own.constructor?.name ?? typeof own}`;
        throw new TypeError(`${kind}${key && ` under the key ${key}`} has no form in JSON; use plain values or a Date`);
    });
}

/** Python's other types, such as a UUID, arrive as their usual texts. */
export function parse(json: string): unknown {
    return JSON.parse(json, (_, value: unknown) => {
        const entries = isPlainObject(value) ? Object.entries(value) : [];
        const [tag, content] = entries.length === 1 ? entries[0]! : [''];
        if (tag === 'dkron:object') {
            return Object.fromEntries([content as [string, unknown]]);
        }
        const type = /^dkron:(datetime|date|time|decimal|uuid|path)$/.exec(tag)?.[1];
        return type === 'datetime' ? new Date(content as string) : type ? content : value;
    });
}

export function paramsOf(params: Record<string, unknown> = {}): Texts {
    const text = (value: unknown) =>
        typeof value === 'string' ? value : value instanceof Date ? value.toISOString() : stringify(value);
    const given = Object.entries(params).filter(([, value]) => value !== undefined && value !== null);
    return Object.fromEntries(given.map(([name, value]) => [name, text(value)]));
}

/** The result for what a function has returned. Throws for one that a server would refuse. */
export function resultOf(returned: unknown, isTask: boolean): Texts {
    const values = isPlainObject(returned) ? returned : { value: returned ?? undefined };
    const entries = Object.entries(values).flatMap(([key, value]): [string, string][] => {
        if (!RESULT_KEY.test(key) || key.startsWith(TYPE_KEY) || key.length + TYPE_KEY.length > 128) {
            throw new TypeError(`the key ${JSON.stringify(key.slice(0, 40))} is invalid; nest it under another one`);
        }
        if (value === undefined || typeof value === 'string') {
            return value === undefined ? [] : [[key, value]];
        }
        const isDate = value instanceof Date;
        return [
            [key, isDate ? value.toISOString() : stringify(value)],
            [TYPE_KEY + key, isDate ? 'datetime' : 'json'],
        ];
    });
    if (new Set(entries.map(([key]) => key.toLowerCase())).size < entries.length) {
        throw new TypeError('two keys differ only in case');
    }
    if (entries.some(([, text]) => text.includes('\0') || !text.isWellFormed())) {
        throw new TypeError('a value contains NUL or half of a character');
    }
    const result = Object.fromEntries(entries);
    const size = Buffer.byteLength(isTask ? JSON.stringify(result) : entries.map((each) => each.join('=')).join(''));
    if (size > (isTask ? 4 : 32) * 1024) {
        throw new TypeError(`it is larger than ${isTask ? '4 KiB as JSON, the limit for tasks' : '32 KiB'}`);
    }
    return result;
}

/** The inverse of `resultOf`. A value without a type, as from a command, stays a text. */
export function valuesOf(result: Texts = {}): Record<string, unknown> {
    const value = (text: string, type?: string) =>
        type === 'json' ? parse(text) : type === 'datetime' ? new Date(text) : text;
    const own = Object.entries(result).filter(([key]) => !key.startsWith(TYPE_KEY));
    return Object.fromEntries(own.map(([key, text]) => [key, value(text, result[TYPE_KEY + key])]));
}
