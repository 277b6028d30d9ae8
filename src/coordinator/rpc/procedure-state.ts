/**
 * Provides durable storage for the RPC procedures of a program that runs in another process. It
 * stores the state of `journal` procedures and the effects of `marked` procedures
 * (docs/reference/calls.md#effect-classes).
 *
 * `Replier`, the serving side of RPC, already implements a durable log (the journal) with fencing
 * and recovery. However, it computes new state by calling the procedure synchronously, which is
 * impossible across processes. The program therefore computes the new state itself, and this class
 * stores it by calling a private, in-process `Replier`.
 *
 * The journal belongs to a rank, like that of the procedures that `runMaster` serves. The next
 * member to hold that rank takes it over.
 */
import { FlockstepError, messageOf } from '../../base/errors/errors.ts';
import { Journal } from './journal.ts';
import type { MemberCallContext } from './member-calls.ts';
import { Replier } from './replier.ts';
import { REQUESTED_LIMITS } from './rules/requester/state.ts';
import { Requester } from './requester.ts';
import type { Procedure } from './rules/procedure.ts';
import { callResultOf, type CallResult } from './service.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type {
  Announcement,
  MailKind,
  MailReading,
  Posting,
  ReplierMail,
} from '../../base/ports/mail.ts';

const STATE_PROCEDURE = 'flockstep.state';
const EFFECT_PROCEDURE = 'flockstep.effect';

/**
 * One change to store. `json` is the whole state of a `journal` procedure, or one effect of a
 * `marked` one. `mark` is the unique id of the call that caused the change.
 */
interface Entry {
  readonly procedure: string;
  readonly json: string;
  readonly mark: string;
}

/**
 * Applies an effect, unless one with the same mark was already applied. The function is called
 * again if its promise rejects.
 */
export type ApplyEffect = (entry: Entry) => Promise<void>;

/** The state of each procedure as JSON text, by procedure name. */
type States = Readonly<Record<string, string>>;

const DONE = { ok: true, result: {} } as const;
/** No validation is needed, because only `ProcedureState` calls these procedures. */
const UNCHECKED = { checkArguments: () => '', checkResult: () => '' };

/**
 * The two procedures of the private replier. One stores a new state; the other stores an effect and
 * then applies it. `isApplied` can always return false, because `apply` skips duplicates.
 */
const createStorageProcedures = (apply: ApplyEffect): Procedure[] => [
  {
    ...UNCHECKED,
    name: STATE_PROCEDURE,
    effect: 'journal',
    initialState: {},
    decide: (_states, entry) => ({ outcome: DONE, effect: entry }),
    reduce: (states, entry) => {
      const { procedure, json } = entry as Entry;
      return { ...(states as States), [procedure]: json };
    },
  },
  {
    ...UNCHECKED,
    name: EFFECT_PROCEDURE,
    effect: 'marked',
    prepare: async (entry) => ({ outcome: DONE, effect: entry }),
    isApplied: async () => false,
    apply: (entry) => apply(entry as Entry),
  },
];

/** An in-memory transport for an endpoint that only calls itself. */
class LocalMail implements ReplierMail {
  readonly endpoint: string;
  private readonly clock: Clock;
  private readonly posted = new Map<string, Announcement & { readonly text: string }>();
  private changed = new AbortController();

  constructor(endpoint: string, clock: Clock) {
    this.endpoint = endpoint;
    this.clock = clock;
  }

  async post(_to: string, kind: MailKind, name: string, text: string): Promise<Posting> {
    this.posted.set(`${kind} ${name}`, { from: this.endpoint, kind, name, text });
    this.wake();
    return 'posted';
  }

  async withdraw(_to: string, kind: MailKind, name: string): Promise<void> {
    this.posted.delete(`${kind} ${name}`);
  }

  announced(): readonly Announcement[] {
    return [...this.posted.values()];
  }

  read({ kind, name }: Announcement): MailReading {
    const text = this.posted.get(`${kind} ${name}`)?.text;
    if (text === undefined) return { kind: 'absent' };
    return { kind: 'text', text, bytes: Buffer.byteLength(text) };
  }

  answers(): readonly never[] {
    return [];
  }

  setAside({ from, kind, name }: Announcement): Promise<void> {
    return this.withdraw(from, kind, name);
  }

  wait(untilMs: number): Promise<void> {
    return this.clock.sleep(Math.max(0, untilMs - this.clock.now()), this.changed.signal);
  }

  /** Ends all waits. */
  wake(): void {
    this.changed.abort();
    this.changed = new AbortController();
  }
}

export class ProcedureState {
  /**
   * False once the journal has failed or been closed. A new `ProcedureState` may then reopen it.
   */
  isOpen = true;
  private readonly mail: LocalMail;
  private readonly replier: Replier;
  private readonly requester: Requester;
  private readonly stopping = new AbortController();
  private readonly started: Promise<void>;
  private readonly running: Promise<void>;

  constructor(context: MemberCallContext, rank: number, apply: ApplyEffect) {
    const { epoch, incarnation, ports, mayAct } = context;
    const { clock, random, log } = ports;
    const endpoint = `kept-${rank}`;
    this.mail = new LocalMail(endpoint, clock);
    const common = { epoch, endpoint, mail: this.mail, clock, random, key: null };
    this.replier = new Replier({
      ...common,
      incarnation,
      log,
      journal: new Journal(ports.journal(epoch, endpoint)),
      procedures: createStorageProcedures(apply),
      isPaused: () => !mayAct(),
      isAlive: () => true,
      settings: { requestBytesMax: REQUESTED_LIMITS.requestBytesMax },
    });
    this.requester = new Requester({ ...common, peer: endpoint });
    this.started = this.replier.start();
    this.running = this.started
      .then(() => this.replier.run(this.stopping.signal))
      .catch((error: unknown) => this.requester.peerGone(messageOf(error)))
      .then(() => {
        this.isOpen = false;
        this.mail.wake();
        return this.requester.close();
      });
  }

  /**
   * The JSON of a procedure's state, or null if it has none yet. Rejects if the journal is
   * unusable.
   */
  async stateOf(procedure: string): Promise<string | null> {
    await this.started;
    const table = this.replier.current?.state.table;
    if (table === undefined)
      throw new FlockstepError(
        'E_STORE',
        `cannot read the saved state of procedure '${procedure}', because ` +
          (this.stopping.signal.aborted
            ? 'this member has stopped serving the procedure'
            : 'the call journal was closed after an earlier error'),
      );
    const states = (table.states.get(STATE_PROCEDURE) ?? {}) as States;
    return Object.hasOwn(states, procedure) ? (states[procedure] ?? null) : null;
  }

  /**
   * Commits a new state or an effect. A successful reply means that the state is durable, or that
   * the effect is durable and has been applied.
   */
  async commit(kind: 'state' | 'effect', entry: Entry): Promise<CallResult> {
    await this.started;
    const steps = [
      { step: kind === 'state' ? STATE_PROCEDURE : EFFECT_PROCEDURE, arguments: entry },
    ];
    return callResultOf(await this.requester.call(steps));
  }

  close(): Promise<void> {
    this.stopping.abort();
    return this.running;
  }
}
