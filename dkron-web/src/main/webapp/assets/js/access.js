// The page of users and tokens.

import { account, refreshAccount } from './account.js';
import { about, doing } from './actions.js';
import { get, request } from './api.js';
import { needsLeader } from './cluster.js';
import { confirmAction, openDialog } from './dialog.js';
import { bdi, el, timeNode } from './dom.js';
import { formDialog } from './form-dialog.js';
import { GrantEditor, tagsText } from './grant-editor.js';
import { icon } from './icons.js';
import { showForbidden } from './list-page.js';
import { logIn } from './login-form.js';
import { note } from './news.js';
import { Page } from './page.js';
import { panel, table } from './panels.js';
import { say } from './words.js';

const COLUMNS = {
    user: ['name', 'roles', 'creator', 'expires', 'actions'],
    token: ['name', 'roles', 'creator', 'expires', 'used', 'actions'],
};
const KINDS = Object.keys(COLUMNS);
const LABELLED = ['creator', 'expires', 'used']; // where a narrow screen shows cards

function nodesOf({ nodes }) {
    const tags = tagsText(nodes);
    return tags ? bdi(say('access.nodes.shown', tags), { class: 'muted' }) : null;
}

function input(name, type, more = {}) {
    return el('input', { type, name, autocomplete: type === 'password' ? 'new-password' : 'off', spellcheck: 'false', ...more });
}

function userApi(name) {
    return `/v1/users/${encodeURIComponent(name)}`;
}

/** Sends an account. Resolves to the data of the response. */
async function save(url, method, fields) {
    const { data } = await request(url, { method, body: JSON.stringify(fields) });
    return data;
}

class Access extends Page {
    async read(signal) {
        const [users, tokens] = await Promise.all([get('/v1/users', { signal }), get('/v1/tokens', { signal })]);
        return { user: users, token: tokens };
    }

    gone(failure) {
        return showForbidden(this.body, failure);
    }

    show(data) {
        const open = data.user.length + data.token.length === 0 && !account.required;
        this.body.replaceChildren(
            ...(open ? [el('p', { class: 'hint' }, say('access.open'))] : []),
            ...KINDS.map((kind) => this.#panel(kind, data[kind])));
    }

    #panel(kind, accounts) {
        const add = needsLeader(el('button', { type: 'button', class: 'button small', on: { click: () => this.#add(kind) } }, icon('add'), say(`access.${kind}.add`)), 'admin');
        const body = el('tbody', { role: 'rowgroup' }, accounts.map((each) => this.#row(kind, each)));
        const content = accounts.length > 0 ? table('accounts', say(`access.${kind}s`), COLUMNS[kind], 'access.column', body) : el('p', { class: 'none muted' }, say('none'));
        return panel(`h-${kind}`, say(`access.${kind}s`), el('span', { class: 'count' }, add), content);
    }

    #row(kind, each) {
        const revoke = el('button', { type: 'button', class: 'icon-button', title: say('access.revoke'), 'aria-label': `${say('access.revoke')} ${each.name}`, on: { click: () => this.#revoke(kind, each.name, revoke) } }, icon('trash'));
        const edit = kind !== 'user' ? null
            : needsLeader(el('button', { type: 'button', class: 'icon-button', title: say('action.edit'), 'aria-label': `${say('action.edit')} ${each.name}`, on: { click: () => this.#edit(each) } }, icon('edit')), 'admin');
        const cells = {
            name: bdi(each.name, { class: 'strong' }),
            roles: el('span', {}, each.grants.map((grant) => el('span', { class: 'pair' }, bdi(grant), ' ')), nodesOf(each)),
            creator: each.created_by ? bdi(each.created_by) : '–',
            expires: each.expires_at ? timeNode(Date.parse(each.expires_at)) : say('never'),
            used: each.last_used_at ? timeNode(Date.parse(each.last_used_at)) : '–',
            actions: [edit, needsLeader(revoke, 'admin')],
        };
        return el('tr', { role: 'row' }, COLUMNS[kind].map((name) => el('td', { role: 'cell', class: `c-${name}`, 'data-label': LABELLED.includes(name) ? say(`access.column.${name}`) : null }, cells[name])));
    }

    async #revoke(kind, name, button) {
        const ask = { title: say('access.revoke.title', name), effect: say('access.revoke.effect'), go: say('access.revoke') };
        if (await confirmAction(ask)) {
            await doing(button, 'access.revoke.failed', name, () => request(`/v1/${kind}s/${encodeURIComponent(name)}`, { method: 'DELETE' }));
            this.reload();
        }
    }

    #edit(user) {
        const grants = new GrantEditor(user);
        const password = input('password', 'password');
        const fields = [...grants.fields, [say('account.new'), password, say('access.password.keep')]];
        const own = user.name === account.name;
        formDialog(say('access.edit.title', user.name), own ? [el('p', { class: 'doubt' }, say('access.edit.own')), ...fields] : fields, say('access.edit.go'), async () => {
            await save(userApi(user.name), 'PUT', { ...grants.changes(), ...(password.value ? { password: password.value } : {}) });
            note('done', about('access.edit.done', user.name));
        }).addEventListener('close', async () => {
            if (own) {
                await refreshAccount();
            }
            this.reload();
        });
    }

    /** Asks for a new account, and shows a new token. */
    #add(kind) {
        const first = !account.required;
        const name = input('name', 'text', { required: true });
        const grants = new GrantEditor({ grants: [first ? 'admin' : 'read'] });
        const [password, expires] = [input('password', 'password', { required: true }), input('expires', 'text', { placeholder: say('never') })];
        const addUser = async () => {
            if ((await get('/v1/users')).some((user) => user.name === name.value)) { // the same request would overwrite it
                throw new Error(say('access.user.exists', name.value));
            }
            await save(userApi(name.value), 'PUT', { password: password.value, ...grants.read() });
            return { name: name.value, password: password.value };
        };
        const addToken = async () => {
            const { token } = await save('/v1/tokens', 'POST', { name: name.value, ...grants.read(), ...(expires.value ? { expires_in: expires.value } : {}) });
            dialog.close();
            openDialog(say('access.token.made'), el('div', { class: 'dialog-text stack' }, el('p', {}, say('access.token.once')), el('div', { class: 'curl' }, el('code', { tabindex: '0' }, token))));
            return { token };
        };
        const second = kind === 'user' ? [say('account.password'), password] : [say('access.expires'), expires, say('access.expires.help')];
        const dialog = formDialog(say(`access.${kind}.add`), [[say('account.name'), name], second, ...grants.fields], say(`access.${kind}.add`), async () => {
            const credentials = await (kind === 'user' ? addUser() : addToken());
            if (first) { // from now on everybody has to log in
                await logIn(credentials);
                await refreshAccount();
            }
            this.reload();
        });
    }
}

customElements.define('dk-access', Access);
