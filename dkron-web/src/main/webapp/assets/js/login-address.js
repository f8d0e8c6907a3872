// The address of the login page, and the way back from it.

const HOME = '/ui/';
const BASE = 'http://dashboard.invalid'; // any origin will do to tell paths from other addresses

/**
 * The login page that leads back to a page.
 * @param {string} page without the path prefix. A fragment with the result of a failed OIDC login goes to the login page
 */
export function loginPage(page) {
    const [next, failure] = page.split(/(?=#login=)/);
    return `/ui/login${next === HOME ? '' : `?next=${encodeURIComponent(next)}`}${failure ?? ''}`;
}

/**
 * Where to go after the login: the page that was asked for if it belongs to this dashboard, else the overview.
 * @param {string} search the query of the login page
 * @returns {string} without the path prefix
 */
export function returnPage(search) {
    try {
        const url = new URL(new URLSearchParams(search).get('next') ?? HOME, BASE);
        const ours = url.origin === BASE && url.pathname.startsWith(HOME) && !/^\/ui\/login\/?$/.test(url.pathname);
        return ours ? url.pathname + url.search + url.hash : HOME;
    } catch (malformed) {
        return HOME;
    }
}
