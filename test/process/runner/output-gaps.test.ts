/**
 * Tests `--print` and `--joblog` on one host, across stops, crashes, and masters joining or
 * leaving.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { buildShim, shimMissing } from '../../../src/testing/faults/index.ts';
import { isLong } from '../../support/long.ts';
import { command } from '../../support/command.ts';
import { flockstep, makeFixture, masterOf, waitUntil } from '../cli-helpers.ts';
import type { Fixture, Running } from '../cli-helpers.ts';
import { linesIn } from '../../support/fs.ts';

const PRINT_GAP = /^flockstep: warning: --print may not have printed .*`flockstep (results .*)`/m;
const JOBLOG_GAP = /^flockstep: warning: --joblog may be missing items/m;
const ITEMS = ['1', '2', '3', '4'];

/** Item 1 waits for `fixture.allow`, so that --keep-order holds the others back. */
const FIRST_WAITS = 'while [ "$1" = 1 ] && [ ! -e go ]; do sleep 0.2; done; echo "$1"';

const start = (
  t: TestContext,
  fixture: Fixture,
  words: readonly string[],
  before?: string,
): Running =>
  flockstep(
    t,
    [
      ...['run', '--output', 'out', '--quiet', '--member-ttl', '6', '--workers', '4'],
      ...['--print', '--keep-order', '--joblog', 'log', ...words],
      ...['--', 'sh', '-c', FIRST_WAITS, 'sh', '{}', ':::', ...ITEMS],
    ],
    { cwd: fixture.path, ...(before !== undefined && { before }) },
  );

/** Returns the job log's rows, split into columns and without the header. */
const logged = (fixture: Fixture): string[][] =>
  linesIn(join(fixture.path, 'log'))
    .slice(1)
    .map((line) => line.split('\t'));

const startUntilHeld = async (
  t: TestContext,
  fixture: Fixture,
  words: string[],
): Promise<Running> => {
  const running = start(t, fixture, words);
  await waitUntil(() => logged(fixture).length === 3, 'the three quick items');
  return running;
};

for (const masters of isLong ? ['1', '2'] : ['2'])
  test(`if a run of ${masters} master(s) is killed with buffered output, a run that appends reports the missing output`, async (t) => {
    const fixture = makeFixture(t, 0);
    const first = await startUntilHeld(t, fixture, ['--masters', masters]);
    const children = [0, 1].flatMap((rank) => masterOf(first.child, rank) ?? []);
    first.child.kill('SIGKILL');
    for (const pid of children) process.kill(pid, 'SIGKILL');
    assert.equal((await first.ended).stdout, '');
    fixture.allow();
    const second = await start(t, fixture, ['--masters', masters], 'exec >>all').ended;
    assert.deepEqual([second.status, linesIn(join(fixture.path, 'all'))], [0, ['1']]);
    assert.match(second.stderr, JOBLOG_GAP);
    const advice = PRINT_GAP.exec(second.stderr)?.[1] ?? assert.fail(second.stderr);
    assert.equal((await command(advice.split(' '), { cwd: fixture.path })).stdout, '1\n2\n3\n4\n');
    const third = await start(t, fixture, ['--masters', masters]).ended;
    assert.deepEqual([third.status, third.stdout, third.stderr], [0, '1\n2\n3\n4\n', '']);
  });

test('a run that continues after a master is killed prints every item, and warns only about the job log', async (t) => {
  const fixture = makeFixture(t, 0);
  const running = await startUntilHeld(t, fixture, ['--masters', '2']);
  process.kill(masterOf(running.child, 0) ?? assert.fail('no root'), 'SIGKILL');
  fixture.allow();
  const { status, stdout, stderr } = await running.ended;
  assert.deepEqual([status, stdout], [0, '1\n2\n3\n4\n']);
  assert.match(stderr, JOBLOG_GAP);
  assert.doesNotMatch(stderr, PRINT_GAP);
});

test('a stopped run flushes its buffered --print output and leaves no gap in the job log', async (t) => {
  const fixture = makeFixture(t, 0);
  const first = await startUntilHeld(t, fixture, ['--masters', '2', '--member-ttl', '60']);
  // Signal the process group, as a terminal does. The second signal terminates the waiting command.
  const group = -(first.child.pid ?? assert.fail('not started'));
  process.kill(group, 'SIGINT');
  process.kill(group, 'SIGTERM');
  const stopped = await first.ended;
  assert.deepEqual([stopped.status, stopped.stdout], [75, '2\n3\n4\n']);
  fixture.allow();
  const resumed = await start(t, fixture, []).ended;
  assert.deepEqual([resumed.status, resumed.stdout, resumed.stderr], [0, '1\n2\n3\n4\n', '']);
  assert.deepEqual(
    logged(fixture)
      .map(([place]) => place)
      .toSorted((a, b) => Number(a) - Number(b)),
    ITEMS,
  );
});

test(
  'appends to a shared job log never overlap, even as masters join and leave',
  { skip: shimMissing() },
  async (t) => {
    const fixture = makeFixture(t, 0);
    // The fault injection shim logs the first and last system call of each append, and delays them
    // to expose any overlap.
    const shim = buildShim(fixture.path);
    shim.set(['write delay 60 * /log$', 'fsync delay 1 * /log$']);
    const places = Array.from({ length: 30 }, (_, index) => index + 1);
    writeFileSync(join(fixture.path, 'values'), places.map((place) => `${place}\n`).join(''));
    mkdirSync(join(fixture.output, '.flockstep'), { recursive: true });
    // The second master holds one item until the first has exited. A master still writes its last
    // lines after leaving, so a job that ended in the meantime would correctly warn that they may
    // be missing.
    const script = `
      echo "$1" >>"by-$HOST"
      gate=go
      if [ "$HOST" = second ] && mkdir held 2>/dev/null; then gate=left; fi
      while [ ! -e $gate ]; do sleep 0.2; done
      sleep 0.1`;
    const joiner = (name: string): Running =>
      flockstep(
        t,
        [
          ...[
            'master',
            '--join',
            '--output',
            'out',
            '--workers',
            '2',
            '--quiet',
            '--joblog',
            'log',
          ],
          ...['--each-line', 'values', '--', 'sh', '-c'],
          script,
          ...['sh', '{}'],
        ],
        { cwd: fixture.path, environment: { ...shim.environment, HOST: name } },
      );
    const masters: Running[] = [];
    for (const name of ['first', 'second', 'third']) {
      masters.push(joiner(name));
      await waitUntil(() => existsSync(join(fixture.path, `by-${name}`)), `the ${name} master`);
    }
    fixture.allow();
    await waitUntil(() => logged(fixture).length >= 10, 'some lines');
    masters[0]?.child.kill('SIGTERM');
    await masters[0]?.ended;
    writeFileSync(join(fixture.path, 'left'), '');
    const ends = await Promise.all(masters.map(({ ended }) => ended));
    for (const { status, stderr } of ends.slice(1)) assert.deepEqual([status, stderr], [0, '']);
    const numbers = logged(fixture).map(([place]) => Number(place));
    assert.deepEqual(
      numbers.toSorted((a, b) => a - b),
      places,
    );
    const calls = shim.struck().map((line) => line.split(' ')[0]);
    assert.match(`${calls.join(' ')} `, /^(write fsync )+$/, 'no two appends overlap');
  },
);
