// The editor applies only its user's changes, key by key: in a merge, and in a draft that the browser has kept.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DraftStorage } from '../../main/webapp/assets/js/editor-storage.js';
import { changes, differences, merged } from '../../main/webapp/assets/js/job-merge.js';
import { useSampleJobFields } from './support.js';

useSampleJobFields();

const BASE = { name: 'a', schedule: '@hourly', executor: 'shell', executor_config: { command: 'old' } };

function listed(...versions) {
    return differences(...versions).map(({ path, by }) => `${path.join('/')} ${by}`);
}

test('changes of different keys of one map are both kept', () => {
    const base = { ...BASE, tags: { role: 'web', zone: 'a' }, processors: { files: { log_dir: '/a' } } };
    const theirs = { ...base, executor_config: { command: 'old', cwd: '/srv' }, tags: { role: 'web' }, metadata: { team: 'x' },
        processors: { files: { log_dir: '/a', forward: 'true' }, log: {} } };
    const mine = { ...base, executor_config: { command: 'new' }, tags: { role: 'db', zone: 'a' }, metadata: { 'a.b': 'y' },
        processors: { files: { log_dir: '/b' } } };

    assert.deepEqual(merged(base, theirs, mine), { ...BASE, executor_config: { command: 'new', cwd: '/srv' }, tags: { role: 'db' },
        metadata: { team: 'x', 'a.b': 'y' }, processors: { files: { log_dir: '/b', forward: 'true' }, log: {} } });
});

test('removing the last key of a map leaves the keys that they added', () => {
    const base = { ...BASE, tags: { role: 'web' } };

    assert.deepEqual(merged(base, { ...BASE, tags: { role: 'web', zone: 'a' } }, BASE).tags, { zone: 'a' });
});

test('a key that both changed is a conflict, and only a decision merges it', () => {
    const base = { ...BASE, retries: 1, timezone: 'UTC' };
    const theirs = { ...base, timezone: '', retries: 2, owner: 'same', executor_config: { command: 'theirs' } };
    const mine = { ...base, schedule: '@daily', retries: 0, owner: 'same', executor_config: { command: 'mine' } };

    assert.deepEqual(listed(base, theirs, mine), ['timezone theirs', 'schedule mine', 'retries both', 'executor_config/command both']);
    assert.throws(() => merged(base, theirs, mine), /retries/);
    assert.deepEqual(merged(base, theirs, mine, ([field]) => (field === 'retries' ? 'mine' : 'theirs')),
        { ...BASE, schedule: '@daily', owner: 'same', executor_config: { command: 'theirs' } });
});

test('removing a processor that they changed is a conflict', () => {
    const base = { ...BASE, processors: { files: {} } };

    assert.deepEqual(listed(base, { ...BASE, processors: { files: { log_dir: '/b' } } }, BASE), ['processors/files both']);
    assert.deepEqual(merged(base, base, BASE), BASE);
});

test('a new order of the processors is never lost', () => {
    const base = { ...BASE, processors: { files: {}, log: {} } };
    const turned = { ...BASE, processors: { log: {}, files: {} } };

    assert.deepEqual(Object.keys(merged(base, turned, { ...base, retries: 1 }).processors), ['log', 'files']);
    assert.deepEqual(Object.keys(merged(base, { ...base, retries: 1 }, turned).processors), ['log', 'files']);
    assert.deepEqual(listed(base, turned, { ...BASE, processors: { files: { log_dir: '/b' }, log: {} } }), ['processors both']);
});

test('keys such as __proto__ and constructor are ordinary keys', () => {
    const mine = { ...BASE, metadata: JSON.parse('{"__proto__":"x"}') };

    assert.deepEqual(Object.entries(merged(BASE, { ...BASE, metadata: { constructor: 'y' } }, mine).metadata), [['constructor', 'y'], ['__proto__', 'x']]);
});

test('computed fields and defaults are no changes', () => {
    assert.deepEqual(changes({ ...BASE, status: 'failed', retries: 0, tags: {} }, BASE), []);
});

const SECRETIVE = { ...BASE, executor_config: { command: 'old', env: 'K=hidden', db_password: 'hidden' },
    processors: { fluent: { host: 'h', sharedSecret: 'hidden' } }, metadata: { compass_id: 'hidden' } };

/** Keeps a draft of SECRETIVE, and reads it once the job is `present`. */
function reloaded(draft, present) {
    const items = new Map();
    const browser = { getItem: (key) => items.get(key) ?? null, setItem: (key, text) => items.set(key, text) };
    const storage = new DraftStorage(browser, () => 'draft', (owner, key) => owner === 'shell' && key === 'env');
    storage.keep(SECRETIVE, draft, 'uid-1');
    assert.doesNotMatch(items.get('draft'), /hidden/);
    const { base, job, omitted, uid } = storage.read(present);
    return { restored: merged(base, present, job), omitted, uid };
}

test('a kept draft holds no secret, deletes none, and reverts nothing that others saved', () => {
    const present = { ...SECRETIVE, retries: 4, executor_config: { ...SECRETIVE.executor_config, env: 'K=rotated' } };

    assert.deepEqual(reloaded({ ...SECRETIVE, executor_config: { ...SECRETIVE.executor_config, command: 'new' } }, present),
        { restored: { ...present, executor_config: { ...present.executor_config, command: 'new' } }, omitted: [], uid: 'uid-1' });
});

test('a kept draft names the changed secrets that it leaves out', () => {
    const { restored, omitted } = reloaded({ ...SECRETIVE, executor_config: { command: 'old', env: 'K=hidden too' } }, SECRETIVE);

    assert.deepEqual(restored, SECRETIVE);
    assert.deepEqual(omitted.sort(), ['executor_config.db_password', 'executor_config.env']);
});

test('the secrets of an executor or processor go with it', () => {
    const draft = { ...BASE, executor: 'http', executor_config: { url: 'u' }, metadata: SECRETIVE.metadata };

    assert.deepEqual(reloaded(draft, SECRETIVE).restored, draft);
});
