/**
 * Runs calls between two real processes, a requester (caller) and a replier (callee), on a real
 * directory, and then checks the protocol's invariants. At any file operation, the fault shim (a
 * preloaded library) may kill a process or return a false result. Killed processes are restarted
 * until all calls have completed; each start is called a "life".
 *
 * The checks use logs written as events happen: effects when they occur, replies before they are
 * published, and outcomes when the caller receives them. The procedures' state is read from the
 * replier's journal at the end.
 */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { DirectoryJournalFiles } from '../../src/host/fs/journal.ts';
import { Journal } from '../../src/coordinator/rpc/journal.ts';
import { parseSealedReply } from '../../src/coordinator/rpc/rules/envelope.ts';
import { recover } from '../../src/coordinator/rpc/rules/replier/recovery.ts';
import type { CallTable } from '../../src/coordinator/rpc/rules/replier/table.ts';
import { STATUS } from '../../src/coordinator/rpc/rules/status.ts';
import type { Reply } from '../../src/base/records/generated/reply.ts';
import { layout } from '../../src/base/records/layout.ts';
import { ChildLink } from '../calls/child-link.ts';
import { journalEffects, testProcedures } from '../calls/procedures.ts';
import type { Shim } from '../fault/shim.ts';
import { digestOf, OTHER, otherWorks, REPLIER, groupsOf, type Work } from './call-job-work.ts';
import type { ReplierJobPlan, ReplierStarted } from './call-job-replier.ts';
import type { OutcomeLine, RequesterJobPlan } from './call-job-requester.ts';
import { linesIn, namesIn } from './fs.ts';

export type Role = 'replier' | 'requester';

const PROGRAMS = {
  replier: '../support/call-job-replier.js',
  requester: '../support/call-job-requester.js',
} as const;

/**
 * A timeout to detect a stuck session. It is longer than any working session takes, even on a busy
 * machine.
 */
const JOB_MS = 300_000;
const LIVES_MAX = 12;

export interface JobWish {
  /** Returns the fault injection rules for a process's n-th start, counting from 1. */
  readonly rules?: (role: Role, life: number) => readonly string[];
  readonly mutant?: ReplierJobPlan['mutant'];
  readonly isLarge?: boolean;
}

export interface Death {
  readonly role: Role;
  readonly life: number;
  /** Whether the process died before it had read its journal. */
  readonly wasStarting: boolean;
  /**
   * `at` gives the file operation, the moment of the kill and the path. `bytes` is the data being
   * written, if any.
   */
  readonly at: string;
  readonly bytes: string;
}

interface Published {
  readonly to: string;
  readonly kind: 'reply' | 'refusal';
  readonly name: string;
  readonly reply: Reply;
}

/** Statuses that a replier must never return to a requester that follows the protocol. */
const NEVER: ReadonlySet<number> = new Set([
  STATUS.SEQ_MISORDERED,
  STATUS.SEQ_FALSE_RETRY,
  STATUS.BADSLOT,
]);

const SLOTS = 4;

export class CallJob {
  readonly home = mkdtempSync(join(realpathSync(tmpdir()), 'flockstep-call-job-'));
  readonly epoch = randomBytes(32).toString('hex');
  readonly deaths: Death[] = [];
  readonly starts: ReplierStarted[] = [];
  /**
   * The file operations whose reply was lost, each with the operation, the kind of fault and the
   * path.
   */
  lost: readonly string[] = [];
  /** The number of calls whose caller received a reply. */
  replied = 0;
  private readonly shim: Shim;
  private readonly wish: JobWish;
  private readonly links = new Map<Role, ChildLink>();
  private hasEnded = false;

  constructor(shim: Shim, wish: JobWish) {
    this.shim = shim;
    this.wish = wish;
    for (const folder of ['shared', 'marks']) mkdirSync(join(this.home, folder));
  }

  /** Runs the session to completion and checks all invariants. */
  static async run(shim: Shim, wish: JobWish = {}): Promise<CallJob> {
    const job = new CallJob(shim, wish);
    try {
      await job.drive();
      await job.check();
    } catch (error) {
      const deaths = job.deaths.map(({ role, life, at }) => `${role} ${life} died: ${at}`);
      throw new Error(`${(error as Error).message}\n${deaths.join('\n')}`, { cause: error });
    } finally {
      await job.end();
    }
    return job;
  }

  private async drive(): Promise<void> {
    const late = new AbortController();
    const stuck = delay(JOB_MS, undefined, { signal: late.signal }).then(
      () => assert.fail(`stuck: ${this.lying().join(' ')}`),
      () => undefined,
    );
    const both = Promise.all([this.live('replier'), this.live('requester')]);
    try {
      await Promise.race([both, stuck]);
    } finally {
      late.abort();
      this.hasEnded = true;
      both.catch(() => undefined);
    }
  }

  /** Runs a process, and restarts it whenever it is killed, until the requester is done. */
  private async live(role: Role): Promise<void> {
    for (let life = 1; !this.hasEnded; life += 1) {
      assert(life <= LIVES_MAX, `${role} dies again and again`);
      const rulesFile = join(this.home, `rules-${role}-${life}`);
      const rules = this.wish.rules?.(role, life) ?? [];
      const environment = rules.length === 0 ? {} : this.shim.alone(rulesFile, rules);
      const { home, epoch } = this;
      const plan: ReplierJobPlan & RequesterJobPlan = {
        home,
        epoch,
        mutant: this.wish.mutant ?? null,
        isLarge: this.wish.isLarge ?? false,
      };
      const link = new ChildLink(PROGRAMS[role], plan, environment);
      this.links.set(role, link);
      const started = await link.ask<ReplierStarted>('start');
      if (role === 'replier' && started !== null) this.starts.push(started);
      if (role === 'requester' && started !== null && (await link.ask('done')) !== null) {
        this.hasEnded = true;
        for (const each of this.links.values()) await each.kill();
        return;
      }
      await link.ended;
      if (this.hasEnded) return;
      assert.equal(link.signal, 'SIGKILL', `${role} has ended by itself`);
      const [at = '', ...bytes] = linesIn(`${rulesFile}.struck`);
      const wasStarting = started === null;
      this.deaths.push({ role, life, wasStarting, at, bytes: bytes.join('\n') });
      this.checkBounds();
    }
  }

  private async end(): Promise<void> {
    this.hasEnded = true;
    for (const link of this.links.values()) await link.kill();
    rmSync(this.home, { recursive: true, force: true });
  }

  // The methods below check the invariants.

  private async check(): Promise<void> {
    const table = await this.recovered();
    const marks = [...linesIn(join(this.home, 'acts')), ...this.marks()];
    const count = (digest: string): number =>
      journalEffects(table.states, digest) + marks.filter((mark) => mark.endsWith(digest)).length;
    const outcomes = linesIn(join(this.home, 'outcomes')).map(
      (line) => JSON.parse(line) as OutcomeLine,
    );
    this.lost = readdirSync(this.home)
      .filter((name) => name.endsWith('.struck'))
      .flatMap((name) => linesIn(join(this.home, name)))
      .filter((line) => line.split(' ')[1] === 'lost');
    this.replied = outcomes.filter(({ outcome }) => outcome.kind === 'replied').length;
    for (const work of groupsOf(this.wish.isLarge ?? false).flat())
      checkWork(work, digestOf(work.steps), count, outcomes);
    const [first] = otherWorks('') as [Work];
    checkWork(first, digestOf(first.steps, OTHER), count, outcomes, false);
    this.checkPublished(this.published());
    this.checkLives();
    this.checkBounds();
    for (const { slots } of table.sessions.values())
      for (const { body, state } of slots) {
        assert.notEqual(state, 'running', 'nothing is found running after recovery');
        if (body !== '')
          assert.notEqual(
            (JSON.parse(body) as { status: number }).status,
            STATUS.DELAY,
            'a delay is never kept',
          );
      }
  }

  /**
   * Checks that each sequence number has only one reply body, that sequence numbers increase by
   * one, and that no reply reports a protocol violation.
   */
  private checkPublished(all: readonly Published[]): void {
    const bodies = new Map<string, string>();
    const last = new Map<string, number>();
    const clients = new Map<string, string>();
    const sessions = new Map<string, string>();
    for (const { to, kind, name, reply } of all) {
      const { header } = reply;
      if (kind === 'refusal') {
        assert(
          !NEVER.has(header?.status ?? 0),
          `wrong sequence: ${to} ${name} was told ${header?.status}`,
        );
        continue;
      }
      const body = JSON.stringify(reply.body);
      if (header === null && !body.includes('"create-session"')) {
        // Sessionless calls other than create-session run again on each retry, so their replies may
        // differ. They only query existing state, or remove state that may already be gone.
        const [, clientId = ''] = /"clientId":"([0-9a-f]+)"/.exec(body) ?? [];
        if (clientId === '') continue;
        assert.equal(clients.get(clientId) ?? to, to, 'a client id is given once');
        clients.set(clientId, to);
        continue;
      }
      assert.equal(bodies.get(`${to} ${name}`) ?? body, body, `two bodies of ${name}`);
      bodies.set(`${to} ${name}`, body);
      if (header === null) {
        const [, session = ''] = /"session":"([0-9a-f]+)"/.exec(body) ?? [];
        assert.equal(sessions.get(session) ?? name, name, 'a session is given once');
        sessions.set(session, name);
        continue;
      }
      const slot = `${header.session}.${header.slot}`;
      const before = last.get(slot) ?? 0;
      assert(
        header.sequence === before || header.sequence === before + 1,
        `wrong sequence: ${slot} from ${before} to ${header.sequence}`,
      );
      last.set(slot, header.sequence);
    }
  }

  /**
   * Checks that no slot is running after recovery, and that the journal generation (`life`)
   * increases with every start.
   */
  private checkLives(): void {
    for (const [index, { life, running }] of this.starts.entries()) {
      assert.equal(running, 0, 'a slot is running after recovery');
      assert(life > (this.starts[index - 1]?.life ?? 0), 'lives grow');
    }
  }

  /**
   * Checks that message files do not accumulate in a requester's mailbox directory. Each kind of
   * file (calls, replies and refusals) is limited both per slot and in total over the requester's
   * concurrent sessions.
   */
  private checkBounds(): void {
    const mailboxes = join(this.home, 'shared', layout.callsTo(this.epoch, REPLIER));
    for (const from of namesIn(mailboxes))
      for (const kind of ['calls', 'replies', 'refusals']) {
        const places = namesIn(join(mailboxes, from, kind))
          .filter((name) => !name.includes('.o'))
          .map((name) => name.split('.').slice(0, 2).join('.'));
        for (const place of new Set(places))
          assert(
            // Allow two, because a new file may appear just before its writer removes the previous
            // one.
            places.filter((each) => each === place).length <= 2,
            `too many: ${kind} of ${place}`,
          );
        const sessions = new Set(places.map((place) => place.split('.')[0]));
        assert(
          places.length <= 2 * SLOTS * Math.max(1, sessions.size),
          `too many: ${kind} of ${from}`,
        );
      }
  }

  private marks(): string[] {
    return namesIn(join(this.home, 'marks')).filter((name) => !name.startsWith('.'));
  }

  private published(): Published[] {
    return linesIn(join(this.home, 'published')).flatMap((line) => {
      // A record truncated by a kill belongs to a reply that was never posted.
      if (!line.endsWith('\t')) return [];
      const { text, ...rest } = JSON.parse(line) as Omit<Published, 'reply'> & { text: string };
      const opened = parseSealedReply(text);
      assert(opened.ok);
      return [{ ...rest, reply: opened.value }];
    });
  }

  /** Recovers the state from the journal, as a restarted replier would. */
  private async recovered(): Promise<CallTable> {
    const path = join(this.home, 'shared', layout.callJournal(this.epoch, REPLIER));
    const journal = new Journal(new DirectoryJournalFiles(path));
    const { life, contents } = await journal.open('f'.repeat(32));
    journal.close();
    const never = () => Promise.reject(new Error('nothing runs here'));
    const procedures = testProcedures({
      gate: never,
      act: () => undefined,
      marks: { has: () => false, add: () => undefined },
    });
    const outcome = recover(contents, {
      life,
      reduce: (name, state, effect) => {
        const procedure = procedures.find((each) => each.name === name);
        assert(procedure?.effect === 'journal');
        return procedure.reduce(state ?? procedure.initialState, effect as object);
      },
    });
    assert(outcome.kind !== 'refused', 'the journal is whole');
    assert.deepEqual(outcome.report.damaged, [], 'no kill damages a line that was committed');
    return outcome.table;
  }

  private lying(): string[] {
    return readdirSync(join(this.home, 'shared'), { recursive: true, encoding: 'utf8' });
  }
}

/**
 * Checks that a call took effect at most once, consistently with its outcome, and has at most one
 * distinct reply.
 */
const checkWork = (
  { effect, steps }: Work,
  digest: string,
  count: (digest: string) => number,
  outcomes: readonly OutcomeLine[],
  isKept = true,
): void => {
  const what = JSON.stringify(steps);
  const effects = count(digest);
  const whole = effect === 'none' ? 0 : steps.length;
  assert(effects === 0 || effects === whole, `${effects} effects of ${what}`);
  const own = outcomes.filter((line) => line.digest === digest).map(({ outcome }) => outcome);
  const bodies = new Set<string>();
  for (const outcome of own) {
    if (outcome.kind === 'replied') {
      bodies.add(JSON.stringify(outcome.body));
      assert.equal(outcome.body.status, STATUS.OK, what);
      assert.equal(effects, whole, `replied, ${effects} effects of ${what}`);
    } else if (outcome.kind === 'refused') assert.equal(effects, 0, `refused ${what}`);
    // The outcome is unknown. The journal survives every kill, so this is allowed only for a call
    // of the effect class `outside`, whose effect cannot be repeated if a kill or the loss of the
    // session interrupts it. A caller that does not store its calls (`isKept` is false) is exempt.
    else if (isKept) assert(effect === 'outside', `${what} ends unknown: ${outcome.text}`);
  }
  assert(bodies.size <= 1, `two bodies of ${what}`);
};
