/** Runs one attempt in a child process, which can be killed. */

import { fork } from 'node:child_process';
import type { Grant, Outcome, RunContext } from '../run.js';

export const KILL_AFTER = 5000;

export type ToChild = { grant: Grant; workspace?: string } | { stop: { name: string; message: string } };
export type FromChild = { progress: number; message: string } | { outcome: Outcome };

const killers = new Set<() => void>();

export function killChildren(): void {
    killers.forEach((kill) => kill());
}

/** Resolves only when the process has ended, so a retry never runs beside it. */
export function runIsolated(module: string, grant: Grant, context: RunContext): Promise<Outcome> {
    const child = fork(new URL('child.js', import.meta.url), [module, String(process.pid)], {
        detached: true, // a process group of its own, with the programs that it starts
        stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
        serialization: 'advanced',
        env: { ...process.env, _DKRON_CHILD: '1' },
    });
    const send = (message: ToChild) => child.send(message, () => {}); // if it has died, its exit says so
    const kill = () => {
        try {
            process.kill(-child.pid!, 'SIGKILL');
        } catch {
            // the group is empty, or this is Windows
            child.kill('SIGKILL');
        }
    };
    const { promise, resolve, reject } = Promise.withResolvers<Outcome>();
    let outcome: Outcome | undefined;
    let timer: NodeJS.Timeout | undefined;
    const stop = () => {
        send({ stop: { name: context.signal.reason?.name, message: context.signal.reason?.message } });
        timer = setTimeout(kill, KILL_AFTER);
    };
    child.on('error', reject); // it could not be started
    // The application can send messages too, such as the "ready" for a process manager.
    child.on('message', (envelope: { dkron?: FromChild } | null) => {
        const message = envelope?.dkron;
        if (message && 'outcome' in message) {
            outcome = message.outcome;
        } else if (message) {
            context.progress(message.progress, message.message);
        }
    });
    child.on('exit', () => {
        clearTimeout(timer);
        kill();
        // A program that has left the group could keep the pipes open.
        timer = setTimeout(() => child.stdio.forEach((pipe) => pipe?.destroy()), 1000);
    });
    child.on('close', (code, signal) => {
        const how = signal ? `was killed by ${signal}` : `exited with status ${code}`;
        resolve(outcome ?? { report: { state: 'failed', error: `the process of the function ${how}` } });
    });
    if (child.pid !== undefined) {
        [child.stdout, child.stderr].forEach((pipe) => pipe!.setEncoding('utf8').on('data', context.output));
        context.signal.addEventListener('abort', stop);
        killers.add(kill);
        send({ grant, workspace: context.workspace });
    }
    return promise.finally(() => {
        clearTimeout(timer);
        context.signal.removeEventListener('abort', stop);
        killers.delete(kill);
    });
}
