/**
 * Conformance tests (../slot-conformance.md) for `create-session`. The callee detects retries of
 * this request with a one-slot table for each client.
 */
import assert from 'node:assert/strict';
import { STATUS } from '../../../src/coordinator/rpc/rules/status.ts';
import {
  bodyOf,
  bodySays,
  creation,
  headerSays,
  Peer,
  resultOf,
  sameBody,
  Session,
  step,
  untouched,
  type Asked,
} from '../kit.ts';
import { isFullSize, type Row } from '../world.ts';

const first: Row = {
  name: 'CSS-FIRST',
  run: async (world) => {
    const peer = new Peer(world);
    const { clientId, sequence } = await peer.identify('owner-a');
    const answer = await peer.create(clientId, sequence, { slots: 3, operations: 4 });
    const made = resultOf(answer) as Record<string, number>;
    assert.equal(made['sequence'], sequence);
    assert.deepEqual([made['slots'], made['highest'], made['operations']], [3, 2, 4]);
    for (const size of ['requestBytes', 'replyBytes', 'cachedReplyBytes'])
      assert.equal(made[size], 16_384);
    await new Session(peer, clientId, made).executes(2, 1);
    const other = await peer.identify('owner-b');
    const contrived = (other.sequence - 1) >>> 0;
    const before = await world.client(other.clientId);
    bodySays(await peer.create(other.clientId, contrived), STATUS.SEQ_MISORDERED);
    assert.equal((await world.client(other.clientId))?.hash, before?.hash);
    bodySays(await peer.create(other.clientId, other.sequence), STATUS.OK);
  },
};

const replay: Row = {
  name: 'CSS-REPLAY',
  run: async (world) => {
    const peer = new Peer(world);
    const { clientId, sequence } = await peer.identify();
    const name = peer.openingName();
    const steps = [step('create-session', creation(clientId, sequence))];
    const text = peer.text(steps);
    const answer = await peer.ask(name, text);
    const session = new Session(peer, clientId, resultOf(answer));
    sameBody(answer, await untouched(session, () => peer.ask(name, text)));
    sameBody(
      answer,
      await untouched(session, () => peer.ask(peer.openingName(), peer.text(steps))),
    );
    const inside = await session.ask(0, 1, steps);
    sameBody(answer, inside);
    // The session's slot table is independent of the one for `create-session`: its slot has
    // advanced, and replays its own cached reply.
    assert.equal((await world.slot(session.id, 0))?.sequence, 1);
    sameBody(answer, await session.ask(0, 1, steps));
    assert.equal((await world.totals()).sessions, 1);
    await session.executes(0, 2);
  },
};

const replayFailed: Row = {
  name: 'CSS-REPLAY-FAIL',
  run: async (world) => {
    const peer = new Peer(world).as('alice');
    const other = peer.as('bob');
    const { clientId, sequence } = await peer.identify('owner-a');
    const name = other.openingName();
    const text = other.text([step('create-session', creation(clientId, sequence))]);
    const failed = await other.ask(name, text);
    bodySays(failed, STATUS.CLID_INUSE);
    sameBody(failed, await other.ask(name, text));
    // The request would be valid from the principal that registered the client, but the failure has
    // consumed this sequence number.
    const mine = await peer.create(clientId, sequence);
    sameBody(failed, mine);
    bodySays(await peer.create(clientId, sequence + 1), STATUS.OK);
  },
};

const gap: Row = {
  name: 'CSS-GAP',
  run: async (world) => {
    const peer = new Peer(world);
    const { clientId, sequence } = await peer.identify();
    const answer = await peer.create(clientId, sequence);
    const session = new Session(peer, clientId, resultOf(answer));
    for (const wrong of [sequence + 2, sequence - 1, sequence + 0x8000_0000, sequence - 2])
      bodySays(
        await untouched(session, () => peer.create(clientId, wrong >>> 0)),
        STATUS.SEQ_MISORDERED,
      );
    sameBody(answer, await untouched(session, () => peer.create(clientId, sequence)));
    // Reusing the sequence number with different arguments is a false retry.
    bodySays(
      await untouched(session, () => peer.create(clientId, sequence, { slots: 2 })),
      STATUS.SEQ_FALSE_RETRY,
    );
    bodySays(await peer.create(clientId, sequence + 1), STATUS.OK);
    assert.equal((await world.totals()).sessions, 2);
  },
};

const transient: Row = {
  name: 'CSS-TRANSIENT',
  run: async (world) => {
    const peer = new Peer(world);
    const session = await peer.connect({}, 'owner-a');
    const { clientId, sequence } = await peer.identify('owner-b');
    const before = await world.client(clientId);
    const name = peer.openingName();
    const text = peer.text([step('create-session', creation(clientId, sequence))]);
    await world.delay(true);
    for (let times = 0; times < 3; times += 1) {
      const answer = await untouched(session, () => peer.tell(name, text));
      assert(answer !== null);
      bodySays(answer, STATUS.DELAY);
      assert.equal(answer.as, 'refusal', 'a name that the reply can still have');
      assert.equal((await world.client(clientId))?.hash, before?.hash);
    }
    await world.delay(false);
    const answer = await peer.tell(name, text);
    assert(answer !== null);
    bodySays(answer, STATUS.OK);
    assert.equal(answer.as, 'reply');
    await world.withdraw(peer.endpoint, name);
    assert.equal((await world.totals()).sessions, 2);
    // A retry of a successful request gets the cached reply, even while new sessions are being
    // delayed.
    await world.delay(true);
    sameBody(answer, await peer.ask(name, text));
  },
};

const badArguments: Row = {
  name: 'CSS-BADARGS',
  run: async (world) => {
    const peer = new Peer(world);
    const session = await peer.connect({}, 'owner-a');
    const { clientId, sequence } = await peer.identify('owner-b');
    const { hash = '' } = (await world.client(clientId)) ?? {};
    const refuses = async (asked: Asked, status: 22 | 10005, number = sequence): Promise<void> => {
      bodySays(await peer.create(clientId, number, asked), status);
      assert.equal((await world.client(clientId))?.hash, hash, 'nothing is consumed');
    };
    for (let bit = 1; bit < 32; bit += 1) await refuses({ flags: 2 ** bit }, STATUS.INVAL);
    await refuses({ replyBytes: 0 }, STATUS.TOOSMALL);
    await refuses({ cachedReplyBytes: 0 }, STATUS.TOOSMALL);
    await refuses({ requestBytes: 20 }, STATUS.TOOSMALL);
    await refuses({ operations: 0 }, STATUS.TOOSMALL);
    const times = isFullSize(world) ? 10_000 : 500;
    const name = peer.openingName();
    const text = peer.text([
      step('create-session', creation(clientId, sequence, { replyBytes: 0 })),
    ]);
    await untouched(session, async () => {
      for (let index = 0; index < times; index += 1)
        bodySays(await peer.ask(name, text), STATUS.TOOSMALL);
    });
    assert.equal((await world.totals()).refusals, 0);
    // A wrong sequence number is reported as such, never as a stale client.
    bodySays(await peer.create(clientId, sequence + 5), STATUS.SEQ_MISORDERED);
    bodySays(await peer.create(clientId, sequence), STATUS.OK);
    // Malformed arguments are rejected.
    bodySays(await peer.opening('create-session', { clientId }), STATUS.BADXDR);
  },
};

const stale: Row = {
  name: 'CSS-STALE',
  run: async (world) => {
    const peer = new Peer(world);
    const session = await peer.connect({}, 'owner-a');
    for (const id of [
      '0123456789abcdef',
      'ffffffffffffffff',
      `00000000${session.clientId.slice(8)}`,
    ])
      bodySays(await untouched(session, () => peer.create(id, 1)), STATUS.STALE_CLIENTID);
    const volatile = await world.other({ persistent: false });
    const there = new Peer(volatile);
    const { clientId, sequence } = await there.identify();
    await volatile.restart();
    bodySays(await there.create(clientId, sequence), STATUS.STALE_CLIENTID);
    assert.equal((await volatile.totals()).clients, 0);
  },
};

const clamp: Row = {
  name: 'CSS-CLAMP',
  run: async (world) => {
    const peer = new Peer(world);
    const { slotsMax } = world.options;
    for (const slots of [0, 1, slotsMax - 1, slotsMax, slotsMax + 1, 2_049, 0xffff_ffff]) {
      const session = await peer.connect({ slots }, `owner-${slots}`);
      assert.equal(session.granted['slots'], Math.max(1, Math.min(slots, slotsMax)));
      assert.equal(session.granted['highest'], (session.granted['slots'] ?? 0) - 1);
      await session.executes((session.granted['slots'] ?? 0) - 1, 1);
    }
    const huge = 0xffff_ffff;
    const all = { operations: huge, requestBytes: huge, replyBytes: huge, cachedReplyBytes: huge };
    const { granted } = await peer.connect(all, 'owner-huge');
    const { operationsMax, requestBytesMax, replyBytesMax, cachedReplyBytesMax } = world.options;
    assert.deepEqual(
      [
        granted['operations'],
        granted['requestBytes'],
        granted['replyBytes'],
        granted['cachedReplyBytes'],
      ],
      [operationsMax, requestBytesMax, replyBytesMax, cachedReplyBytesMax],
    );
    const small = { operations: 2, requestBytes: 2_000, replyBytes: 600, cachedReplyBytes: 500 };
    const lowered = (await peer.connect(small, 'owner-small')).granted;
    for (const [name, value] of Object.entries(small)) assert.equal(lowered[name], value, name);
    // The size limit for cached replies cannot exceed the limit for all replies.
    const odd = await peer.connect({ replyBytes: 600, cachedReplyBytes: 5_000 }, 'owner-odd');
    assert.equal(odd.granted['cachedReplyBytes'], 600);
  },
};

const persist: Row = {
  name: 'CSS-PERSIST',
  run: async (world) => {
    for (const persistent of [true, false]) {
      const there = await world.other({ persistent });
      const peer = new Peer(there);
      for (const flags of [0, 1]) {
        const session = await peer.connect({ flags }, `owner-${flags}`);
        assert.equal(session.granted['flags'], persistent ? flags : 0);
        const answer = await session.ask(0, 1);
        await there.restart();
        // The granted persistence flag is accurate: if it is set, the reply survives the restart;
        // otherwise the session is gone.
        const again = await session.ask(0, 1);
        if (session.granted['flags'] === 1) sameBody(answer, again);
        else headerSays(again, STATUS.BADSESSION);
      }
    }
  },
};

const atomic: Row = {
  name: 'CSS-ATOMIC',
  run: async (world) => {
    const peer = new Peer(world);
    const { clientId, sequence } = await peer.identify('owner-a');
    const name = peer.openingName();
    const text = peer.text([step('create-session', creation(clientId, sequence))]);
    await world.post(peer.endpoint, name, text, { copies: 2 });
    await world.settle();
    const answer = await world.answerTo(peer.endpoint, name);
    assert(answer !== null);
    bodySays(answer, STATUS.OK);
    await world.withdraw(peer.endpoint, name);
    sameBody(answer, await peer.ask(name, text));
    assert.equal((await world.totals()).sessions, 1);
    for (const when of ['before', 'after'] as const) {
      const other = await peer.identify(`owner-${when}`);
      const { sessions } = await world.totals();
      const place = peer.openingName();
      const call = peer.text([step('create-session', creation(other.clientId, other.sequence))]);
      await world.crashAtCommit(when);
      assert.equal(await peer.tell(place, call), null);
      await world.withdraw(peer.endpoint, place);
      await world.restart();
      const confirmed = (await world.client(other.clientId))?.confirmed;
      assert.equal(confirmed, when === 'after');
      assert.equal((await world.totals()).sessions, sessions + (when === 'after' ? 1 : 0));
      const made = await peer.ask(place, call);
      bodySays(made, STATUS.OK);
      assert.equal((await world.totals()).sessions, sessions + 1);
      assert.equal(bodyOf(made).results.length, 1);
    }
  },
};

export const rows: readonly Row[] = [
  first,
  replay,
  replayFailed,
  gap,
  transient,
  badArguments,
  stale,
  clamp,
  persist,
  atomic,
];
