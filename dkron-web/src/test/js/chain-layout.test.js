// Where the jobs of a pipeline and the arrows between them are drawn.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CARD, layOut } from '../../main/webapp/assets/js/chain-layout.js';

const job = (name, ...parents) => ({ name, needs: parents.map((parent) => ({ job: parent })) });

test('a join stands to the right of all its parents, which do not overlap', () => {
    const { places, edges, width, height } = layOut([job('root'), job('a', 'root'), job('b', 'root'), job('join', 'a', 'b')]);
    assert.equal(places.get('a').x, places.get('b').x);
    assert.ok(places.get('b').y >= places.get('a').y + CARD.height);
    assert.ok(places.get('join').x > places.get('a').x + CARD.width);
    assert.deepEqual([edges.length, width, height], [4, places.get('join').x + CARD.width, places.get('b').y + CARD.height]);
});

test('an arrow that passes a column runs beside its cards', () => {
    const { places, edges } = layOut([job('a'), job('b', 'a'), job('c', 'a', 'b')]);
    const { y } = edges.find(({ from, to }) => from === 'a' && to === 'c').points[1];
    assert.ok(y < places.get('b').y || y > places.get('b').y + CARD.height);
});

test('a parent from another chain stands just before its follower', () => {
    const { places } = layOut([job('a'), job('b', 'a'), job('c', 'b', 'other')]);
    assert.equal(places.get('other').x, places.get('b').x);
});
