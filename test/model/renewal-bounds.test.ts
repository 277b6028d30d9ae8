/**
 * Measures how quickly simulated masters stop after the faults that test/fault/renewal-*.test.ts
 * inject into real ones.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { layout } from '../../src/base/records/layout.ts';
import {
  SHARED_ROOT,
  simulate,
  type LockMode,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import { GRANTED_TWICE, LOCK_HANGS, ONE_LOCK_PER_CLIENT } from '../support/lock-failures.ts';
import { outcomesOf, putInputs } from '../support/simulated.ts';
import { startMasters } from './cluster.ts';

const options = { renewIntervalMs: 400, renewJitter: 0.1, memberTtlMs: 12_000, feedback: false };
/**
 * The longest renewal interval, plus the proof's timeout, plus two seconds for all masters to exit.
 */
const BOUND_MS =
  options.renewIntervalMs * (1 + options.renewJitter) + options.memberTtlMs / 3 + 2_000;
/** How long a master waits before abandoning the descriptor of a hung lock call. */
const CLOSE_GRACE_MS = 1_000;

/** Injects a fault. `root` is the epoch's subdirectory of the coordination directory. */
type Strike = (world: SimulatedWorld, root: string) => void;

const locks =
  (mode: LockMode, scope: { readonly client?: number } = {}): Strike =>
  (world, root) =>
    world.faults.update({ locks: [{ mode, path: `${root}/cluster.`, ...scope }] });

const FAULTS: readonly (readonly [name: string, strike: Strike, text: RegExp, graceMs?: number])[] =
  [
    [
      'every lock request from one client is granted',
      locks('always-grant', { client: 1 }),
      GRANTED_TWICE,
    ],
    ['each client can hold only one lock', locks('one-per-client'), ONE_LOCK_PER_CLIENT],
    [
      'a released lock is never granted again',
      locks('never-after-release'),
      /lock state was contended/,
    ],
    [
      'lock calls fail with ENOLCK on the root master',
      locks({ errno: 'ENOLCK' }, { client: 0 }),
      /ENOLCK/,
    ],
    ['the lock hangs on one master', locks('hang', { client: 1 }), LOCK_HANGS, CLOSE_GRACE_MS],
    [
      'the lock file is replaced',
      (world, root) =>
        world.files.replaceFile(`${SHARED_ROOT}/${root}/${layout.clusterLock(1, 0)}`),
      /cluster lock path identity changed/,
    ],
    [
      'the epoch subdirectory of the coordination directory is replaced',
      (world, root) => world.files.replaceDirectory(`${SHARED_ROOT}/${root}`),
      /cluster lock root/,
    ],
    [
      'the coordination directory is replaced',
      (world) => world.files.replaceDirectory(SHARED_ROOT),
      /identity changed|cannot be read|timed out waiting|did not begin in time/,
    ],
  ];

for (const [name, strike, text, graceMs = 0] of FAULTS)
  for (const size of [2, 3])
    test(`P-97: ${size} masters exit with 70 in bounded time after a fault: ${name}`, () =>
      simulate({ seed: 1, clients: size }, async (world) => {
        putInputs(world, 6);
        const masters = startMasters(world, size, {
          command: () => ({ durationMs: 60_000 }),
          options,
        });
        const haveRenewed = (): boolean =>
          masters.every(({ events }) => events.some(({ kind }) => kind === 'renewed'));
        await world.until(haveRenewed, 30_000, 'a renewal');
        const [epoch] = world.createMaster({ client: 0 }).ports.directory.listFresh('epochs') ?? [];
        strike(world, `epochs/${epoch}`);
        const struckMs = world.now;
        for (const { exitCode, error } of await outcomesOf(masters)) {
          assert.equal(exitCode, 70, error?.message);
          assert.match(error?.message ?? '', text);
        }
        assert.ok(world.now - struckMs <= BOUND_MS + graceMs, `${world.now - struckMs} ms`);
      }));
