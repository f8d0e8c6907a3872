// Requests to the API, the only source of the pages' data.

import { parseJson } from './json.js';
import { prefixed } from './prefix.js';
import { say } from './words.js';

/** A request that was refused or got no answer; `problem` is the server's explanation, if there is one. */
export class ApiError extends Error {
    constructor(status, problem, cause) {
        super(problem?.detail || problem?.title || (status ? `HTTP ${status}` : say('error.unreachable')), { cause });
        this.status = status;
        this.problem = problem;
        this.kind = String(problem?.type ?? '').replace('urn:dkron:problem:', '');
    }

    /** Whether the caller is not known, or only by a certificate that allows nothing. */
    get needsLogin() {
        return this.status === 401 || this.kind === 'no-grant';
    }
}

/**
 * Sends a request. Returns {data, response}, or {text, response} if raw. Long integers in the data are strings.
 * @param {string} url
 * @param {RequestInit & {raw?: boolean}} [options]
 */
export async function request(url, { raw = false, ...options } = {}) {
    let response;
    let text;
    try {
        response = await fetch(prefixed(url), { ...options, headers: { Accept: 'application/json', ...options.headers } });
        text = await response.text();
    } catch (cause) {
        if (options.signal?.aborted) {
            throw cause;
        }
        throw new ApiError(0, null, cause);
    }
    if (!response.ok) {
        const refused = new ApiError(response.status, problemOf(text), null);
        if (refused.needsLogin && url !== '/v1/login') {
            document.dispatchEvent(new CustomEvent('dk-login', { detail: refused })); // the session is over, or its user is gone
        }
        throw refused;
    }
    if (raw) {
        return { text, response };
    }
    return { data: text === '' ? null : parseJson(text), response };
}

/** The data of a GET. */
export async function get(url, options) {
    return (await request(url, options)).data;
}

function problemOf(text) {
    try {
        const parsed = parseJson(text);
        return parsed && typeof parsed === 'object' ? parsed : null;
    } catch (notJson) {
        return null; // no JSON, perhaps a proxy's error page: the status is enough
    }
}
