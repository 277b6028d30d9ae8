/**
 * The context and controls of a member of a view, and helpers that record and publish its first
 * failure.
 */
import {
  FlockstepError,
  NO_SPACE_ERRNOS,
  boundedText,
  errnoOf,
  isFlockstepError,
  messageOf,
  wrapFileError,
  isProgrammingError,
  hasCode,
} from '../../base/errors/errors.ts';
import { boundedBy } from '../../base/async/containment.ts';
import { sealRecord } from '../../base/records/envelope.ts';
import { layout } from '../../base/records/layout.ts';
import type { AttemptListener } from '../../base/ports/workers.ts';
import type { View } from '../../base/records/record-kinds.ts';
import type { LocalObservation } from '../../base/ports/identity.ts';
import type { MembershipOptions } from './options.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import type { Peers } from './peers.ts';
import type { OwnRegister } from './register.ts';
import type { MasterEvent } from './events.ts';
import type { LockChoice } from './lock-choice.ts';

export interface MemberControl {
  /**
   * Aborting this signal stops the job: all masters finish their running commands, start no more
   * and exit with status 75.
   */
  readonly drain: AbortSignal;
  /**
   * Aborting this signal makes only this master finish its running commands and exit with status
   * 75; the others continue.
   */
  readonly leave?: AbortSignal;
  /**
   * Aborting this signal kills the running commands and stops the whole job. If `leave` has been
   * aborted and `drain` has not, only this master kills its commands and exits.
   */
  readonly now: AbortSignal;
  /**
   * @internal The time at which the master's time limit expires, on its own clock. Absent if there
   *   is no limit.
   */
  readonly endsAtMs?: number;
  /**
   * @internal True if no member can take over another's work. A silent member is then awaited for
   *   up to the outage timeout [P-390].
   */
  readonly isIrreplaceable?: boolean;
  /** Receives the master's events. */
  readonly onEvent: (event: MasterEvent) => void;
  /** Called with the duration of each command. */
  readonly onRan?: (durationMs: number) => void;
  /** Called, perhaps several times, when the time limit (`maxTime`) asks this master to leave. */
  readonly onTimeUp?: () => void;
  /** @hidden Lets the CLI observe each attempt. */
  readonly attempts?: AttemptListener | undefined;
}

export interface ViewMembership {
  readonly options: MembershipOptions;
  readonly ports: ControlPorts;
  readonly control: MemberControl;
  /** This master's random id, which changes if it rejoins. */
  readonly incarnation: string;
  /** The writer of this master's register, the file in which it publishes its state. */
  readonly own: OwnRegister;
  readonly peers: Peers;
  readonly view: View;
  readonly rank: number;
  /** True if the job existed before this run. */
  readonly resumed: boolean;
  /**
   * This master's client identity and the results of its local file system probes, which it
   * contributes to each lock proof.
   */
  readonly observation: LocalObservation;
  readonly lock: LockChoice;
  readonly startedAtMs: number;
  /** Fingerprint of the cluster key, or '' without one. */
  readonly clusterKey: string;
}

/** Keeps the first error, because later ones are usually its consequences [P-80]. */
export class FirstError {
  private first: FlockstepError | null = null;
  private listener: (error: FlockstepError) => void = () => undefined;

  get error(): FlockstepError | null {
    return this.first;
  }

  /** Records an error unless one is already recorded. Returns the recorded error. */
  set(thrown: unknown): FlockstepError {
    if (this.first !== null) return this.first;
    const error = wrapFileError(thrown);
    if (isFlockstepError(error)) this.first = error;
    else if (isProgrammingError(error))
      this.first = new FlockstepError('E_INVARIANT', messageOf(error), { cause: error });
    else {
      const code = NO_SPACE_ERRNOS.has(errnoOf(error) ?? '') ? 'E_NO_SPACE' : 'E_CONTROL';
      this.first = new FlockstepError(code, messageOf(error), { cause: error });
    }
    this.listener(this.first);
    return this.first;
  }

  /** Sets the listener for the first error. Calls it at once if that error has already occurred. */
  listen(listener: (error: FlockstepError) => void): void {
    this.listener = listener;
    if (this.first !== null) listener(this.first);
  }
}

/**
 * The time limit for each file operation during shutdown. A failing master performs two of them
 * (writing the proof's evidence and the abort record), and must exit within 2 s.
 */
const SHUTDOWN_STEP_MS = 800;

/** Runs a step with a time limit, and passes its failure to `report` instead of throwing. */
const boundedStep = async (
  clock: ControlPorts['clock'],
  step: () => Promise<unknown>,
  timeoutMs: number,
  report: (error: unknown) => void,
): Promise<void> => {
  // A step may fail after the master has returned. Log that, because an unhandled rejection would
  // crash the embedding program.
  const onLateError = (error: unknown): void => {
    if (isProgrammingError(error)) report(error);
  };
  try {
    await boundedBy(clock, clock.now() + timeoutMs, 0, onLateError)('the operation', step);
  } catch (error) {
    report(error);
  }
};

/**
 * Runs a shutdown step with a time limit. A failure is only logged, so that it cannot hide the
 * original error.
 */
export const shutdownStep = (
  { clock, log }: Pick<ControlPorts, 'clock' | 'log'>,
  what: string,
  step: () => Promise<unknown>,
  timeoutMs = SHUTDOWN_STEP_MS,
): Promise<void> =>
  boundedStep(clock, step, timeoutMs, (error) =>
    log.error(
      { error: messageOf(error) },
      `during shutdown, this master did not finish ${what}. Stored results are safe. Cause`,
    ),
  );

/**
 * Like `shutdownStep`, for the end of a view that the job outlives. An outage delays such steps as
 * a matter of course, so only a bug is shown to the user.
 */
export const cleanupStep: typeof shutdownStep = (
  { clock, log },
  what,
  step,
  timeoutMs = SHUTDOWN_STEP_MS,
) =>
  boundedStep(clock, step, timeoutMs, (error) =>
    log[isProgrammingError(error) ? 'error' : 'info'](
      { error: messageOf(error) },
      `this master did not finish ${what}. Cause`,
    ),
  );

/**
 * Reports this master's failure to its peers through its register. `failedGeneration` identifies
 * the lock proof that failed, if one did.
 */
export const publishFailure = (
  own: OwnRegister,
  { code, message }: FlockstepError,
  failedGeneration: string,
  lifecycle: 'stopping' | 'failed',
): void => {
  own.publish({ failure: { failedGeneration, code, text: boundedText(message) }, lifecycle });
};

/**
 * Writes the view's abort record, which stops all masters. The file can be created only once, so
 * the first cause wins [P-80]. The write has a time limit, so an unresponsive directory cannot
 * delay the exit.
 */
export const recordAbort = (
  membership: ViewMembership,
  cause: FlockstepError,
  failedGeneration: string,
): Promise<void> => {
  const { ports, view, incarnation, rank } = membership;
  const record = sealRecord({
    schema: 'flockstep-abort-v1',
    epoch: view.epoch,
    view: view.view,
    incarnation,
    rank,
    failedGeneration,
    code: cause.code,
    text: boundedText(cause.message),
  });
  return shutdownStep(ports, 'recording its failure for `flockstep why`', async () => {
    try {
      await ports.directory.createOnce(layout.abort(view.view), record, { durable: false });
    } catch (error) {
      // The write may fail for the same reason that the master is failing, such as a full disk.
      // That error has already been published, so do not log it again.
      if (!hasCode(error, cause.code)) throw error;
    }
  });
};
