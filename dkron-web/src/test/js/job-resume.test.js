// When the page of a follower offers to resume it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ResumeOffer } from '../../main/webapp/assets/js/job-resume.js';

const FOLLOWER = { name: 'load', parent_job: 'extract' };
const failed = { group: '2', node_name: 'n', run_status: 'failed', chain_run: 'c' };
const step = { name: 'load', state: 'failed', group: '2' };

async function offered(t, { job = FOLLOWER, executions = [failed], run = {} }) {
    t.mock.method(globalThis, 'fetch', async () => (run
        ? Response.json({ id: 'c', root: 'extract', state: 'failed', jobs: [step], ...run }) : Response.json({}, { status: 404 })));
    const offer = new ResumeOffer();
    await offer.refresh(job, executions);
    return offer.chainRun(job, executions);
}

test('a follower whose newest run failed is resumed in its chain run', async (t) => {
    assert.equal(await offered(t, {}), 'c');
});

test('a first job is not, nor a follower that has run since', async (t) => {
    assert.equal(await offered(t, { job: { name: 'load' } }), null);
    assert.equal(await offered(t, { executions: [failed, { group: '3', node_name: 'n', run_status: 'success' }] }), null);
});

for (const [why, run] of Object.entries({
    'is deleted': null,
    'still runs': { state: 'running' },
    'was repeated': { repeated: true },
    'began at the follower, and so has no results of its parents': { root: 'load' },
    'has the step marked as done': { jobs: [{ ...step, state: 'success' }] },
})) {
    test(`no resume is offered if the chain run ${why}`, async (t) => {
        assert.equal(await offered(t, { run }), null);
    });
}
