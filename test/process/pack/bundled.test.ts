/** Tests a program that imports the packed npm package and is then bundled with esbuild. */
import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { build } from 'esbuild';
import { temporaryDirectory } from '../../support/fs.ts';
import { imitateSlurm } from '../imitated-slurm.ts';
import { npm, run } from '../installed-helpers.ts';
import { repository } from '../targets/support.ts';

/**
 * This program exercises the native addon, the package's executables and its lazily loaded
 * dependencies.
 */
const PROGRAM = `
import { defineProcedure, isFlockstepError, join, openHost, runMaster, submit } from 'flockstep';
import { startCluster } from 'flockstep/testing';

const command = ['cat', '{}'];
const inputs = { input: '../in', include: ['*.txt'] };
const schema = { type: 'object', additionalProperties: false };
const USES = {
  join: async () => (await join({ dir: 'job', output: 'joined', create: true })).leave(),
  submit: () => submit({ ...inputs, command, output: 'submitted' }),
  openHost: async () => {
    const ports = await openHost({ ...inputs, output: 'out', create: true }, { command });
    const { error, summary } = await runMaster({ command }, ports);
    if (summary?.done !== 1) throw new Error(error?.message);
  },
  defineProcedure: () =>
    defineProcedure({ name: 'a.b', effect: 'none', arguments: schema, result: schema, run() {} }),
  startCluster: async () => (await startCluster({ masters: 1 })).close(),
};
const told = (error) =>
  isFlockstepError(error) && /Mark flockstep as external/.test(error.message) ? error.code : error.stack;
(async () => {
  for (const [name, use] of Object.entries(USES))
    console.log(name, await use().then(() => 'works', told));
})();
`;

const outcomes = (withFiles: string): string =>
  `join ${withFiles}\nsubmit ${withFiles}\nopenHost ${withFiles}\n` +
  'defineProcedure works\nstartCluster works\n';

/**
 * Unpacks the package into a new project. Its dependencies can be resolved only from inside the
 * package.
 */
const makeProject = (root: string): string => {
  const project = join(root, 'project');
  const installed = join(project, 'node_modules/flockstep');
  mkdirSync(installed, { recursive: true });
  const packed = npm(repository, 'pack', '--ignore-scripts', '--pack-destination', root);
  const tarball = join(root, packed.trim().split('\n').at(-1) ?? '');
  run(installed, 'tar', 'xzf', tarball, '--strip-components=1');
  symlinkSync(join(repository, 'node_modules'), join(installed, 'node_modules'));
  writeFileSync(join(project, 'program.mjs'), PROGRAM);
  return project;
};

test('an esbuild bundle works next to the installed package, and fails with instructions elsewhere', async (context) => {
  const root = temporaryDirectory(context);
  const project = makeProject(root);
  mkdirSync(join(root, 'in'));
  writeFileSync(join(root, 'in/a.txt'), 'a\n');
  for (const name of ['submitted', 'queue']) writeFileSync(join(root, name), '');
  const path = `PATH=${imitateSlurm(root).PATH}`;
  const cases = [
    { name: 'external', place: project, external: ['flockstep'], expected: 'works' },
    { name: 'inlined', place: project, external: [], expected: 'works' },
    { name: 'alone', place: root, external: [], expected: 'E_USAGE' },
  ];
  for (const [format, ending] of [
    ['esm', 'mjs'],
    ['cjs', 'cjs'],
  ] as const)
    for (const { name, place, external, expected } of cases) {
      const outfile = join(place, `${name}.${ending}`);
      const entryPoints = [join(project, 'program.mjs')];
      await build({ entryPoints, outfile, format, external, bundle: true, platform: 'node' });
      const cwd = join(root, `${name}-${format}`);
      mkdirSync(cwd);
      assert.equal(run(cwd, 'env', path, process.execPath, outfile), outcomes(expected), outfile);
    }
});
