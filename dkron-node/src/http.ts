/** Sends requests to one server until it fails, and then to the next. */

import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ApiError, DkronError, UnavailableError } from './errors.js';

export const REQUEST_TIMEOUT = 10_000;

export interface ConnectionOptions {
    /** By default from DKRON_SERVERS, or else `http://127.0.0.1:8080`. */
    servers?: string | readonly string[];
    /** By default from DKRON_TOKEN or DKRON_TOKEN_FILE. */
    token?: string;
    /** The certificate of a private authority, by default from DKRON_TRUSTED_CA_FILE. It needs the package undici. */
    caFile?: string;
}

export interface Connection {
    servers: string[];
    token: string;
    caFile: string;
}

export interface Request {
    /** A text is sent as it is. */
    body?: unknown;
    headers?: Record<string, string>;
    timeout?: number;
    signal?: AbortSignal;
}

export function connectionOf(options: ConnectionOptions, env = process.env): Connection {
    const given = options.servers || env.DKRON_SERVERS || 'http://127.0.0.1:8080';
    const servers = (typeof given === 'string' ? given.split(',') : given).map((each) =>
        each.trim().replace(/\/$/, ''),
    );
    if (!servers.length || !servers.every((server) => /^https?:\/\/[^\s/?#@]+(\/[^\s?#]*)?$/.test(server))) {
        throw new DkronError('DKRON_SERVERS: each must be an address such as http://dkron-1:8080, without a login');
    }
    const file = env.DKRON_TOKEN_FILE;
    const token = (options.token || env.DKRON_TOKEN || (file ? readFileSync(file, 'utf8') : '')).trim();
    if (!/^[\x21-\x7e]*$/.test(token)) {
        throw new DkronError('DKRON_TOKEN: must be one word of printable ASCII characters');
    }
    return { servers, token, caFile: options.caFile || env.DKRON_TRUSTED_CA_FILE || '' };
}

/** Exponential backoff with jitter, so that clients do not return all at once. */
export function pause(failures: number, first = 100, longest = 2000): number {
    return Math.min(first * 2 ** failures, longest) * (0.5 + Math.random() / 2);
}

export class FailoverClient {
    #current = 0;
    #fetch?: Promise<typeof fetch>;

    constructor(readonly connection: Connection) {}

    /** Rejects if the settings for TLS cannot work. */
    prepare(): Promise<typeof fetch> {
        return (this.#fetch ??= fetchTrusting(this.connection.caFile));
    }

    /** Tries one server. Throws UnavailableError if another one or a later try may succeed, or else ApiError. */
    async send<T>(method: string, path: string, { body, headers, timeout, signal }: Request = {}): Promise<T> {
        const { servers, token } = this.connection;
        const [index, request] = [this.#current, await this.prepare()];
        const avoid = () => {
            // of several requests that saw this server fail, only the first moves on
            this.#current = this.#current === index ? (index + 1) % servers.length : this.#current;
        };
        const expiry = new AbortController();
        const timer = setTimeout(() => expiry.abort(new Error('timeout')), timeout ?? REQUEST_TIMEOUT);
        let response: Response, text: string;
        try {
            response = await request(servers[index] + path, {
                method,
                body: body === undefined || typeof body === 'string' ? body : JSON.stringify(body),
                headers: { ...HEADERS, ...(token && { Authorization: `Bearer ${token}` }), ...headers },
                redirect: 'manual',
                signal: signal ? AbortSignal.any([signal, expiry.signal]) : expiry.signal,
            });
            text = await response.text();
            if (response.ok) {
                return JSON.parse(response.status === 204 ? '{}' : text);
            }
        } catch (error) {
            signal?.throwIfAborted();
            avoid();
            const cause = String((error as Error).cause ?? error);
            const hint = /certificate/.test(cause) ? '; set DKRON_TRUSTED_CA_FILE' : '';
            throw new UnavailableError(`${method} ${servers[index]}${path}: no valid response: ${cause}${hint}`);
        } finally {
            clearTimeout(timer);
        }
        const refusal = refusalOf(`${method} ${servers[index]}${path}`, response.status, text);
        if (refusal.status >= 500 || refusal.status === 429 || ['', 'needs-upgrade'].includes(refusal.kind)) {
            avoid();
        }
        const isLasting = ['paused', 'restore-interrupted'].includes(refusal.kind);
        throw (refusal.status >= 500 || refusal.status === 408) && !isLasting
            ? new UnavailableError(refusal.message)
            : refusal;
    }

    /** Tries each server once, and then goes on until the time is up. */
    async sendWithRetries<T>(method: string, path: string, request: Request, retryFor: number): Promise<T> {
        const deadline = performance.now() + retryFor;
        for (let failures = 1; ; failures++) {
            try {
                return await this.send<T>(method, path, request);
            } catch (error) {
                const rounds = failures / this.connection.servers.length;
                const wait = Number.isInteger(rounds) ? pause(rounds - 1) : 0;
                if (!(error instanceof UnavailableError) || (wait && performance.now() + wait >= deadline)) {
                    throw error;
                }
                await sleep(wait);
            }
        }
    }
}

const HEADERS = { 'Content-Type': 'application/json', 'User-Agent': 'dkron-node', 'Dkron-Api-Compat': 'v4' };

/** The built-in fetch can trust a further authority only for the whole process. */
async function fetchTrusting(caFile: string): Promise<typeof fetch> {
    if (!caFile) {
        return fetch;
    }
    const ca = readFileSync(caFile, 'utf8');
    if (!ca.includes('-----BEGIN CERTIFICATE-----')) {
        throw new DkronError(`DKRON_TRUSTED_CA_FILE: ${caFile} has no certificates in PEM`);
    }
    const undici = await import('undici').catch((cause: unknown) => {
        throw new DkronError('DKRON_TRUSTED_CA_FILE needs the package undici; install it', { cause });
    });
    const dispatcher = new undici.Agent({ connect: { ca } });
    return ((url: string, init: object) => undici.fetch(url, { ...init, dispatcher })) as unknown as typeof fetch;
}

function refusalOf(request: string, status: number, text: string): ApiError {
    try {
        const problem: { type: string; detail?: string; errors?: { field: string; message: string }[] } =
            JSON.parse(text);
        const detail = problem.errors?.map((error) => `${error.field}: ${error.message}`).join('; ') || problem.detail;
        return new ApiError(`${request}: ${status} ${detail ?? ''}`, status, problem.type.split(':').at(-1)!);
    } catch {
        // the page of a proxy
        return new ApiError(`${request}: ${status} ${text.slice(0, 200).replace(/\s+/g, ' ')}`, status, '');
    }
}
