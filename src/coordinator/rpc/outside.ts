/**
 * Makes one call to root from a process that is not a member of the view [P-244].
 *
 * Root polls only the members' state files, so this caller exchanges messages as files in its own
 * mailbox directory. Root lists mailboxes only rarely, so while it waits, the caller also creates a
 * wake-up file that prompts root to check. Root is addressed by rank: if it dies, its successor
 * finds the call.
 */
import { layout } from '../../base/records/layout.ts';
import type { ClusterKey } from '../../base/records/cluster-key.ts';
import type {
  Announcement,
  MailKind,
  MailPort,
  MailReading,
  Posting,
} from '../../base/ports/mail.ts';
import { ignoreFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import { wakeupPath, wakeRoot } from '../members/wakeup-file.ts';
import { nextPollMs } from '../members/rules/intervals.ts';
import { endpointOfRank, MailDirectories, stemOf } from './mail-directories.ts';
import { Requester } from './requester.ts';
import { callResultOf, type CallResult } from './service.ts';
import type { ControlPorts } from '../../base/ports/master.ts';

const ROOT = endpointOfRank(0);
const WAKE_INTERVAL_MS = 1_000;
const POLL = { leastMs: 20, mostMs: 500 };
const SUBDIRECTORIES = ['calls', 'replies', 'refusals'];

type OutsidePorts = Pick<ControlPorts, 'directory' | 'clock' | 'random'>;

export interface OutsideCall {
  readonly epoch: string;
  /** Returns the id of the run that is currently active. */
  readonly run: () => string;
  readonly key: ClusterKey;
  readonly procedure: string;
  readonly args: object;
  /**
   * False if the call must not be executed again after a view change. Root then stores its reply
   * durably, so that the next root can answer a retry without running the call.
   */
  readonly isRepeatable?: boolean;
  readonly signal: AbortSignal;
}

class OutsideMail implements MailPort {
  readonly endpoint: string;
  private readonly ports: OutsidePorts;
  private readonly call: OutsideCall;
  private readonly id: string;
  private readonly mailbox: string;
  private readonly directories: MailDirectories;
  private readonly posted = new Set<string>();
  private readonly wokenRuns = new Set<string>();
  private readonly closing = new AbortController();
  private waking: Promise<void> = Promise.resolve();
  private postedAtMs = 0;

  constructor(ports: OutsidePorts, call: OutsideCall) {
    this.ports = ports;
    this.call = call;
    this.id = ports.random.hex(16);
    this.endpoint = `user-${this.id.slice(0, 24)}`;
    this.mailbox = layout.mailbox(call.epoch, ROOT, this.endpoint);
    this.directories = new MailDirectories({
      ...ports,
      epoch: call.epoch,
      endpoint: this.endpoint,
    });
  }

  /** Also creates the directories for answers, so that this client never caches them as absent. */
  async open(): Promise<void> {
    for (const name of SUBDIRECTORIES)
      await this.ports.directory.makeDirectory(`${this.mailbox}/${name}`);
    this.waking = this.keepWaking();
  }

  /** Keeps creating the wake-up file for the active run, until `close` is called. */
  private async keepWaking(): Promise<void> {
    const { directory, clock } = this.ports;
    const { signal } = this.closing;
    while (!signal.aborted) {
      const run = this.call.run();
      this.wokenRuns.add(run);
      // Without the wake-up file, root finds the call with its next periodic listing.
      await wakeRoot(directory, run, this.id).catch(ignoreFailure);
      await clock.sleep(WAKE_INTERVAL_MS, signal);
    }
  }

  post(to: string, kind: MailKind, name: string, text: string): Promise<Posting> {
    if (!this.posted.has(name)) this.postedAtMs = this.ports.clock.now();
    this.posted.add(name);
    return this.directories.write(to, kind, name, text);
  }

  withdraw(to: string, kind: MailKind, name: string): Promise<void> {
    this.posted.delete(name);
    return this.directories.remove(to, kind, name);
  }

  /** Lists root's answers to the calls that are still posted, each under the name of its call. */
  announced(): readonly Announcement[] {
    const listed = this.listAnswers();
    return [...this.posted].flatMap((name) =>
      listed
        .filter((answer) => answer.name === stemOf(answer.kind, name))
        .map((answer) => ({ ...answer, name })),
    );
  }

  /** Treats a failed listing as "no answer yet". The next poll lists again. */
  private listAnswers(): readonly Announcement[] {
    return unlessFailing(() => this.directories.list((replier) => replier === ROOT).mail) ?? [];
  }

  read(announcement: Announcement, maxBytes: number): MailReading {
    return unlessFailing(() => this.directories.read(announcement, maxBytes)) ?? { kind: 'absent' };
  }

  /** Does nothing, because `close` removes the whole mailbox, including any invalid files. */
  setAside(): Promise<void> {
    return Promise.resolve();
  }

  wait(untilMs: number): Promise<void> {
    const { clock } = this.ports;
    const pauseMs = nextPollMs(clock.now() - this.postedAtMs, POLL);
    return clock.sleep(Math.max(0, Math.min(pauseMs, untilMs - clock.now())), this.closing.signal);
  }

  async close(): Promise<void> {
    const { directory } = this.ports;
    this.closing.abort();
    await this.waking;
    for (const run of this.wokenRuns) await directory.remove(wakeupPath(run, this.id));
    for (const subdirectory of directory.listFresh(this.mailbox) ?? []) {
      const path = `${this.mailbox}/${subdirectory}`;
      for (const name of directory.listFresh(path) ?? []) await directory.remove(`${path}/${name}`);
      await directory.removeDirectory(path);
    }
    await directory.removeDirectory(this.mailbox);
  }
}

/** Resolves with root's answer, or when `signal` aborts. Rejects only before anything is sent. */
export const callRoot = async (ports: OutsidePorts, call: OutsideCall): Promise<CallResult> => {
  const { epoch, key, procedure, args, isRepeatable = true, signal } = call;
  const mail = new OutsideMail(ports, call);
  const { endpoint } = mail;
  await mail.open();
  const requester = new Requester({
    ...ports,
    endpoint,
    peer: ROOT,
    epoch,
    mail,
    key,
    limits: { slots: 1 },
    persistent: !isRepeatable,
  });
  const steps = [{ step: procedure, arguments: args }];
  const outcome = await requester.call(steps, { signal, guarded: isRepeatable });
  await requester.close();
  // Leftover files must not hide the outcome. `gc` removes them.
  await mail.close().catch(ignoreFailure);
  return callResultOf(outcome);
};
