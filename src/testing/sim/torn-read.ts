/**
 * Simulates a faulty read of a register, the state file whose two lines a master overwrites
 * alternately. Returns null if this read should be correct. The faults are:
 *
 * - mixed: both lines are intact, but come from different versions;
 * - half: the line being written is incomplete, and the other is intact;
 * - stale: the whole register is the previous version.
 *
 * At least one line is always intact, which is why registers alternate between two lines.
 */
import type { Faults } from './faults.ts';
import type { FileNode } from './files.ts';
import type { SeededRandom } from './random.ts';

export const tornRead = (parts: {
  node: FileNode;
  /** The version that a correct read would return. */
  index: number;
  path: string;
  faults: Faults;
  random: SeededRandom;
}): Uint8Array | null => {
  const { node, index, path, faults, random } = parts;
  const capacity = node.registerCapacity ?? 0;
  const seen = node.content.at(index)?.value;
  const older = node.content.at(index - 1)?.value;
  if (seen === undefined || older === undefined || older.length < 2 * capacity) return null;
  const { staleReads, tornReads } = faults.plan;
  if (faults.strikes('staleReads', staleReads, path)) return Uint8Array.from(older);
  if (!faults.strikes('tornReads', tornReads, path)) return null;
  const newer = node.content.at(index + 1)?.value;
  const oldest = node.content.at(index - 2)?.value;
  const bytes = Uint8Array.from(newer ?? seen);
  const mixes = oldest !== undefined && oldest.length >= 2 * capacity && random.chance(0.5);
  if (mixes) {
    // Each write changes one line, so `seen` and `older` differ in one line, and `older` and
    // `oldest` in the other. Combine the newest line of `seen` with the other line as it was in
    // `oldest`.
    const lineIndex = changedLineIndex(older, oldest, capacity);
    const mixed = new Uint8Array(seen);
    mixed.set(
      oldest.subarray(lineIndex * capacity, (lineIndex + 1) * capacity),
      lineIndex * capacity,
    );
    faults.note('torn: mixed', path);
    return mixed;
  }
  const [before, after] = newer === undefined ? [older, seen] : [seen, newer];
  const lineIndex = changedLineIndex(after, before, capacity);
  const end = lineIndex * capacity + 1 + random.below(capacity - 1);
  bytes.set(before.subarray(end, (lineIndex + 1) * capacity), end);
  faults.note('torn: half', path);
  return bytes;
};

/**
 * Returns which line (0 or 1) differs between two consecutive versions of a register. `capacity` is
 * the length of a line.
 */
const changedLineIndex = (left: Uint8Array, right: Uint8Array, capacity: number): 0 | 1 =>
  Buffer.compare(left.subarray(0, capacity), right.subarray(0, capacity)) === 0 ? 1 : 0;
