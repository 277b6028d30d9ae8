/**
 * Creates the members of a fake view, on the directory and clock that a test supplies. Each member
 * has a register (the file in which it publishes its state) and mail (its transport for RPC
 * messages).
 */
import { randomBytes } from 'node:crypto';
import { RegisterMail, sendersByRank } from '../../src/coordinator/rpc/mail.ts';
import { PeerRegister, Peers } from '../../src/coordinator/members/peers.ts';
import { OwnRegister } from '../../src/coordinator/members/register.ts';
import { type FrameState, newFrameState } from '../../src/coordinator/members/rules/register.ts';
import type { Clock } from '../../src/base/ports/clock.ts';
import type { SharedDirectory } from '../../src/base/ports/directory.ts';
import { silentLog } from '../../src/base/ports/log.ts';
import type { Wakeup } from '../../src/base/ports/wakeup.ts';
import { layout } from '../../src/base/records/layout.ts';

export const EPOCH = 'e0'.repeat(32);

export interface MemberPorts {
  readonly directory: SharedDirectory;
  readonly clock: Clock;
  readonly wakeup: Wakeup;
}

export interface Member {
  readonly rank: number;
  readonly own: OwnRegister;
  readonly peers: Peers;
  readonly mail: RegisterMail;
  /** Set `mayAct` to false to simulate a master that is no longer allowed to act. */
  readonly state: { mayAct: boolean };
}

export const frameState = (rank: number, incarnation: string): FrameState => ({
  ...newFrameState({ run: 'r', rank, incarnation }),
  epoch: EPOCH,
  view: 1,
  lifecycle: 'running',
});

export const incarnationOf = (rank: number): string => String(rank).padStart(32, '0');

/** Creates one member's register. Create the registers of all members before opening their mail. */
export const openRegister = (ports: MemberPorts, rank: number, capacity = 4096): OwnRegister => {
  const incarnation = incarnationOf(rank);
  const own = new OwnRegister({
    clock: ports.clock,
    memberTtlMs: 60_000,
    writer: ports.directory.createRegister(layout.register(incarnation), capacity),
    capacity,
    initial: frameState(rank, incarnation),
    onError: (error) => {
      throw error;
    },
  });
  own.flush();
  return own;
};

export const openMember = async (
  ports: MemberPorts,
  own: OwnRegister,
  others: readonly number[],
): Promise<Member> => {
  const { directory, clock, wakeup } = ports;
  const rank = own.current.rank ?? 0;
  const registers = others.map(
    (other) => [other, new PeerRegister(directory, clock, incarnationOf(other))] as const,
  );
  const peers = new Peers(new Map(registers));
  const state = { mayAct: true };
  const mail = new RegisterMail({
    epoch: EPOCH,
    endpoint: `rank-${rank}`,
    directory,
    own,
    senders: sendersByRank(peers),
    clock,
    wakeup,
    log: silentLog,
    mayAct: () => state.mayAct,
  });
  await mail.open();
  return { rank, own, peers, mail, state };
};

export const randomSession = (): string => randomBytes(16).toString('hex');

/** The polling interval. */
const LOOK_MS = 20;
/**
 * The timeout is long because every message syncs files, so many messages can take minutes on a
 * busy disk.
 */
const ARRIVAL_MS = 300_000;

/** Waits on the member's mail until `look` returns a value. Throws after `ARRIVAL_MS`. */
export const onMail = async <T>(
  member: Pick<Member, 'mail'>,
  clock: Pick<Clock, 'now'>,
  look: () => T | null | undefined | false,
  what: string,
): Promise<T> => {
  const deadlineMs = clock.now() + ARRIVAL_MS;
  for (;;) {
    const found = look();
    if (found !== null && found !== undefined && found !== false) return found;
    if (clock.now() >= deadlineMs) throw new Error(`not in time: ${what}`);
    // Limit the wait, because the condition can become true without any mail for this member.
    await member.mail.wait(Math.min(deadlineMs, clock.now() + LOOK_MS));
  }
};
