/**
 * Tests damage to the registers (state files) of running masters. Also tests damage to the proof's
 * lock file and the renewal configuration, which exist only with two clients, by giving the masters
 * fake client identities. model/bad-input.test.ts covers more kinds of damage.
 */
import assert from 'node:assert/strict';
import {
  cpSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import type { MasterOutcome } from '../../../src/coordinator/members/events.ts';
import { capacityOf, decodeLine } from '../../../src/coordinator/members/rules/register.ts';
import {
  assertComplete,
  assertExecutedOnce,
  assertRefused,
  directoryOf,
  makePaths,
  LONG_TTL_S,
  allEnded,
  masters,
} from '../bad-input-helpers.ts';
import { mastersHere } from '../masters-here.ts';
import { makeFixture, waitUntil, type Fixture, type Running } from '../cli-helpers.ts';
import { runAsClient } from '../../support/synthetic-client.ts';

/**
 * The masters' settings. The TTL is short so that heartbeats are frequent: each one rewrites the
 * register, and must repair it within 2 s, after which the damage would be reported.
 */
const words = (fixture: Fixture) =>
  ({
    size: 2,
    command: [fixture.patient, '{}'],
    ttlS: 6,
  }) as const;

const startPatient = async (t: TestContext, fixture: Fixture): Promise<Running[]> => {
  const before = fixture.executions().length;
  const running = masters(t, fixture, words(fixture));
  await waitUntil(() => fixture.executions().length >= before + 2, 'two commands to begin');
  return running;
};

/** Returns the path of the register of the master with this rank. */
const registerOf = (fixture: Fixture, rank: number): string => {
  const registers = join(directoryOf(fixture), 'registers');
  // Skip the directories in which masters write register updates under fresh names.
  const files = readdirSync(registers).filter((each) => each.endsWith('.json'));
  const name = files.find((each) =>
    readFileSync(join(registers, each), 'utf8').includes(`"rank":${rank},`),
  );
  assert.ok(name !== undefined);
  return join(registers, name);
};

const isWhole = (path: string): boolean => {
  const bytes = readFileSync(path);
  const capacity = capacityOf(bytes.length);
  if (capacity === 0) return false;
  return [0, 1].every(
    (slot) => decodeLine(bytes.subarray(slot * capacity, (slot + 1) * capacity)).kind === 'frame',
  );
};

type Mutation = (path: string, good: Buffer) => void;

const IN_PLACE: Readonly<Record<string, Mutation>> = {
  truncated: (path) => truncateSync(path, 3000),
  empty: (path) => truncateSync(path, 0),
  'a duplicate key': (path, good) => {
    const text = good
      .toString('latin1')
      .replaceAll('{"schema":"flockstep-frame-v7",', '{"view":1,');
    writeFileSync(path, text, 'latin1');
  },
  'another version': (path, good) =>
    writeFileSync(path, good.toString('latin1').replaceAll('frame-v7', 'frame-v9'), 'latin1'),
  'flipped bytes': (path, good) => {
    const bytes = Buffer.from(good);
    for (const at of [100, 4196]) bytes[at] = (bytes[at] as number) ^ 1;
    writeFileSync(path, bytes);
  },
  garbage: (path) => writeFileSync(path, Buffer.alloc(9000, 'x')),
};

test(`a running master repairs its register after each kind of in-place damage: ${Object.keys(IN_PLACE).join(', ')}`, async (t) => {
  const fixture = makeFixture(t, 4);
  makePaths(fixture);
  const running = await startPatient(t, fixture);
  for (const rank of [0, 1]) {
    const path = registerOf(fixture, rank);
    for (const [name, mutation] of Object.entries(IN_PLACE)) {
      mutation(path, readFileSync(path));
      await waitUntil(() => isWhole(path), `the register to heal from ${name}`);
    }
  }
  fixture.allow();
  const [root, other] = await allEnded(running);
  assert.ok(root !== undefined && other !== undefined);
  assertComplete(root, fixture.output, 4);
  assert.equal(other.status, 0, other.stderr);
  assertExecutedOnce(fixture, 4);
});

const replaceByLink = (path: string): void => {
  renameSync(path, `${path}.good`);
  symlinkSync(`${path}.good`, path);
};

test('every master reports the path of an active register that was replaced by a symlink', async (t) => {
  const fixture = makeFixture(t, 3);
  makePaths(fixture);
  const running = await startPatient(t, fixture);
  const path = registerOf(fixture, 0);
  replaceByLink(path);
  for (const ended of await allEnded(running)) assertRefused(ended, 'E_RECORD', path);
  for (const each of [path, `${path}.good`]) rmSync(each);
  fixture.allow();
  const [ended] = await mastersHere(t, fixture, words(fixture));
  assert.ok(ended !== undefined);
  assertComplete(ended, fixture.output, 3);
  assertExecutedOnce(fixture, 3);
});

/**
 * Runs two masters with different fake client identities, so that they prove the lock as two hosts
 * would.
 */
const runClients = (fixture: Fixture): Promise<MasterOutcome[]> =>
  Promise.all(
    [0, 1].map((rank) =>
      runAsClient(
        `client-${rank}`,
        { dir: directoryOf(fixture), output: fixture.output, input: fixture.input },
        {
          run: 'clients',
          size: 2,
          rank,
          command: ['cat', '{}'],
          maxAttempts: 1,
          memberTtlMs: 1000 * LONG_TTL_S,
        },
      ),
    ),
  );

const assertClientsDone = (outcomes: readonly MasterOutcome[], items: number): void => {
  for (const { exitCode, error, summary } of outcomes)
    assert.deepEqual([exitCode, error, summary?.verified, summary?.done], [0, null, true, items]);
};

const plain: Readonly<Record<string, Mutation>> = {
  'a directory': (path) => {
    rmSync(path);
    mkdirSync(path);
  },
  'a symbolic link': replaceByLink,
};

test(`masters on two clients reject a damaged lock file: ${Object.keys(plain).join(', ')}`, async (t) => {
  const fixture = makeFixture(t, 3);
  makePaths(fixture);
  assertClientsDone(await runClients(fixture), 3);
  const epochs = join(directoryOf(fixture), 'epochs');
  const place = join(epochs, readdirSync(epochs)[0] as string);
  // Each view has its own lock files, so damage one of view 2, which the next run will create.
  const path = join(place, 'cluster.2.0.lock');
  const good = readFileSync(join(place, 'cluster.1.0.lock'));
  writeFileSync(path, good);
  await Promise.all(
    Object.entries(plain).map(async ([how, mutation]) => {
      const copy = makeFixture(t, 0);
      for (const part of ['in', 'out', 'dir'])
        cpSync(join(fixture.path, part), join(copy.path, part), { recursive: true });
      const copied = path.replace(fixture.path, copy.path);
      mutation(copied, good);
      for (const outcome of await runClients(copy)) {
        assert.deepEqual([outcome.exitCode, outcome.error?.code], [65, 'E_NOT_QUALIFIED'], how);
        assert.ok(outcome.error?.message.includes(copied), `${how}: ${outcome.error?.message}`);
      }
    }),
  );
  truncateSync(path, 10);
  const [refused] = await runClients(fixture);
  assert.equal(refused?.exitCode, 65);
  writeFileSync(path, good);
  writeFileSync(join(fixture.input, 'new.txt'), 'input new\n');
  assertClientsDone(await runClients(fixture), 4);
  rmSync(path);
  writeFileSync(join(fixture.input, 'newer.txt'), 'input newer\n');
  assertClientsDone(await runClients(fixture), 5);
});
