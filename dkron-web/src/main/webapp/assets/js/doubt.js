// Whether a page may say that all is well. Pure.

/**
 * The key of the words that say why an absence of problems proves nothing; '' if it does. Only a leader starts runs,
 * records those that were missed, and opens alerts.
 * @param {{leader: string | null, connection: string, store?: string}} state the leader is '' if there is none, and null until that is known
 */
export function doubtAbout({ leader, connection, store = 'ok' }) {
    if (connection === 'lost') {
        return 'doubt.connection';
    }
    if (store !== 'ok') {
        return 'doubt.store';
    }
    return leader === '' ? 'doubt.leader' : '';
}
