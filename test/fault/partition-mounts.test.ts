/**
 * Tests network partitions between two real masters. Each has its own mount of the same directory,
 * and one mount stops responding, as if its host had lost the network.
 *
 * The isolated master is dropped after the member TTL. If the mount never recovers, a watchdog
 * thread kills it, and the other master completes the job. soak/histories tests a master that
 * returns, and model/partition tests partitions shorter than the TTL.
 */
import assert from 'node:assert/strict';
import { describe, test, type TestContext } from 'node:test';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  lyingMissing,
  pairsForSuite,
  type LyingMount,
  type Pair,
} from '../support/lying-mounts.ts';
import { stormFault } from '../support/storm-judge.ts';
import {
  executionsOf,
  makeFixture,
  SCRIPT,
  startsIn,
  viewsOf,
  type Fixture,
  type Member,
} from '../support/storm-processes.ts';
import { cliArgv, publishedResults, start } from '../process/targets/support.ts';
import { waitUntil } from '../support/wait.ts';
import { command } from '../support/command.ts';

const TTL_S = 10;
/** Two minutes of work for one master. Items that remain after the partition finish immediately. */
const ITEMS = 40;
const ITEM_S = '3';
const TIMEOUT_MS = 120_000;

interface Parted {
  readonly fixture: Fixture;
  readonly near: Member;
  readonly far: Member;
  readonly mount: LyingMount;
  readonly cut: () => void;
  readonly heal: () => void;
}

/**
 * Starts one master on each mount, and waits until both run items. `far` is the one that will be
 * cut off.
 */
const startParted = async (context: TestContext, pair: Pair): Promise<Parted> => {
  const outside = makeFixture(context, ITEMS);
  const fixture = {
    ...outside,
    directory: join(pair.backing, 'dir'),
    output: join(pair.backing, 'out'),
  };
  for (const path of [fixture.directory, fixture.output]) mkdirSync(path, { mode: 0o700 });
  const member = (who: string, { point }: LyingMount): Member => {
    const places = ['--dir', `${point}/dir`, '--output', `${point}/out`, '--input', fixture.input];
    const limits = ['--join', '--workers', '1', '--member-ttl', `${TTL_S}`, '--json'];
    // The script counts views in the backing directory, so that it never blocks on the frozen
    // mount.
    const script = ['sh', '-c', SCRIPT, 'sh', fixture.witness, '{}', fixture.directory];
    const started = start(context, cliArgv(['master', ...limits, ...places, '--', ...script]), {
      WHO: who,
      ITEM_S,
    });
    const one: Member = {
      ...started,
      who,
      hasEnded: false,
      isGoing: false,
      stopped: [],
    };
    void started.ended.then(() => (one.hasEnded = true));
    return one;
  };
  const near = member('near', pair.a);
  const isBusy = (who: string, view: number) => (): boolean =>
    startsIn(fixture, (each, newest) => each === who && newest >= view) > 0;
  await waitUntil(isBusy('near', 1), 'the first master to work', TIMEOUT_MS);
  const far = member('far', pair.b);
  await waitUntil(isBusy('far', 2), 'the second master to work', TIMEOUT_MS);
  return {
    fixture,
    near,
    far,
    mount: pair.b,
    cut: () => pair.b.set({ frozen: 1 }),
    heal: () => pair.b.set({}),
  };
};

/**
 * Finishes the job. Asserts that every item is published once, that no item ran twice at the same
 * time under valid tokens, and that `verify` passes.
 */
const complete = async ({ fixture, near, far }: Parted): Promise<void> => {
  writeFileSync(`${fixture.witness}.hurry`, '');
  const { status, stderr } = await near.ended;
  assert.equal(status, 0, stderr);
  await far.ended;
  const executions = executionsOf(fixture, [near, far]);
  assert.equal(stormFault(executions, viewsOf(fixture)), null);
  const results = publishedResults(fixture.output);
  assert.equal(results.length, ITEMS);
  // No result that the isolated master produced under a lost lease may be published.
  const newest = new Map<string, number>();
  for (const { item, token } of executions)
    newest.set(item, Math.max(token, newest.get(item) ?? 0));
  for (const { item, record } of results) assert.equal(record.token, newest.get(item));
  const places = [fixture.directory, '--output', fixture.output];
  const verified = await command(['verify', ...places]);
  assert.equal(verified.status, 0, verified.stdout);
};

describe('a mount that stops responding', { skip: lyingMissing }, () => {
  const pairs = pairsForSuite();

  test('P-174: a permanently partitioned master is killed, and the other master completes the job', async (context) => {
    const parted = await startParted(context, await pairs(context));
    const { far, heal, cut } = parted;
    cut();
    const { signal, stderr } = await far.ended;
    assert.equal(signal, 'SIGKILL', stderr);
    assert.match(stderr, /the (?:file system call \w+|call '\w+') on .* has not returned/);
    heal();
    await complete(parted);
  });
});
