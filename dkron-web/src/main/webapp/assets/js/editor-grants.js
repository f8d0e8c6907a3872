// What the caller's grants demand of a job. This only predicts the server's decision, to prefill and to explain.

import { mapOf, partTag } from './definition.js';
import { matches } from './job-permissions.js';
import { say } from './words.js';

/** @typedef {Record<string, any>} Job */
/**
 * @typedef {object} EditGrant
 * @property {string|null} key the metadata key that the pattern applies to; null for the job's name
 * @property {string} pattern in which * stands for any text; empty with no key for all jobs
 * @property {[string, string][]} nodes the tags that a job must have
 */

/**
 * The grants with which the caller may save jobs.
 * @param {{grants: string[]|null, nodes?: Record<string, string>}} account
 * @returns {EditGrant[]}
 */
export function editGrants({ grants, nodes = {} }) {
    return (grants ?? ['admin']).flatMap((text) => {
        const [head, scope] = splitAt(text, ':');
        const [role, ...tags] = head.split('@');
        const [key, pattern] = scope.includes('=') ? splitAt(scope, '=') : [null, scope];
        const required = [...Object.entries(nodes), ...tags.map((tag) => splitAt(tag, '='))]
            .filter((tag) => tag.join('=') !== 'dkron_server=any'); // it allows servers, and is no tag of a job
        return role === 'edit' || role === 'admin' ? [{ key, pattern, nodes: required }] : [];
    });
}

/**
 * @param {string} text
 * @param {string} separator
 * @returns {[string, string]}
 */
function splitAt(text, separator) {
    const at = text.indexOf(separator);
    return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)];
}

/**
 * Whether the grant is for all jobs, on whichever nodes.
 * @param {EditGrant} grant
 */
export function coversAllJobs({ key, pattern }) {
    return key === null && pattern === '';
}

/**
 * Whether the job is within the scope of the grant.
 * @param {EditGrant} grant
 * @param {Job} job
 */
export function covers(grant, job) {
    const value = grant.key === null ? job.name ?? '' : mapOf(job.metadata)[grant.key];
    return coversAllJobs(grant) || (typeof value === 'string' && matches(grant.pattern, value));
}

/**
 * @param {EditGrant} grant
 * @param {Job} job
 */
function missingTags(grant, job) {
    return grant.nodes.filter(([key, value]) => partTag(mapOf(job.tags)[key] ?? '').value !== value);
}

/** @param {[string, string][]} tags */
function tagsText(tags) {
    return tags.map((tag) => tag.join('=')).join(', ');
}

/**
 * @param {EditGrant} grant
 * @param {Job} job
 */
function violations(grant, job) {
    const scope = grant.key === null ? { field: 'name', message: say('editor.grant.name', grant.pattern) }
        : { field: 'metadata', message: say('editor.grant.metadata', `${grant.key}=${grant.pattern}`) };
    const tags = missingTags(grant, job);
    return [...(covers(grant, job) ? [] : [scope]), ...(tags.length === 0 ? [] : [{ field: 'tags', message: say('editor.grant.tags', tagsText(tags)) }])];
}

/**
 * The grant that the job comes closest to. One that covers it wins over one whose tags it has.
 * @param {EditGrant[]} grants
 * @param {Job} job
 * @returns {EditGrant|undefined}
 */
function closest(grants, job) {
    const distance = (/** @type {EditGrant} */ grant) => (covers(grant, job) ? 0 : 2) + Math.sign(missingTags(grant, job).length);
    return [...grants].sort((a, b) => distance(a) - distance(b))[0];
}

/**
 * What has to change before one of the grants allows saving the job.
 * @param {EditGrant[]} grants
 * @param {Job} job
 * @returns {{field: string, message: string}[]}
 */
export function grantFaults(grants, job) {
    const grant = closest(grants, job);
    return grant ? violations(grant, job) : [];
}

/**
 * A new job with the name, metadata and tags that the closest grant demands.
 * @param {EditGrant[]} grants
 * @param {Job} job
 * @returns {Job}
 */
export function prefilled(grants, job) {
    const grant = closest(grants, job);
    if (!grant) {
        return job;
    }
    const filled = { ...job };
    if (!covers(grant, job)) {
        const text = grant.pattern.replaceAll('*', '');
        Object.assign(filled, grant.key === null ? { name: text } : { metadata: { ...job.metadata, [grant.key]: text } });
    }
    const tags = missingTags(grant, job);
    if (tags.length > 0) {
        // The default of one node becomes one of the allowed nodes.
        const { dkron_node: node, ...others } = mapOf(job.tags);
        filled.tags = { ...others, ...Object.fromEntries(tags.map(([key, value]) => [key, node === 'true:1' ? `${value}:1` : value])) };
    }
    return filled;
}

/**
 * A sentence that names the caller's limits; empty if there are none.
 * @param {EditGrant[]} grants
 */
export function limitsText(grants) {
    if (grants.length === 0 || grants.some((grant) => coversAllJobs(grant) && grant.nodes.length === 0)) {
        return '';
    }
    const each = grants.map((grant) => {
        const jobs = coversAllJobs(grant) ? say('editor.limit.all')
            : grant.key === null ? say('editor.limit.name', grant.pattern) : say('editor.limit.metadata', `${grant.key}=${grant.pattern}`);
        return grant.nodes.length === 0 ? jobs : say('editor.limit.nodes', jobs, tagsText(grant.nodes));
    });
    return say('editor.limit', each.join('; '));
}
