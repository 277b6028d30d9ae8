/**
 * Exhaustively searches the protocol by which masters agree that a job is finished, in which root
 * calls a vote (a ballot). The model has three masters: root, the owner of the only shard (its
 * "voucher"), and one more. Each may write to the shard, read the others' published state (frames)
 * late, and be in a different view. The voucher may die at any moment.
 *
 * The invariant: when root exits, the shard has no open item and no master can still write to it.
 * Each rule that this depends on is also disabled in turn, and the search must then find a job that
 * ends with an open item.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { areShardsQuiet, shardOwner } from '../../../src/runner/ledger/rules/shard-owners.ts';
import {
  INITIAL_PEER_STATE,
  stepPeer,
  stepRoot,
  type PeerBallotState,
  type Ballot,
  type RootBallotState,
  type Vote,
} from '../../../src/coordinator/lifecycle/rules/quiescence.ts';

const SHARD = 1;
const MASTERS = [0, 1, 2] as const;
type Name = (typeof MASTERS)[number];
const ADDS_MAX = 1;
/**
 * The number of ballots per view. quiescence.test.ts covers what happens after a ballot is aborted.
 */
const BALLOTS_MAX = 1;

interface Frame {
  readonly view: number;
  readonly idle: boolean;
  readonly position: number;
  readonly vote: Vote | null;
  readonly ballot: Ballot | null;
}

interface Master {
  readonly view: number;
  readonly isFenced: boolean;
  readonly read: number;
  /** The highest transaction number that this master knows to exist. */
  readonly known: number;
  readonly isFrozen: boolean;
  readonly peer: PeerBallotState;
  /**
   * The last frame read from each peer. Root tracks every other master, and the others track only
   * root.
   */
  readonly sees: readonly (Frame | null)[];
  readonly frame: Frame;
}

interface World {
  /** Whether an item is open after each transaction. */
  readonly log: readonly boolean[];
  readonly logView: number;
  readonly isVoucherDead: boolean;
  readonly root: RootBallotState;
  readonly masters: readonly Master[];
  readonly adds: number;
  readonly ballots: number;
}

/** Each flag disables one rule of the protocol. */
interface Broken {
  /** The voucher answers based on what it has read, ignoring the writes that others report. */
  readonly unread?: true;
  /**
   * A master reports only the position that it has read, omitting transactions that it wrote
   * without reading.
   */
  readonly unreported?: true;
  /**
   * A master that becomes the voucher trusts its earlier reads, instead of fencing the shard first.
   */
  readonly unfenced?: true;
  /** Frames from older views are accepted. */
  readonly anyView?: true;
}

const membersIn = (view: number): readonly Name[] => (view === 1 ? MASTERS : [0, 2]);

const digestOf = (position: number): string => `${position}`;

const vouches = (name: Name, view: number): boolean => {
  const members = membersIn(view);
  return members[shardOwner(SHARD, members.length)] === name;
};

const unsaid: Frame = { view: 1, idle: false, position: 0, vote: null, ballot: null };

const start: World = {
  log: [],
  logView: 1,
  isVoucherDead: false,
  root: { state: 'open' },
  masters: MASTERS.map(() => ({
    view: 1,
    isFenced: true,
    read: 0,
    known: 0,
    isFrozen: false,
    peer: INITIAL_PEER_STATE,
    sees: [null, null, null],
    frame: unsaid,
  })),
  adds: 0,
  ballots: 0,
};

class Search {
  private readonly broken: Broken;
  readonly seen = new Set<string>();
  private readonly numbers = new Map<string, number>();
  /**
   * Caches `numberOf` for the parts of the state being expanded, because a move leaves most of them
   * unchanged.
   */
  private current = new Map<object, number>();
  ended = 0;

  constructor(broken: Broken) {
    this.broken = broken;
  }

  private change(world: World, name: Name, change: Partial<Master>): World {
    const masters = world.masters.map((master, index) =>
      index === name ? { ...master, ...change } : master,
    );
    return { ...world, masters };
  }

  /**
   * The last frame that `master` read from another master, provided that it is valid in the current
   * view.
   */
  private word(master: Master, of: Name): Frame | null {
    const frame = master.sees[of] ?? null;
    return this.broken.anyView === true || frame?.view === master.view ? frame : null;
  }

  private write(world: World, name: Name, isOpen: boolean): World {
    const number = world.log.length + 1;
    const isVoucher = vouches(name, world.masters[name]?.view ?? 0);
    const next = {
      ...world,
      log: [...world.log, isOpen],
      logView: Math.max(world.logView, world.masters[name]?.view ?? 0),
      adds: world.adds + (isOpen ? 1 : 0),
    };
    return this.change(next, name, { known: number, ...(isVoucher ? { read: number } : {}) });
  }

  private turn(world: World, name: Name): World {
    const master = world.masters[name];
    assert.ok(master);
    const isOpen = master.read > 0 && world.log[master.read - 1] === true;
    const state = {
      pending: { size: isOpen ? 1 : 0 },
      leased: { size: 0 },
      committing: { size: 0 },
    };
    const horizon = [0, this.broken.unread === true ? 0 : master.known];
    const own = vouches(name, master.view) ? [{ shard: SHARD, number: master.read, ...state }] : [];
    const idle = master.isFenced && areShardsQuiet(own, horizon);
    const position = this.broken.unreported === true ? master.read : master.known;
    const self = { idle, ledger: digestOf(position) };
    if (name !== 0) {
      const step = stepPeer(master.peer, this.word(master, 0)?.ballot ?? null, self);
      const vote = step.vote ?? master.frame.vote;
      return this.change(world, name, {
        peer: step.gate,
        isFrozen: step.freeze ?? master.isFrozen,
        frame: { ...master.frame, view: master.view, idle, position, vote },
      });
    }
    const peers = membersIn(master.view)
      .slice(1)
      .map((each) => {
        const word = this.word(master, each);
        const ledger = word === null ? '' : digestOf(word.position);
        return { rank: each, idle: word?.idle ?? false, ledger, vote: word?.vote ?? null };
      });
    const step = stepRoot(world.root, self, peers, digestOf(world.ballots + 5));
    const isOpened = world.root.state === 'open' && step.gate.state === 'preparing';
    if (isOpened && world.ballots === BALLOTS_MAX * master.view) return world;
    const ballot = step.ballot ?? master.frame.ballot;
    const next = { ...world, root: step.gate, ballots: world.ballots + (isOpened ? 1 : 0) };
    return this.change(next, 0, {
      isFrozen: step.freeze ?? master.isFrozen,
      frame: { ...master.frame, view: master.view, position, ballot },
    });
  }

  private *moves(world: World): Generator<World> {
    const { log, logView, isVoucherDead, adds } = world;
    for (const name of MASTERS) {
      const master = world.masters[name];
      if (master === undefined || (name === 1 && isVoucherDead)) continue;
      yield this.turn(world, name);
      if (vouches(name, master.view) && master.read < master.known)
        yield this.change(world, name, { read: master.known });
      for (const other of MASTERS) {
        const frame = world.masters[other]?.frame;
        if (other === name || frame === undefined || (name !== 0 && other === 1)) continue;
        const { view, ballot } = frame;
        // Non-root masters remember only root's ballot, and nothing of each other's frames.
        const kept = name === 0 ? frame : { ...unsaid, view, ballot };
        const isKept = name === 0 || other === 0;
        const sees = master.sees.map((before, index) =>
          isKept && index === other ? kept : before,
        );
        const known = Math.max(master.known, frame.position);
        yield this.turn(this.change(world, name, { sees, known }), name);
      }
      const mayWrite = !master.isFrozen && master.isFenced && master.view >= logView;
      if (mayWrite && adds < ADDS_MAX) yield this.write(world, name, true);
      // A master that claims the item has read the log. Claiming and completing are a single step
      // in this model.
      if (mayWrite && log.at(-1) === true) yield this.write(world, name, false);
      // A master exits once it has acknowledged the end of the job.
      const hasLeft = master.peer.state === 'committed';
      if (isVoucherDead && master.view === 1 && !hasLeft) yield this.enter(world, name);
      if (!master.isFenced) {
        const fenced = { ...world, logView: 2, log: [...log, log.at(-1) === true] };
        const number = fenced.log.length;
        yield this.change(fenced, name, { isFenced: true, read: number, known: number });
      }
    }
    // Yield the voucher's death last, so that it is explored first. Most disabled rules cause a
    // violation soon after it.
    if (!isVoucherDead) yield { ...world, isVoucherDead: true };
  }

  private enter(world: World, name: Name): World {
    const master = world.masters[name];
    assert.ok(master);
    const isFenced = !vouches(name, 2) || this.broken.unfenced === true;
    const frame = { ...unsaid, view: 2, position: master.frame.position };
    const next: World =
      name === 0 ? { ...world, root: { state: 'open' }, ballots: BALLOTS_MAX } : world;
    return this.change(next, name, {
      view: 2,
      isFenced,
      isFrozen: false,
      peer: INITIAL_PEER_STATE,
      frame,
    });
  }

  /** Gives equal parts the same number, which keeps the keys of visited states short. */
  private numberOf(part: Master | RootBallotState): number {
    const known = this.current.get(part);
    if (known !== undefined) return known;
    const text = JSON.stringify(part);
    const number = this.numbers.get(text) ?? this.numbers.size;
    this.numbers.set(text, number);
    return number;
  }

  private keyOf({ log, logView, isVoucherDead, root, masters, adds, ballots }: World): string {
    const parts = [root, ...masters].map((part) => this.numberOf(part));
    return JSON.stringify([log, logView, isVoucherDead, parts, adds, ballots]);
  }

  /** Returns the first state in which root has exited while the job is unfinished, or null. */
  run(): World | null {
    const queue = [start];
    this.seen.add(this.keyOf(start));
    for (let world = queue.pop(); world !== undefined; world = queue.pop()) {
      if (world.root.state === 'done') {
        this.ended += 1;
        const members = membersIn(world.masters[0]?.view ?? 0);
        const isLeft = (name: Name): boolean => name === 1 && world.isVoucherDead;
        const writes = members.some((name) => !isLeft(name) && !world.masters[name]?.isFrozen);
        if (world.log.at(-1) === true || writes) return world;
        continue;
      }
      this.current = new Map(
        [world.root, ...world.masters].map((part) => [part, this.numberOf(part)]),
      );
      for (const next of this.moves(world)) {
        const key = this.keyOf(next);
        if (this.seen.has(key)) continue;
        this.seen.add(key);
        queue.push(next);
      }
    }
    return null;
  }
}

test("a job finishes only after each shard's owner has read every transaction in that shard", (context) => {
  const search = new Search({});
  assert.equal(search.run(), null);
  context.diagnostic(`${search.seen.size} states, ${search.ended} ends`);
  assert.ok(search.ended > 10);
});

for (const rule of ['unread', 'unreported', 'unfenced', 'anyView'] as const)
  test(`the state space search finds premature job completion when a rule is disabled: ${rule}`, () => {
    const search = new Search({ [rule]: true });
    try {
      assert.notEqual(search.run(), null);
    } catch (error) {
      // The violation can also trip an assertion, when a master that has voted learns of a
      // transaction after the decision.
      assert.match(String(error), /must not write to the ledger after agreeing to finish/);
    }
  });
