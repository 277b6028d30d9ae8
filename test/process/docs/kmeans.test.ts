/**
 * Tests docs/how-to/without-mpi.md and its examples with the installed packages, real launchers and
 * real file system clients.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { reasonToSkip, RIGS, UNSHARE } from '../../rig/catalogue.ts';
import { launchRig } from '../../rig/launch.ts';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import {
  commandOf,
  expectedOutput,
  LANGUAGES,
  MEMBERS,
  withoutRepeats,
  writePreludes,
} from '../../support/kmeans.ts';
import { inLongForm, isLong } from '../../support/long.ts';
import { removeTree } from '../../support/remove-tree.ts';
import { waitUntil } from '../../support/wait.ts';
import { isRoot } from '../batch/ordinary-user.ts';
import { missingRegistry, npm, projectWith, run } from '../installed-helpers.ts';
import { missingSlurm, SlurmCluster, type Said } from '../slurm-cluster.ts';
import { missingPrograms, repository } from '../targets/support.ts';
import { builtWheel, installCommand, PYTHON, whyNoWheel } from '../wheel-helpers.ts';

const TIMEOUT_MS = 600_000;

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
  // Copy the native addon instead of building it. installed.test.ts checks that npm can compile it.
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
  // Checking the package's type declarations takes most of the compile time. installed.test.ts
  // covers them, so they are skipped here by default.
  const options = `--noUncheckedIndexedAccess --skipLibCheck ${!isLong}`;
  run(project, 'sh', '-c', `${lineOfPage('npx tsc')} ${options}`);
  run(project, 'sh', '-c', lineOfPage('seq'));
};

const expected = (size: number, left?: number): string =>
  expectedOutput(readFileSync(join(project, 'points.txt'), 'utf8'), size, left);

/** Runs a command in the test's own directory. */
type Start = (words: readonly string[]) => Promise<Said>;

/**
 * Links the page's example programs into the directory. Returns an `env` prefix that sets PATH as
 * it would be for a reader following the page.
 */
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
  const options = { cwd, timeout: TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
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
  return (words) => cluster.command(env, [...reader, ...words], TIMEOUT_MS);
};

const assertEnd = ({ status, stdout, stderr }: Said, output: string, expectedStatus = 0): void =>
  assert.deepEqual(
    { status, stdout: withoutRepeats(stdout) },
    { status: expectedStatus, stdout: output },
    stdout + stderr,
  );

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

  test("without-mpi.md matches the k-means example's code and a sequential program's output", () => {
    const [loop = 'none'] = blocksOf('ts');
    const example = readFileSync(join(examples, 'kmeans.ts'), 'utf8');
    assert.ok(example.includes(loop));
    assert.equal(blocksOf('text')[1], expected(MEMBERS, 2));
  });

  const systems = new Set(['moosefs', ...inLongForm('nfs4.2')]);
  for (const spec of RIGS.filter(({ name }) => systems.has(name)))
    test(
      `${spec.name}: k-means on two clients is correct in every round after one or all members are killed`,
      { skip: reasonToSkip(spec) },
      async () => {
        const { status, record } = await launchRig(spec.name, 'kmeans', [project]);
        assert.equal(status, 0, record?.failed);
      },
    );

  for (const { name, skip: missing, open, tolerant, afterDeath } of LAUNCHERS) {
    const launch = [name, '-n', `${MEMBERS}`];

    test(
      `${name} assigns ranks correctly to several programs run in sequence`,
      { skip: missing },
      async (context) => {
        const start = await open(context);
        assertEnd(await start(['sh', '-c', lineOfPage(name)]), blocksOf('text')[0] ?? '');
        // By default, skip `afterDeath.language`, which the next test runs with this launcher.
        for (const language of LANGUAGES.filter((each) => isLong || each !== afterDeath.language))
          assertEnd(await start([...launch, ...commandOf(project, language)]), expected(MEMBERS));
      },
    );

    test(
      `under ${name} ${tolerant}, the surviving members finish after one is killed`,
      { skip: missing },
      async (context) => {
        const start = await open(context);
        const death = { ranks: [1], gate: temporaryDirectory(context), isNoticedFirst: false };
        const said = await start([
          ...launch,
          tolerant,
          ...commandOf(project, afterDeath.language, death),
        ]);
        assertEnd(said, expected(MEMBERS, 2), afterDeath.status);
      },
    );
  }

  test(
    'a program started without srun in a two-task batch script runs as a group of one',
    { skip: missingSlurm() },
    async (context) => {
      const start = await withSlurm(context);
      const script = LANGUAGES.map((language) => commandOf(project, language).join(' ')).join(
        ' && ',
      );
      const job = ['--quiet', '--wait', '--ntasks=2', '--output=said', `--wrap=${script}`];
      assert.equal((await start(['sbatch', ...job])).status, 0);
      const { stdout } = await start(['cat', 'said']);
      assert.equal(
        stdout.replace(/^flockstep: .* restarts from scratch.*\n/m, ''),
        expected(1).repeat(2),
      );
    },
  );

  // Python runs here only with FLOCKSTEP_TEST_LONG=1, because test/rig/kmeans.ts already tests
  // resuming the Python program.
  for (const language of ['TypeScript', ...inLongForm('Python')] as const)
    test(
      `${language}: k-means gives the correct centres while batch jobs join, are cancelled and expire`,
      { skip: missingSlurm() },
      async (context) => {
        const cluster = await SlurmCluster.start(context, 2);
        const path = (name: string): string => join(cluster.root, name);
        const said = (): string => readFileSync(path('said'), 'utf8');
        const rounds = async (limit: number): Promise<void> => {
          writeFileSync(path('limit'), `${limit}`);
          await waitUntil(() => said().split('moved').length > limit, `round ${limit}`, TIMEOUT_MS);
        };
        const status = async (): Promise<string> =>
          (await command(['status', '--dir', path('job')])).stdout;
        const shows = async (text: RegExp): Promise<void> => {
          for (
            const untilMs = Date.now() + TIMEOUT_MS;
            !text.test(await status());
            await sleep(1_000)
          )
            assert.ok(Date.now() < untilMs, `status does not show ${text}`);
        };
        const submit = (): Promise<string> =>
          cluster.submit([
            ...['--account=test', '--time=10', '--output=said', '--open-mode=append'],
            `--wrap=exec ${commandOf(project, language, 'paced').join(' ')}`,
          ]);
        for (const name of ['said', 'limit']) writeFileSync(path(name), '');

        const first = await submit();
        await rounds(2);
        await shows(/round 3 with 1 member; the state of round 2 was stored/);
        const later = [await submit(), await submit()];
        await shows(/group {2}3 members/);
        await rounds(4);
        await cluster.command('scancel', [first]);
        await shows(/group {2}2 members/);
        await rounds(7);
        for (const job of later) cluster.administer('update', `JobId=${job}`, 'TimeLimit=1');
        await cluster.untilEmpty();
        for (const job of later) assert.equal((await cluster.verdict(job)).state, 'TIMEOUT');
        await shows(/the state of round 7 was stored .* by a group of 2/);
        writeFileSync(path('limit'), '100');
        for (const job of [await submit(), await submit()]) {
          await cluster.untilEmpty();
          assert.equal((await cluster.verdict(job)).state, 'COMPLETED', said());
        }

        const lines = (output: string): string[] => [
          ...new Set(output.replaceAll(/ group of \d,/g, '').match(/^(round|\d).*/gm)),
        ];
        assert.deepEqual(lines(said()), lines(expected(1)));
        assert.match(said(), /2: group of 1.*4: group of 3.*7: group of 2.*state of round 7\n/s);
      },
    );
});
