/** Lets `submit`, `--touch` and the executor adapt the master that `run` starts. */
import type { MasterOutcome } from '../../coordinator/members/events.ts';
import type { MasterRunner } from './idle.ts';
import type { MayNotify } from './metrics-and-notify.ts';

/** Hooks into the lifecycle of this process's master. */
export interface MasterHooks {
  /**
   * Wraps the function that runs the master, for example to change its options or observe its
   * events.
   */
  readonly around?: (run: MasterRunner) => MasterRunner;
  /** Called when the master ends, and again if the export then fails. */
  readonly onOutcome?: (outcome: MasterOutcome) => void;
  /** Decides whether `--notify` should report this master's exit as the end of the job. */
  readonly mayNotify?: MayNotify;
  /**
   * Set if the calling program reports the outcome itself, so the master prints no final report.
   * See `Settings.isEmbedded`.
   */
  readonly isEmbedded?: boolean;
}
