// Which links of a job become clickable.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { webAddress } from '../../main/webapp/assets/js/job-about.js';

test('only http and https addresses are links', () => {
    assert.equal(webAddress('HTTPS://wiki.example:8443/a?b#c').host, 'wiki.example:8443');
    for (const url of ['javascript:alert(1)', ' javascript:alert(1)//https://a', 'data:text/html,x', '//other.example', '/v1/jobs', 'https:a', 'https://', '']) {
        assert.equal(webAddress(url), null, url);
    }
});
