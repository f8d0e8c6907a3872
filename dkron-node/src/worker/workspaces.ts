/** The workspaces on a volume that this worker shares with other workers and nodes, by the protocol's rules. */

import { randomUUID } from 'node:crypto';
import { statSync } from 'node:fs';
import * as fs from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DkronError } from '../errors.js';

const ID = /^[0-9a-f][0-9a-f-]{0,63}$/;
/** Only the ids that servers make expire, so that a folder such as `db` or `2024` never does. */
const SERVER_ID = /^[0-9a-f]{12}-[0-9a-f]{16}(-1)?-[0-9a-f]{12}$/;
const DELETED = /^\.deleted-[0-9a-f-]{1,64}$/;
const HOUR = 3_600_000;
const MIN_FREE_BYTES = 100 * 1024 * 1024;

export class Workspaces {
    readonly #inUse: string[] = []; // once for each run
    #deletions = Promise.resolve(); // one at a time, so that a volume that hangs cannot take all threads for files

    private constructor(
        readonly volume: string,
        readonly directory: string,
        readonly logger: Pick<Console, 'warn'>,
    ) {}

    static fromEnvironment(isNeeded: boolean, logger: Pick<Console, 'warn'>): Workspaces | undefined {
        const { DKRON_WORKSPACE_VOLUME: volume, DKRON_WORKSPACE_DIR: directory } = process.env;
        if (!isNeeded && !volume) {
            return undefined;
        }
        if (!volume || !directory) {
            throw new DkronError('workspaces need both DKRON_WORKSPACE_VOLUME and DKRON_WORKSPACE_DIR');
        }
        if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory()) {
            // creating it would hide a missing mount
            throw new DkronError(`DKRON_WORKSPACE_DIR: ${directory} is no directory; mount the volume there`);
        }
        return new Workspaces(volume, resolve(directory), logger);
    }

    /** Gives nothing if it is gone. Throws if it cannot be used now, although it may exist. */
    async open(id: string, isNew = false): Promise<({ path: string } & AsyncDisposable) | undefined> {
        const path = join(this.directory, id);
        const space = await fs.statfs(this.directory); // throws if the volume is not mounted
        if (!ID.test(id)) {
            throw new Error('the id of the workspace is invalid');
        }
        if (!(await isFolder(path))) {
            if (!isNew) {
                return undefined;
            }
            if (space.blocks > 0 && space.bavail * space.bsize < MIN_FREE_BYTES) {
                // some file systems report no size
                throw new Error(`${this.directory} has less than 100 MiB free`);
            }
            await fs
                .mkdir(path, 0o700)
                .catch(async (error: unknown) => (await isFolder(path)) || Promise.reject(error));
        }
        await touch(path);
        this.#inUse.push(id);
        const release = async () => {
            this.#inUse.splice(this.#inUse.indexOf(id), 1);
            void this.#attempt(touch, path);
        };
        return { path, [Symbol.asyncDispose]: release };
    }

    deleteSoon(ids: string[]): void {
        for (const id of ids.filter((each) => ID.test(each))) {
            this.#deletions = this.#deletions.then(() => this.#attempt(remove, join(this.directory, id)));
        }
    }

    /** Each hour, marks the folders in use, deletes the expired ones, and completes deletions that were cut short. */
    async keepSweeping(signal: AbortSignal): Promise<void> {
        const sweep = async (directory: string) => {
            for (const name of await fs.readdir(directory)) {
                const action = this.#inUse.includes(name) ? touch : DELETED.test(name) ? removeTree : removeIfExpired;
                await this.#attempt(action, join(directory, name));
            }
        };
        while (!signal.aborted) {
            await this.#attempt(sweep, this.directory);
            await sleep(HOUR, undefined, { ref: false });
        }
    }

    async #attempt(action: (path: string) => Promise<void>, path: string): Promise<void> {
        await action(path).catch((error: NodeJS.ErrnoException) => {
            if (error.code !== 'ENOENT') {
                // another user of the volume may have deleted it
                this.logger.warn(`workspace not marked as used or not deleted path=${path}: ${error.message}`);
            }
        });
    }
}

/** Does not take a volume that cannot be read for an empty one. */
function isFolder(path: string): Promise<boolean> {
    const missing = (error: NodeJS.ErrnoException) => (error.code === 'ENOENT' ? false : Promise.reject(error));
    return fs.lstat(path).then((status) => status.isDirectory(), missing);
}

function touch(path: string): Promise<void> {
    return fs.lutimes(path, new Date(), new Date());
}

/** A run elsewhere may just have set the time back, as `rsync -a` and `tar` do. That changes ctime. */
async function removeIfExpired(path: string): Promise<void> {
    const status = SERVER_ID.test(basename(path)) && (await fs.lstat(path));
    if (status && status.mtimeMs < Date.now() - 14 * 24 * HOUR && status.ctimeMs < Date.now() - 2 * HOUR) {
        await remove(path);
    }
}

/** Renames it first, so that a half-deleted folder never passes for a whole one. */
async function remove(path: string): Promise<void> {
    if (await isFolder(path)) {
        const renamed = join(path, '..', `.deleted-${randomUUID()}`);
        await fs.rename(path, renamed);
        await removeTree(renamed);
    }
}

/** A step may have left folders that even their owner cannot write to. */
async function removeTree(path: string): Promise<void> {
    if (await isFolder(path)) {
        await fs.chmod(path, 0o700);
        for (const name of await fs.readdir(path)) {
            await removeTree(join(path, name));
        }
    }
    await fs.rm(path, { recursive: true, force: true });
}
