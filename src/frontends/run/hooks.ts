/** Lets `submit`, `--touch` and the executor adapt the master that `run` starts. */
import type { MasterOutcome } from '../../coordinator/members/events.ts';
import type { MasterRunner } from './idle.ts';
import type { MayNotify } from './metrics-and-notify.ts';

/** Lets a caller take part in the life of the one master of this process. */
export interface MasterHooks {
  readonly around?: (run: MasterRunner) => MasterRunner;
  /** Called a second time if the export fails. */
  readonly onOutcome?: (outcome: MasterOutcome) => void;
  /** Asked before `--notify` reports the end of this master as that of the job. */
  readonly mayNotify?: MayNotify;
  /** See `Settings.isEmbedded`. */
  readonly isEmbedded?: boolean;
}
