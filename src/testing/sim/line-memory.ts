/**
 * Caches decoded register lines, so that all masters of a simulated world share one decoding.
 *
 * Keying by buffer and offset is safe because the bytes written to a simulated file are never
 * modified, and a torn read gets its own buffer.
 */
import { decodeLine } from '../../coordinator/members/rules/register.ts';
import type { LineReading } from '../../base/ports/directory.ts';

const known = new WeakMap<ArrayBufferLike, Map<number, LineReading>>();

export const decodeLineOnce = (line: Uint8Array): LineReading => {
  let lines = known.get(line.buffer);
  if (lines === undefined) known.set(line.buffer, (lines = new Map()));
  let reading = lines.get(line.byteOffset);
  if (reading === undefined) lines.set(line.byteOffset, (reading = decodeLine(line)));
  return reading;
};
