// An export must state everything for which dkron apply would otherwise write a safe value into the job.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exportedText } from '../../main/webapp/assets/js/export.js';
import { useSampleJobFields } from './support.js';

useSampleJobFields();

const exported = (job) => JSON.parse(exportedText(job));

test('a job with the defaults of the API keeps them', () => {
    const config = { method: 'POST', url: 'http://shop/ping' };
    assert.deepEqual(exported({ name: 'a', schedule: '@daily', executor: 'http', executor_config: config, success_count: 3 }), {
        name: 'a', schedule: '@daily', executor: 'http', all_nodes: true, misfire_grace: '',
        executor_config: { ...config, expectCode: '', redirects: '' },
    });
});

test('a command in which only the last part counts says so', () => {
    const withCommand = (command) => exported({ name: 'a', executor: 'shell', executor_config: { shell: 'true', command } });
    assert.equal(withCommand('dump | gzip').last_command_decides, true);
    assert.equal(withCommand('dump && gzip\n').last_command_decides, undefined);
});

test('stated values are exported unchanged', () => {
    const job = {
        name: 'a', schedule: '@daily', tags: { role: 'web:1' }, misfire_grace: '1h', executor: 'http',
        executor_config: { url: 'http://shop/ping', expectCode: '200', redirects: 'all' },
    };
    assert.deepEqual(exported(job), job);
});

test('a follower gets no grace period, and the job of an application no node count', () => {
    assert.equal('misfire_grace' in exported({ name: 'b', parent_job: 'a', executor: 'shell' }), false);
    assert.equal('all_nodes' in exported({ name: 'a', schedule: '@daily', executor: 'worker' }), false);
});
