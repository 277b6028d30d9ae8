/** Decides whether another attempt would keep more of an output that `--max-output` has cut. */
import type { Loss } from '../../base/ports/store.ts';
import { STREAM_BYTES_MAX_DEFAULT } from '../../base/records/limits.ts';
import { tailOf } from '../../base/records/output-cut.ts';
import { inlineBytesOf, isCut, type Result } from '../../base/records/result.ts';

export const CUT: Loss = {
  state: 'lost',
  reason: 'its output was cut, and --max-output now keeps more',
};

/** A cut drops the bytes of a character that it would split. */
const SPLIT_BYTES_MAX = 3;

const limitOfStream = (stream: Result['stdout' | 'stderr']): number => {
  if (!isCut(stream)) return Infinity;
  if (stream.file !== undefined) return stream.file.bytes + SPLIT_BYTES_MAX;
  const kept = inlineBytesOf(stream);
  // Some releases stored only a beginning under any limit, and an upgrade must rerun nothing.
  return tailOf(kept) === null ? STREAM_BYTES_MAX_DEFAULT : kept.length;
};

/** A `--max-output` above this keeps more than the result has. Infinity if nothing was cut. */
export const cutLimitOf = ({ stdout, stderr }: Result): number =>
  Math.min(limitOfStream(stdout), limitOfStream(stderr));
