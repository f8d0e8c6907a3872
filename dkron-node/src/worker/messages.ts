/** What the main thread and the protocol's thread tell each other. */

import type { Declaration } from '../declarations.js';
import type { Connection } from '../http.js';
import type { Grant, Report } from '../run.js';

export interface ThreadSetup {
    app: string;
    connection: Connection;
    slots: number;
    registration: { version: string; jobs: Declaration[]; workspace_volume?: string };
    /** At the indexes below. Shared memory works while the main thread is blocked. */
    shared: Int32Array;
}

/** The main thread counts it up while its event loop turns. */
export const TICKS = 0;
/** The protocol's thread sets it to 1 when it has left. */
export const LEFT = 1;

export type ToThread =
    | { kind: 'output'; id: string; text: string }
    | { kind: 'progress'; id: string; progress: number; message: string }
    | { kind: 'end'; id: string; report: Report }
    /** Take no more runs, and leave once all ends are reported. */
    | { kind: 'drain' }
    /** The process is ending, and with it all functions. It names those that have begun. */
    | { kind: 'exit'; begun: string[]; report: Report };

export type FromThread =
    | { kind: 'grants'; grants: Grant[] }
    | { kind: 'cancel'; ids: string[] }
    | { kind: 'delete-workspaces'; ids: string[] }
    | { kind: 'log'; level: 'info' | 'warn'; text: string }
    | { kind: 'left'; error?: string };
