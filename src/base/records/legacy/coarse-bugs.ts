/**
 * Recognizes "coarse" bugs in an exploration: stored bugs whose cause is imprecise, because their
 * crashes were grouped by stack trace alone, without the error message. If rerunning an input later
 * yields a more precise cause, the bug is updated but keeps its ID.
 */
import { basename } from 'node:path';
import {
  FAILED_CHECK,
  isFatalHelper,
  isLogging,
  splitType,
  UNCAUGHT,
  type CrashCause,
  type CrashFrame,
} from '../crash-causes.ts';

/**
 * Detects a placeholder stack frame from version 0.1.0. For a crash without a stack trace, that
 * version derived a function name from the source file, such as `main_rs` from `main.rs`.
 */
const isNamedAfterFile = ({ function: name, file }: CrashFrame): boolean =>
  file !== undefined && name === basename(file).replaceAll(/\W/g, '_');

/** Whether rerunning the bug's inputs might give a more precise cause. */
export const isCoarse = ({ type, frames, isCheck }: CrashCause): boolean => {
  const [top] = frames;
  if (type === UNCAUGHT || frames.some(isLogging)) return true;
  if (top === undefined) return type === 'panic';
  if (isCheck !== true || splitType(type).exception !== undefined) return false;
  return top.line === undefined || isFatalHelper(top) || isNamedAfterFile(top);
};

/**
 * Whether `cause`, obtained by rerunning one of the stored bug's inputs, is a more precise form of
 * `stored`.
 */
export const isRefinedBy = (stored: CrashCause, cause: CrashCause): boolean => {
  // Without its message, a failed check was recorded only as a signal or an exit status.
  if (cause.type === FAILED_CHECK && /^(?:SIG(?:ABRT|ILL|TRAP)|exit-\d+)$/.test(stored.type))
    return true;
  // The rerun adds nothing if it found neither a more specific type nor a line number, and the
  // stored trace has no error-reporting frames that it could have removed.
  const isAsCoarse =
    cause.type === stored.type &&
    cause.frames[0]?.line === undefined &&
    !stored.frames.some((frame) => isLogging(frame) || isFatalHelper(frame));
  return isCoarse(stored) && !isAsCoarse && splitType(cause.type).type === stored.type;
};
