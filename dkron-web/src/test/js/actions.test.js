// What a button sends, and when a page may say that all is well.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setDisabled } from '../../main/webapp/assets/js/actions.js';
import { doubtAbout } from '../../main/webapp/assets/js/doubt.js';
import { loadWords } from './support.js';

const words = loadWords();

test('Disable leaves a job disabled that somebody else has just disabled', async (t) => {
    let disabled = true;
    t.mock.method(globalThis, 'fetch', async (url, { body }) => {
        disabled = url.endsWith('/toggle') ? !disabled : JSON.parse(body).action === 'disable';
        assert.deepEqual(JSON.parse(body).uids, { a: 'u1' });
        return Response.json([{ name: 'a', status: 200 }]);
    });

    assert.deepEqual([await setDisabled({ name: 'a', uid: 'u1' }, true), disabled], [true, true]);
    assert.deepEqual([await setDisabled({ name: 'a', uid: 'u1' }, false), disabled], [true, false]);
});

test('all is well only with a leader, a store and a connection', () => {
    const well = { leader: 'n1', store: 'ok', connection: 'live' };

    assert.equal(doubtAbout(well), '');
    assert.match(words[doubtAbout({ ...well, leader: '' })], /no leader/);
    assert.match(words[doubtAbout({ ...well, store: 'unavailable' })], /store is unavailable/);
    assert.match(words[doubtAbout({ ...well, connection: 'lost' })], /connection is lost/);
});
