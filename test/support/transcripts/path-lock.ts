/**
 * The commands that run the waiters and holders of a lock on a path, with the default TTL. The lock's
 * directory is in memory, and the topic is `lock`.
 *
 *   lock HOST      waits for the lock, and then sends heartbeats
 *   release HOST   releases it
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { LockDirectory } from '../../../src/host/lock/directory.ts';
import {
  formatName,
  readListing,
  type Held,
  type Holder,
  type NoState,
  type State,
} from '../../../src/host/lock/rules/names.ts';
import { heartbeatMs, release } from '../../../src/host/lock/rules/protocol.ts';
import type { Tenure } from '../../../src/host/lock/tenure.ts';
import { Waiter } from '../../../src/host/lock/waiter.ts';
import type { SimulatedMaster, Timer } from '../../../src/testing/sim/index.ts';
import { clientOf, type Commands, type Session } from './session.ts';
import { LOCK_TTL_MS } from '../../../src/base/records/timing.ts';

const START_WALL_MS = 1_800_000_000_000;
const CALL_MS = 1;

/** The names in the lock's directory, with the time at which each was given. */
type Names = Map<string, number>;

class SimulatedLockDirectory extends LockDirectory {
  private readonly session: Session;
  private readonly process: SimulatedMaster;
  private readonly names: Names;

  constructor(session: Session, process: SimulatedMaster, names: Names) {
    super('/shared/build.lock', process.name);
    this.session = session;
    this.process = process;
    this.names = names;
  }

  override checkMount = (): Promise<void> => this.call();
  override checkAccess = (): Promise<void> => this.call();
  override touch = (): Promise<void> => this.call();
  override revalidateParent = (): Promise<void> => this.call();

  override async list(): Promise<State[] | NoState> {
    await this.call();
    return readListing([...this.names.keys()]);
  }

  override async renamedAtMs(state: State): Promise<number> {
    await this.call();
    return this.names.get(formatName(state)) ?? 0;
  }

  override async create(first: Held): Promise<boolean> {
    await this.call();
    if (this.names.size > 0) return false;
    this.names.set(formatName(first), Date.now());
    this.note(`creates ${this.path}/, with the file`, formatName(first));
    return true;
  }

  override async swap(from: State, to: State): Promise<boolean> {
    await this.call();
    if (!this.names.delete(formatName(from))) {
      this.note('cannot rename the file, because it no longer has the name', formatName(from));
      return false;
    }
    this.names.set(formatName(to), Date.now());
    this.note('renames the file to', formatName(to));
    return true;
  }

  override async refresh(): Promise<number> {
    await this.call();
    this.note('creates and removes .probe-*');
    return Date.now();
  }

  private note(text: string, ...details: string[]): void {
    this.session.note('lock', this.process.name, text, details);
  }

  /** A suspended process stops here, at its next file call. */
  private call(): Promise<void> {
    return this.process.ports.clock.sleep(CALL_MS);
  }
}

/** The lock has no ports, so it gets virtual time through the globals that it uses. */
const useVirtualTime = ({ world }: Session, { mock }: TestContext): void => {
  const { scheduler } = world;
  mock.method(performance, 'now', () => world.now);
  mock.method(Date, 'now', () => START_WALL_MS + world.now);
  mock.method(Math, 'random', () => 0.5);
  mock.method(globalThis, 'setTimeout', (action: () => void, delayMs: number) =>
    scheduler.schedule(scheduler.driver, delayMs, 'timer', action),
  );
  mock.method(globalThis, 'clearTimeout', (timer: Timer) => timer.cancel());
};

const holderOn = (host: string): Holder => ({
  ttlMs: LOCK_TTL_MS.fallback,
  user: 'ann',
  host,
  job: '',
  pid: 101 + clientOf(host),
  startTicks: 0,
  pidSpace: '',
  scope: 'process',
  nonce: host.toLowerCase().repeat(12),
});

export const lockCommands = (session: Session, context: TestContext): Commands => {
  const names: Names = new Map();
  const tenures = new Map<string, Tenure>();
  const note = (host: string, text: string): void => session.note('lock', host, text);
  const hold = async (host: string, process: SimulatedMaster): Promise<void> => {
    const directory = new SimulatedLockDirectory(session, process, names);
    const plan = { deadlineMs: Infinity, enclosing: [], log: () => {} };
    const waiter = new Waiter(directory, holderOn(host), plan);
    const tenure = await waiter.claim(new AbortController().signal);
    tenures.set(host, tenure);
    note(host, `holds the lock, with token ${tenure.held.token}`);
    for (;;) {
      await process.ports.clock.sleep(heartbeatMs(LOCK_TTL_MS.fallback));
      if (!tenures.has(host)) return;
      const outcome = await tenure.beat();
      if (outcome !== 'done') return note(host, `has lost the lock: ${outcome}`);
    }
  };
  return {
    lock: (host) => {
      if (session.world.masters.length === 0) useVirtualTime(session, context);
      const process = session.createProcess(host);
      void process.run(() => hold(host, process));
    },
    release: (host) => {
      const tenure = tenures.get(host) ?? assert.fail(`${host} has not acquired the lock`);
      tenures.delete(host);
      void tenure
        .end(release)
        .then((loss) =>
          note(host, `the release ${loss === null ? 'is confirmed' : `fails: ${loss}`}`),
        );
    },
  };
};
