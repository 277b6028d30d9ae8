/** Tests the npm package as users get it: packed, and installed outside this checkout. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import {
  gitUrlOfWorkingTree,
  missingRegistry,
  npm,
  npmOfVersion,
  projectWith,
  QUIETLY,
  run,
  runsMainJob,
  runsMpiProgram,
} from '../installed-helpers.ts';
import { missingPrograms, publishedResults, repository } from '../targets/support.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { deadLinksOfPackage } from '../../support/links.ts';
import { skipUnlessLong } from '../../support/long.ts';
import { removeTree } from '../../support/remove-tree.ts';
import { waitUntil } from '../../support/wait.ts';

const shared = mkdtempSync(join(tmpdir(), 'flockstep-tmp-'));
after(() => removeTree(shared));

const skip = missingRegistry(join(shared, 'cache'));

const lastLine = (text: string): string => text.trim().split('\n').at(-1) ?? '';

/** A tarball of this checkout's build. */
const tarball = join(
  shared,
  lastLine(npm(repository, 'pack', '--ignore-scripts', '--pack-destination', shared)),
);

const filesIn = (archive: string): string[] =>
  run(shared, 'tar', '-tzf', archive).split('\n').toSorted();

/**
 * These npm versions handle git URLs and lifecycle scripts differently. They are tested only with
 * FLOCKSTEP_TEST_LONG=1. Otherwise, building and packing are covered separately, by `npm ci` and
 * `npm pack` in this checkout.
 */
const NPM_VERSIONS = ['11', '12'];

for (const version of NPM_VERSIONS)
  test(
    `npm ${version} builds a working package from a git URL, with the same files as the tarball`,
    { skip: skipUnlessLong || skip || missingPrograms({ git: 'git' }) },
    (context) => {
      const root = temporaryDirectory(context);
      const use = npmOfVersion(root, version);
      const url = gitUrlOfWorkingTree(root);
      const options = [...QUIETLY, '--allow-git=all'];
      const built = join(root, lastLine(use(root, 'pack', ...options, url)));
      assert.deepEqual(filesIn(built), filesIn(tarball));
      const prefix = ['--global', '--prefix', join(root, 'prefix')];
      use(root, 'install', ...QUIETLY, ...prefix, '--allow-scripts=fs-ext', built);
      runsMainJob(root, join(root, 'prefix/bin/flockstep'));
      const project = projectWith(root, url, (cwd, ...words) =>
        use(cwd, ...words, '--allow-git=all'),
      );
      const command = join(project, 'node_modules/.bin/flockstep');
      runsMainJob(root, command);
      runsMpiProgram(root, command, join(project, 'node_modules/flockstep'));
    },
  );

test(
  'a global install from the tarball runs a job and an mpi4py program, and includes the complete manual @gate',
  { skip },
  async (context) => {
    const root = temporaryDirectory(context);
    const prefix = join(root, 'prefix');
    const words = ['--global', '--prefix', prefix, '--allow-scripts=fs-ext'];
    npm(root, 'install', ...QUIETLY, ...words, tarball);
    const command = join(prefix, 'bin/flockstep');
    runsMainJob(root, command);
    runsMpiProgram(root, command, join(prefix, 'lib/node_modules/flockstep'));
    // The holder dies, so the installed keeper must free the lock.
    const dies = `(await import('flockstep/lock')).withLock('../../a.lock', () => process.exit())`;
    run(join(prefix, 'lib'), process.execPath, '--input-type=module', '-e', dies);
    const isFree = () => run(root, command, 'lock', 'a.lock') === 'free\n';
    await waitUntil(isFree, 'the keeper to free the lock');
    assert.equal(run(root, command, 'lock', 'a.lock', '--', 'echo', 'held'), 'held\n');
    assert.match(run(root, command, '--version'), /^flockstep \d/);
    for (const name of ['doctor', 'status', 'agent'])
      assert.match(run(root, command, name, '--help'), new RegExp(`Usage: flockstep ${name}`));
    assert.ok(existsSync(join(prefix, 'share/man/man1/flockstep.1')));
    assert.deepEqual(deadLinksOfPackage(join(prefix, 'lib/node_modules/flockstep')), []);
  },
);

/** `.ci/run --all` installs the current LTS release of Node under this prefix. */
const otherNode = process.env['FLOCKSTEP_TEST_NODE_PREFIX'];

test(
  'the package installs, compiles its addon and runs a job on a different Node release',
  { skip: otherNode === undefined ? 'FLOCKSTEP_TEST_NODE_PREFIX names no other Node' : skip },
  (context) => {
    const root = temporaryDirectory(context);
    const prefix = otherNode ?? '';
    const variables = [
      `PATH=${join(prefix, 'bin')}:${process.env['PATH'] ?? ''}`,
      `npm_config_nodedir=${prefix}`,
      // A Node that is linked against a shared libuv keeps that library's headers here.
      `CPATH=${join(prefix, 'include')}`,
    ];
    const withNode = (cwd: string, ...words: string[]): string =>
      run(cwd, 'env', ...variables, ...words);
    const version = withNode(root, 'node', '--version').trim();
    assert.notEqual(version, process.version);
    context.diagnostic(`Node ${version}`);
    const project = projectWith(root, tarball, (cwd, ...words) => withNode(cwd, 'npm', ...words));
    const command = join(project, 'node_modules/.bin/flockstep');
    const job = ['--masters', '2', '--output', 'out', '--', 'echo', '{}', ':::', 'a', 'b', 'c'];
    withNode(root, command, 'run', ...job);
    assert.equal(publishedResults(join(root, 'out')).length, 3);
    for (const reader of ['status', 'results', 'verify', 'report'])
      withNode(root, command, reader, 'out');

    // Node releases differ in the group, mode and modification time that they give to a copied
    // file.
    const group = process.geteuid?.() === 0 ? 4242 : (process.getegid?.() ?? 0);
    run(root, 'install', '-d', '-m', '2770', '-g', `${group}`, 'team');
    const script = `cd {out}; seq 400000 | tee large; echo {} >small; chmod 640 *; touch -d @1000 *`;
    withNode(root, command, 'run', '--output', 'files', '--', 'sh', '-c', script, ':::', 'a');
    for (const folder of ['team', 'own'])
      withNode(root, command, 'results', 'files', '--export', folder);
    const facts = (format: string, ...paths: string[]): string[] =>
      run(root, 'stat', '-c', format, ...paths)
        .trim()
        .split('\n');
    const [shared, own] = ['team', 'own'].map((folder) => [
      `${folder}/a/small`,
      `${folder}/a/large`,
    ]) as [string[], string[]];
    assert.deepEqual(new Set(facts('%g', 'team/a/stdout', ...shared)), new Set([`${group}`]));
    assert.deepEqual(new Set(facts('%a %Y', ...shared, ...own)), new Set(['640 1000']));
  },
);

/** The TypeScript examples from the manual's programming pages. */
const examples = ['how-to/typescript.md', 'how-to/without-mpi.md', 'reference/calls.md'].flatMap(
  (page) =>
    [
      ...readFileSync(join(repository, 'docs', page), 'utf8').matchAll(
        /```ts\n(import [\s\S]*?)```/g,
      ),
    ].map((match) => match[1] ?? ''),
);

/** Compiles the project with the strictest settings that a user might have. */
const compile = (project: string): void => {
  const compilerOptions = {
    target: 'es2023',
    module: 'nodenext',
    strict: true,
    exactOptionalPropertyTypes: true,
    noUncheckedIndexedAccess: true,
    skipLibCheck: false,
    outDir: 'built',
    rootDir: '.',
    types: ['node'],
    typeRoots: [join(repository, 'node_modules/@types')],
  };
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  run(project, join(repository, 'node_modules/.bin/tsc'), '-p', '.');
};

test(
  'a project install from the tarball provides the CLI, and the library examples compile and run',
  { skip },
  (context) => {
    const root = temporaryDirectory(context);
    // Copy the native addon instead of building it. The other tests check that npm can compile it.
    const project = projectWith(root, tarball, (cwd, ...words) =>
      npm(cwd, ...words, '--ignore-scripts'),
    );
    const addon = 'node_modules/fs-ext/build/Release/fs_ext.node';
    cpSync(join(repository, addon), join(project, addon));
    runsMainJob(root, join(project, 'node_modules/.bin/flockstep'));
    writeFileSync(join(project, 'package.json'), JSON.stringify({ type: 'module', private: true }));
    const place = join(root, 'shared');
    mkdirSync(place);
    mkdirSync(join(project, 'corpus'));
    writeFileSync(join(project, 'corpus/one'), 'one\n');
    for (const [index, text] of examples.entries())
      writeFileSync(join(project, `example${index}.ts`), text.replaceAll('/shared/', `${place}/`));
    compile(project);
    // Run the examples that are complete programs and need no batch system, in page order.
    const whole = examples.flatMap((text, index) =>
      /^(await|const|for) /m.test(text) && !/await (submit|openJob)\(/.test(text) ? [index] : [],
    );
    const said = whole.map((index) => run(project, process.execPath, `built/example${index}.js`));
    const expected = [
      /^8 16 111$/,
      /^the job is over, status 0$/,
      /^one done 0$/,
      /^ticket 1$/,
      // A job of one item may end before the call is answered.
      /hello|refused|unknown/,
    ];
    assert.equal(said.length, expected.length);
    for (const [index, pattern] of expected.entries())
      assert.match(lastLine(said[index] ?? ''), pattern);
    const old = "const { openHost } = require('flockstep'); console.log(typeof openHost)";
    assert.equal(run(project, process.execPath, '--input-type=commonjs', '-e', old), 'function\n');
  },
);
