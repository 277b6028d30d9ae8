/**
 * The commands that run whole masters, with the default timing, one worker each and one shard.
 *
 *   inputs x=10s…            creates inputs, whose commands take this long
 *   start HOST…              starts a master on each host; the first is root
 *   freeze-at-commit HOST    stops the host and its clocks when it is about to link a commit
 *   break-locks HOST         makes its mount grant every lock
 *   stale-read HOST PHASE    answers the next read of its register with an old copy
 *   replay HOST PHASE        makes its register show an old message in new frames
 *   lose-mail HOST           keeps its calls and answers out of its register
 *   repeat-first-call HOST   makes its register show its first call again
 *   repair HOST              ends the last three faults
 *   call HOST HOST           calls `tickets.take` on the second host
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { SharedDirectory } from '../../../src/base/ports/directory.ts';
import type { MasterPorts } from '../../../src/base/ports/master.ts';
import { MEMBERSHIP_DEFAULTS } from '../../../src/coordinator/members/options.ts';
import { PeerRegister } from '../../../src/coordinator/members/peers.ts';
import type { Calls, Procedure } from '../../../src/coordinator/rpc/index.ts';
import { runMaster } from '../../../src/runner/master/master.ts';
import type { MasterOptions } from '../../../src/runner/master/options.ts';
import { defaults } from '../../model/cluster.ts';
import { overriding } from '../overriding.ts';
import { PhasePrinter } from './phases.ts';
import { RecordPrinter } from './records.ts';
import { RegisterTap, type RegisterFaults } from './registers.ts';
import { clientOf, HOSTS, parseSeconds, type Commands, type Session } from './session.ts';
import { watchWorkers } from './workers.ts';

const OPTIONS: MasterOptions = {
  ...defaults,
  ...MEMBERSHIP_DEFAULTS,
  workers: 1,
  shards: 1,
  feedback: false,
  timeoutMs: 0,
  carrier: 'in-place',
  renewJitter: 0,
};

const NEVER = new AbortController().signal;
const RESULT = /^output\/(results\/\w+\/(\w+)\.json)$/;

class Masters {
  readonly records: RecordPrinter;
  private readonly session: Session;
  private readonly phases: PhasePrinter;
  private readonly taps = new Map<string, RegisterTap>();
  private readonly calls = new Map<string, Calls>();
  private staleRead: { readonly path: string; readonly bytes: Uint8Array } | null = null;
  /** The host that has just been given a stale copy, or null. */
  private staleReader: string | null = null;

  constructor(session: Session, context: TestContext) {
    this.session = session;
    this.records = new RecordPrinter(session);
    this.phases = new PhasePrinter(session);
    this.watchResults();
    this.watchStaleFrames(context);
  }

  start(hosts: readonly string[]): void {
    for (const [rank, host] of hosts.entries()) {
      const process = this.session.createProcess(host, {
        command: (input) => ({
          files: { answer: host },
          durationMs: parseSeconds(Buffer.from(input).toString().split('=')[1] ?? ''),
        }),
      });
      const tap = new RegisterTap(this.session, host, (decision) =>
        this.phases.printDecision(hosts, decision),
      );
      this.taps.set(host, tap);
      const running = process.run(async (ports) => {
        const { exitCode, error } = await runMaster(
          { ...OPTIONS, size: hosts.length, rank },
          this.watchPorts(host, ports),
          {
            drain: NEVER,
            now: NEVER,
            onEvent: () => {},
            ...(this.session.isWatching('mail') && {
              calls: {
                procedures: [this.ticketProcedure(host)],
                onOpen: (calls) => void this.calls.set(host, calls),
              },
            }),
          },
        );
        this.session.print(
          `${host}  exits with status ${exitCode}${error ? `, ${error.code}` : ''}`,
        );
      });
      void running.then((exit) => {
        if (exit.kind === 'threw') throw exit.error;
      });
    }
  }

  setFaults(host: string, faults: RegisterFaults): void {
    this.tapOf(host).faults = faults;
  }

  serveStaleCopy(host: string, phase: string): void {
    const tap = this.tapOf(host);
    this.staleRead = { path: tap.path, bytes: tap.oldContent(phase) };
  }

  async call(caller: string, callee: string): Promise<void> {
    const outcome = await this.calls.get(caller)?.call(clientOf(callee), 'tickets.take', {});
    const text = outcome?.kind === 'replied' ? JSON.stringify(outcome.result) : outcome?.kind;
    this.session.note('mail', caller, `the call returns ${text}`);
  }

  private tapOf(host: string): RegisterTap {
    return this.taps.get(host) ?? assert.fail(`${host} has not been started`);
  }

  private watchPorts(host: string, ports: MasterPorts): MasterPorts {
    const { session, records, phases } = this;
    let incarnations = 0;
    const currentId = (): string => `${host.toLowerCase()}${incarnations}`.repeat(16);
    const nextIncarnation = (): string => {
      incarnations += 1;
      return currentId();
    };
    const directory = records.watch(host, phases.watchNonces(host, ports.directory));
    return {
      ...ports,
      incarnation: nextIncarnation(),
      nextIncarnation,
      directory: this.tapOf(host).watch(this.withStaleReads(host, directory), currentId),
      locks: phases.watchLocks(host, ports.locks),
      workers: (...job) =>
        watchWorkers(session, host, ports.workers(...job), (item) => records.nameOf(item)),
      log: {
        ...ports.log,
        debug: (fields) => {
          const { token, expected } = fields as { token?: string; expected?: string };
          if (expected !== undefined)
            session.note('frames', host, `rejects token ${token}, and waits for ${expected}`);
        },
      },
    };
  }

  private withStaleReads(host: string, directory: SharedDirectory): SharedDirectory {
    return overriding(directory, {
      readFresh: (path, ...rest) => {
        if (path !== this.staleRead?.path) return directory.readFresh(path, ...rest);
        const { bytes } = this.staleRead;
        this.staleRead = null;
        this.staleReader = host;
        return bytes;
      },
    });
  }

  /** Ignoring a frame has no effect on any port, so it can be seen only in the reader's state. */
  private watchStaleFrames(context: TestContext): void {
    const { accept } = PeerRegister.prototype as Pick<PeerRegister, 'accept'>;
    const print = (register: PeerRegister, sequence: number, known?: number): void => {
      if (this.staleReader === null) return;
      const verdict = register.frame?.sequence === sequence ? 'accepts' : 'ignores';
      const text = `reads frame ${sequence} of ${register.file.path} after frame ${known}`;
      this.session.note('frames', this.staleReader, `${text}, and ${verdict} it`);
      this.staleReader = null;
    };
    const spy: PeerRegister['accept'] = function (this: PeerRegister, way, frame) {
      const known = this.frame?.sequence;
      const isOwn = accept.call(this, way, frame);
      print(this, frame.sequence, known);
      return isOwn;
    };
    context.mock.method(PeerRegister.prototype, 'accept', spy);
  }

  private watchResults(): void {
    const { files } = this.session.world;
    const link = files.link.bind(files);
    files.link = (client, path, ...rest) => {
      const isLinked = link(client, path, ...rest);
      const [, name, item] = RESULT.exec(path) ?? [];
      const text = item && `publishes ${this.records.nameOf(item)} as ${name}`;
      if (text && isLinked) this.session.note('results', HOSTS[client] ?? '', text);
      return isLinked;
    };
  }

  private ticketProcedure(host: string): Procedure {
    let ticket = 40;
    return {
      name: 'tickets.take',
      effect: 'outside',
      checkArguments: () => '',
      checkResult: () => '',
      run: () => {
        ticket += 1;
        this.session.note('mail', host, `runs tickets.take, which hands out ticket ${ticket}`);
        return Promise.resolve({ ok: true, result: { ticket } });
      },
    };
  }
}

export const masterCommands = (session: Session, context: TestContext): Commands => {
  const masters = new Masters(session, context);
  const { files, faults } = session.world;
  return {
    inputs: (...inputs) => {
      for (const input of inputs) files.put(`input/${input.split('=')[0]}`, Buffer.from(input));
    },
    start: (...hosts) => masters.start(hosts),
    'freeze-at-commit': (host) => void masters.records.freezing.add(host),
    'break-locks': (host) =>
      faults.update({ locks: [{ client: clientOf(host), mode: 'always-grant' }] }),
    'stale-read': (host, phase) => masters.serveStaleCopy(host, phase),
    replay: (host, replayedPhase) => masters.setFaults(host, { replayedPhase }),
    'lose-mail': (host) => masters.setFaults(host, { losesMail: true }),
    'repeat-first-call': (host) => masters.setFaults(host, { repeatsFirstCall: true }),
    repair: (host) => masters.setFaults(host, {}),
    call: (caller, callee) => void masters.call(caller, callee),
  };
};
