// Which state of a job a response shows, so that a change applies only to that state.

/**
 * @typedef {object} JobVersion
 * @property {string} etag
 * @property {string | null} uid a job that is created again counts its revisions from 1, but gets a new uid
 */

/**
 * @param {Response} response for a single job
 * @returns {JobVersion}
 */
export function versionOf({ headers }) {
    return { etag: headers.get('ETag') ?? '', uid: headers.get('Dkron-Job-Uid') };
}

/**
 * The headers with which the server refuses a change if the job has another version.
 * @param {JobVersion} version
 * @returns {Record<string, string>}
 */
export function onlyIf({ etag, uid }) {
    return { 'If-Match': etag, ...(uid === null ? {} : { 'Dkron-Job-Uid': uid }) };
}

/**
 * @param {JobVersion} a
 * @param {JobVersion} b
 */
export function sameVersion(a, b) {
    return a.etag === b.etag && a.uid === b.uid;
}
