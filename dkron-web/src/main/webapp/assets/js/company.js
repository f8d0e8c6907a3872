// The login at the company, if the server has one: what went wrong there, and renewing it before it ends.

import { prefixed } from './prefix.js';
import { say } from './words.js';

const FAULTS = ['away', 'cancelled', 'stale', 'refused', 'role', 'overage', 'store'];
const RETRY = 20; // seconds

let renewing = null;
let over = false;
let timer;

/** Why the last login there failed, once. */
export function companyFault() {
    const fault = FAULTS.find((word) => location.hash === `#login=${word}`);
    if (!fault) {
        return '';
    }
    history.replaceState(history.state, '', location.pathname + location.search);
    return say(`account.fault.${fault}`, document.body.dataset.company);
}

/** Renews the session that often, as long as the page is open. */
export function keepRenewing(seconds) {
    clearTimeout(timer);
    if (seconds > 0) {
        timer = setTimeout(async () => keepRenewing((await renewed()) || (over ? 0 : RETRY)), seconds * 1000);
    }
}

/** Has the company confirm the session. Resolves with the seconds until the next time, or 0 if it did not. */
export function renewed() {
    if (!document.body.dataset.company) {
        return Promise.resolve(0);
    }
    renewing ??= alone(renew).finally(() => {
        renewing = null;
    });
    return renewing;
}

/** A provider may accept each renewal once, and all tabs share it. */
function alone(work) {
    return navigator.locks ? navigator.locks.request('dkron-renewal', work) : work();
}

async function renew() {
    try {
        const response = await fetch(prefixed('/v1/login/oidc/renew'), { method: 'POST' });
        over = response.status === 401;
        return response.ok ? (await response.json()).renew_in : 0;
    } catch (unreachable) {
        return 0; // the page shows by itself that the server is away
    }
}
