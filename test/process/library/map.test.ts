/** Tests which results of `map` are reused when the same program runs again on a real directory. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Cluster, ClusterEvent } from '../../../src/library/client/cluster.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { command } from '../../support/command.ts';
import { linesIn, temporaryDirectory } from '../../support/fs.ts';
import { capture, cleanEnvironment, signalEach, withDescendants } from '../../support/processes.ts';
import { waitUntil } from '../../support/wait.ts';
import { repository } from '../targets/support.ts';

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);

/**
 * Runs a program with one member until the job ends. Returns its result and the notices about
 * reused results.
 */
const run = async <T>(directory: string, program: (member: Cluster) => Promise<T>) => {
  const notices: string[] = [];
  const onEvent = (event: ClusterEvent): void => {
    if (event.type === 'notice' && event.kind === 'reused') notices.push(event.text);
  };
  const options = { renewIntervalMs: 0, memberTtlMs: 15_000, maxAttempts: 1 };
  const memberOf = () => ({ onEvent });
  const cluster = await startCluster({ masters: 1, directory, options, memberOf });
  try {
    const member = cluster.members[0]!;
    const result = await program(member);
    assert.equal(await member.claim(), null);
    return { result, notices, exitCode: (await member.ended).exitCode };
  } finally {
    await cluster.close();
  }
};

const LIBRARY = JSON.stringify(join(repository, 'dist/library/index.js'));

test('the map example in typescript.md prints the documented output', (t) => {
  const page = readFileSync(join(repository, 'docs/how-to/typescript.md'), 'utf8');
  const [, program = '', shown] = /```ts\n([^]*?)```[^]*?```text\n([^]*?)```/.exec(page) ?? [];
  const cwd = temporaryDirectory(t);
  const group = JSON.stringify(join(repository, 'dist/library/group.js'));
  const text = program.replace("'flockstep/group'", group).replaceAll('/shared/', `${cwd}/`);
  writeFileSync(join(cwd, 'program.mjs'), text);
  const options = { cwd, env: cleanEnvironment, encoding: 'utf8', timeout: 120_000 } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, ['program.mjs'], options);
  assert.deepEqual([status, stdout], [0, shown], stderr);
});

const PROGRAM = `
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { join } from ${LIBRARY};
const [rank, run] = [process.argv[2], process.env.SLURM_TEST_RUN];
const cluster = await join({
  dir: 'out/.flockstep', output: 'out', create: true, size: 2, rank: Number(rank), run,
});
const values = Array.from({ length: 200 }, (_, index) => index);
const squares = await cluster.map(values, async (value) => {
  appendFileSync(run + '.' + rank, value + '\\n');
  // The first run stops each member within a call, so the calls before that one are finished.
  await sleep(run === 'first' && value >= 100 ? 600_000 : 1);
  return value * value;
});
console.log(JSON.stringify(squares));
await cluster.claim();
`;

test('a map of 200 values that is killed halfway and run again repeats no finished call', async (t) => {
  const pids = new Set<number>();
  const killAll = (): void => signalEach([...pids].flatMap(withDescendants), 'SIGKILL');
  t.after(killAll);
  const cwd = temporaryDirectory(t);
  writeFileSync(join(cwd, 'program.mjs'), PROGRAM);
  const start = (name: string) =>
    ['0', '1'].map((rank) => {
      const words = ['program.mjs', rank];
      const child = spawn(process.execPath, words, {
        cwd,
        env: { ...cleanEnvironment, SLURM_TEST_RUN: name },
      });
      pids.add(child.pid!);
      return capture(child).ended.finally(() => pids.delete(child.pid!));
    });
  const callsOf = (name: string): number[] =>
    ['0', '1'].flatMap((rank) => linesIn(join(cwd, `${name}.${rank}`))).map(Number);

  const first = start('first');
  await waitUntil(
    () => callsOf('first').filter((value) => value >= 100).length === 2,
    'half of the calls',
  );
  killAll();
  await Promise.all(first);
  const finished = callsOf('first').filter((value) => value < 100);
  assert.ok(finished.length >= 30, `${finished.length} calls were finished`);

  for (const { status, stdout, stderr } of await Promise.all(start('second'))) {
    assert.equal(status, 0, stderr);
    assert.deepEqual(
      JSON.parse(stdout),
      range(200).map((value) => value * value),
    );
  }
  assert.deepEqual(
    [...finished, ...callsOf('second')].toSorted((a, b) => a - b),
    range(200),
  );
});

test("a map call is rerun when its value, its function, its version or an earlier map's result changes @gate", async (t) => {
  const directory = temporaryDirectory(t);
  const calls: string[] = [];
  const centred = (values: number[], version = 1) =>
    run(directory, async (member) => {
      calls.length = 0;
      const doubled = await member.map(values, (x) => (calls.push(`double ${x}`), 2 * x), {
        version,
      });
      const most = Math.max(...doubled);
      return member.map([1], (x) => (calls.push('centre'), x - most));
    });
  assert.deepEqual(await centred([1, 2]), { result: [-3], notices: [], exitCode: 0 });
  const { result, notices } = await centred([1, 2]);
  assert.deepEqual([result, calls], [[-3], []]);
  assert.match(notices[0] ?? '', /^map 1: 2 of 2 results were reused/);
  assert.deepEqual((await centred([1, 2, 3])).result, [-5]);
  assert.deepEqual(calls, ['double 3', 'centre']);
  await centred([1, 4]);
  assert.deepEqual(calls, ['double 4', 'centre']);
  await centred([1], 2);
  assert.deepEqual(calls, ['double 1', 'centre']);
  const edited = await run(directory, (member) => member.map([1], (x) => 3 * x, { version: 1 }));
  assert.deepEqual(edited.result, [3]);
});

test('the next run retries a failed map call, or drops it if its value is no longer in the list', async (t) => {
  const directory = temporaryDirectory(t);
  const calls: number[] = [];
  const program = (values: number[], bad: number) =>
    run(directory, (member) =>
      member
        .map(values, (value) => {
          calls.push(value);
          if (value === bad) throw new TypeError(`bad ${value}`);
          return { value };
        })
        .catch(String),
    );
  assert.equal((await program([1, 2], 2)).result, 'TypeError: bad 2');
  const output = join(directory, 'output');
  const coordination = join(directory, 'coordination');
  const listed = await command(['results', output, '--dir', coordination]);
  assert.match(listed.stdout, /map 1\[0\].*\{"value":1\}/, listed.stderr);
  assert.match(listed.stdout, /map 1\[1\].*failed.*threw TypeError: bad 2$/m);
  const mended = await program([1, 2], 0);
  assert.deepEqual([mended.result, mended.exitCode], [[{ value: 1 }, { value: 2 }], 0]);
  assert.deepEqual(calls, [1, 2, 2]);
  assert.equal((await program([1, 3], 3)).exitCode, 1);
  assert.equal((await program([1], 0)).exitCode, 0);
});

test('unfinished calls of an aborted map do not count as pending in the next run', async (t) => {
  const directory = temporaryDirectory(t);
  const openAfter = async (program: (member: Cluster) => Promise<unknown>): Promise<number> => {
    await run(directory, program);
    const { stdout } = await command([
      'status',
      '--json',
      '--dir',
      join(directory, 'coordination'),
    ]);
    return (JSON.parse(stdout) as { items: { pending: number } }).items.pending;
  };
  const stop = new AbortController();
  const abandoned = (member: Cluster): Promise<unknown> =>
    member.map(range(10), () => stop.abort(), { signal: stop.signal }).catch(String);
  assert.equal(await openAfter(abandoned), 9);
  assert.equal(await openAfter((member) => member.map([1], String)), 0);
});

test('large map results are stored as files and recomputed if deleted or damaged', async (t) => {
  const directory = temporaryDirectory(t);
  const calls: number[] = [];
  const resultOf = (value: number) => ({ data: new Float64Array(1_000_000).fill(value) });
  const program = (member: Cluster) =>
    member.map(range(4), (value) => (calls.push(value), value < 2 ? resultOf(value) : value));
  const expected = [resultOf(0), resultOf(1), 2, 3];
  assert.deepEqual((await run(directory, program)).result, expected);

  const filesIn = (folder: string): string[] =>
    readdirSync(join(directory, 'output', folder), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name));
  const [purged = '', damaged = ''] = filesIn('files');
  rmSync(purged);
  chmodSync(damaged, 0o600);
  writeFileSync(damaged, Buffer.alloc(8), { flag: 'r+' });
  const record = filesIn('results').find((path) => linesIn(path)[0]?.includes('map 1[2]'));
  rmSync(record ?? '');
  calls.length = 0;
  assert.deepEqual((await run(directory, program)).result, expected);
  assert.deepEqual(
    calls.toSorted((a, b) => a - b),
    [0, 1, 2],
  );
});
