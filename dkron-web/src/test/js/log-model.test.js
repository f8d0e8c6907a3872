// Live output that is not valid UTF-8.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogModel } from '../../main/webapp/assets/js/log-model.js';

test('a byte that is not UTF-8 takes nothing from what follows', () => {
    const log = new LogModel();
    log.append(0, Uint8Array.of(0x61, 0xff, 0xfe, 0x0a));
    log.append(4, 'second\n');
    assert.deepEqual([log.text(0), log.text(1), log.end], ['a\ufffd\ufffd', 'second', 11]);
});

test('a character that is split between two pieces stays whole, also if a piece is repeated', () => {
    const log = new LogModel();
    log.append(0, Uint8Array.of(0xff, 0xe2, 0x82));
    log.append(0, Uint8Array.of(0xff, 0xe2, 0x82, 0xac, 0x21));
    assert.equal(log.text(0), '\ufffd\u20ac!');
});

test('an output that ends within a character shows that', () => {
    const log = new LogModel();
    log.append(0, Uint8Array.of(0x61, 0xe2));
    log.finish();
    assert.equal(log.text(0), 'a\ufffd');
});
