/** An exchange is a barrier of all masters that carries one payload from each. */
export type ExchangeResult =
  /** One payload per master, in rank order, each validated for its phase. */
  | {
      readonly ok: true;
      readonly payloads: readonly unknown[];
      /** Only on root: when it first had each master's payload, by rank and on its own clock. */
      readonly receivedAtMs?: readonly number[];
    }
  | {
      readonly ok: false;
      readonly error: string;
      /** The error code of the peer whose failure ended the exchange, if one did. */
      readonly code?: string;
      /**
       * A peer did not answer in time, or the wait was called off. This is no evidence of a fault.
       */
      readonly silent?: boolean;
    };

/** Runs one phase under the caller's deadline. `phase` must be unique within one token. */
export type Exchange = (phase: string, payload: object) => Promise<ExchangeResult>;
