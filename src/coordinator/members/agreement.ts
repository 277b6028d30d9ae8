/**
 * A barrier at which each master reports whether its part of a common step succeeded, so that the
 * step succeeds on all masters or on none. A master whose own part succeeded reports the error of
 * the lowest rank that failed.
 */
import {
  FlockstepError,
  boundedText,
  knownCode,
  type ErrorCode,
} from '../../base/errors/errors.ts';
import type { Exchange, ExchangeResult } from '../../base/ports/exchange.ts';
import {
  isPayloadBarrier,
  type PayloadBarrier,
} from '../../base/records/generated/payload-barrier.ts';
import type { FirstError } from './membership.ts';

/** The values that root distributes at a barrier. */
export type RootValues = Pick<PayloadBarrier, 'shards' | 'round' | 'selection'>;

/**
 * Runs `step`, then waits for the other masters. Resolves to root's values; rejects with the first
 * failure.
 */
export const agree = async (
  context: { exchange: Exchange; rank: number; failure: FirstError },
  phase: string,
  step: () => Promise<RootValues | null>,
): Promise<RootValues> => {
  const { exchange, rank, failure } = context;
  const message: PayloadBarrier = {
    schema: 'flockstep-payload-barrier-v1',
    rank,
    code: '',
    error: '',
    shards: 0,
  };
  try {
    Object.assign(message, await step());
  } catch (cause) {
    failure.set(cause);
    message.code = failure.error?.code ?? 'E_CONTROL';
    message.error = boundedText(failure.error?.message ?? '');
  }
  const result = await exchange(phase, message);
  if (failure.error !== null) throw failure.error;
  if (!result.ok) throw exchangeError(result, 'E_CONTROL');
  const messages = result.payloads.map((payload, from) =>
    validateBarrierMessage(payload, from, phase),
  );
  return messages[0] ?? { shards: 0 };
};

/**
 * The error for a failed exchange. If a peer's failure ended it, the error has that peer's code.
 * Otherwise it has the code `defaultCode`, except that a timeout is reported as E_SLOW instead of
 * the generic E_CONTROL.
 */
export const exchangeError = (
  result: Extract<ExchangeResult, { ok: false }>,
  defaultCode: ErrorCode,
): FlockstepError => {
  if (result.code !== undefined) return new FlockstepError(knownCode(result.code), result.error);
  const isSlow = defaultCode === 'E_CONTROL' && result.failureKind === 'timeout';
  return new FlockstepError(isSlow ? 'E_SLOW' : defaultCode, result.error);
};

const validateBarrierMessage = (payload: unknown, from: number, phase: string): PayloadBarrier => {
  if (!isPayloadBarrier(payload) || payload.rank !== from)
    throw new FlockstepError(
      'E_CONTROL',
      `the run cannot continue, because master ${from} sent a malformed "${phase}" message; ` +
        'check that all masters run the same release of flockstep',
    );
  if (payload.code !== '')
    throw new FlockstepError(knownCode(payload.code), `master ${from}: ${payload.error}`);
  return payload;
};
