/** Acquires a lock, and stays responsive to its deadline and its signal while a file call hangs. */
import { handledElsewhere, ignoreFailure } from '../../base/errors/expected-failures.ts';
import { packageFile } from '../process/package-files.ts';
import { requireLinux } from '../process/platform.ts';
import { LockDirectory } from './directory.ts';
import { explainFailure } from './failures.ts';
import { Holding } from './holding.ts';
import { newHolder } from './identity.ts';
import type { Holder } from './rules/names.ts';
import { Waiter, type WaitPlan } from './waiter.ts';

const NOTICE_MS = { first: 3_000, later: 60_000 };
/** How long a wait that is over may take to finish its file call, before it is left behind. */
const GRACE_MS = 1_000;
const TICK_MS = 100;

export interface LockRequest extends WaitPlan, Pick<Holder, 'ttlMs' | 'scope'> {
  readonly signal?: AbortSignal | undefined;
}

export const openLock = (path: string): LockDirectory => {
  requireLinux();
  try {
    return new LockDirectory(path);
  } catch (error) {
    throw explainFailure(path, error);
  }
};

/** Rejects once the wait should have ended. Until then, logs what it is waiting for. */
const supervise = (
  waiter: Waiter,
  path: string,
  { deadlineMs, signal, log }: LockRequest,
  stop: AbortSignal,
): Promise<never> =>
  new Promise((_, reject) => {
    const startMs = performance.now();
    let noticeAtMs = NOTICE_MS.first;
    let logged = '';
    let overdueTicks = 0;
    const tick = (): void => {
      const waitedMs = performance.now() - startMs;
      // Ticks are counted, because a blocked event loop does not mean that a call hangs.
      if (signal?.aborted === true || (deadlineMs > 0 && waitedMs > deadlineMs)) overdueTicks += 1;
      if (overdueTicks * TICK_MS > GRACE_MS)
        return reject(signal?.aborted === true ? signal.reason : waiter.deadlineError());
      if (waitedMs < noticeAtMs || waiter.obstacle() === logged) return;
      logged = waiter.obstacle();
      noticeAtMs = waitedMs + NOTICE_MS.later;
      log(`waiting for lock ${path}: ${logged}`);
    };
    const timer = setInterval(tick, TICK_MS);
    stop.addEventListener('abort', () => clearInterval(timer));
  });

/** The caller must release the result. After an error, nothing is held. */
export const acquire = async (path: string, request: LockRequest): Promise<Holding> => {
  const { signal } = request;
  signal?.throwIfAborted();
  const directory = openLock(path);
  const program = packageFile('lockKeeper');
  const waiter = new Waiter(directory, newHolder(request.ttlMs, request.scope), request);
  const stop = new AbortController();
  const cancel = (): void => stop.abort(signal?.reason);
  signal?.addEventListener('abort', cancel);
  const settled = new AbortController();
  const claimed = waiter.claim(stop.signal).then((tenure) => new Holding(tenure, program));
  let holding: Holding;
  try {
    holding = await Promise.race([
      claimed,
      supervise(waiter, directory.path, request, settled.signal),
    ]);
  } catch (error) {
    // A hung claim may still succeed.
    stop.abort('abandoned');
    claimed.then((late) => late.release(), handledElsewhere).catch(ignoreFailure);
    throw error;
  } finally {
    settled.abort();
    signal?.removeEventListener('abort', cancel);
  }
  const failure = signal?.aborted === true ? null : await holding.keep();
  if (failure === null && signal?.aborted !== true) return holding;
  await holding.release();
  throw failure ?? signal?.reason;
};
