/** Decodes a register (the file in which a master publishes its state) from a single read. */
import {
  capacityOf,
  chooseNewestLine,
  decodeLine,
} from '../../src/coordinator/members/rules/register.ts';
import type { LineReading } from '../../src/base/ports/directory.ts';

export const readRegister = (bytes: Uint8Array): LineReading => {
  const capacity = capacityOf(bytes.length);
  if (capacity === 0)
    return bytes.length === 0
      ? { kind: 'blank' }
      : { kind: 'damaged', reason: `truncated to ${bytes.length} bytes` };
  return chooseNewestLine(
    decodeLine(bytes.subarray(0, capacity)),
    decodeLine(bytes.subarray(capacity, 2 * capacity)),
  );
};
