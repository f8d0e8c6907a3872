import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loginPage, returnPage } from '../../main/webapp/assets/js/login-address.js';

const back = (page) => returnPage(new URL(loginPage(page), 'http://localhost').search);

test('the login leads back to the page with its query and fragment', () => {
    for (const page of ['/ui/', '/ui/jobs?q=a%26b&page=2', '/ui/jobs/a%2Fb/runs/1#L120']) {
        assert.equal(back(page), page);
    }
});

test('the result of a failed OIDC login goes to the login page', () => {
    assert.equal(loginPage('/ui/jobs#login=cancelled'), '/ui/login?next=%2Fui%2Fjobs#login=cancelled');
});

test('anything but a page of the dashboard leads to the overview', () => {
    const others = ['https://example.com/ui/jobs', '//example.com/ui/jobs', '/\\example.com/ui/jobs', '/\t/example.com/ui/jobs', 'javascript:1',
        '/v1/jobs', '/ui/../v1/jobs', '/ui/%2e%2e/v1/jobs', '/ui/login?next=/ui/jobs', 'http://', ''];
    for (const next of others) {
        assert.equal(returnPage(`?next=${encodeURIComponent(next)}`), '/ui/', next);
    }
});
