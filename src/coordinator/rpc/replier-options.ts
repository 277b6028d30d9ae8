/** The dependencies and default settings of a replier, the callee side of RPC. */
import { refuseUsage } from '../../base/errors/errors.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type { JournalPort } from '../../base/ports/journal.ts';
import type { ReplierMail } from '../../base/ports/mail.ts';
import { authenticate } from './rules/authentication.ts';
import type { ClusterKey } from '../../base/records/cluster-key.ts';
import type { Procedure } from './rules/procedure.ts';
import type { ReplierLimits, ReplierRules } from './rules/replier/state.ts';
import type { PublisherPoint } from './publisher.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import { CALL_LEASE_MS } from '../../base/records/timing.ts';

/** Session limits and timeouts. */
export interface ReplierSettings extends ReplierLimits {
  /** How long to wait for a partially written call to become complete before refusing it. */
  readonly growMs: number;
  /** How long a stopping replier waits for running procedures. */
  readonly drainMs: number;
  /** How many times a request's procedure may throw before the request gets SERVERFAULT. */
  readonly attemptsMax: number;
}

export const REPLIER_SETTINGS: ReplierSettings = {
  slotsMax: 64,
  operationsMax: 16,
  requestBytesMax: 256 * 1024,
  replyBytesMax: 256 * 1024,
  cachedReplyBytesMax: 64 * 1024,
  clientsMax: 2_048,
  sessionsPerClientMax: 8,
  slotBudget: 16_384,
  leaseMs: CALL_LEASE_MS,
  graceMs: 10_000,
  afterRestart: 'reanimate',
  growMs: 2_000,
  drainMs: 10_000,
  attemptsMax: 3,
};

/**
 * Points in a replier's processing at which a test can stop the process. The first part of a name
 * identifies the activity. The less obvious ones are:
 * - `pick`: taking a call from the inbox.
 * - `intent`: recording that a procedure with an external effect is about to run.
 * - `apply`: performing an external effect that has been committed.
 * - `gone`: removing the messages of a session that has ended.
 */
export type ReplierPoint =
  | PublisherPoint
  | 'pick'
  | 'intent.durable'
  | 'commit.begin'
  | 'commit.durable'
  | 'apply.begin'
  | 'apply.end'
  | 'expire.durable'
  | 'gone.begin'
  | 'recovery.read'
  | 'recovery.durable'
  | 'recovery.end';

export interface ReplierContext extends Pick<ControlPorts, 'random' | 'log'> {
  readonly epoch: string;
  /** The name by which callers address this replier. It must equal `mail.endpoint`. */
  readonly endpoint: string;
  /** The unique id of this master. */
  readonly incarnation: string;
  /** The transport on which calls arrive and answers are published. */
  readonly mail: ReplierMail;
  /**
   * The durable log of the replier's state. If null, nothing survives a restart and no session is
   * persistent.
   */
  readonly journal: JournalPort | null;
  readonly clock: Pick<Clock, 'now' | 'sleep'>;
  /** The shared secret that verifies calls and signs replies, or null if they are unsigned. */
  readonly key: ClusterKey;
  readonly procedures: readonly Procedure[];
  /** While this returns true, the replier accepts no calls. Default: never paused. */
  readonly isPaused?: () => boolean;
  /**
   * Whether a caller is known to be alive, in which case its sessions do not expire. Default: false
   * for all.
   */
  readonly isAlive?: (endpoint: string) => boolean;
  readonly settings?: Partial<ReplierSettings>;
  /**
   * Called when a cached reply is sent again, because the caller has retransmitted the call or is
   * still announcing it, which suggests that the first reply was lost.
   */
  readonly onReplayed?: () => void;
  /** A test hook, called whenever the replier reaches a `ReplierPoint`. */
  readonly onPoint?: (point: ReplierPoint) => void;
}

/** Builds the configuration for the functions in rules/replier. */
export const rulesOf = (
  context: ReplierContext,
  settings: ReplierSettings,
  procedures: ReadonlyMap<string, Procedure>,
): ReplierRules => ({
  ...settings,
  epoch: context.epoch,
  endpoint: context.endpoint,
  persistent: context.journal !== null,
  shape: (name) => procedures.get(name) ?? null,
  reduce: (name, state, effect) => {
    const procedure = procedures.get(name);
    if (procedure?.effect !== 'journal')
      refuseUsage(
        `procedure '${name}' has saved state, but is no longer registered with effect ` +
          "'journal'. Register it with that effect again, then restart",
      );
    return procedure.reduce(state ?? procedure.initialState, effect as object);
  },
  authenticate: (call, from) => authenticate(call, { endpoint: from, key: context.key }),
  random: () => context.random.hex(8),
});
