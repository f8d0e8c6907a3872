// The manual's examples, from a packed archive in an empty folder.

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { PACKAGE, Project } from './support.js';

const page = fs.readFileSync(join(PACKAGE, '../docs/4-applications/node.md'), 'utf8');
const [shop, order, , pipeline] = [...page.matchAll(/```ts\n(.*?)```/gs)].map((block) => block[1]);

for (const language of ['js', 'ts']) {
    test(`the first example runs as ${language}`, async (t) => {
        const project = await Project.create((cleanup) => t.after(cleanup));
        const succeeds = async (...command) => assert.equal(await project.start(command).ended, 0, project.log);
        await succeeds('npm', 'pack', '--ignore-scripts', PACKAGE);
        project.write('package.json', '{"type": "module"}');
        await succeeds(
            'npm',
            'install',
            '--offline',
            '--no-audit',
            `./${fs.readdirSync(project.folder).find((name) => name.endsWith('.tgz'))}`,
        );
        const source = language === 'ts' ? shop + pipeline : shop.replace(': { id: number }', '');
        project.write(`shop.${language}`, source.replace('App("webshop")', `App("${project.name}")`));
        project.write(`order.${language}`, order.replace('shop.ts', `shop.${language}`));
        await project.register(['node_modules/.bin/dkron-worker', `shop.${language}`]);

        await succeeds('node', `order.${language}`);

        assert.ok(project.log.includes(/\/\/ (\{.*})/.exec(order)[1]), project.log);
        assert.deepEqual(
            fs.readdirSync(join(project.folder, 'node_modules')).filter((name) => name[0] !== '.'),
            ['dkron'],
        );
        if (language === 'ts') {
            project.write(
                'wrong.ts',
                `import { mail } from './shop.ts';
                // @ts-expect-error
                const task = await mail.add({ id: '17' });
                // @ts-expect-error
                const sent: string = (await task.wait()).sent;`,
            );
            const options =
                '--strict --noEmit --module nodenext --target esnext --allowImportingTsExtensions --types node';
            const types = ['--typeRoots', join(PACKAGE, 'node_modules/@types')];
            await succeeds(
                join(PACKAGE, 'node_modules/.bin/tsc'),
                ...options.split(' '),
                ...types,
                'order.ts',
                'wrong.ts',
            );
        }
    });
}
