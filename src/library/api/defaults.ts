/** Fills in the defaults for the options that a program passes to the library. */
import { availableParallelism } from 'node:os';
import { isFlockstepError, isProgrammingError, messageOf } from '../../base/errors/errors.ts';
import type { MasterControl } from '../../runner/master/membership.ts';
import { MASTER_DEFAULTS, type MasterOptions } from '../../runner/master/options.ts';
import type { QualificationOptions } from '../../coordinator/lifecycle/qualification.ts';
import { MEMBERSHIP_DEFAULTS } from '../../coordinator/members/options.ts';
import { memoryHere } from '../../jobs/site/memory.ts';

/** A value of undefined is treated as omitted. */
type Optional<T> = { readonly [Key in keyof T]?: T[Key] | undefined };

/**
 * The options of `openHost` and `runMaster`. Only `command` is required. The defaults are those of the
 * command line (docs/reference/cli.md#options), and `size` is 1.
 */
export type GivenMasterOptions = Optional<MasterOptions> & Pick<MasterOptions, 'command'>;
/** The options of `runQualification`. Every field is optional. */
export type GivenQualificationOptions = Optional<QualificationOptions>;
/**
 * How a program stops a running master, receives its events and serves procedures. Every field is
 * optional.
 */
export type GivenControl = Optional<MasterControl>;

const withoutUndefined = <T>(options: Optional<T>): Partial<T> =>
  Object.fromEntries(
    Object.entries(options).filter(([, value]) => value !== undefined),
  ) as Partial<T>;

export const masterOptionsOf = (options: GivenMasterOptions): MasterOptions => ({
  ...MASTER_DEFAULTS,
  workers: availableParallelism(),
  ...((options.memoryPerItemBytes?.length ?? 0) > 1 && {
    memoryCapacityBytes: memoryHere(process.env),
  }),
  ...(options.workdir !== undefined && { here: process.cwd() }),
  ...withoutUndefined<MasterOptions>(options),
  command: options.command,
});

export const qualificationOptionsOf = (
  options: GivenQualificationOptions,
): QualificationOptions => ({
  ...MEMBERSHIP_DEFAULTS,
  renewals: 0,
  lock: 'flock',
  ...withoutUndefined<QualificationOptions>(options),
});

/**
 * Wraps a user's callback, so that a TypeError or similar error from it is reported as an ordinary
 * failure rather than as a bug in flockstep.
 */
const wrapUserCallback =
  <T>(callback: (value: T) => void) =>
  (value: T): void => {
    try {
      callback(value);
    } catch (error) {
      if (isFlockstepError(error) || !isProgrammingError(error)) throw error;
      throw new Error(messageOf(error), { cause: error });
    }
  };

/** Fills in the defaults: stop signals that never fire, and an event handler that does nothing. */
export const controlOf = (control: GivenControl): MasterControl => {
  const never = new AbortController().signal;
  const { onEvent, onCounters, onRan } = control;
  return {
    drain: never,
    now: never,
    ...withoutUndefined<MasterControl>(control),
    onEvent: onEvent ? wrapUserCallback(onEvent) : () => {},
    ...(onCounters && { onCounters: wrapUserCallback(onCounters) }),
    ...(onRan && { onRan: wrapUserCallback(onRan) }),
  };
};
