// Who uses the dashboard, if the server requires a login: the session, the name in the top bar, and what the roles allow.

import { ApiError, get, request } from './api.js';
import { keepRenewing, renewed } from './company.js';
import { openDialog } from './dialog.js';
import { bdi, el } from './dom.js';
import { formDialog } from './form-dialog.js';
import { loginPage } from './login-address.js';
import { loginForm } from './login-form.js';
import { note } from './news.js';
import { navigate, prefixed, unprefixed } from './prefix.js';
import { say } from './words.js';

const ROLES = ['read', 'run', 'edit', 'admin'];

/** The caller; grants is null where everything is allowed. */
export const account = { required: false, name: '', grants: null };

let checking = null;
let expired = false;
let loginDialog = null;
let loggingOut = false;

/** Whether the caller has this role, at least for some jobs. The server decides about each job. */
export function may(role) {
    return account.grants === null || account.grants.some((grant) => ROLES.indexOf(grant.split(/[:@]/)[0]) >= ROLES.indexOf(role));
}

/** Asks the server who the caller is. An OIDC session that has ended is renewed, if the provider agrees. */
export async function readAccount() {
    try {
        return await get('/v1/account', { cache: 'no-store' });
    } catch (failure) {
        if (failure.needsLogin && (await renewed())) {
            return get('/v1/account', { cache: 'no-store' });
        }
        throw failure;
    }
}

/** Resolves to whether the page may start; if not, the browser is on its way to the login page. */
export async function startAccount() {
    if (document.body.dataset.login === 'true' && !(await refreshAccount())) {
        goToLogin();
        return false;
    }
    showNavigation();
    document.addEventListener('dk-login', ({ detail }) => checkSession(Boolean(detail)));
    window.addEventListener('focus', () => expired && checkSession(false)); // after a login in another tab
    return true;
}

/** Reads the caller again and shows it. Resolves to false if a login is needed. */
export async function refreshAccount() {
    try {
        Object.assign(account, { renew_in: 0 }, await readAccount());
    } catch (failure) {
        if (!(failure instanceof ApiError)) {
            throw failure;
        }
        return !failure.needsLogin && !expired; // the page reports a server that is away
    }
    keepRenewing(account.renew_in);
    showNavigation();
    showChip(account.required ? chipContent() : []);
    expired = false;
    loginDialog?.close();
    document.dispatchEvent(new Event('dk-account'));
    return true;
}

/**
 * Finds out whether the session is over after a request was refused.
 * @param {boolean} insist whether to ask for the login again if the user has closed its dialog
 */
function checkSession(insist) {
    checking ??= refreshAccount().then((valid) => {
        if (!valid && (insist || !expired)) {
            askForLogin();
        }
    }).finally(() => {
        checking = null;
    });
}

/** Pages announce unsaved input by cancelling beforeunload. Dialogs hold input too, or a token that is shown only once. */
function hasUnsavedInput() {
    return document.querySelector('dialog[open]') !== null || !window.dispatchEvent(new Event('beforeunload', { cancelable: true }));
}

function askForLogin() {
    if (!hasUnsavedInput()) {
        if (!loggingOut) { // else the provider might never see the logout
            goToLogin();
        }
        return;
    }
    expired = true;
    showChip([link(say('account.login'), askForLogin)]);
    if (!loginDialog?.open) {
        const form = loginForm({ next: '/ui/login?resume', newTab: true, done: refreshAccount });
        form.prepend(el('p', {}, say('login.expired.text')));
        loginDialog = openDialog(say('login.expired'), form);
    }
}

function here() {
    return unprefixed(location.pathname) + location.search + location.hash;
}

function goToLogin() {
    location.replace(prefixed(loginPage(here())));
}

function showNavigation() {
    document.querySelector('.rail-admin').hidden = !may('admin');
    document.body.classList.add('caller-known');
}

function link(content, click, title) {
    return el('button', { type: 'button', class: 'link', title, on: { click } }, content);
}

function showChip(content) {
    document.getElementById('account')?.remove();
    if (content.length > 0) {
        document.getElementById('help').before(el('div', { id: 'account', class: 'account' }, content));
    }
}

function chipContent() {
    const { name } = account;
    const roles = say('account.roles', account.grants.join(', '));
    if (name.startsWith('cert:')) { // the browser shows its certificate again and again: nobody can log out
        return [bdi(name, { title: `${name}\n${roles}` }), link(say('account.login'), () => navigate(loginPage(here())))];
    }
    return [link(bdi(name), changePassword, roles), link(say('account.logout'), logOut)];
}

/** Asks for the old and a new password. */
function changePassword() {
    const input = (name, complete) => el('input', { type: 'password', name, required: true, autocomplete: complete });
    const [old, wanted] = [input('old', 'current-password'), input('new', 'new-password')];
    formDialog(say('account.change'), [el('p', {}, say('account.roles', account.grants.join(', '))), [say('account.old'), old], [say('account.new'), wanted]],
        say('account.change'), () => request('/v1/account/password', { method: 'PUT', body: JSON.stringify({ old: old.value, new: wanted.value }) }));
}

async function logOut() {
    loggingOut = true;
    window.addEventListener('pageshow', () => location.reload(), { once: true }); // Back must not show the page from the cache
    try {
        const { data } = await request('/v1/logout', { method: 'POST' });
        navigate(data?.location ?? '/ui/login');
    } catch (failure) {
        loggingOut = false;
        note('failed', bdi(failure.message));
    }
}
