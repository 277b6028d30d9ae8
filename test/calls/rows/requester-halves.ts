/**
 * The caller's half of the conformance tests that cover both caller and callee
 * (../slot-conformance.md). They run against a scripted callee, in the fixtures of
 * requester-world.ts.
 */
import assert from 'node:assert/strict';
import type { Reply } from '../../../src/base/records/generated/reply.ts';
import { STATUS } from '../../../src/coordinator/rpc/rules/status.ts';
import { argumentsOf, numberOf, workOf, type Injection } from '../scripted-replier.ts';
import {
  begin,
  did,
  forge,
  headerOf,
  inSession,
  kindOf,
  latest,
  placesOf,
  reseal,
  slotsOut,
  type RequesterRow,
} from '../requester-row.ts';
import { work, type Handle, type PostedCall } from '../requester-world.ts';

const echo: RequesterRow = {
  name: 'ENV-ECHO',
  wish: { isAuthentic: ({ verifier }) => verifier.body === '' },
  async run(world) {
    await begin(world);
    world.isAnswering = false;
    const call = world.call(work('echo'));
    await world.settle();
    const post = latest(world);
    const good = forge(world, post, {});
    const header = world.replier.headerOf(post.call, STATUS.OK);
    const different: ((reply: Reply) => Partial<Reply>)[] = [
      ({ workDigest }) => ({ workDigest: workDigest.replaceAll(/[0-7]/g, '8') }),
      ({ xid }) => ({ xid: (xid + 1) >>> 0 }),
      () => ({ epoch: 'f'.repeat(64) }),
      () => ({ from: 'rank-2' }),
      () => ({ to: 'rank-2' }),
      () => ({ verifier: { flavor: 0, body: 'aa' } }),
      () => ({ header: { ...header, session: '9'.repeat(32) } }),
      () => ({ header: { ...header, slot: header.slot + 1 } }),
      () => ({ header: { ...header, sequence: header.sequence + 1 } }),
      () => ({ header: null }),
      () => ({ body: { status: 0, results: [] } }),
    ];
    const { ignored } = world.counters;
    for (const [index, change] of different.entries()) {
      const text = reseal(good, change);
      world.answers.set(`reply ${post.name}`, text);
      await world.settle();
      assert.equal(call.outcome, null, `difference ${index}`);
      assert.equal(world.counters.ignored, ignored + index + 1, `difference ${index} is counted`);
      assert.equal(world.answers.get(`reply ${post.name}`), text, 'not deleted');
    }
    world.answers.set(`reply ${post.name}`, `${good.slice(0, -3)}0"}`);
    await world.settle();
    assert.equal(call.outcome, null);
    world.answers.set(`reply ${post.name}`, good);
    await world.settle();
    assert.deepEqual(did(call.outcome), ['forged']);
  },
};

const wrongFile: RequesterRow = {
  name: 'FLS-WRONG-FILE',
  async run(world) {
    await begin(world);
    world.isAnswering = false;
    const call = world.call(work('mine'));
    await world.settle();
    const post = latest(world);
    // A reply to a different call arrives under this sequence number, which means that the number
    // was used twice.
    world.answers.set(
      `reply ${post.name}`,
      forge(world, post, { xid: 4711, workDigest: '7'.repeat(64) }),
    );
    await world.settle();
    assert.equal(call.outcome, null, 'nobody gets the answer of the other');
    assert.equal(world.counters.flagged, 1);
    const second = world.call(work('second'));
    await world.settle();
    assert.equal(latest(world).name, post.name, 'a flagged session takes no new work');
    // The session is abandoned after a bounded wait, and the call's outcome is reported as unknown.
    await world.advance(1_000);
    assert.equal(kindOf(call), 'unknown');
    world.isAnswering = true;
    await world.advance(1_000);
    assert.deepEqual(did(second.outcome), ['second']);
    assert.ok(world.replier.openings.includes('destroy-session'));
  },
};

const oldNotice: RequesterRow = {
  name: 'RSZ-OLD-NOTICE',
  async run(world) {
    await begin(world);
    world.isAnswering = false;
    const calls = [0, 1, 2].map((n) => world.call(work(n)));
    await world.settle();
    const [first, second, third] = inSession(world).slice(-3);
    assert.ok(first && second && third);
    const limits = (highest: number, target: number, resizeGeneration: number) => ({
      highest,
      target,
      resizeGeneration,
    });
    const answer = (post: PostedCall, sizes: ReturnType<typeof limits>): void => {
      world.arrived.splice(0);
      const header = { ...world.replier.headerOf(post.call, STATUS.OK), ...sizes };
      world.answers.set(`reply ${post.name}`, forge(world, post, { header }));
    };
    // The newer slot limits arrive first. The older ones must not restore the removed slots.
    answer(second, limits(3, 0, 2));
    await world.settle();
    answer(first, limits(3, 3, 1));
    await world.settle();
    const next = [world.call(work('a')), world.call(work('b'))];
    await world.settle();
    assert.deepEqual(slotsOut(world), ['0', '2']);
    assert.equal(headerOf(latest(world)).acknowledgedGeneration, 2);
    answer(third, limits(3, 3, 0));
    await world.settle();
    assert.deepEqual(
      [...world.lying.keys()].map((name) => name.split('.')[1]),
      ['0'],
    );
    // A still newer reply raises the limit again.
    answer(latest(world), limits(3, 3, 3));
    await world.settle();
    world.call(work('c'));
    await world.settle();
    assert.deepEqual(slotsOut(world), ['0', '1']);
    assert.deepEqual([calls.length, next.length], [3, 2]);
  },
};

const target: RequesterRow = {
  name: 'RSZ-TARGET',
  async run(world) {
    await begin(world);
    world.isAnswering = false;
    const calls = [0, 1, 2, 3].map((n) => world.call(work(n)));
    await world.settle();
    world.replier.limits = { highest: 3, target: 1, resizeGeneration: 1 };
    const waiting = [world.call(work('w1')), world.call(work('w2')), world.call(work('w3'))];
    await world.settle();
    const names = [...world.lying.keys()];
    for (const name of names) world.letIn(name);
    await world.settle();
    assert.deepEqual(
      calls.map(({ outcome }) => did(outcome)),
      [[0], [1], [2], [3]],
      'all are answered',
    );
    const late = inSession(world).slice(1 + 4);
    assert.ok(
      late.every((post) => headerOf(post).slot <= 1),
      'no new use above the target',
    );
    world.isAnswering = true;
    await world.settle();
    assert.deepEqual(
      waiting.map(({ outcome }) => did(outcome)),
      [['w1'], ['w2'], ['w3']],
    );
    const answer = inSession(world)
      .map(headerOf)
      .filter((each) => each.acknowledgedGeneration === 1 && each.highest <= 1);
    assert.ok(answer.length > 0, 'the peer is told that nothing above is out');
    // The caller acknowledges a lower slot limit in the header of its next call. If no call is
    // waiting, it sends a request that has only a header.
    world.isAnswering = false;
    const alone = world.call(work('alone'));
    await world.settle();
    world.replier.limits = { highest: 3, target: 0, resizeGeneration: 2 };
    world.letIn(latest(world).name);
    await world.settle();
    assert.deepEqual(did(alone.outcome), ['alone']);
    assert.equal(workOf(latest(world).call).length, 0);
    assert.deepEqual(
      [headerOf(latest(world)).highest, headerOf(latest(world)).acknowledgedGeneration],
      [0, 2],
    );
    world.letIn(latest(world).name);
    await world.settle();
    assert.deepEqual([...world.lying.keys()], [], 'once is enough');
  },
};

const force: RequesterRow = {
  name: 'RSZ-FORCE',
  async run(world) {
    await begin(world);
    const session = headerOf(latest(world)).session;
    // After BAD_HIGH_SLOT, the same call is resent under the same sequence number, with an updated
    // `highest` slot.
    world.isAnswering = false;
    const low = world.call(work('low'));
    const high = world.call(work('high'));
    await world.settle();
    const [lowPost, highPost] = inSession(world).slice(-2);
    assert.ok(lowPost && highPost);
    world.replier.limits = { highest: 0, target: 0, resizeGeneration: 1 };
    world.letIn(highPost.name);
    await world.settle();
    assert.deepEqual(did(high.outcome), ['high']);
    world.replier.script = (call) =>
      workOf(call).length > 0 ? { kind: 'header', status: STATUS.BAD_HIGH_SLOT } : null;
    world.letIn(lowPost.name);
    world.replier.script = () => null;
    world.isAnswering = true;
    await world.advance(1_000);
    assert.deepEqual(did(low.outcome), ['low']);
    const relabelled = inSession(world).findLast(({ call }) => workOf(call).length > 0);
    assert.ok(relabelled);
    assert.equal(relabelled.name, lowPost.name);
    assert.equal(relabelled.call.workDigest, lowPost.call.workDigest);
    // After BADSLOT, the callee might still grant the slot again and accept an old copy of the
    // call. The call therefore keeps its sequence number until it is answered or the session is
    // abandoned, and the session takes no new calls.
    world.isAnswering = false;
    const bad = world.call(work('bad'));
    await world.settle();
    world.replier.script = (call) =>
      workOf(call).length > 0 ? { kind: 'header', status: STATUS.BADSLOT } : null;
    const badPost = latest(world);
    world.isAnswering = true;
    await world.settle();
    assert.equal(bad.outcome, null);
    const next = world.call(work('next'));
    await world.advance(400);
    assert.ok(inSession(world).at(-1)?.name === badPost.name, 'the same file again');
    world.replier.script = (call) =>
      numberOf(call) === 'bad' ? { kind: 'header', status: STATUS.BADSLOT } : null;
    await world.advance(400);
    assert.equal(kindOf(bad), 'unknown');
    assert.deepEqual(did(next.outcome), ['next']);
    assert.ok(!world.replier.sessions.has(session));
  },
};

const transient: RequesterRow = {
  name: 'CSS-TRANSIENT',
  async run(world) {
    const creations = (): PostedCall[] =>
      world.history.filter(({ call }) => call.steps[0]?.step === 'create-session');
    const sequenceOf = ({ call }: PostedCall): number => argumentsOf(call)['sequence'] as number;
    const onCreation =
      (...injections: (Injection | null)[]) =>
      (call: Parameters<typeof workOf>[0]): Injection | null =>
        call.steps[0]?.step === 'create-session' ? (injections.shift() ?? null) : null;
    // After DELAY or no answer, the identical request is resent with the same sequence number.
    world.replier.script = onCreation(
      { kind: 'opening', status: STATUS.DELAY },
      { kind: 'lose-call' },
      { kind: 'lose-reply' },
    );
    const first = world.call(work(1));
    await world.advance(10_000);
    assert.deepEqual(did(first.outcome), [1]);
    assert.equal(creations().length, 4);
    assert.equal(new Set(creations().map(({ text }) => text)).size, 1);
    assert.equal(world.replier.sessions.size, 1);
    // Success advances the sequence number, as does any other status except STALE_CLIENTID.
    const before = creations().length;
    world.replier.forget(false);
    world.call(work('lost'));
    await world.settle();
    world.replier.script = onCreation({ kind: 'opening', status: STATUS.NOSPC });
    const second = world.call(work(2));
    await world.advance(10_000);
    assert.deepEqual(did(second.outcome), [2]);
    const [failed, fresh] = creations().slice(before);
    assert.ok(failed && fresh);
    assert.equal(sequenceOf(failed), (sequenceOf(creations()[0]!) + 1) >>> 0);
    assert.notEqual(
      argumentsOf(failed.call)['clientId'],
      argumentsOf(fresh.call)['clientId'],
      'a number that may be out of step is not used again',
    );
    // A permanent error is reported immediately.
    world.replier.forget(true);
    const lost: Handle = world.call(work('lost too'));
    await world.settle();
    assert.equal(lost.outcome?.kind, 'unknown');
    world.replier.script = onCreation(null, { kind: 'opening', status: STATUS.TOOSMALL });
    const never = world.call(work(3));
    await world.settle();
    assert.equal(never.outcome?.kind === 'refused' && never.outcome.status, 'TOOSMALL');
  },
};

const limits: RequesterRow = {
  name: 'LIM-OPS',
  async run(world) {
    await begin(world);
    const before = world.history.length;
    const many = world.call(work(...(Array.from({ length: 17 }, (_, n) => n) as [number])));
    const large = world.call(work('x'.repeat(1024 * 1024)));
    await world.settle();
    assert.equal(many.outcome?.kind === 'refused' && many.outcome.status, 'TOO_MANY_OPS');
    assert.equal(large.outcome?.kind === 'refused' && large.outcome.status, 'REQ_TOO_BIG');
    assert.equal(world.history.length, before, 'nothing was posted');
    world.replier.script = () => ({ kind: 'header', status: STATUS.REP_TOO_BIG });
    const reply = world.call(work('reply'));
    await world.settle();
    assert.equal(reply.outcome?.kind === 'refused' && reply.outcome.status, 'REP_TOO_BIG');
    world.replier.script = () => null;
    const next = world.call(work('next'));
    await world.settle();
    assert.deepEqual(did(next.outcome), ['next']);
    assert.equal(placesOf(world).at(-1), '0.2', 'the number was not used up');
  },
};

const falseRetry: RequesterRow = {
  name: 'FLS-ARGS',
  async run(world) {
    await begin(world);
    world.replier.script = (call) =>
      workOf(call).length > 0 ? { kind: 'header', status: STATUS.SEQ_FALSE_RETRY } : null;
    const hit = world.call(work('hit'));
    await world.settle();
    assert.equal(hit.outcome?.kind === 'refused' && hit.outcome.status, 'SEQ_FALSE_RETRY');
    assert.equal(world.counters.flagged, 1);
    world.replier.script = () => null;
    const next = world.call(work('next'));
    await world.settle();
    assert.deepEqual(did(next.outcome), ['next']);
    assert.equal(placesOf(world).at(-1), '0.1', 'in a new session');
  },
};

const denied: RequesterRow = {
  name: 'ENV-AUTH',
  async run(world) {
    world.replier.script = () => ({ kind: 'denied', authentication: 3 });
    const first = world.call(work('first'));
    await world.settle();
    assert.equal(first.outcome?.kind === 'refused' && first.outcome.status, 'AUTH_ERROR BADVERF');
    world.replier.script = () => null;
    const second = world.call(work('second'));
    await world.advance(1_000);
    assert.deepEqual(did(second.outcome), ['second']);
    // The callee has not restarted since it created the session, so it cannot have accepted an
    // earlier copy of the denied call.
    world.replier.script = () => ({ kind: 'denied', authentication: 3 });
    const third = world.call(work('third'));
    await world.settle();
    assert.equal(third.outcome?.kind, 'refused');
    world.replier.script = () => null;
    const between = world.call(work('between'));
    await world.advance(1_000);
    assert.deepEqual(did(between.outcome), ['between']);
    // The callee has restarted, and may have accepted the call before the restart.
    world.replier.life += 1;
    world.replier.script = () => ({ kind: 'denied', authentication: 3 });
    const fourth = world.call(work('fourth'));
    await world.settle();
    assert.equal(fourth.outcome?.kind, 'unknown');
  },
};

/** The caller's half of each test that covers both sides. */
export const halves: readonly RequesterRow[] = [
  echo,
  denied,
  wrongFile,
  falseRetry,
  oldNotice,
  target,
  force,
  transient,
  limits,
];
