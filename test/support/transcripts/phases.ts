/**
 * Prints each phase of a lock proof when root publishes its decision: what every master did, and
 * what it reported. The topic is `phases`, or the name of one phase.
 */
import type { SharedDirectory } from '../../../src/base/ports/directory.ts';
import type { LockDescriptor, LockPort } from '../../../src/base/ports/locks.ts';
import type { PayloadPhase } from '../../../src/base/records/generated/payload-phase.ts';
import type { Frame } from '../../../src/base/records/record-kinds.ts';
import { parseLatestNonce } from '../../../src/coordinator/proof/nonce-files.ts';
import { overriding } from '../overriding.ts';
import { shortPath } from './records.ts';
import type { Session } from './session.ts';

const OUTCOMES = { acquired: 'granted', contended: 'refused', failed: 'failed' };
/** Exchanges before and after a view's first proof, which are not part of it. */
const OTHER_EXCHANGES = ['facts', 'job-open', 'start'];
const NONCE_FILE = /\/litmus\/\w+\.file$/;

const LINE_CHARACTERS_MAX = 75;

const joinIntoLines = (actions: readonly string[]): string[] =>
  actions.reduce<string[]>((lines, action) => {
    const joined = `${lines.at(-1)}; ${action}`;
    const fits = lines.length > 0 && joined.length <= LINE_CHARACTERS_MAX;
    return fits ? [...lines.slice(0, -1), joined] : [...lines, action];
  }, []);

export class PhasePrinter {
  private readonly session: Session;
  /** What each host has done since root's last decision. */
  private readonly actions = new Map<string, Set<string>>();

  constructor(session: Session) {
    this.session = session;
  }

  watchLocks(host: string, locks: LockPort): LockPort {
    return overriding(locks, {
      open: async (path, options) => {
        const lock = await locks.open(path, options);
        const name = shortPath(path);
        return name.startsWith('cluster.') ? this.watchLock(host, name, lock) : lock;
      },
      anchor: async (path, kind) => {
        const anchor = await locks.anchor(path, kind);
        return overriding(anchor, {
          openLock: async (name) => this.watchLock(host, name, await anchor.openLock(name)),
          prepareLock: (name, record) => {
            this.record(host, `creates ${name}`);
            return anchor.prepareLock(name, record);
          },
        });
      },
    });
  }

  watchNonces(host: string, directory: SharedDirectory): SharedDirectory {
    return overriding(directory, {
      readFresh: (path, ...rest) => {
        const bytes = directory.readFresh(path, ...rest);
        if (bytes !== null && NONCE_FILE.test(path))
          this.record(host, `reads nonce ${parseLatestNonce(bytes)}`);
        return bytes;
      },
    });
  }

  /** `hosts` are in rank order, as are the messages in a decision. */
  printDecision(hosts: readonly string[], decision: NonNullable<Frame['decision']>): void {
    const { phase, token, ok, error } = decision;
    const messages = decision.records as Partial<PayloadPhase>[];
    const details = hosts.flatMap((host, rank) => {
      const { nonce = '', error: failure = '' } = messages[rank] ?? {};
      const actions = [...(this.actions.get(host) ?? [])];
      if (phase === 'released') actions.unshift(`writes nonce ${nonce}`);
      const reports = [...joinIntoLines(actions), ...(failure ? [`reports: ${failure}`] : [])];
      return reports.map((text, index) => `  ${index === 0 ? host : ' '}  ${text}`);
    });
    this.actions.clear();
    if (OTHER_EXCHANGES.includes(phase)) return;
    if (!this.session.isWatching('phases') && !this.session.isWatching(phase)) return;
    const verdicts = messages.map((message) => (message.error ? 'failed' : 'ok'));
    this.session.print(
      `phase ${phase}, token ${token}: ${ok ? verdicts.join(', ') : error}`,
      details,
    );
  }

  private watchLock(host: string, name: string, lock: LockDescriptor): LockDescriptor {
    let isHeld = false;
    return overriding(lock, {
      tryExclusive: async () => {
        const outcome = await lock.tryExclusive();
        isHeld = outcome.kind === 'acquired';
        this.record(host, `${name} ${OUTCOMES[outcome.kind]}`);
        return outcome;
      },
      close: () => {
        if (isHeld) this.record(host, 'unlocks it');
        isHeld = false;
        return lock.close();
      },
    });
  }

  private record(host: string, action: string): void {
    this.actions.set(host, (this.actions.get(host) ?? new Set<string>()).add(action));
  }
}
