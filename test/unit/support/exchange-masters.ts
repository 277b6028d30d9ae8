/**
 * Sets up several masters in one process, on real files. Each has its own register (the file in
 * which it publishes its state), and reads the others' registers independently.
 */
import type { TestContext } from 'node:test';
import { RealDirectory } from '../../../src/host/fs/directory.ts';
import { RealClock } from '../../../src/host/process/clock.ts';
import { DirectoryWakeup } from '../../../src/host/fs/registers/wakeup.ts';
import type { Clock } from '../../../src/base/ports/clock.ts';
import type { Exchange } from '../../../src/base/ports/exchange.ts';
import type { Wakeup } from '../../../src/base/ports/wakeup.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { registerCapacityBytes } from '../../../src/base/records/limits.ts';
import { createExchange } from '../../../src/coordinator/members/exchange.ts';
import { PeerRegister, Peers } from '../../../src/coordinator/members/peers.ts';
import { OwnRegister } from '../../../src/coordinator/members/register.ts';
import { newFrameState } from '../../../src/coordinator/members/rules/register.ts';
import { temporaryDirectory } from '../../support/fs.ts';

export const TOKEN = 'a1'.repeat(32);
const incarnationOf = (rank: number): string => String(rank).padStart(32, '0');

export interface ExchangeMaster {
  readonly own: OwnRegister;
  readonly peers: Peers;
  readonly exchange: Exchange;
}

interface Surroundings {
  readonly clock?: Clock | undefined;
  readonly wakeup?: Wakeup | undefined;
  readonly timeoutMs?: number | undefined;
  readonly interrupted?: (() => string) | undefined;
}

export const openExchangeMasters = async (
  test: TestContext,
  size: number,
  { clock = new RealClock(), wakeup: given, timeoutMs = 60_000, interrupted }: Surroundings = {},
): Promise<ExchangeMaster[]> => {
  const directory = new RealDirectory(temporaryDirectory(test), { syncRegisters: false });
  for (const path of [layout.registers, layout.payloads, layout.temporary])
    await directory.makeDirectory(path);
  const capacity = registerCapacityBytes(size);
  const ranks = Array.from({ length: size }, (_, rank) => rank);
  const work = {
    idle: false,
    positions: [],
    active: 0,
    published: 0,
    failed: 0,
    attempts: 0,
    unbegun: 0,
    imported: false,
  };
  const owns = ranks.map(
    (rank) =>
      new OwnRegister({
        clock,
        capacity,
        memberTtlMs: Number.POSITIVE_INFINITY,
        writer: directory.createRegister(layout.register(incarnationOf(rank)), capacity),
        onError: (error) => {
          throw error;
        },
        initial: {
          ...newFrameState({ run: 'test', rank, incarnation: incarnationOf(rank) }),
          view: 1,
          lifecycle: 'running',
          work,
        },
      }),
  );
  const wakeup = given ?? new DirectoryWakeup({ clock, watched: null });
  test.after(() => {
    wakeup.close();
    for (const own of owns) own.close();
  });
  return ranks.map((rank): ExchangeMaster => {
    const own = owns[rank] as OwnRegister;
    const others = ranks.filter((other) => other !== rank);
    const peers = new Peers(
      new Map(
        others.map((other) => [other, new PeerRegister(directory, clock, incarnationOf(other))]),
      ),
    );
    const context = {
      rank,
      size,
      own,
      peers,
      directory,
      clock,
      wakeup,
      ...(interrupted === undefined ? {} : { interrupted }),
    };
    return { own, peers, exchange: createExchange(context, TOKEN, clock.now() + timeoutMs) };
  });
};
