/**
 * A job as one master works on it, whatever views come and go: its workers, the ledger, the work in hand,
 * and its looks at the inputs.
 *
 * Guarantee: while it is paused nothing is started, published or written to the ledger; what runs goes on,
 * and its results wait.
 */
import { FlockstepError } from '../errors.ts';
import type { WorkerPool } from '../ports/workers.ts';
import type { View } from '../protocol/records.ts';
import { LatestFailures } from './latest-failures.ts';
import { Ledger } from './ledger.ts';
import type { Membership } from './membership.ts';
import { endRound, type JobRound } from './rounds.ts';
import { Work } from './work.ts';

/** A share of the inputs: the names that belong to `rank` of `size` masters by their digest. */
export interface Share {
  readonly rank: number;
  readonly size: number;
}

export interface JobWorkContext {
  /** Of the first view. */
  readonly start: Membership;
  /** As WorkContext.permit. */
  readonly permit: () => Promise<void>;
  readonly fatal: (error: unknown) => void;
  /** As WorkContext.stop. */
  readonly stop: () => void;
  /** Something may begin now. */
  readonly isOpen: () => boolean;
  /** Commands are ended by force. */
  readonly isKilling: () => boolean;
}

export class JobWork {
  pool: WorkerPool | null = null;
  ledger: Ledger | null = null;
  work: Work | null = null;
  /** Of all members, while this master is root. */
  readonly failures = new LatestFailures();
  private readonly context: JobWorkContext;
  /** Resolves once the workers can run commands. */
  private poolReady: Promise<void> = Promise.resolve();
  private readonly workOpened: Promise<Work>;
  private tellWork: (work: Work) => void = () => undefined;
  private isLoaded = false;
  private load: Promise<void> | null = null;
  /** Workers that were ready before the ledger was open. */
  private readonly readyEarly: number[] = [];
  /** Scans of the inputs and replays, one after the other. */
  private chores: Promise<void> = Promise.resolve();
  private choresOpen = 0;
  private scansAsked = 0;
  private scans = 0;
  private importing: Promise<void> = Promise.resolve();
  /** A scan was given up because this master was asked to stop. */
  private owes = false;
  private round: JobRound | null = null;

  constructor(context: JobWorkContext) {
    this.context = context;
    this.workOpened = new Promise((resolve) => (this.tellWork = resolve));
  }

  /** The ledger has been read: work can be judged. */
  get isReady(): boolean {
    return this.isLoaded;
  }

  startWorkers(): void {
    if (this.pool !== null) return;
    const { ports, view, incarnation, control } = this.context.start;
    const pool = ports.workers(view.epoch, incarnation);
    this.pool = pool;
    this.poolReady = pool.start({
      ready: (worker) => {
        if (this.work === null) this.readyEarly.push(worker);
        else this.work.workerReady(worker);
      },
      result: (result) => {
        if (result.released !== true) control.onRan?.(result.durationMs);
        this.work?.workerResult(result);
      },
      bring: async (input) => (await this.workOpened).bring(input),
      died: (reason, cause) => {
        // Whoever was asked to stop at once has stopped, also where that took force.
        const code = this.context.isKilling() ? 'E_INTERRUPTED' : 'E_WORKERS';
        this.context.fatal(
          cause ?? new FlockstepError(code, `the process that runs the commands ended: ${reason}`),
        );
      },
    });
    // Awaited when the ledger is open; whatever fails before that is told instead.
    this.poolReady.catch(() => undefined);
  }

  /** The ledger and the work on it; made once, in the first view that came so far. */
  open({ shards, ...about }: { readonly shards: number } & JobRound, membership: Membership): void {
    this.round = about;
    const { round, outdated } = about;
    if (this.work !== null) return;
    const { options, ports, incarnation, view, control } = membership;
    const { directory, clock, random, locks, log } = ports;
    const { epoch } = view;
    const ledger = new Ledger(
      {
        epoch,
        shards,
        view: view.view,
        incarnation,
        members: view.members.map((member) => member.incarnation),
        maxAttempts: options.maxAttempts,
        round,
        outdated,
        isFounded: view.cause.kind === 'founded',
        companyMs: () => this.work?.companyMs ?? 0,
        // A limit is judged by what the ledger holds.
        failuresWait: options.maxFailures === undefined,
        ...(options.snapshotEvery === undefined ? {} : { snapshotEvery: options.snapshotEvery }),
      },
      { directory, locks, clock, random, log },
    );
    const work = new Work({
      options,
      epoch,
      host: membership.inputs.identity?.host ?? '',
      clock,
      asksServer: () => ports.readsQuickly?.() === false,
      corpus: ports.corpus(epoch),
      pool: this.pool as WorkerPool,
      ledger,
      emit: control.onEvent,
      permit: this.context.permit,
      stop: this.context.stop,
      nudge: () => ports.wakeup.nudge(),
      fatal: this.context.fatal,
    });
    this.ledger = ledger;
    this.work = work;
    this.tellWork(work);
    for (const worker of this.readyEarly.splice(0)) work.workerReady(worker);
  }

  /** Reads the ledger, once in a life. Workers must be able to run when it resolves. */
  ready(): Promise<void> {
    this.load ??= (async () => {
      await this.ledger?.recover();
      await this.poolReady;
      this.isLoaded = true;
      if (this.context.isOpen()) this.work?.open();
      this.context.start.ports.wakeup.nudge();
    })();
    // Told by whoever awaits it.
    this.load.catch(() => undefined);
    return this.load;
  }

  /** The view is qualified: the ledger enters it, what waited goes on, and new work may begin. */
  resume(view: View): void {
    const { ledger, work } = this;
    const members = view.members.map((member) => member.incarnation);
    if (ledger !== null && ledger.view !== view.view)
      ledger.enterView({ view: view.view, members });
    ledger?.thaw('view');
    if (this.isLoaded) work?.open();
    const loaded = this.ready();
    this.chore(async () => {
      await loaded;
      await ledger?.fence();
      // Decisions of masters that this view has dropped.
      await work?.replayCommitting();
    });
  }

  /** No proof stands: nothing begins. */
  pause(): void {
    this.work?.pause();
    void this.ledger?.freeze('view');
  }

  /** Resolves when no transaction of this master is under way. Only while suspended. */
  async quieted(): Promise<void> {
    await this.ledger?.freeze('view');
  }

  /** Its inputs have been asked for: work has begun in some view. */
  get hasBegun(): boolean {
    return this.scansAsked > 0;
  }

  /** Adds a share of the inputs to the ledger; one scan after the other. */
  scan(share: Share): void {
    this.scansAsked += 1;
    this.chore(async () => {
      await this.ready();
      this.importing = this.import(share);
      this.importing.catch((error: unknown) => this.context.fatal(error));
    });
  }

  private async import(share: Share): Promise<void> {
    if ((await this.work?.imports.ask(share)) === false) this.owes = true;
    this.scans += 1;
  }

  /** All masters have looked at their shares: this one adds what the others did not see. */
  lookAgain(): void {
    const { work, importing } = this;
    if (work === null) return;
    this.importing = Promise.all([importing, work.imports.lookAgain()]).then(() => undefined);
    this.importing.catch((error: unknown) => this.context.fatal(error));
  }

  /** Resolves when nothing of the inputs is looked at any more. */
  async importsDone(): Promise<void> {
    await this.importing;
  }

  /** Nothing of what it was asked to import is outstanding. */
  get hasImported(): boolean {
    return this.scans > 0 && this.scans === this.scansAsked && !this.owes;
  }

  /** Something beside the commands is under way, or waits to be. */
  get isBusy(): boolean {
    return this.choresOpen > 0;
  }

  /** Root's, when a run begins: what its options say of items that have ended. */
  beginRound(round: JobRound): void {
    const { options, control } = this.context.start;
    const { commandBefore } = round;
    this.chore(async () => {
      await this.ready();
      const { ledger } = this;
      if (ledger === null) return;
      const { done, failed } = ledger.counts();
      const finished = options.retryFailed === true ? done : done + failed;
      if (commandBefore !== null && options.rerun === undefined && finished > 0)
        control.onEvent({ kind: 'command-changed', finished, before: commandBefore });
      if (options.retryFailed === true) await ledger.retryFailed();
    });
  }

  /** Nothing is left of the job: another run with the same wish runs its items once more. */
  async endRound(membership: Membership): Promise<void> {
    if (this.round === null || this.round.outdated.size === 0) return;
    await endRound(membership.ports, membership.view.epoch, this.round.round);
  }

  private chore(part: () => Promise<void>): void {
    this.choresOpen += 1;
    this.chores = this.chores.then(part).then(() => {
      this.choresOpen -= 1;
      this.context.start.ports.wakeup.nudge();
    });
    this.chores.catch((error: unknown) => this.context.fatal(error));
  }
}
