/**
 * The main program of the thread that speaks the worker protocol. It runs no code of the application, so heartbeats and
 * reports go on while a function blocks the event loop. It takes no runs then, so that other workers get them.
 *
 * A run only moves forward, from `offered` over `claiming` to `held`, so a repeated offer or grant starts nothing.
 */

import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { ApiError } from '../errors.js';
import { FailoverClient, pause, REQUEST_TIMEOUT } from '../http.js';
import type { Grant, Report } from '../run.js';
import { batches } from '../tasks.js';
import { HeldRun } from './held-run.js';
import { type FromThread, LEFT, type ThreadSetup, TICKS, type ToThread } from './messages.js';

const MAX_BATCH = 500;
const POLL_WAIT = 20_000;
const REPORT_INTERVAL = 1000;
const GIVE_UP_REPORTING = 60_000;

const { app, connection, slots, registration, shared } = workerData as ThreadSetup;
const client = new FailoverClient(connection);
const host = hostname()
    .replace(/[^\w.-]/g, '-')
    .slice(0, 100);
const path = `/v1/apps/${app}/workers/${host}-${randomBytes(6).toString('hex')}`;

const offered = new Set<string>();
const held = new Map<string, HeldRun>();
const cancelling = new Set<string>();
let claim: { token: string; runs: string[] } | undefined;
let refill = { token: '', slots: 0 }; // the slots are kept for the runs that an unanswered report may have claimed
let openPoll = new AbortController();
let news = Promise.withResolvers<void>();
let exit: { begun: Set<string>; report: Report } | undefined;
let [wasAccepted, isRegistered, isConnected, isBlocked, isDraining, hasLeft] = [
    false,
    false,
    false,
    false,
    false,
    false,
];

const tell = (message: FromThread) => parentPort!.postMessage(message);
const running = () => [...held.values()].filter((run) => !run.end);
const capacity = () => (isDraining || isBlocked ? 0 : slots);
const freeSlots = () => Math.min(MAX_BATCH, capacity() - running().length - (claim?.runs.length ?? 0) - refill.slots);

function changed(): void {
    news.resolve();
    news = Promise.withResolvers();
}

async function until(condition: () => unknown): Promise<void> {
    while (!condition()) {
        await news.promise;
    }
}

/** Never gives up, since the worker would hold its runs without a word. */
async function repeat(name: string, step: () => Promise<void>): Promise<void> {
    for (let failures = 0, logged = -Infinity; !hasLeft;) {
        try {
            await step();
            [failures, logged] = [0, -Infinity];
        } catch (error) {
            if (performance.now() - logged >= 60_000 && !hasLeft) {
                logged = performance.now();
                tell({
                    kind: 'log',
                    level: 'warn',
                    text: `${name} failed, and is repeated: ${(error as Error).message}`,
                });
            }
            const rounds = ++failures / connection.servers.length;
            await sleep(Number.isInteger(rounds) ? pause(rounds - 1) : 0);
        }
    }
}

async function register(): Promise<void> {
    try {
        const body = { ...registration, host, tasks: true, pipelines: true };
        const { problems } = await client.send<{ problems: string[] }>('PUT', path, { body });
        problems.forEach((problem) =>
            tell({ kind: 'log', level: 'warn', text: `declaration not applied: ${problem}` }),
        );
        wasAccepted = isRegistered = true;
    } catch (error) {
        if (!wasAccepted && error instanceof ApiError && [400, 401, 403].includes(error.status)) {
            await leave(error.message.replace(/jobs\[(\d+)]/g, (_, index) => registration.jobs[index]!.name));
        }
        throw error;
    }
}

async function poll(): Promise<void> {
    const wait = isConnected ? POLL_WAIT : 0;
    isConnected = false;
    if (!isRegistered) {
        await register();
    }
    const { signal } = (openPoll = new AbortController());
    const body = {
        slots: capacity(),
        wait_ms: wait,
        running: [...(claim?.runs ?? []), ...held.keys()],
        cancelling: [...cancelling],
    };
    let response: { offers: { id: string }[]; cancel: string[]; delete_workspaces?: string[] };
    try {
        response = await client.send('POST', `${path}/poll`, { body, signal, timeout: wait + REQUEST_TIMEOUT });
    } catch (error) {
        if (!signal.aborted && !(error instanceof ApiError && error.kind === 'not-registered')) {
            throw error;
        }
        isRegistered = signal.aborted; // a new leader does not know the worker
        isConnected = signal.aborted && wait > 0;
        return sleep(20);
    }
    isConnected = true;
    if (wait === 0) {
        tell({ kind: 'log', level: 'info', text: `connected to Dkron worker=${path.split('/').at(-1)}` });
    }
    response.offers.filter(({ id }) => !held.has(id) && !claim?.runs.includes(id)).forEach(({ id }) => offered.add(id));
    const stale = [...offered].slice(0, Math.max(0, offered.size - capacity())); // the oldest have gone to other workers
    stale.forEach((id) => offered.delete(id));
    response.cancel.forEach((id) => cancelling.add(id));
    tell({ kind: 'cancel', ids: response.cancel });
    tell({ kind: 'delete-workspaces', ids: response.delete_workspaces ?? [] });
    changed();
    if (response.offers.length === 0) {
        await sleep(20); // a proxy that holds no poll must not make this a busy loop
    }
}

/** A claim without a response is repeated: only its token can get those runs again. */
async function claimRuns(): Promise<void> {
    while (!claim) {
        await until(() => offered.size > 0 && freeSlots() > 0);
        const runs = [...offered].slice(0, Math.max(0, freeSlots()));
        runs.forEach((id) => offered.delete(id));
        claim = runs.length > 0 ? { token: randomBytes(12).toString('hex'), runs } : undefined;
    }
    const { granted } = await client.send<{ granted: Grant[] }>('POST', `${path}/claims`, { body: claim });
    claim = undefined;
    accept(granted);
}

function accept(all: Grant[]): void {
    const grants = all.filter(({ id }) => !held.has(id));
    for (const { id } of grants) {
        offered.delete(id);
        held.set(id, new HeldRun(id));
    }
    tell({ kind: 'grants', grants: grants.filter(({ id }) => !cancelling.has(id)) });
    grants.filter(({ id }) => cancelling.has(id)).forEach(({ id }) => (held.get(id)!.end = { state: 'cancelled' }));
    if (refill.slots === 0) {
        // until then, a cancellation may be ahead of its grant
        cancelling.forEach((id) => held.has(id) || claim?.runs.includes(id) || cancelling.delete(id));
    }
    endAllAtExit();
    changed();
}

function endAllAtExit(): void {
    for (const run of exit ? running() : []) {
        run.end = exit!.begun.has(run.id)
            ? exit!.report
            : { state: 'failed', begun: false, error: 'the worker has ended' };
    }
}

/** Also claims runs for the free slots. After a failure the ends are due again, so the token is repeated. */
async function reportEnds(): Promise<void> {
    const due = () => [...held.values()].filter((run) => run.end && run.reportDue <= performance.now());
    await until(() => due().length > 0);
    await setImmediate(); // for the other ends that the main thread has sent
    const ends = due().sort((one, other) => one.reportDue - other.reportDue);
    // A report that was refused goes alone, so that it holds up no other.
    const candidates = ends[0]!.refusals > 0 ? ends.slice(0, 1) : ends.filter((run) => run.refusals === 0);
    const [sent, reports] = batches(candidates, (run) => JSON.stringify(run.finalReport()), MAX_BATCH).next().value!;
    refill.slots ||= refill.token ? Math.max(0, freeSlots() - offered.size) : 0;
    const body = `{"reports":${reports},"token":${JSON.stringify(refill.token)},"refill":${refill.slots}}`;
    let response: { done: string[]; granted?: Grant[]; next_token?: string };
    try {
        response = await client.send('POST', `${path}/reports`, { body });
    } catch (error) {
        for (const run of error instanceof ApiError && [400, 413].includes(error.status) ? sent : []) {
            [run.refusals, run.reportDue] = [run.refusals + 1, performance.now()];
        }
        throw error;
    }
    for (const run of sent) {
        // those that are not done wait for their job's processors
        run.reportDue = performance.now() + REPORT_INTERVAL;
    }
    refill = { token: response.next_token ?? '', slots: 0 };
    accept(response.granted ?? []);
    response.done.forEach((id) => held.delete(id));
}

/** Not repeated after a failure: the final report has all output again. */
async function reportLive(): Promise<void> {
    await sleep(REPORT_INTERVAL);
    changed(); // a report that waits for processors is due again
    const reports = running().flatMap((run) => run.liveReport() ?? []);
    for (const [, json] of batches(reports, (report) => JSON.stringify(report), MAX_BATCH)) {
        await client.send('POST', `${path}/reports`, { body: `{"reports":${json}}` });
    }
}

async function drain(): Promise<void> {
    isDraining = true;
    offered.clear();
    openPoll.abort(); // it has the old number of slots
    await until(() => running().length === 0);
    const isDone = until(() => held.size === 0 && !claim);
    do {
        await Promise.race([isDone, sleep(GIVE_UP_REPORTING)]);
    } while (running().length > 0); // the response to an open request has brought more
    const lost = [...held.keys(), ...(claim?.runs ?? [])].join(' ');
    await leave(lost && `no server has confirmed the end of these runs, so they count as lost: ${lost}`);
}

async function leave(error: string): Promise<void> {
    hasLeft = true;
    if (wasAccepted) {
        await client.sendWithRetries('DELETE', path, { timeout: 2000 }, 1000).catch((problem: Error) =>
            tell({
                kind: 'log',
                level: 'warn',
                text: `the servers were not told that this worker has left: ${problem.message}`,
            }),
        );
    }
    tell({ kind: 'left', error });
    Atomics.store(shared, LEFT, 1);
    Atomics.notify(shared, LEFT);
}

function watchEventLoop(): void {
    let [ticks, since] = [0, performance.now()];
    setInterval(() => {
        if (Atomics.load(shared, TICKS) !== ticks) {
            [ticks, since] = [Atomics.load(shared, TICKS), performance.now()];
        }
        if (isBlocked !== performance.now() - since > 1000) {
            isBlocked = !isBlocked;
            openPoll.abort();
            changed();
        }
    }, 250);
}

parentPort!.on('message', (message: ToThread) => {
    const run = 'id' in message ? held.get(message.id) : undefined;
    if (message.kind === 'output') {
        run?.addOutput(message.text);
    } else if (message.kind === 'progress' && run) {
        run.progress = { progress: message.progress, message: message.message };
    } else if (message.kind === 'end' && run) {
        run.end ??= message.report;
        changed();
    } else if (message.kind === 'drain' || message.kind === 'exit') {
        exit = message.kind === 'exit' ? { begun: new Set(message.begun), report: message.report } : exit;
        endAllAtExit();
        if (!isDraining) {
            void drain();
        }
        changed();
    }
});

try {
    await client.prepare();
    watchEventLoop();
    for (const [name, step] of Object.entries({
        poll,
        claim: claimRuns,
        report: reportEnds,
        'live report': reportLive,
    })) {
        void repeat(name, step);
    }
} catch (error) {
    await leave((error as Error).message);
}
