// What the editor prefills and explains for a caller with limited grants.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadWords } from './support.js';
import { covers, editGrants, grantFaults, limitsText, prefilled } from '../../main/webapp/assets/js/editor-grants.js';

loadWords();
const BLANK = { name: '', tags: { dkron_node: 'true:1' } };
const of = (...grants) => editGrants({ grants });

test('without limits nothing is prefilled or explained', () => {
    for (const grants of [editGrants({ grants: null }), of('admin'), of('edit:a-*', 'edit')]) {
        assert.deepEqual([prefilled(grants, BLANK), grantFaults(grants, BLANK), limitsText(grants)], [BLANK, [], '']);
    }
    assert.deepEqual(of('read', 'run:a-*'), []);
});

test('a new job gets the name, metadata and tags that the grant demands', () => {
    const cases = [
        [of('read', 'edit:billing-*'), { ...BLANK, name: 'billing-' }],
        [of('edit@dkron_server=any:billing-*'), { ...BLANK, name: 'billing-' }],
        [of('edit:team=a=b:c'), { ...BLANK, metadata: { team: 'a=b:c' } }],
        [of('edit@team=shop@env=test:shop-*'), { name: 'shop-', tags: { team: 'shop:1', env: 'test:1' } }],
        [editGrants({ grants: ['edit'], nodes: { dc: 'dc1' } }), { name: '', tags: { dc: 'dc1:1' } }],
    ];
    for (const [grants, job] of cases) {
        assert.deepEqual(prefilled(grants, BLANK), job);
        assert.deepEqual(grantFaults(grants, job), []);
    }
});

test('one grant must allow both the job and its tags', () => {
    const grants = of('edit@team=a:a-*', 'edit@team=b:b-*');
    assert.deepEqual(grantFaults(grants, { name: 'b-1', tags: { team: 'b:2' } }), []);
    assert.deepEqual(grantFaults(grants, { name: 'b-1', tags: { team: 'a' } }), [{ field: 'tags', message: 'Your role requires the tags team=b.' }]);
    assert.deepEqual(grantFaults(grants, { name: 'c' }).map(({ field }) => field), ['name', 'tags']);
});

test('a star stands for any text, and nothing else is special', () => {
    const cases = [['a*', 'a', true], ['*-x', 'b-x', true], ['a*b*c', 'abbc', true], ['a*a', 'a', false], ['a*b*b', 'ab', false], ['a.', 'ab', false], ['a', 'ab', false]];
    cases.forEach(([pattern, name, expected]) => assert.equal(covers(of(`edit:${pattern}`)[0], { name }), expected, pattern));
    assert.equal(covers(of('edit:team=*')[0], { name: 'a' }), false);
});
