import type { FailureKind } from '../errors/failure-kinds.ts';

/**
 * The result of an exchange: a barrier at which every master contributes one payload and receives
 * those of all masters. Each phase of a lock proof ends in an exchange.
 */
export type ExchangeResult =
  /** One payload per master, in rank order, each validated for its phase. */
  | {
      readonly ok: true;
      readonly payloads: readonly unknown[];
      /**
       * Only on root: when each master's payload was first seen, indexed by rank and measured on
       * root's clock.
       */
      readonly receivedAtMs?: readonly number[];
    }
  | {
      readonly ok: false;
      readonly error: string;
      /** Default: `other`. */
      readonly failureKind?: FailureKind;
      /** The error code of the peer whose failure ended the exchange, if one did. */
      readonly code?: string;
      /**
       * True if a peer did not answer in time, or the wait was cancelled. This does not show that
       * anything is broken.
       */
      readonly silent?: boolean;
    };

/**
 * Runs the exchange for one phase, under the caller's deadline. The name `phase` must be unique
 * within one lock proof.
 */
export type Exchange = (phase: string, payload: object) => Promise<ExchangeResult>;
