/**
 * Prefetches registers (the masters' state files) concurrently on a slow file system. Polling them
 * one by one would block the event loop for the total duration of all the reads [P-190].
 */
import { MASTERS_INLINE_MAX } from '../../base/records/limits.ts';
import { REGISTER_BYTES_MAX, type PeerRegister } from './peers.ts';
import type { ReadPorts } from '../../base/async/record-reader.ts';

/** Reads stay sequential while their expected total is below this. */
const SEQUENTIAL_MS_MAX = 20;

export const isSequentialTooSlow = (reads: number, readMs: number): boolean =>
  reads > 1 && reads * readMs > SEQUENTIAL_MS_MAX;

/**
 * Reads the registers concurrently for their next poll, if sequential reads would take too long.
 */
export const prefetchRegisters = async (
  { directory, clock }: ReadPorts,
  registers: readonly PeerRegister[],
): Promise<void> => {
  if (registers.length < 2) return;
  const slowestMs = Math.max(...registers.map(({ readMs }) => readMs));
  // The read time is unknown before the first poll. If there are many registers, assume that it is
  // slow.
  const isUnknown =
    registers.length > MASTERS_INLINE_MAX && registers.every(({ frame }) => frame === null);
  if (!isUnknown && !isSequentialTooSlow(registers.length, slowestMs)) return;
  const beganMs = clock.now();
  // Do not prefetch the first register. The poll then reads and times it, which keeps `readMs` up
  // to date for the next decision.
  const files = registers.slice(1).map(({ file }) => file);
  const read = await directory.readTogether?.(files, REGISTER_BYTES_MAX);
  for (const register of registers) {
    const bytes = read?.get(register.file.path);
    if (bytes !== undefined) register.setPrefetched(bytes, beganMs);
  }
};
