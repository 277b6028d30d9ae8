/**
 * Manages a `BurstReader` for each peer register (state file) that can be read with direct I/O.
 * During a burst, a period of rapid RPC traffic, such reads are cheaper than normal polls, which
 * reopen and read the whole file [P-340].
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { OpenDirect } from '../../base/ports/directory.ts';
import { BurstReader } from './burst-reader.ts';
import { isSequentialTooSlow } from './parallel-reads.ts';
import type { PeerRegister } from './peers.ts';

export class Bursts {
  private readonly clock: Pick<Clock, 'now'>;
  private readonly readers = new Map<PeerRegister, BurstReader>();

  constructor(clock: Pick<Clock, 'now'>) {
    this.clock = clock;
  }

  /** Whether any monitored register is in a sustained burst (see `BurstReader.isInLongBurst`). */
  hasLongBurst(): boolean {
    for (const reader of this.readers.values()) {
      reader.observe();
      if (reader.isInLongBurst) return true;
    }
    return false;
  }

  /** Monitors these registers for bursts, and closes the readers of all others. */
  follow(registers: readonly PeerRegister[], open: OpenDirect): void {
    const { readers, clock } = this;
    for (const register of readers.keys()) if (!registers.includes(register)) this.drop(register);
    for (const register of registers)
      if (!readers.has(register))
        readers.set(register, new BurstReader(register, clock, () => open(register.file.path)));
    for (const reader of readers.values()) reader.observe();
  }

  /**
   * Polls the registers that are in a burst. Resolves to the registers that still need a normal
   * poll.
   */
  async poll(registers: readonly PeerRegister[]): Promise<PeerRegister[]> {
    const direct = registers.filter((register) => this.readers.get(register)?.isInBurst === true);
    // Use the thread pool if sequential reads would be too slow. The first register is always read
    // on this thread, which keeps its measured read time current.
    const isConcurrent = isSequentialTooSlow(direct.length, direct[0]?.readMs ?? 0);
    const remaining = new Set(registers);
    await Promise.all(
      direct.map(async (register, index) => {
        const inPool = isConcurrent && index > 0;
        const isPolled = await this.readers.get(register)?.poll({ inPool });
        if (isPolled === true) remaining.delete(register);
      }),
    );
    return [...remaining];
  }

  clear(): void {
    for (const register of this.readers.keys()) this.drop(register);
  }

  private drop(register: PeerRegister): void {
    this.readers.get(register)?.end();
    this.readers.delete(register);
  }
}
