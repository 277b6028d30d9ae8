/** Tests remote calls between real masters, in separate processes that share a real directory. */
import assert from 'node:assert/strict';
import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test, type TestContext } from 'node:test';
import { RealDirectory } from '../../../src/host/fs/directory.ts';
import { RealClock } from '../../../src/host/process/clock.ts';
import { realRandom } from '../../../src/host/process/random.ts';
import { Requester } from '../../../src/coordinator/rpc/requester.ts';
import { isVerified, signEnvelope } from '../../../src/coordinator/rpc/rules/authentication.ts';
import {
  parseSealedCall,
  parseSealedReply,
  sealCall,
} from '../../../src/coordinator/rpc/rules/envelope.ts';
import { AUTH, REJECT } from '../../../src/coordinator/rpc/rules/status.ts';
import type { CallResult, ResumedCallTold } from '../../../src/coordinator/rpc/service.ts';
import type { Call } from '../../../src/base/records/generated/call.ts';
import { isPayloadStatistics } from '../../../src/base/records/generated/payload-statistics.ts';
import type { Reply } from '../../../src/base/records/generated/reply.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { ListingMail } from '../../support/listing-mail.ts';
import type { CallsPlan, Question } from '../calls-master.ts';
import { makeFixture, type Fixture } from '../cli-helpers.ts';
import { waitUntil } from '../../support/wait.ts';

const program = resolve(import.meta.dirname, '../calls-master.js');

interface Reported {
  readonly epoch?: string;
  readonly open?: boolean;
  readonly id?: number;
  readonly result?: CallResult;
  readonly resumed?: ResumedCallTold & { readonly result: CallResult };
  readonly outcome?: { readonly exitCode: number; readonly error: { code: string } | null };
}

class Master {
  readonly child: ChildProcess;
  readonly reported: Reported[] = [];
  private readonly waiting = new Set<() => void>();
  private asked = 0;

  constructor(context: TestContext, plan: CallsPlan) {
    this.child = fork(program, [JSON.stringify(plan)], {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    context.after(() => this.child.kill('SIGKILL'));
    this.child.on('message', (message: Reported) => {
      this.reported.push(message);
      for (const wake of this.waiting) wake();
    });
  }

  async until<T>(find: (reported: Reported) => T | undefined): Promise<T> {
    for (;;) {
      for (const reported of this.reported) {
        const found = find(reported);
        if (found !== undefined) return found;
      }
      await new Promise<void>((wake) => this.waiting.add(wake));
    }
  }

  call(peer: number, procedure: string, args: object = {}): Promise<CallResult> {
    this.asked += 1;
    const question: Question = { id: this.asked, peer, procedure, args };
    this.child.send(question);
    return this.until(({ id, result }) => (id === question.id ? result : undefined));
  }

  ended(): Promise<NonNullable<Reported['outcome']>> {
    return this.until(({ outcome }) => outcome);
  }
}

interface Run {
  readonly fixture: Fixture;
  readonly dir: string;
  readonly epoch: string;
  readonly masters: readonly [Master, Master];
  readonly marks: () => string[];
}

const startRun = async (
  context: TestContext,
  plan: Partial<CallsPlan> & { readonly key?: Uint8Array } = {},
  fixture: Fixture = makeFixture(context, 1),
): Promise<Run> => {
  const marks = join(fixture.path, 'executions');
  appendFileSync(marks, '');
  const keyPath = join(fixture.path, 'key');
  if (plan.key !== undefined) writeFileSync(keyPath, plan.key, { mode: 0o600 });
  const dir = join(fixture.path, 'coordination');
  const start = (rank: number): Master =>
    new Master(context, {
      rank,
      size: 2,
      dir,
      input: fixture.input,
      output: fixture.output,
      command: [fixture.patient, '{}'],
      clusterKey: plan.key === undefined ? null : keyPath,
      callJournal: plan.callJournal ?? 'state',
      persistent: plan.persistent ?? false,
      outbox: plan.outbox ?? false,
      marks,
    });
  const masters = [start(0), start(1)] as const;
  const [epoch] = await Promise.all(
    masters.map((master) => master.until((reported) => reported.epoch)),
  );
  await Promise.all(masters.map((master) => master.until((reported) => reported.open)));
  return {
    fixture,
    dir,
    epoch: epoch ?? '',
    masters,
    marks: () => readFileSync(marks, 'utf8').split('\n').slice(0, -1),
  };
};

const finish = async ({ fixture, masters }: Run): Promise<void> => {
  fixture.allow();
  for (const master of masters)
    assert.deepEqual(await master.ended(), { exitCode: 0, error: null });
};

/** Recursively lists the names of the regular files in a directory. */
const filesIn = (path: string): string[] =>
  existsSync(path)
    ? readdirSync(path, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map((entry) => entry.name)
    : [];

const result = (said: CallResult): object => {
  assert.ok(said.kind === 'replied' && said.ok, JSON.stringify(said));
  return said.result;
};

const exchange = async (run: Run): Promise<void> => {
  const { masters, marks } = run;
  const rounds = Array.from({ length: 20 }, (_, index) => index);
  const said = await Promise.all(
    masters.flatMap((master, from) =>
      rounds.flatMap((index) =>
        [0, 1].map(async (to) => {
          const text = index % 5 === 0 ? 'x'.repeat(8_000) : `${from} ${to} ${index}`;
          const answer = result(await master.call(to, 'echo', { text }));
          return assert.deepEqual(answer, { text, by: to });
        }),
      ),
    ),
  );
  assert.equal(marks().length, said.length, 'each exactly once');
  for (const rank of [0, 1]) {
    const statistics = result(await masters[0].call(rank, 'flockstep.statistics'));
    assert.ok(isPayloadStatistics(statistics) && statistics.rank === rank);
  }
  const counts = await Promise.all(rounds.map(() => masters[0].call(1, 'count')));
  const numbers = counts.map((each) => (result(each) as { count: number }).count);
  assert.deepEqual(
    numbers.toSorted((a, b) => a - b),
    rounds.map((index) => index + 1),
  );
};

test('masters call each other over volatile sessions with the journal in the coordination directory', async (context) => {
  const run = await startRun(context);
  await exchange(run);
  await finish(run);
  assert.deepEqual(filesIn(join(run.dir, layout.calls(run.epoch))), []);
  assert.ok(filesIn(join(run.dir, layout.callJournal(run.epoch, 'rank-1'))).length > 0);
});

test('masters call each other over persistent sessions with a cluster key and a host-local journal', async (context) => {
  const fixture = makeFixture(context, 0);
  const callJournal = join(fixture.path, 'journals', 'here');
  const key = Buffer.from(realRandom.hex(32));
  const run = await startRun(context, { persistent: true, key, callJournal });
  await exchange(run);
  await finish(run);
  assert.deepEqual(filesIn(join(run.dir, layout.calls(run.epoch))), []);
  assert.ok(!existsSync(join(run.dir, layout.callJournal(run.epoch, 'rank-1'))));
  assert.ok(filesIn(join(callJournal, run.epoch, 'rank-1')).length > 0);
});

/** Creates a mailbox through which the test process makes calls without being a member. */
const toolOf = (run: Run): ListingMail =>
  new ListingMail({
    epoch: run.epoch,
    endpoint: 'tool',
    directory: new RealDirectory(run.dir),
    clock: new RealClock(),
  });

const requesterOf = (run: Run, key: Uint8Array | null, mail = toolOf(run)): Requester =>
  new Requester({
    endpoint: 'tool',
    peer: 'rank-0',
    epoch: run.epoch,
    mail,
    clock: new RealClock(),
    random: realRandom,
    principal: { flavor: 1, id: 'tool', groups: [] },
    machine: 'here',
    key,
  });

/** Posts the text of a call unchanged, and waits for its refusal. */
const refusalOf = async (run: Run, text: string): Promise<Reply> => {
  const mail = toolOf(run);
  const name = `${realRandom.hex(16)}.o1`;
  await mail.post('rank-0', 'call', name, text);
  for (;;) {
    const refusal = mail.announced().find((each) => each.kind === 'refusal' && each.name === name);
    const reading = refusal === undefined ? null : mail.read(refusal, 1 << 20);
    if (reading?.kind === 'text') {
      const opened = parseSealedReply(reading.text);
      assert.ok(opened.ok, reading.text);
      await mail.withdraw('rank-0', 'call', name);
      return opened.value;
    }
    await mail.wait(Infinity);
  }
};

test('a call from a non-member is executed only if it is signed with the cluster key', async (context) => {
  const key = Buffer.from(realRandom.hex(32));
  const run = await startRun(context, { key });
  const right = requesterOf(run, key);
  const said = await right.call([{ step: 'echo', arguments: { text: 'from outside' } }]);
  assert.equal(said.kind, 'replied', JSON.stringify(said));
  await right.close();
  assert.deepEqual(run.marks(), ['echo']);
  for (const wrong of [Buffer.from(realRandom.hex(32)), null]) {
    const mail = toolOf(run);
    let sent: Omit<Call, 'digest'> | null = null;
    const intruder = requesterOf(run, wrong, mail);
    const post = mail.post.bind(mail);
    mail.post = (to, kind, name, text) => {
      const opened = parseSealedCall(text);
      if (opened.ok) sent ??= opened.value;
      return post(to, kind, name, text);
    };
    const outcome = await intruder.call([{ step: 'echo', arguments: {} }], { deadlineMs: 3_000 });
    assert.notEqual(outcome.kind, 'replied', JSON.stringify(outcome));
    await intruder.close();
    assert.ok(sent);
    const { digest: _, ...body } = sent as Call;
    const refusal = await refusalOf(run, sealCall(body));
    assert.deepEqual(refusal.denied, {
      status: REJECT.AUTH_ERROR,
      low: 0,
      high: 0,
      authentication: AUTH.BADVERF,
    });
    assert.ok(isVerified(refusal, key));
    const principal = { flavor: 1, body: { machine: '', id: 'rank-1', groups: [] } };
    const posing = signEnvelope({ ...body, credential: principal }, key);
    assert.equal((await refusalOf(run, sealCall(posing))).denied?.authentication, AUTH.TOOWEAK);
  }
  assert.deepEqual(run.marks(), ['echo'], 'nothing else was executed');
  await finish(run);
});

test('a call has an unknown outcome if the peer is killed while executing it', async (context) => {
  const run = await startRun(context, { persistent: true });
  const [caller, victim] = run.masters;
  result(await caller.call(1, 'echo', { text: 'alive' }));
  const hanging = caller.call(1, 'hang');
  await waitUntil(() => run.marks().includes('hang'), 'the call');
  victim.child.kill('SIGKILL');
  await once(victim.child, 'exit');
  const said = await hanging;
  assert.equal(said.kind, 'unknown', JSON.stringify(said));
  const outcome = await caller.ended();
  assert.equal(outcome.error?.code, 'E_MEMBER_LOST');
  assert.deepEqual(run.marks(), ['echo', 'hang']);
});

test('a caller killed before the reply arrives uses its outbox to get the result after a restart @gate', async (context) => {
  const fixture = makeFixture(context, 1);
  const before = await startRun(context, { outbox: true }, fixture);
  const [caller, replier] = before.masters;
  void caller.call(1, 'stamp', { text: 'once' });
  await waitUntil(() => before.marks().length > 0, 'the call');
  caller.child.kill('SIGKILL');
  await once(caller.child, 'exit');
  writeFileSync(join(fixture.path, 'executions.release'), '');
  assert.equal((await replier.ended()).error?.code, 'E_MEMBER_LOST');

  const after = await startRun(context, { outbox: true }, fixture);
  assert.equal(after.epoch, before.epoch, 'resumed');
  const { result: said, ...call } = await after.masters[0].until(({ resumed }) => resumed);
  assert.deepEqual(call, { peer: 'rank-1', procedure: 'stamp', args: { text: 'once' } });
  assert.deepEqual(result(said), { text: 'once' });
  assert.equal(after.marks().length, 1, 'the effect is there once');
  result(await after.masters[0].call(1, 'echo', { text: 'and it goes on' }));
  await finish(after);
});
