// The login form, for the login page and for a session that expires on a page with unsaved input.

import { ApiError, request } from './api.js';
import { bdi, el } from './dom.js';
import { field } from './form-dialog.js';
import { say } from './words.js';

const TOKEN_PREFIX = 'dkron_';

/**
 * Opens a session.
 * @param {{token: string}|{name: string, password: string}} credentials
 */
export function logIn(credentials) {
    return request('/v1/login', { method: 'POST', body: JSON.stringify(credentials) });
}

/**
 * @param {object} options
 * @param {string} options.next the page to which an OIDC login returns
 * @param {boolean} [options.newTab] whether an OIDC login must leave this page alone
 * @param {string} [options.problem] why the last attempt failed
 * @param {() => unknown} options.done called after a login by password or token
 * @returns {HTMLFormElement}
 */
export function loginForm({ next, newTab = false, problem = '', done }) {
    const { company } = document.body.dataset;
    const name = el('input', { type: 'text', name: 'name', autocomplete: 'username', autocapitalize: 'off', spellcheck: 'false', autofocus: !company });
    const password = el('input', { type: 'password', name: 'password', autocomplete: 'current-password', required: true });
    const [nameField, passwordField] = [field(say('account.name'), name), field(say('account.password'), password)];
    const why = el('p', { class: 'fault', role: 'alert' }, problem ? bdi(problem) : null);
    const go = el('button', { type: 'submit', class: company ? 'button' : 'button primary' }, say('account.login'));
    let byToken = false;
    const switchMethod = () => {
        byToken = !byToken;
        nameField.hidden = byToken;
        passwordField.firstChild?.replaceWith(el('span', {}, say(byToken ? 'login.token' : 'account.password')));
        password.autocomplete = byToken ? 'off' : 'current-password';
        password.value = '';
        other.textContent = say(byToken ? 'login.usePassword' : 'login.useToken');
        (byToken ? password : name).focus();
    };
    const other = el('button', { type: 'button', class: 'link', on: { click: switchMethod } }, say('login.useToken'));
    /** @param {Event} event */
    const submit = async (event) => {
        event.preventDefault();
        go.setAttribute('aria-busy', 'true');
        why.replaceChildren();
        try {
            // No password begins like a token, so one in the password field works too.
            await logIn(byToken || password.value.startsWith(TOKEN_PREFIX) ? { token: password.value.trim() } : { name: name.value, password: password.value });
            await done();
        } catch (failure) {
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
            why.replaceChildren(bdi(failure.message));
            password.select();
        } finally {
            go.removeAttribute('aria-busy');
        }
    };
    const oidc = !company ? null : [
        el('a', { class: 'button primary', href: `/v1/login/oidc?page=${encodeURIComponent(next)}`, target: newTab ? '_blank' : null }, bdi(say('account.company', company))),
        el('p', { class: 'login-or' }, say('login.or')),
    ];
    return el('form', { class: 'account-form login', method: 'post', on: { submit } }, why, oidc, nameField, passwordField, go, other);
}
