// A real server, workers as processes, and a proxy that can misbehave.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { App } from 'dkron';

export const PACKAGE = join(import.meta.dirname, '..');
export const PATIENCE = { timeout: 120_000 };

export function setting(name) {
    assert.ok(process.env[name], `set ${name}; docs/development/building.md says to what`);
    return process.env[name];
}

export async function until(condition) {
    for (const deadline = Date.now() + PATIENCE.timeout; ; await sleep(50)) {
        const value = await condition();
        if (value) {
            return value;
        }
        assert.ok(Date.now() < deadline, `this never held: ${condition}`);
    }
}

export function isAlive(pid) {
    return fs.existsSync(`/proc/${pid}`) && !/\) Z/.test(fs.readFileSync(`/proc/${pid}/stat`, 'utf8'));
}

/** As an admin. */
export async function api(method, path, body) {
    const headers = { Authorization: `Bearer ${setting('DKRON_TEST_TOKEN')}`, Prefer: 'respond-async' };
    const response = await fetch(setting('DKRON_TEST_SERVER') + path, { method, headers, body: JSON.stringify(body) });
    return Object.assign(JSON.parse((await response.text()) || '{}'), { ok: response.ok });
}

/** An application with a folder, and a token that has only the grant work:APP. */
export class Project {
    name = `js${randomBytes(4).toString('hex')}`;
    folder = fs.mkdtempSync(join(tmpdir(), 'dkron-node-'));
    log = '';
    processes = [];

    /** @param after registers the cleanup */
    static async create(after) {
        const project = new Project();
        project.token = (
            await api('POST', '/v1/tokens', { name: project.name, grants: [`work:${project.name}`] })
        ).token;
        project.app = project.appWith({});
        after(() => project.close());
        return project;
    }

    appWith(options) {
        return new App(this.name, { servers: setting('DKRON_TEST_SERVER'), token: this.token, ...options });
    }

    start(command, variables = {}) {
        const outer = Object.entries(process.env).filter(([name]) => !/^(DKRON_|NODE_TEST|npm_)/.test(name));
        const own = { APP: this.name, DKRON_SERVERS: setting('DKRON_TEST_SERVER'), DKRON_TOKEN: this.token };
        const env = { ...Object.fromEntries(outer), ...own, ...variables };
        const child = spawn(command[0], command.slice(1), { cwd: this.folder, env });
        [child.stdout, child.stderr].forEach((pipe) => pipe.on('data', (data) => (this.log += data)));
        child.ended = once(child, 'close').then(([code, signal]) => signal ?? code);
        this.processes.push(child);
        return child;
    }

    worker(options = [], variables = {}) {
        return this.register(
            ['node', join(PACKAGE, 'dist/cli.js'), join(PACKAGE, 'test/functions.js'), ...options],
            variables,
        );
    }

    async register(command, variables) {
        const before = await this.workers();
        const child = this.start(command, variables);
        await until(async () => child.exitCode !== null || (await this.workers()).some((id) => !before.includes(id)));
        return child;
    }

    async workers() {
        return (await api('GET', `/v1/apps/${this.name}`)).workers?.map((worker) => worker.id) ?? [];
    }

    async lastRun({ name, key }) {
        const job = `/v1/jobs/${this.name}-${name}`;
        return api('GET', `${job}/executions/${(await api('GET', `${job}/tasks/${key}`)).execution}`);
    }

    write(name, content = '') {
        fs.writeFileSync(join(this.folder, name), content);
    }

    lines(name) {
        const file = join(this.folder, name);
        return fs.existsSync(file) ? fs.readFileSync(file, 'utf8').split('\n').filter(Boolean) : [];
    }

    async close() {
        this.processes.forEach((child) => child.kill('SIGKILL'));
        for (const worker of await this.workers()) {
            await api('DELETE', `/v1/apps/${this.name}/workers/${worker}`);
        }
        await until(async () => {
            const { jobs = [] } = await api('GET', `/v1/apps/${this.name}`);
            for (const path of jobs.map((job) => `/v1/jobs/${job.name}`)) {
                if (!(await api('DELETE', `${path}?cascade=true`)).ok) {
                    await api('POST', `${path}/cancel?settle`);
                    await api('POST', `${path}/task-changes`, { change: 'cancel-scheduled' });
                    await api('POST', `${path}/task-changes`, { change: 'cancel-failed' });
                }
            }
            return jobs.length === 0;
        });
        await api('DELETE', `/v1/tokens/${this.name}`);
        fs.rmSync(this.folder, { recursive: true });
    }
}

/** `fault(path, body)` gives a status to refuse a request, or "lose" to drop its response. Otherwise it is passed on. */
export async function startProxy(context, tls) {
    const proxy = { fault: () => {} };
    const forward = async (request, response) => {
        const body = await text(request);
        const fault = await proxy.fault(request.url, body);
        if (typeof fault === 'number' && fault >= 400) {
            return response.writeHead(fault).end();
        }
        const gone = new AbortController();
        response.on('close', () => gone.abort());
        const { host: _, connection: __, ...headers } = request.headers;
        const options = { method: request.method, headers, body: body || undefined, signal: gone.signal };
        const answer = await fetch(setting('DKRON_TEST_SERVER') + request.url, options);
        const content = await answer.text();
        return fault === 'lose' ? response.destroy() : response.writeHead(answer.status).end(content);
    };
    const server = (tls ? https : http).createServer(tls ?? {}, (request, response) =>
        forward(request, response).catch(() => response.destroy()),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    context.after(() => server.close().closeAllConnections());
    proxy.url = `${tls ? 'https' : 'http'}://127.0.0.1:${server.address().port}`;
    return proxy;
}
