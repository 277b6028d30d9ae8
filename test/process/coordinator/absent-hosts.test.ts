/**
 * Tests what `status`, `why` and `results` report about real masters that are refused, dropped or
 * suspended.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, utimesSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { describe, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { isStatus, type Status } from '../../../src/base/records/generated/status.ts';
import { lyingMissing, pairsForSuite } from '../../support/lying-mounts.ts';
import { haveBegun, pidOf, whyOf, whyOnce } from '../../support/why-jobs.ts';
import {
  flockstep,
  makeFixture,
  otherHostsMissing,
  waitUntil,
  type Fixture,
  type Running,
} from '../cli-helpers.ts';
import { command } from '../../support/command.ts';
import { processFacts } from '../../../src/host/process/process-facts.ts';
import { statusWaitMs } from '../../support/observer-wait.ts';

interface Joining {
  readonly output?: string;
  readonly host?: string;
  readonly more?: readonly string[];
}

const startJoining = (t: TestContext, fixture: Fixture, plan: Joining = {}): Running => {
  const { output = fixture.output, host, more = [] } = plan;
  const places = ['--create', '--input', fixture.input, '--output', output];
  const words = ['master', '--join', '--workers', '1', ...places, ...more];
  return flockstep(t, [...words, '--', fixture.patient, '{}'], host === undefined ? {} : { host });
};

const statusOf = async (output: string): Promise<Status> => {
  const { stdout, stderr } = await command(['status', '--json', output]);
  const record: unknown = JSON.parse(stdout);
  assert.ok(isStatus(record), stderr);
  return record;
};

const viewsIn = (output: string): number => readdirSync(join(output, '.flockstep/views')).length;

const assertFinish = async (fixture: Fixture, masters: readonly Running[]): Promise<void> => {
  fixture.allow();
  for (const { status, stderr } of await Promise.all(masters.map(({ ended }) => ended)))
    assert.equal(status, 0, stderr);
};

/** Suspends the masters with SIGSTOP while `body` runs. */
const whileStopped = async (masters: readonly Running[], body: () => Promise<void>) => {
  for (const { child } of masters) child.kill('SIGSTOP');
  try {
    await waitUntil(
      () => masters.every((each) => processFacts(pidOf(each)).state === 'stopped'),
      'the stop',
    );
    await body();
  } finally {
    for (const { child } of masters) child.kill('SIGCONT');
  }
};

describe('on this host', { concurrency: 3 }, () => {
  test('P-198: a stalled master is reported as lost until it rejoins, and does not reread standard input', async (t) => {
    const fixture = makeFixture(t, 4);
    const list = readdirSync(fixture.input).map((name) => `${join(fixture.input, name)}\n`);
    const start = (rank: number, stdin: string | null): Running => {
      const member = ['--size', '2', '--rank', `${rank}`, '--run-id', 'one', '--member-ttl', '12'];
      const places = ['--create', '--input', '-', '--output', fixture.output, '--workers', '1'];
      return flockstep(t, ['master', ...member, ...places, '--', fixture.patient, '{}'], { stdin });
    };
    // Leave the second master's standard input open, as a launcher would.
    const [root, sleeper] = [start(0, list.join('')), start(1, null)];
    await haveBegun(fixture, 2);
    await whileStopped([sleeper], async () => {
      await waitUntil(() => viewsIn(fixture.output) === 2, 'it to be dropped');
      const { absent = [] } = await statusOf(fixture.output);
      assert.deepEqual(
        absent.map(({ host, pid, cause }) => [host, pid, cause]),
        [[hostname(), pidOf(sleeper), 'lost']],
      );
      const { causes } = await whyOf(t, fixture.output);
      const lost = causes.find(({ cause }) => cause === 'lost-hosts');
      assert.ok(lost?.text.includes(`${hostname()} (pid ${pidOf(sleeper)}`), lost?.text);
    });
    await haveBegun(fixture, 3);
    assert.match(sleeper.words(), /; rejoining/);
    const { absent, masters } = await statusOf(fixture.output);
    assert.deepEqual(
      [absent, masters.map(({ pid }) => pid)],
      [undefined, [root, sleeper].map(pidOf)],
    );
    await assertFinish(fixture, [root, sleeper]);
  });

  test('status reports a suspended job without waiting for heartbeats', async (t) => {
    const fixture = makeFixture(t, 2);
    const master = startJoining(t, fixture);
    await haveBegun(fixture, 1);
    await whileStopped([master], async () => {
      const { masters } = await statusOf(fixture.output);
      assert.deepEqual([masters[0]?.stopped, masters[0]?.alive], [true, false]);
      const waitMs = await statusWaitMs(join(fixture.output, '.flockstep'));
      assert.ok(waitMs < 500, `it waits for ${waitMs} ms`);
      const { stdout } = await command(['status', fixture.output]);
      assert.match(stdout, /^flockstep: run \S+ suspended/);
      assert.equal((await whyOf(t, fixture.output)).causes[0]?.cause, 'sleeping-master');
    });
    await assertFinish(fixture, [master]);
  });

  test('flockstep why reports no problem once another process has released the shard lock that it was holding', async (t) => {
    const fixture = makeFixture(t, 4);
    const more = ['--shards', '1'];
    const root = startJoining(t, fixture, { more });
    await haveBegun(fixture, 1);
    const epochs = join(fixture.output, '.flockstep/epochs');
    const lock = join(epochs, readdirSync(epochs)[0] ?? '', 'locks/0.2.lock');
    const holder = spawn('flock', [lock, 'cat'], { stdio: ['pipe', 'ignore', 'ignore'] });
    t.after(() => holder.stdin.end());
    const joiner = startJoining(t, fixture, { more });
    await haveBegun(fixture, 2);
    holder.stdin.end();
    await once(holder, 'exit');
    await sleep(6_000);
    const { causes } = await whyOf(t, fixture.output);
    // Ignore `slow-files`, which a busy machine can cause.
    const blamed = causes.filter(({ cause }) => cause !== 'goes-well' && cause !== 'slow-files');
    assert.deepEqual(blamed, []);
    await assertFinish(fixture, [root, joiner]);
  });
});

describe('on other hosts', { skip: lyingMissing || otherHostsMissing }, () => {
  const pairs = pairsForSuite();

  test('P-197: a joiner with host-local locks is rejected and listed by status while the members continue', async (t) => {
    const { a, b, backing } = await pairs(t);
    b.set({ locks: 'local' });
    const fixture = makeFixture(t, 3);
    const output = join(backing, 'out');
    const good = [startJoining(t, fixture, { output, host: 'good1' })];
    await haveBegun(fixture, 1);
    good.push(startJoining(t, fixture, { output: join(a.point, 'out'), host: 'good2' }));
    await haveBegun(fixture, 2);
    const bad = await startJoining(t, fixture, { output: join(b.point, 'out'), host: 'bad' }).ended;
    assert.equal(bad.status, 65, bad.stderr);
    assert.match(bad.stderr, /host bad cannot join/);
    assert.doesNotMatch(bad.stderr, /good.*\[E_NOT_QUALIFIED\]/);
    const { absent = [], view } = await statusOf(output);
    assert.deepEqual(
      [view, absent.map(({ host, cause }) => `${host} ${cause}`)],
      [2, ['bad refused']],
    );
    const { causes } = await whyOnce(t, output, 'goes-well');
    assert.match(causes.at(-1)?.text ?? '', /^One host was not allowed to join the job: bad /);
    await assertFinish(fixture, good);
    assert.equal(fixture.executions().filter((line) => line.startsWith('begin')).length, 3);
  });

  test('status treats old heartbeat timestamps as a sign of a dead master on a local disk, but not on a shared mount', async (t) => {
    const { a, backing } = await pairs(t);
    const fixture = makeFixture(t, 2);
    const output = join(backing, 'out');
    mkdirSync(output, { mode: 0o700 });
    const master = startJoining(t, fixture, { output, host: 'far' });
    await haveBegun(fixture, 1);
    await whileStopped([master], async () => {
      const dir = join(output, '.flockstep');
      const then = new Date(Date.now() - 60_000);
      for (const name of readdirSync(dir, { recursive: true, encoding: 'utf8' }))
        if (/^registers\/|overview/.test(name)) utimesSync(join(dir, name), then, then);
      // The master may have been stopped in the middle of a write.
      const temporaries = readdirSync(join(dir, 'tmp'));
      const local = await statusOf(output);
      assert.equal(local.state, 'resumable');
      assert.equal(await statusWaitMs(dir), 0);
      // On a shared mount, `status` must wait: a live master with a slow clock would leave the same
      // timestamps, and its writes may appear late.
      const shared = await statusOf(join(a.point, 'out'));
      assert.equal(shared.state, 'resumable');
      assert.ok(shared.watchedSeconds >= 5, `it waited for only ${shared.watchedSeconds} s`);
      assert.deepEqual(readdirSync(join(dir, 'tmp')), temporaries);
    });
    await assertFinish(fixture, [master]);
  });
});
