// What clicks and keys do to the days of a calendar.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changeCount, dateAfterKey, toggleDay } from '../../main/webapp/assets/js/calendar-days.js';

const CALENDAR = { holidays: 'DE', weekdays: ['SUN'], days: ['12-25', '2030-03-05'], work: ['2030-01-13'] };

test('a click changes one entry, and a second click undoes it', () => {
    const cases = [
        ['2030-03-06', undefined, false, { days: ['12-25', '2030-03-05', '2030-03-06'] }],
        ['2030-03-05', 'whole', false, { days: ['12-25'] }],
        ['2030-12-25', 'whole', false, { work: ['2030-01-13', '2030-12-25'] }],
        ['2030-01-13', 'work', false, { work: [] }],
        ['2030-12-25', 'whole', true, { days: ['2030-03-05'] }],
        ['2030-01-06', 'whole', true, { days: ['12-25', '2030-03-05', '01-06'] }],
    ];
    for (const [date, share, yearly, changed] of cases) {
        const once = toggleDay(CALENDAR, date, share, yearly);
        assert.deepEqual(once.calendar, { ...CALENDAR, ...changed });
        assert.equal(changeCount(CALENDAR, once.calendar), 1);
        assert.equal(changeCount(CALENDAR, toggleDay(once.calendar, date, once.share, yearly).calendar), 0);
    }
});

test('keys move by day, week and month', () => {
    assert.deepEqual(['ArrowRight', 'ArrowUp', 'Home', 'End', 'PageDown', 'PageUp', 'Tab'].map((key) => dateAfterKey('2030-01-31', key)),
        ['2030-02-01', '2030-01-24', '2030-01-28', '2030-02-03', '2030-02-28', '2029-12-31', undefined]);
});
