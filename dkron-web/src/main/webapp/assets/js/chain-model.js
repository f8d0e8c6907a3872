// The parents and the followers of a job. Pure.

/**
 * @typedef {{job: string, on?: string, when?: Record<string, string[]>|null, optional?: boolean}} Need
 * @typedef {{job: string, parents: string[], jobs: {name: string}[]}} Chain
 */

/** The names of all direct and indirect dependents, nearest first. @param {Chain} chain */
export function followers(chain) {
    const above = new Set([...chain.parents, chain.job]);
    return chain.jobs.map(({ name }) => name).filter((name) => !above.has(name));
}

/**
 * All parents of a job: that of parent_job, then those of needs.
 * @param {{parent_job?: unknown, needs?: unknown}} job
 * @returns {Need[]}
 */
export function needsOf({ parent_job: parent, needs }) {
    return [...(parent ? [{ job: String(parent) }] : []), ...(Array.isArray(needs) ? needs.filter((need) => need?.job) : [])];
}
