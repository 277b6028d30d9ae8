/** docs/how-to/without-mpi.md and its examples, on the installed packages, real launchers and real clients. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test, type TestContext } from 'node:test';
import { reasonToSkip, RIGS, UNSHARE } from '../rig/catalogue.ts';
import { launchRig } from '../rig/launch.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { commandOf, expectedOutput, LANGUAGES, MEMBERS, writePreludes } from '../support/kmeans.ts';
import { inLongForm, skipUnlessLong } from '../support/long.ts';
import { removeTree } from '../support/remove-tree.ts';
import { waitUntil } from '../support/wait.ts';
import { isRoot } from './batch/ordinary-user.ts';
import { missingRegistry, npm, projectWith, run } from './installed-helpers.ts';
import { missingSlurm, SlurmCluster, type Said } from './slurm-cluster.ts';
import { missingPrograms, repository } from './targets/support.ts';
import { builtWheel, installCommand, PYTHON, whyNoWheel } from './wheel-helpers.ts';

const PATIENCE_MS = 600_000;

const shared = mkdtempSync(join(tmpdir(), 'flockstep-tmp-'));
after(() => removeTree(shared));
const project = join(shared, 'project');
const examples = join(repository, 'docs/examples/kmeans');
const page = readFileSync(join(repository, 'docs/how-to/without-mpi.md'), 'utf8');

const blocksOf = (language: string): string[] =>
  [...page.matchAll(new RegExp(`^\`\`\`${language}\n([^]*?)^\`\`\``, 'gm'))].map(
    ([, text = '']) => text,
  );

const lineOfPage = (start: string): string =>
  blocksOf('sh')
    .flatMap((block) => block.split('\n'))
    .find((line) => line.startsWith(start)) ?? assert.fail(`the page has no line "${start}"`);

const installLibrary = (): void => {
  const tarball = npm(repository, 'pack', '--ignore-scripts', '--pack-destination', shared);
  // installed.test.ts shows that npm compiles the addon.
  projectWith(shared, join(shared, tarball.trim()), (cwd, ...words) =>
    npm(cwd, ...words, '--ignore-scripts'),
  );
  const addon = 'node_modules/fs-ext/build/Release/fs_ext.node';
  cpSync(join(repository, addon), join(project, addon));
  writeFileSync(join(project, 'package.json'), JSON.stringify({ type: 'module', private: true }));
  for (const tool of ['node_modules/.bin/tsc', 'node_modules/@types'])
    symlinkSync(join(repository, tool), join(project, tool));
};

const installWheel = (): void => {
  const venv = join(project, 'venv');
  run(project, ...installCommand(builtWheel(), venv));
  const numpy = run(project, PYTHON, '-c', 'import numpy; print(*numpy.__path__)').trim();
  run(project, 'sh', '-c', 'ln -s "$0" "$1"/lib/*/site-packages', numpy, venv);
};

const install = (): void => {
  installLibrary();
  installWheel();
  cpSync(examples, project, { recursive: true });
  writePreludes(project);
  writeFileSync(join(project, 'sum.mjs'), blocksOf('js').join(''));
  writeFileSync(join(project, 'sum.py'), blocksOf('python').join(''));
  run(project, 'sh', '-c', `${lineOfPage('npx tsc')} --noUncheckedIndexedAccess`);
  run(project, 'sh', '-c', lineOfPage('seq'));
};

const expected = (size: number, gone?: { rank: number; host: string }): string =>
  expectedOutput(readFileSync(join(project, 'points.txt'), 'utf8'), size, gone);

/** Runs a command in the directory of one test. */
type Start = (words: readonly string[]) => Promise<Said>;

/** Gives the directory the reader's programs, and returns the prefix that sets the reader's PATH. */
const readerIn = (directory: string): string[] => {
  for (const name of ['sum.mjs', 'sum.py']) symlinkSync(join(project, name), join(directory, name));
  const path = [join(project, 'venv/bin'), dirname(process.execPath), process.env['PATH']];
  return ['env', `PATH=${path.join(':')}`];
};

/** mpirun listens on all interfaces, so it gets a network that has only loopback. */
const withOpenMpi = (context: TestContext): Start => {
  const cwd = temporaryDirectory(context);
  const reader = [
    ...[...readerIn(cwd), `TMPDIR=${cwd}`, 'OMPI_MCA_rmaps_base_oversubscribe=1'],
    ...['OMPI_ALLOW_RUN_AS_ROOT=1', 'OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1'],
  ];
  const [unshare, ...isolated] = [...UNSHARE, 'sh', '-c', 'ip link set lo up && "$@"', 'sh'];
  const options = { cwd, timeout: PATIENCE_MS, killSignal: 'SIGKILL' } as const;
  return (words) =>
    new Promise((resolve) => {
      const child = execFile(
        unshare,
        [...isolated, ...reader, ...words],
        options,
        (_, stdout, stderr) => resolve({ status: child.exitCode, stdout, stderr }),
      );
    });
};

const withSlurm = async (context: TestContext): Promise<Start> => {
  const cluster = await SlurmCluster.start(context, 2);
  const [env = '', ...reader] = readerIn(cluster.root);
  return (words) => cluster.command(env, [...reader, ...words], PATIENCE_MS);
};

const assertEnd = ({ status, stdout, stderr }: Said, output: string, expectedStatus = 0): void =>
  assert.deepEqual({ status, stdout }, { status: expectedStatus, stdout: output }, stdout + stderr);

const missingOpenMpi = isRoot
  ? missingPrograms({ mpirun: 'openmpi-bin', unshare: 'util-linux', ip: 'iproute2' })
  : 'needs root';

const LAUNCHERS = [
  {
    name: 'mpirun',
    skip: missingOpenMpi,
    open: withOpenMpi,
    tolerant: '--enable-recovery',
    afterDeath: { language: 'TypeScript', status: 0 },
  },
  {
    name: 'srun',
    skip: missingSlurm(),
    open: withSlurm,
    tolerant: '--kill-on-bad-exit=0',
    afterDeath: { language: 'Python', status: 137 },
  },
] as const;

const skip = missingRegistry(join(shared, 'cache')) || whyNoWheel();

describe('programs without MPI', { skip, concurrency: true }, () => {
  before(install);

  test('the page shows the loop of the example, and the output of a sequential program', () => {
    const [loop = 'none'] = blocksOf('ts');
    const example = readFileSync(join(examples, 'kmeans.ts'), 'utf8');
    assert.ok(example.includes(loop.replaceAll(/^(?=.)/gm, '  ')));
    assert.equal(blocksOf('text')[1], expected(MEMBERS, { rank: 1, host: 'node1' }));
  });

  const systems = new Set(['moosefs', ...inLongForm('nfs4.2')]);
  for (const spec of RIGS.filter(({ name }) => systems.has(name)))
    test(
      `${spec.name}: k-means on two clients is right in every round, also when a member is killed`,
      { skip: reasonToSkip(spec) },
      async () => {
        const { status, record } = await launchRig(spec.name, 'kmeans', [project]);
        assert.equal(status, 0, record?.failed);
      },
    );

  for (const { name, skip: missing, open, tolerant, afterDeath } of LAUNCHERS) {
    const launch = [name, '-n', `${MEMBERS}`];

    test(
      `${name} gives the ranks to one program after another`,
      { skip: missing },
      async (context) => {
        const start = await open(context);
        assertEnd(await start(['sh', '-c', lineOfPage(name)]), blocksOf('text')[0] ?? '');
        for (const language of LANGUAGES)
          assertEnd(await start([...launch, ...commandOf(project, language)]), expected(MEMBERS));
      },
    );

    test(`${name} ${tolerant} lets the survivors finish`, { skip: missing }, async (context) => {
      const start = await open(context);
      const death = { rank: 1, gate: temporaryDirectory(context), isNoticedFirst: false };
      const said = await start([
        ...launch,
        tolerant,
        ...commandOf(project, afterDeath.language, death),
      ]);
      assertEnd(said, expected(MEMBERS, { rank: 1, host: hostname() }), afterDeath.status);
    });
  }

  test(
    'a program in a batch script for two tasks stays alone',
    { skip: missingSlurm() },
    async (context) => {
      const start = await withSlurm(context);
      const script = LANGUAGES.map((language) => commandOf(project, language).join(' ')).join(
        ' && ',
      );
      const job = ['--quiet', '--wait', '--ntasks=2', '--output=said', `--wrap=${script}`];
      assert.equal((await start(['sbatch', ...job])).status, 0);
      assertEnd(await start(['cat', 'said']), expected(1).repeat(LANGUAGES.length));
    },
  );

  for (const language of LANGUAGES)
    test(
      `${language}: the example adds no sums of a member that joins late`,
      { skip: skipUnlessLong || missingSlurm() },
      async (context) => {
        const start = await withSlurm(context);
        const gate = temporaryDirectory(context);
        const held = commandOf(project, language, { rank: null, gate, isNoticedFirst: true });
        const group = start(['srun', '-n', `${MEMBERS}`, ...held]);
        await waitUntil(() => readdirSync(gate).length === MEMBERS, 'the rounds', PATIENCE_MS);
        await start(commandOf(project, language));
        const { status, stdout, stderr } = await group;
        assert.equal(status, 1);
        assert.match(stderr, /a new member lacks the centres/);
        assert.ok(expected(MEMBERS).startsWith(stdout), stdout);
      },
    );
});
