/**
 * Checks that SIGUSR1 does not open Node's debugger in any flockstep process. The tests run in a
 * separate network namespace, so if a debugger does open, it is unreachable from outside and is the
 * only listener there.
 */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { projectFiles, projectRoot } from '../../tidy/files.ts';
import { main } from '../agent-helpers.ts';
import { makeFixture, waitUntil, type Fixture } from '../cli-helpers.ts';
import { isRunning, procFile, signalEach, withDescendants } from '../../support/processes.ts';

const NAMESPACE = process.geteuid?.() === 0 ? ['--net'] : ['--net', '--map-root-user'];
const skip =
  spawnSync('unshare', [...NAMESPACE, 'true']).status === 0
    ? false
    : 'network namespaces are not allowed';

const EARLY = { NODE_OPTIONS: `--import=${import.meta.dirname}/../../support/early-signal.js` };
/** Node needs some milliseconds to open a debugger. */
const OPENED_MS = 500;

interface Started {
  readonly pid: number;
  /**
   * Resolves to the combined standard output and error. Rejects if the process was killed by a
   * signal.
   */
  readonly ended: Promise<string>;
}

const startNode = (
  context: TestContext,
  { path }: Fixture,
  words: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Started => {
  const child = spawn('unshare', [...NAMESPACE, process.execPath, ...words], {
    cwd: path,
    env: { ...process.env, ...environment },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  context.after(() => {
    if (child.exitCode === null) signalEach(withDescendants(child.pid!), 'SIGKILL');
  });
  let said = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (said += text));
  const ended = once(child, 'close').then(() => {
    assert.equal(child.signalCode, null, said);
    return said;
  });
  return { pid: child.pid ?? 0, ended };
};

/** The listening TCP sockets in the namespace of a process. */
const listenersOf = (pid: number): string[] =>
  readFileSync(`/proc/${pid}/net/tcp`, 'utf8')
    .split('\n')
    .filter((line) => line.trim().split(/\s+/)[3] === '0A');

const commandLineOf = (pid: number): string => procFile(pid, 'cmdline');

/**
 * Returns the distinct lines that early-signal.ts has logged since the last call. Each names a
 * process and states whether its debugger opened.
 */
const takeEarly = ({ path }: Fixture): string[] => {
  const log = join(path, 'early-signal.log');
  const lines = readFileSync(log, 'utf8').trim().split('\n');
  rmSync(log);
  return [...new Set(lines)].toSorted();
};

const runWords = (fixture: Fixture): string[] => [
  ...[main, 'run', '--input', 'in', '--output', 'out', '--masters', '2', '--workers', '1'],
  ...['--json', '--', fixture.patient, '{}'],
];

test(
  'SIGUSR1 to every Node process neither opens a debugger nor disturbs the job',
  { skip },
  async (context) => {
    const fixture = makeFixture(context, 4);
    const { pid, ended } = startNode(context, fixture, runWords(fixture));
    await waitUntil(() => fixture.executions().length === 2, 'a command of each master');
    const ours = withDescendants(pid).filter((each) =>
      commandLineOf(each).startsWith(process.execPath),
    );
    const lines = ours.map(commandLineOf).join('\n');
    for (const kind of ['\0run\0', '\0master\0', 'lock-process-child.js', 'workers/host.js'])
      assert.ok(lines.includes(kind), kind);
    for (const each of ours) process.kill(each, 'SIGUSR1');
    await sleep(OPENED_MS);
    assert.deepEqual(listenersOf(pid), []);
    assert.deepEqual(ours.filter(isRunning), ours);
    fixture.allow();
    const said = await ended;
    assert.match(said, /"exitCode": ?0,[^]*"published": ?4,[^]*"attempts": ?4,/);
    assert.doesNotMatch(said, /debugger|inspector/i);
  },
);

test(
  'SIGUSR1 during process startup leaves no flockstep debugger open',
  { skip },
  async (context) => {
    const fixture = makeFixture(context, 2);
    const early = async (words: readonly string[]): Promise<string[]> => {
      await startNode(context, fixture, words, EARLY).ended;
      return takeEarly(fixture);
    };
    const program = (text: string): string[] => {
      writeFileSync(join(fixture.path, 'program.mjs'), text);
      return ['program.mjs'];
    };

    await context.test(
      'run closes a debugger opened by an early SIGUSR1, and its child processes open none',
      async () => {
        const { pid, ended } = startNode(context, fixture, runWords(fixture), EARLY);
        await waitUntil(() => fixture.executions().length > 0, 'a command');
        assert.deepEqual(listenersOf(pid), []);
        fixture.allow();
        await ended;
        assert.deepEqual(takeEarly(fixture), [
          'host.js closed',
          'lock-process-child.js closed',
          'master closed',
          'run open',
        ]);
      },
    );

    await context.test(
      'an early SIGUSR1 opens no debugger in the child processes of doctor and why',
      async () => {
        assert.deepEqual(await early([main, 'doctor', '.']), [
          'child.js closed',
          'doctor open',
          'lock-process-child.js closed',
        ]);
        assert.deepEqual(await early([main, 'why', 'out']), ['why closed', 'why open']);
      },
    );

    await context.test('an early SIGUSR1 opens no debugger in the flockstep command', async () => {
      const words = program(`import { spawnSync } from 'node:child_process';
      spawnSync('${main}', ['status', 'out']);`);
      assert.deepEqual(await early(words), ['program.mjs open', 'status closed']);
    });

    await context.test("an early SIGUSR1 opens no debugger in top's reader process", async () => {
      const words =
        program(`import { followJob } from '${projectRoot}/dist/src/frontends/cli/commands/top-children.js';
      const end = followJob('out/.flockstep', { heard: () => end(), failed: console.error });`);
      assert.deepEqual(await early(words), ['program.mjs open', 'status closed']);
    });

    await context.test(
      "an early SIGUSR1 opens no debugger in an agent, and the user program's debugger stays open",
      async () => {
        const words = program(`import { url } from 'node:inspector';
      import { join } from '${projectRoot}/dist/library/index.js';
      await (await join({ dir: 'job', output: 'joined', create: true })).leave();
      console.log('listeners', process.listenerCount('SIGUSR1'), url());`);
        const said = await startNode(context, fixture, words, EARLY).ended;
        assert.match(said, /^listeners 0 ws:/m);
        assert.deepEqual(takeEarly(fixture), [
          'agent closed',
          'lock-process-child.js closed',
          'program.mjs open',
        ]);
      },
    );
  },
);

test('a debugger requested with --inspect stays open', { skip }, async (context) => {
  const fixture = makeFixture(context, 1);
  const words = ['run', '--input', 'in', '--output', 'out', '--', fixture.patient, '{}'];
  const { pid, ended } = startNode(context, fixture, ['--inspect', main, ...words]);
  await waitUntil(() => fixture.executions().length > 0, 'the command');
  assert.equal(listenersOf(pid).length, 1);
  fixture.allow();
  await ended;
});

test('a command starts with no signal blocked or ignored', { skip }, async (context) => {
  const words = ['run', '--input', 'in', '--output', 'out', '--print', '--'];
  const command = ['grep', '-h', '^Sig[BI]', '/proc/self/status', '{}'];
  const said = await startNode(context, makeFixture(context, 1), [main, ...words, ...command])
    .ended;
  // The C library reserves signals 32 and 33.
  assert.match(said, /^SigBlk:\t0+\nSigIgn:\t0+(180000000)?$/m);
});

test('Node processes are spawned only by the helpers that disable the SIGUSR1 debugger', () => {
  const starters = projectFiles()
    .filter((path) => /^src\/(?!testing\/).*\.ts$/.test(path))
    // This file uses `process.execPath` only as the base for `require`.
    .filter((path) => path !== 'src/host/fs/hangs/signal-counter.ts')
    // This file only prints `process.execPath` in a message.
    .filter((path) => path !== 'src/frontends/cli/require-node.ts')
    .filter((path) => readFileSync(join(projectRoot, path), 'utf8').includes('process.execPath'));
  assert.deepEqual(starters, [
    'src/host/lock/keeper.ts',
    'src/host/process/child.ts',
    'src/host/process/spawn-self.ts',
  ]);
});
