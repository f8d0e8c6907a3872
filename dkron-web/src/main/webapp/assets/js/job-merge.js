// Compares and merges versions of a job key by key, also within its maps. Pure.

import { definitionOf, isMap, mapOf, sameValue } from './definition.js';
import { jobFields } from './job-fields.js';

/**
 * @typedef {Record<string, any>} Job
 * @typedef {'mine' | 'theirs'} Side
 * @typedef {object} Difference a key in which two versions differ; a value is undefined if it is not set
 * @property {string[]} path the field, and the keys within it
 * @property {unknown} theirs
 * @property {unknown} mine
 * @property {Side | 'both'} by who changed it; a change by both is a conflict
 */

/**
 * The keys in which two versions differ that both come from the base.
 * @param {Job} base
 * @param {Job} theirs
 * @param {Job} mine
 */
export function differences(base, theirs, mine) {
    /** @type {Difference[]} */
    const found = [];
    combine(base, theirs, mine, (difference) => {
        found.push(difference);
        return difference.mine;
    });
    return found;
}

/**
 * Their version with my changes.
 * @param {Job} base
 * @param {Job} theirs
 * @param {Job} mine
 * @param {(path: string[]) => Side} [decide] whose value a conflict gets; required if there is one
 * @returns {Job}
 */
export function merged(base, theirs, mine, decide = undecided) {
    return combine(base, theirs, mine, (difference) => difference[difference.by === 'both' ? decide(difference.path) : difference.by]);
}

/**
 * The keys in which a later version differs from an earlier one: `theirs` is the earlier value, and `mine` the later.
 * @param {Job} earlier
 * @param {Job} later
 */
export function changes(earlier, later) {
    return differences(earlier, earlier, later);
}

/** @param {Difference} difference */
export function isConflict({ by }) {
    return by === 'both';
}

/**
 * @param {string[]} path
 * @returns {never}
 */
function undecided(path) {
    throw new Error(`nobody has decided the conflict in ${path.join('.')}`);
}

/**
 * @param {Job} base
 * @param {Job} theirs
 * @param {Job} mine
 * @param {(difference: Difference) => unknown} choose gives the value of each key that differs
 * @returns {Job}
 */
function combine(base, theirs, mine, choose) {
    const jobs = [base, theirs, mine].map(definitionOf);
    const fields = new Set([...jobFields().fields.map(({ name }) => name), ...jobs.flatMap(Object.keys)]);
    return definitionOf(combineKeys([], [...fields], jobs, choose));
}

/**
 * @param {string[]} path
 * @param {string[]} keys
 * @param {unknown[]} maps of base, theirs and mine
 * @param {(difference: Difference) => unknown} choose
 * @returns {Job}
 */
function combineKeys(path, keys, maps, choose) {
    const valuesOf = (/** @type {string} */ key) => maps.map(mapOf).map((map) => (Object.hasOwn(map, key) ? map[key] : undefined));
    return Object.fromEntries(keys.map((key) => [key, combineValue([...path, key], valuesOf(key), choose)]).filter(([, value]) => value !== undefined));
}

/**
 * @param {string[]} path
 * @param {unknown[]} values of base, theirs and mine
 * @param {(difference: Difference) => unknown} choose
 * @returns {unknown}
 */
function combineValue(path, values, choose) {
    const [base, theirs, mine] = values;
    const field = path.length === 1 ? path[0] : '';
    if (sameValue(field, theirs, mine)) {
        return theirs;
    }
    // A field that is not set equals an empty map. Deeper down it does not: a processor without settings still runs.
    const hasKeys = [theirs, mine].every((value) => isMap(value) || (field !== '' && value === undefined));
    const keys = hasKeys ? keysOf(field, values) : null;
    if (keys !== null) {
        return combineKeys(path, keys, values, choose);
    }
    const by = sameValue(field, base, theirs) ? 'mine' : sameValue(field, base, mine) ? 'theirs' : 'both';
    return choose({ path, theirs, mine, by });
}

/**
 * The keys of the merged map; null if the map counts as one value. Processors run in their order, so they do if
 * somebody has done more than to remove some or to add some at the end.
 * @param {string} field
 * @param {unknown[]} maps of base, theirs and mine
 */
function keysOf(field, maps) {
    const [base, theirs, mine] = maps.map((map) => Object.keys(mapOf(map)));
    const keys = [...new Set([...base, ...theirs, ...mine])];
    const fits = (/** @type {string[]} */ side) => keys.filter((key) => side.includes(key)).every((key, i) => key === side[i]);
    return field !== 'processors' || (fits(theirs) && fits(mine)) ? keys : null;
}
