// The addresses of the pages and of the API. The filters of a list are part of its address, so that a view can be shared.

import { unprefixed } from './prefix.js';

export const PAGE_SIZE = 50;
export const STATUSES = ['success', 'failed', 'partially_failed', 'not_reached', 'missed', 'skipped', 'running', 'retrying', 'queued', 'waiting',
    'suspended', 'quarantined', 'cancelled', 'expired', 'retired', 'excluded', 'backfilled', 'untriggered'];
export const SORTS = ['name', 'schedule', 'status', 'next', 'owner'];

const part = encodeURIComponent;

/**
 * The page of a job, with a run group selected if given. The slash keeps a job named new apart from the form for a new
 * job.
 */
export function jobPage(name, group) {
    return `/ui/jobs/${part(name)}${name === 'new' ? '/' : ''}${group ? `?group=${part(group)}` : ''}`;
}

/**
 * The tab of a job's tasks.
 * @param {string} name
 * @param {{state?: string, cursor?: string, task?: string}} [place]
 */
export function tasksPage(name, place = {}) {
    return `${jobPage(name)}?${new URLSearchParams([['tab', 'tasks'], ...Object.entries(place).filter(([, value]) => value)])}`;
}

/** Where to look into an alert. @param {{job: string, kind: string, job_deleted?: boolean}} alert */
export function alertPage({ job, kind, job_deleted: deleted }) {
    if (deleted) {
        return '/ui/queue'; // it shows the pools that the job's runs still hold
    }
    return kind.startsWith('tasks_') ? tasksPage(job) : jobPage(job);
}

/** The form of an existing job. */
export function editPage(name) {
    return `/ui/jobs/${part(name)}/edit`;
}

/** The form for a new job, or for a copy of another one. */
export function newPage(copy) {
    return `/ui/jobs/new${copy ? `?copy=${part(copy)}` : ''}`;
}

/** The page of one execution. */
export function runPage(name, id) {
    return `/ui/jobs/${part(name)}/runs/${part(id)}`;
}

/**
 * The page of a pipeline. Without a run, it shows the newest one of the job's pipeline.
 * @param {{job?: string|null, run?: string|null, step?: string|null, to?: string, last?: string, day?: string}} place to and last are those of its grid
 */
export function pipelinePage(place) {
    return `/ui/pipelines?${new URLSearchParams(Object.entries(place).flatMap(([name, value]) => (value ? [[name, value]] : [])))}`;
}

/** The API's address of a job, with further path segments. */
export function jobApi(name, ...rest) {
    return ['/v1/jobs', name, ...rest].map((segment, i) => (i === 0 ? segment : part(segment))).join('/');
}

/**
 * Parses a page's address to {page, job, id}. An editor without a job is for a new one.
 */
export function readPath(pathname) {
    const [, , noun, job, runs, id] = unprefixed(pathname).split('/').map(decodeURIComponent);
    if (!noun) {
        return { page: 'overview' };
    }
    if (noun === 'cluster') {
        return { page: 'members' };
    }
    if (noun === 'api') {
        return { page: 'reference' };
    }
    if (!job) {
        return { page: noun };
    }
    if (runs === 'edit' || (job === 'new' && runs === undefined)) {
        return runs === 'edit' ? { page: 'editor', job } : { page: 'editor' };
    }
    return runs === 'runs' && id ? { page: 'run', job, id } : { page: 'job', job };
}

/** The state of a list from its address; invalid values are replaced by their defaults. */
export function readList(search) {
    const given = new URLSearchParams(search);
    const status = given.get('status') ?? '';
    const disabled = given.get('disabled') ?? '';
    const sort = given.get('sort') ?? '';
    const name = sort.replace(/^-/, '');
    const page = Number.parseInt(given.get('page') ?? '1', 10);
    return {
        q: given.get('q') ?? '',
        status: STATUSES.includes(status) ? status : '',
        disabled: disabled === 'true' || disabled === 'false' ? disabled : '',
        owner: given.get('owner') ?? '',
        metadata: Object.fromEntries([...given].flatMap(([key, value]) => (/^metadata\[.*\]$/s.test(key) ? [[key.slice('metadata['.length, -1), value]] : []))),
        pipeline: given.get('pipeline') ?? '',
        fold: given.has('fold'),
        sort: SORTS.includes(name) ? name : 'name',
        down: SORTS.includes(name) && sort.startsWith('-'),
        page: page > 0 && page < 1e6 ? page : 1,
    };
}

/** The address of a list in this state; defaults are left out. */
export function listPage(state) {
    const query = new URLSearchParams();
    for (const key of ['q', 'status', 'disabled', 'owner', 'pipeline']) {
        if (state[key]) {
            query.set(key, state[key]);
        }
    }
    setMetadata(query, state.metadata);
    if (state.sort !== 'name' || state.down) {
        query.set('sort', (state.down ? '-' : '') + state.sort);
    }
    if (state.fold) {
        query.set('fold', 'true');
    }
    if (state.page > 1) {
        query.set('page', state.page);
    }
    const text = query.toString();
    return `/ui/jobs${text ? `?${text}` : ''}`;
}

/** The API request for a page of a list. For a list without filters it must equal the one that Shell.java preloads. */
export function listApi(state, size = PAGE_SIZE) {
    const query = new URLSearchParams();
    query.set('_start', (state.page - 1) * size);
    query.set('_end', state.page * size);
    query.set('_sort', { status: 'situation', next: 'next_run' }[state.sort] ?? state.sort);
    query.set('_order', state.down ? 'DESC' : 'ASC');
    for (const key of ['q', 'status', 'disabled', 'owner', 'pipeline']) {
        if (state[key]) {
            query.set({ q: 'search', status: 'situation' }[key] ?? key, state[key]);
        }
    }
    setMetadata(query, state.metadata);
    return `/v1/jobs?${query}&explain${isFolded(state) ? '&fold' : ''}`;
}

/** Whether a list shows each pipeline as one row. One that was opened shows its jobs. */
export function isFolded(state) {
    return state.fold && !state.pipeline;
}

function setMetadata(query, metadata) {
    Object.entries(metadata).forEach(([key, value]) => query.set(`metadata[${key}]`, value));
}

/** The page numbers to show: first, last, current and its neighbours; null for a gap. */
export function pageNumbers(current, last) {
    const wanted = [1, current - 1, current, current + 1, last].filter((n) => n >= 1 && n <= last);
    const sorted = [...new Set(wanted)].sort((a, b) => a - b);
    return sorted.flatMap((n, i) => (i > 0 && n > sorted[i - 1] + 1 ? [null, n] : [n]));
}
