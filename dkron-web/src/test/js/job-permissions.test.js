// What grants allow with one job, by the same rules as on the server.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadWords } from './support.js';
import { account } from '../../main/webapp/assets/js/account.js';
import { roleRefusal, runRefusal, saveRefusal } from '../../main/webapp/assets/js/job-permissions.js';

loadWords();

const job = { name: 'billing-eu-invoices', metadata: { team: 'a:b c' }, tags: { team: 'billing:1' } };
const withGrants = (grants, ask) => {
    account.grants = grants;
    return ask();
};

test('a grant covers jobs by name or metadata, and includes lesser roles', () => {
    const allows = (grant) => withGrants([grant], () => roleRefusal('run', job) === '');
    for (const grant of ['run', 'admin', 'edit:billing-*', 'run:*-eu-*', 'run:billing-eu-invoices', 'run:team=a:*', 'edit@zone=eu:*s']) {
        assert.ok(allows(grant), grant);
    }
    for (const grant of ['read', 'run:billing', 'run:shop-*', 'run:*-us-*', 'run:billing-eu-invoices*s', 'run:billing.eu*', 'run:owner=*', 'run:toString=*', 'owner']) {
        assert.ok(!allows(grant), grant);
    }
});

test('a disabled job cannot be run, even without access control', () => {
    assert.equal(withGrants(null, () => runRefusal(job)), '');
    assert.match(withGrants(null, () => runRefusal({ ...job, disabled: true })), /disabled/);
});

test('a definition must have the tags of the node limit', () => {
    assert.equal(withGrants(['edit@team=billing:billing-*'], () => saveRefusal(job)), '');
    assert.notEqual(withGrants(['edit@team=billing@zone=eu', 'run'], () => saveRefusal(job)), '');
});
