/**
 * Decides whether rerunning an item would store more of an output that `--max-output` truncated.
 */
import type { Loss } from '../../base/ports/store.ts';
import { STREAM_BYTES_MAX_DEFAULT } from '../../base/records/limits.ts';
import { tailOf } from '../../base/records/output-cut.ts';
import { inlineBytesOf, isCut, type Result } from '../../base/records/result.ts';

export const TRUNCATED_OUTPUT: Loss = {
  state: 'lost',
  reason: 'its output was cut, and --max-output now keeps more',
};

/** Truncation never splits a UTF-8 character, so it may drop up to this many extra bytes. */
const SPLIT_BYTES_MAX = 3;

const limitOfStream = (stream: Result['stdout' | 'stderr']): number => {
  if (!isCut(stream)) return Infinity;
  if (stream.file !== undefined) return stream.file.bytes + SPLIT_BYTES_MAX;
  const storedBytes = inlineBytesOf(stream);
  // Output without a truncation marker comes from an older release, which stored only a prefix
  // regardless of `--max-output`. Treat it as truncated at the default limit, so that upgrading
  // does not cause reruns.
  return tailOf(storedBytes) === null ? STREAM_BYTES_MAX_DEFAULT : storedBytes.length;
};

/**
 * The limit at which the result's output was truncated: any higher `--max-output` would store more.
 * Infinity if nothing was truncated.
 */
export const cutLimitOf = ({ stdout, stderr }: Result): number =>
  Math.min(limitOfStream(stdout), limitOfStream(stderr));
