/**
 * Runs both endpoints of flockstep's calls in one process, with real directories, journals and
 * registers (the masters' state files). Neither side waits for another process, and a call's entire
 * cost and leftovers can be measured in one place.
 */
import { RealDirectory } from '../../src/host/fs/directory.ts';
import { DirectoryJournalFiles } from '../../src/host/fs/journal.ts';
import { RealClock } from '../../src/host/process/clock.ts';
import { realRandom } from '../../src/host/process/random.ts';
import { DirectoryWakeup } from '../../src/host/fs/registers/wakeup.ts';
import { openCoordinationDirectory } from '../../src/host/fs/open.ts';
import { silentLog } from '../../src/base/ports/log.ts';
import { layout } from '../../src/base/records/layout.ts';
import {
  CALL_ROOM_BYTES,
  registerCapacityBytes,
  shardsFor,
} from '../../src/base/records/limits.ts';
import { PeerRegister, Peers } from '../../src/coordinator/members/peers.ts';
import { OwnRegister } from '../../src/coordinator/members/register.ts';
import { newFrameState, type FrameState } from '../../src/coordinator/members/rules/register.ts';
import { CallService } from '../../src/coordinator/rpc/service.ts';
import { CallTally } from '../../src/coordinator/rpc/tally.ts';
import { procedures } from './call-procedures.ts';

const SIZE = 2;
const BEAT_MS = 100;
const EPOCH = 'be'.repeat(32);

const incarnationOf = (rank: number): string => String(rank).padStart(32, '0');

const stateOf = (rank: number): FrameState => ({
  ...newFrameState({ run: 'bench', rank, incarnation: incarnationOf(rank) }),
  epoch: EPOCH,
  view: 1,
  lifecycle: 'running',
  work: {
    idle: false,
    active: 1,
    published: 1,
    failed: 0,
    attempts: 1,
    imported: true,
    unbegun: 0,
    positions: Array.from({ length: shardsFor(SIZE) }, () => 1000),
  },
});

export interface End {
  readonly own: OwnRegister;
  readonly peers: Peers;
  readonly service: CallService;
}

export class CallEnds {
  /** `first` uses persistent call sessions, and `second` does not. */
  readonly first: End;
  readonly second: End;
  readonly directory: RealDirectory;
  private readonly clock = new RealClock();
  private readonly beating: NodeJS.Timeout;

  private constructor(directory: RealDirectory) {
    this.directory = directory;
    this.first = this.endOf(0, true);
    this.second = this.endOf(1, false);
    const ends = [this.first, this.second];
    // Poll and send heartbeats, as a master's main loop would.
    this.beating = setInterval(() => {
      for (const { own, peers, service } of ends) {
        peers.pollAll();
        own.beat();
        service.poll();
      }
    }, BEAT_MS);
  }

  static async open(root: string): Promise<CallEnds> {
    await openCoordinationDirectory(root, { create: true });
    const directory = new RealDirectory(root);
    // Declare both endpoints to be on the same host, so that registers are not synced to disk.
    directory.medium.setReach({ here: SIZE, elsewhere: 0 });
    await directory.makeDirectory(layout.state(EPOCH));
    return new CallEnds(directory);
  }

  /** Calls the other endpoint, and throws unless the reply is a success. */
  async call(from: End, procedure: 'bench.echo' | 'bench.add'): Promise<void> {
    const to = from === this.first ? 1 : 0;
    const said = await from.service.call(to, procedure, { value: 7 });
    if (said.kind !== 'replied' || !said.ok) throw new Error(JSON.stringify(said));
  }

  /** Makes `count` calls, with up to `lanes` in flight at once. */
  async calls(
    from: End,
    procedure: 'bench.echo' | 'bench.add',
    count: number,
    lanes: number,
  ): Promise<void> {
    let left = count;
    const lane = async (): Promise<void> => {
      while (left > 0) {
        left -= 1;
        await this.call(from, procedure);
      }
    };
    await Promise.all(Array.from({ length: lanes }, lane));
  }

  async close(): Promise<void> {
    clearInterval(this.beating);
    await Promise.all([this.first, this.second].map(({ service }) => service.close()));
    for (const { own } of [this.first, this.second]) own.close();
  }

  private ownOf(initial: FrameState): OwnRegister {
    const capacity = registerCapacityBytes(SIZE, CALL_ROOM_BYTES);
    return new OwnRegister({
      clock: this.clock,
      memberTtlMs: Number.POSITIVE_INFINITY,
      capacity,
      initial,
      writer: this.directory.createRegister(layout.register(initial.incarnation), capacity),
      onError: (error) => {
        throw error;
      },
    });
  }

  private endOf(rank: number, persistent: boolean): End {
    const { clock, directory } = this;
    const own = this.ownOf(stateOf(rank));
    const peer = new PeerRegister(directory, clock, incarnationOf(1 - rank));
    const peers = new Peers(new Map([[1 - rank, peer]]));
    const wakeup = new DirectoryWakeup({
      clock,
      watched: directory.hostPath(layout.registers),
      ignore: (name) => name.startsWith(incarnationOf(rank)),
    });
    const service = new CallService({
      epoch: EPOCH,
      rank,
      incarnation: incarnationOf(rank),
      host: 'bench',
      own,
      peers,
      ports: {
        directory,
        clock,
        random: realRandom,
        wakeup,
        log: silentLog,
        clusterKey: null,
        journal: (epoch, endpoint) =>
          new DirectoryJournalFiles(directory.hostPath(layout.callJournal(epoch, endpoint))),
        outbox: (epoch, endpoint, to) =>
          new DirectoryJournalFiles(directory.hostPath(layout.callOutbox(epoch, endpoint, to))),
      },
      mayAct: () => true,
      procedures,
      persistent,
      outbox: null,
      drainMs: 1_000,
      tally: new CallTally(),
    });
    return { own, peers, service };
  }
}
