/**
 * Tests flockstep in programs that use preloaded modules, fake timers or a second copy of the
 * package.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join as joinPath } from 'node:path';
import { test, type TestContext } from 'node:test';
import { openHost, runMaster } from 'flockstep';
import { join } from 'flockstep/group';
import { startCluster } from 'flockstep/testing';
import { temporaryDirectory } from '../../support/fs.ts';
import { CLI, INHERIT_PRELOADS } from '../../support/processes.ts';
import { PACKAGE_PATH } from '../../support/python.ts';
import { missingPrograms } from '../targets/support.ts';

const NODE_OPTIONS = '--no-warnings -r "./pre load.cjs"';
const PRELOAD = `console.log('loaded'); require('node:fs').appendFileSync('loads', '.');`;

/** Returns the command's output, and the number of processes and threads that loaded the module. */
const runWithPreload = (context: TestContext, ...command: string[]): [string, number] => {
  const cwd = temporaryDirectory(context);
  writeFileSync(joinPath(cwd, 'pre load.cjs'), PRELOAD);
  writeFileSync(joinPath(cwd, 'loads'), '');
  const env = { ...process.env, NODE_OPTIONS };
  const { status, stdout, stderr } = spawnSync('env', command, {
    cwd,
    env,
    encoding: 'utf8',
    timeout: 120_000,
  });
  assert.equal(status, 0, stderr);
  return [stdout, readFileSync(joinPath(cwd, 'loads')).length];
};

const PYTHON = [`PYTHONPATH=${PACKAGE_PATH}`, `FLOCKSTEP=${CLI}`, 'python3', '-Bc'];
const JOIN = [
  process.execPath,
  '--eval',
  `import(${JSON.stringify(import.meta.resolve('flockstep/group'))})
    .then(({ join }) => join({ dir: 'job', output: 'out', create: true }))
    .then((member) => member.leave())
    .then(() => console.log('left'), (error) => console.log(error.code));`,
];

test('a module preloaded with NODE_OPTIONS is not loaded in the agent', (context) => {
  assert.deepEqual(runWithPreload(context, ...JOIN), ['loaded\nleft\n', 1]);
});

test('join rejects with E_CONTROL if the agent prints unexpected output', (context) => {
  const inherited = `NODE_OPTIONS=${NODE_OPTIONS} ${INHERIT_PRELOADS}`;
  const [output] = runWithPreload(context, inherited, ...JOIN);
  assert.equal(output, 'loaded\nE_CONTROL\n');
});

test('commands inherit NODE_OPTIONS preloads, although masters and their helpers skip them', (context) => {
  const run = [process.execPath, CLI, 'run', '--masters', '2', '--print', '--'];
  const command = ['sh', '-c', 'env | grep NODE_OPTIONS=', ':::', 'a'];
  assert.deepEqual(runWithPreload(context, ...run, ...command), [
    `loaded\nNODE_OPTIONS=${NODE_OPTIONS}\n`,
    1,
  ]);
});

test(
  "a module preloaded with NODE_OPTIONS is not loaded in a Python member's agent",
  { skip: missingPrograms({ python3: 'python3' }) },
  (context) => {
    const program = `from flockstep import Master
with Master("job", "out", create=True) as master: print(master.size)`;
    assert.deepEqual(runWithPreload(context, ...PYTHON, program), ['1\n', 0]);
  },
);

test('a simulated cluster does not use the global timers that test frameworks fake', async (context) => {
  for (const name of ['setImmediate', 'setTimeout', 'queueMicrotask'] as const)
    context.mock.method(globalThis, name, () => assert.fail(`${name} was called`));
  const cluster = await startCluster({ masters: 2 });
  context.after(() => cluster.close());
  const ranks = await Promise.all(
    cluster.members.map((member) => member.broadcast(member.rank, 1)),
  );
  assert.deepEqual(ranks, [1, 1]);
});

test('a process that joins an already full group is admitted with a warning', async (context) => {
  const root = temporaryDirectory(context);
  const options = { dir: `${root}/job`, output: `${root}/out`, create: true, size: 1 };
  const warnings = context.mock.method(process, 'emitWarning', () => {}).mock;
  await using first = await join(options);
  await using extra = await join(options);
  assert.deepEqual([first.rank, extra.rank, warnings.callCount()], [0, 1, 1]);
  const warning = JSON.stringify(warnings.calls[0]?.arguments);
  assert.match(warning, /rank 1 of 2.*own dir.*ExtraMemberWarning/);
});

test(
  'a Python process that joins an already full group gets a warning on standard error',
  { skip: missingPrograms({ python3: 'python3' }) },
  (context) => {
    const program = `from flockstep import Master
def join(): return Master("job", "out", create=True, size=1)
with join(), join() as extra: print(extra.rank)`;
    const cwd = temporaryDirectory(context);
    const { stdout, stderr } = spawnSync('env', [...PYTHON, program], { cwd, encoding: 'utf8' });
    assert.equal(stdout, '1\n', stderr);
    assert.equal(stderr.match(/rank 1 of 2.*own dir/g)?.length, 1, stderr);
  },
);

test(
  "Python's Master raises E_CONTROL if the agent prints unexpected output",
  { skip: missingPrograms({ python3: 'python3' }) },
  (context) => {
    const program = `from flockstep import FlockstepError, Master
try: Master("job", "out", ["sh", "-c", "echo welcome; cat >/dev/null"])
except FlockstepError as error: print(error.code, error)`;
    const [output] = runWithPreload(context, ...PYTHON, program);
    assert.match(output, /^E_CONTROL .*printed unexpected text: "welcome"/);
  },
);

test('runMaster runs its commands although fake timers have replaced process.hrtime', async (context) => {
  context.mock.method(process.hrtime, 'bigint', () => 0n);
  const root = temporaryDirectory(context);
  mkdirSync(`${root}/in`);
  writeFileSync(`${root}/in/a`, 'text');
  const options = { command: ['cksum', '{}'], workers: 1 };
  const ports = await openHost(
    { input: `${root}/in`, output: `${root}/out`, create: true },
    options,
  );
  const { exitCode } = await runMaster(options, ports, { now: AbortSignal.timeout(60_000) });
  assert.equal(exitCode, 0);
});
