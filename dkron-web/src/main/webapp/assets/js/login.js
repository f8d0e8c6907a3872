// The login page. Callers who need no login are sent on at once.

import { readAccount } from './account.js';
import { ApiError } from './api.js';
import { companyFault } from './company.js';
import { el } from './dom.js';
import { returnPage } from './login-address.js';
import { loginForm } from './login-form.js';
import { prefixed } from './prefix.js';
import { say } from './words.js';

const next = returnPage(location.search);
/** Set in the tab that another one opened for an OIDC login. */
const forOtherTab = new URLSearchParams(location.search).has('resume');
const card = document.querySelector('.login-card');

function proceed() {
    if (forOtherTab) {
        card?.querySelector('form')?.remove();
        card?.append(el('p', { role: 'status' }, say('login.resumed')));
    } else {
        location.replace(prefixed(next));
    }
}

/** @param {string} problem */
function showForm(problem) {
    const form = loginForm({ next: forOtherTab ? '/ui/login?resume' : next, problem, done: proceed });
    card?.append(form);
    /** @type {HTMLElement|null} */ (form.querySelector('[autofocus]'))?.focus();
}

const oidcProblem = companyFault();
try {
    // A browser shows its certificate with every request, so its owner comes here to log in as somebody else.
    if ((await readAccount()).name.startsWith('cert:')) {
        showForm(oidcProblem);
    } else {
        proceed();
    }
} catch (failure) {
    if (!(failure instanceof ApiError)) {
        throw failure;
    }
    showForm(oidcProblem || (failure.status === 401 ? '' : failure.message));
}
