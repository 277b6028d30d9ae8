/** The exports of `flockstep/lock`: a lock on a shared directory, for programs that are in no group. */
export {
  ERRORS,
  FlockstepError,
  isFlockstepError,
  type ErrorCode,
  type ErrorEntry,
} from './base/errors/errors.ts';
export { withLock, type LockOptions } from './library/api/with-lock.ts';
export type { HeldLock } from './library/client/locks.ts';
