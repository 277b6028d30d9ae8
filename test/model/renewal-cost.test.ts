/**
 * Counts the file operations of one lock proof (generation), for M masters and H lock holders. A
 * proof has a fixed number of phases. In each, every master writes its register (state file) once,
 * and root reads each peer's. Only the lock calls grow with the number of clients.
 *
 *   peer:        register writes = phases; reads <= 2 x phases
 *   root:        register writes = phases + 1 request; reads <= 2 x phases x (M - 1)
 *   lock calls:  at most 3 H + 11 per master (here M = H), to open, try and close each lock
 *   nonce files: at most 9 calls, for any M and H
 *
 * Only reads that return new data are counted, which gives the cost on a file system without
 * delays. The number of unsuccessful polls depends on the wake-up mechanism, not on M.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SharedDirectory } from '../../src/base/ports/directory.ts';
import type { DirectoryAnchor, LockDescriptor, LockPort } from '../../src/base/ports/locks.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { PHASE_NAMES } from '../../src/coordinator/proof/rules/phases.ts';
import { runMaster } from '../../src/runner/master/master.ts';
import { simulate } from '../../src/testing/sim/index.ts';
import { defaults, outcomeOf } from './cluster.ts';
import { putInputs } from '../support/simulated.ts';
import { inLongForm } from '../support/long.ts';

const KINDS = [
  'registerWrites',
  'registerReads',
  'litmusFiles',
  'evidence',
  'locks',
  'other',
] as const;
type Kind = (typeof KINDS)[number];
type Counts = Record<Kind, number>;

const zero = (): Counts => ({
  registerWrites: 0,
  registerReads: 0,
  litmusFiles: 0,
  evidence: 0,
  locks: 0,
  other: 0,
});

/** Wraps a master's directory and locks, and counts their calls while `isOn` is set. */
class Counter {
  counts = zero();
  isReady = false;
  isOn = false;

  add(kind: Kind): void {
    if (this.isOn) this.counts[kind] += 1;
  }

  private readonly seen = new Map<string, Buffer>();

  private isNews(path: string, bytes: Uint8Array): boolean {
    const isSame = this.seen.get(path)?.equals(bytes) === true;
    if (!isSame) this.seen.set(path, Buffer.from(bytes));
    return !isSame;
  }

  /**
   * Starts counting when this master enters the proof: root when it writes its request, and a peer
   * when it writes its message for the first phase.
   */
  private begins(line: Uint8Array): void {
    if (!this.isReady || this.isOn) return;
    const text = Buffer.from(line).toString('utf8');
    this.isOn =
      /"renewal":\{[^}]*"generation":"2"/.test(text) || text.includes('"phase":"membership"');
  }

  private kindOf(path: string): Kind {
    if (path.includes('/litmus')) return 'litmusFiles';
    return path.includes('/evidence') ? 'evidence' : 'other';
  }

  directory(inner: SharedDirectory): SharedDirectory {
    const count = (path: string): void => this.add(this.kindOf(path));
    return new Proxy(inner, {
      get: (target, name: keyof SharedDirectory) => {
        if (name === 'createRegister')
          return (...words: Parameters<SharedDirectory['createRegister']>) => {
            const writer = target.createRegister(...words);
            const isRegister = words[0].startsWith('registers/');
            return {
              write: (line: Uint8Array, sequence: number) => {
                if (isRegister) this.begins(line);
                if (isRegister) this.add('registerWrites');
                else count(words[0]);
                writer.write(line, sequence);
              },
              close: () => writer.close(),
            };
          };
        if (name === 'readFresh')
          return (...words: Parameters<SharedDirectory['readFresh']>) => {
            const bytes = target.readFresh(...words);
            if (!words[0].startsWith('registers/')) count(words[0]);
            else if (bytes !== null && this.isNews(words[0], bytes)) this.add('registerReads');
            return bytes;
          };
        const member = target[name];
        if (typeof member !== 'function') return member;
        return (...words: unknown[]) => {
          if (name !== 'hostPath' && name !== 'decodeLine') count(String(words[0]));
          return (member as (...all: unknown[]) => unknown).apply(target, words);
        };
      },
    });
  }

  private descriptor(inner: LockDescriptor): LockDescriptor {
    return {
      identity: inner.identity,
      tryExclusive: () => (this.add('locks'), inner.tryExclusive()),
      read: () => (this.add('locks'), inner.read()),
      close: () => (this.add('locks'), inner.close()),
    };
  }

  private anchor(inner: DirectoryAnchor): DirectoryAnchor {
    return {
      identity: inner.identity,
      openLock: async (name) => (this.add('locks'), this.descriptor(await inner.openLock(name))),
      prepareLock: (...words) => (this.add('locks'), inner.prepareLock(...words)),
      close: () => (this.add('locks'), inner.close()),
    };
  }

  locks(inner: LockPort): LockPort {
    return {
      open: (...words) => inner.open(...words),
      anchor: async (path) => (this.add('locks'), this.anchor(await inner.anchor(path))),
      close: () => inner.close?.(),
    };
  }
}

/** Returns each rank's counts for generation 2 of a job whose commands only sleep. */
const generationOf = async (size: number): Promise<Counts[]> =>
  simulate({ seed: 11, clients: size }, async (world) => {
    putInputs(world, 2 * size);
    const counters = Array.from({ length: size }, () => new Counter());
    const ends = counters.map(async (counter, rank) => {
      const master = world.createMaster({
        client: rank,
        workers: 2,
        command: () => ({ durationMs: 60_000 }),
      });
      const exit = await master.run((ports: MasterPorts) =>
        runMaster(
          {
            ...defaults,
            size,
            rank,
            feedback: false,
            timeoutMs: 100_000,
            renewIntervalMs: 15_000,
            renewJitter: 0,
            memberTtlMs: 30_000,
          },
          {
            ...ports,
            directory: counter.directory(ports.directory),
            locks: counter.locks(ports.locks),
          },
          {
            drain: new AbortController().signal,
            now: new AbortController().signal,
            onEvent: (event) => {
              if (event.kind !== 'renewed') return;
              counter.isReady = event.generation === '1';
              counter.isOn = false;
            },
          },
        ),
      );
      assert.equal(outcomeOf(exit).exitCode, 0);
    });
    await Promise.all(ends);
    return counters.map(({ counts }) => counts);
  });

/** An allowance for heartbeats and main-loop polls that happen during the proof. */
const SLACK = 10;

const SIZES = [2, 4, 8, ...inLongForm(16)];
const { length: phases } = PHASE_NAMES;

test('each phase of a proof with M masters costs root O(M) file operations and every other master O(1)', async (context) => {
  const lines: string[] = [];
  for (const size of SIZES) {
    const [root, ...peers] = await generationOf(size);
    assert.ok(root !== undefined);
    const most = (kind: Kind): number => Math.max(...peers.map((peer) => peer[kind]));
    lines.push(
      `M ${size}, ${phases} phases: root ${KINDS.map((kind) => `${kind} ${root[kind]}`).join(', ')}`,
      `M ${size}, ${phases} phases: peer ${KINDS.map((kind) => `${kind} ${most(kind)}`).join(', ')}`,
    );
    const about = `M = ${size}: ${lines.slice(-2).join('; ')}`;
    const within = (count: number, from: number, slack: number): void =>
      assert.ok(
        count >= from && count <= from + slack,
        `${count}, not ${from} + ${slack}; ${about}`,
      );
    for (const peer of peers) {
      within(peer.registerWrites, phases, SLACK);
      within(peer.registerReads, phases, phases + SLACK);
      within(peer.locks, 3 * size + 8, 3);
      within(peer.litmusFiles, 7, 2);
    }
    within(root.registerWrites, phases, SLACK);
    within(root.registerReads, phases * (size - 1), (phases + SLACK) * (size - 1));
    within(root.locks, 3 * size + 8, 3);
    within(root.litmusFiles, 8, 2);
  }
  for (const line of lines) context.diagnostic(line);
});
