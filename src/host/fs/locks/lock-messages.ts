/**
 * The messages between a master and its lock process, the child that makes its lock calls. Each
 * request line gets one answer line, in order.
 *
 * An error keeps its code, message and scalar details, so that it looks like the error of a local
 * call.
 */
import {
  FlockstepError,
  isFlockstepError,
  messageOf,
  type ErrorCode,
} from '../../../base/errors/errors.ts';
import type { FileIdentity, LockOutcome } from '../../../base/ports/locks.ts';
import type { LockKind } from '../../../base/records/lock-kinds.ts';
import { isProgrammingError } from '../../../base/errors/expected-failures.ts';

/**
 * Identifies an open lock file or an anchor (an open directory of lock files) within one lock
 * process. A handle is never reused.
 */
export type Handle = number;

/**
 * A request to the lock process. The calls mirror the interfaces in base/ports:
 * - `open`, `anchor`: open a lock file, or a directory of them, by path.
 * - `openLock`: opens the lock file `name` in an anchor.
 * - `prepareLock`: creates the lock file `name` in an anchor if needed, and writes `record` to it
 *   if it is empty.
 * - `flock`: tries to take the lock. Despite its name, it serves every kind of lock.
 * - `read`, `close`: read a lock file's content, or close a handle.
 */
export type LockProcessRequest =
  | {
      readonly call: 'open';
      readonly path: string;
      readonly create: boolean;
      readonly kind: LockKind;
    }
  | { readonly call: 'anchor'; readonly path: string; readonly kind: LockKind }
  | { readonly call: 'openLock'; readonly handle: Handle; readonly name: string }
  | {
      readonly call: 'prepareLock';
      readonly handle: Handle;
      readonly name: string;
      /** Base64. */
      readonly record: string;
    }
  | { readonly call: 'flock'; readonly handle: Handle }
  | { readonly call: 'read'; readonly handle: Handle }
  | { readonly call: 'close'; readonly handle: Handle };

/** `timeoutMs` is how long the call waits if the file system answers with errors, or 0. */
export type LockProcessLine = LockProcessRequest & { readonly timeoutMs: number };

export interface OpenedHandle extends FileIdentity {
  readonly handle: Handle;
}

/** The result type of each call. */
export interface LockValues {
  readonly open: OpenedHandle;
  readonly anchor: OpenedHandle;
  readonly openLock: OpenedHandle;
  /** 'wrote' if the file was empty. Otherwise, how its content compares with the record. */
  readonly prepareLock: 'wrote' | 'same' | 'different';
  readonly flock: LockOutcome;
  /** Base64. */
  readonly read: string;
  readonly close: null;
}

export interface WireError {
  readonly code: ErrorCode;
  readonly message: string;
  readonly details: Readonly<Record<string, unknown>>;
}

export type LockAnswer =
  | { readonly kind: 'ready' }
  /** The current call is waiting out errors of the file system. Its answer is still to come. */
  | { readonly kind: 'waiting'; readonly errno: string }
  | { readonly kind: 'value'; readonly value: LockValues[LockProcessRequest['call']] }
  | { readonly kind: 'error'; readonly error: WireError };

export const encodeLockMessage = (message: LockProcessLine | LockAnswer): string =>
  `${JSON.stringify(message)}\n`;

const SCALAR_TYPES: ReadonlySet<string> = new Set(['string', 'number', 'boolean']);

export const toWireError = (error: unknown): WireError => {
  if (!isFlockstepError(error)) {
    const code = isProgrammingError(error) ? 'E_INVARIANT' : 'E_LOCK';
    return { code, message: messageOf(error), details: {} };
  }
  const details = Object.entries(error.details).filter(([, value]) =>
    SCALAR_TYPES.has(typeof value),
  );
  return { code: error.code, message: error.message, details: Object.fromEntries(details) };
};

export const fromWireError = (error: WireError): FlockstepError =>
  new FlockstepError(error.code, error.message, { details: error.details });
