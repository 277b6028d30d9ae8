/** Tests that programs written for the library of release 818a2a4 still work. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join as joinPath } from 'node:path';
import { test } from 'node:test';
import {
  defineProcedure,
  isFlockstepError,
  join,
  openHost,
  runMaster,
  type CallResult,
  type Calls,
  type Cluster,
  type Procedure,
} from 'flockstep';
import { simulate, startCluster } from 'flockstep/testing';
import { makeFixture } from '../process/cli-helpers.ts';
import {
  allHostOptions,
  allMasterOptions,
  control,
  hostOptions,
  joinOptions,
  masterOptions,
} from './options.ts';
import { resultsIn } from './support.ts';

test('the released library API runs a master inside the calling process', async (context) => {
  const fixture = makeFixture(context, 3);
  const options = { ...allMasterOptions(1, 0), command: [fixture.quick, '{}'] };
  const ports = await openHost(allHostOptions(fixture), options);
  const kinds: string[] = [];
  const outcome = await runMaster(options, ports, {
    ...control(),
    onEvent: (event) => kinds.push(event.kind),
  });
  assert.deepEqual([outcome.exitCode, outcome.error, outcome.rank], [0, null, 0]);
  const { items, done, failed, masters, resumed } = outcome.summary ?? {};
  assert.deepEqual([items, done, failed, masters, resumed], [3, 3, 0, 1, false]);
  for (const kind of ['joined', 'qualified', 'imported', 'quiescent'])
    assert.ok(kinds.includes(kind), kind);
});

type WorkerPool = NonNullable<Parameters<typeof openHost>[2]>;
type WorkerEvents = Parameters<WorkerPool['start']>[0];
type Assignment = Parameters<WorkerPool['assign']>[1];

/** An in-process worker pool that returns each item's content in upper case. */
class CapitalsPool implements WorkerPool {
  readonly size = 2;
  readonly assigned: Assignment[] = [];
  /** While true, the job keeps running even if it has no items left. */
  isOpen = true;
  private events: WorkerEvents | null = null;

  async start(events: WorkerEvents): Promise<void> {
    this.events = events;
    for (const worker of [1, 2]) setImmediate(() => events.ready(worker));
  }

  assign(worker: number, assignment: Assignment): void {
    this.assigned.push(assignment);
    const input = readFileSync(assignment.environment['FLOCKSTEP_INPUT'] ?? '', 'utf8');
    const stdout = Buffer.from(input.toUpperCase());
    const digest = (bytes: Uint8Array) => ({
      bytes: bytes.length,
      sha256: createHash('sha256').update(bytes).digest('hex'),
      truncated: false,
    });
    setImmediate(() => {
      this.events?.result({
        worker,
        item: assignment.item,
        token: assignment.token,
        exitStatus: 0,
        signal: null,
        timedOut: false,
        startError: null,
        durationMs: 1,
        stdout: digest(stdout),
        stderr: digest(Buffer.of()),
        stdoutBase64: stdout.toString('base64'),
      });
      this.events?.ready(worker);
    });
  }

  expectsInputs(): boolean {
    return this.isOpen;
  }

  killAll(): void {}

  async shutdown() {
    return {
      clean: true,
      acknowledged: [1, 2],
      pending: [],
      quarantinedAcks: 0,
      communicationErrors: 0,
      elapsedMs: 0,
    };
  }
}

const ANY = { type: 'object', additionalProperties: true };

/** Defines one procedure of each effect class. */
const procedures = async (): Promise<Procedure[]> => {
  const applied = new Set<string>();
  const schemas = { arguments: ANY, result: ANY };
  return [
    await defineProcedure({
      ...schemas,
      name: 'read',
      effect: 'none',
      run: async (args, { from }) => ({ ok: true, result: { ...args, from } }),
    }),
    await defineProcedure({
      ...schemas,
      name: 'tickets.take',
      effect: 'journal',
      initialState: { next: 0 },
      decide: (state, args) => ({
        outcome: { ok: true, result: { first: (state as { next: number }).next } },
        effect: { taken: (args as { count: number }).count },
      }),
      reduce: (state, effect) => ({
        next: (state as { next: number }).next + (effect as { taken: number }).taken,
      }),
    }),
    await defineProcedure({
      ...schemas,
      name: 'mark',
      effect: 'marked',
      prepare: async () => ({ outcome: { ok: true, result: {} }, effect: {} }),
      apply: async (_effect, mark) => void applied.add(mark),
      isApplied: async (_effect, mark) => applied.has(mark),
    }),
    await defineProcedure({
      ...schemas,
      name: 'refuse',
      effect: 'outside',
      run: async () => ({ ok: false, text: 'not today' }),
    }),
  ];
};

test('two masters with custom worker pools can call each other through the released API', async (context) => {
  const fixture = makeFixture(context, 4);
  const pools = [new CapitalsPool(), new CapitalsPool()];
  const answers: CallResult[] = [];
  const ask = async (calls: Calls): Promise<void> => {
    for (const count of [3, 1])
      answers.push(await calls.call(0, 'tickets.take', { count }, { deadlineMs: 30_000 }));
    answers.push(await calls.call(0, 'read', { key: 'k' }));
    answers.push(await calls.call('rank-0', 'mark', {}));
    answers.push(await calls.call(0, 'refuse', {}, { guarded: false }));
    for (const pool of pools) pool.isOpen = false;
  };
  const asked: Promise<void>[] = [];
  const outcomes = await Promise.all(
    pools.map(async (pool, rank) => {
      const options = masterOptions(2, rank);
      const ports = await openHost(hostOptions(fixture), options, pool);
      return runMaster(options, ports, {
        ...control(),
        calls: {
          procedures: await procedures(),
          persistent: true,
          onOpen: (calls) => {
            if (rank === 1) asked.push(ask(calls));
          },
        },
      });
    }),
  );
  await Promise.all(asked);
  assert.deepEqual(
    outcomes.map(({ exitCode, error }) => [exitCode, error]),
    [
      [0, null],
      [0, null],
    ],
  );
  assert.deepEqual(answers.slice(0, 4), [
    { kind: 'replied', ok: true, result: { first: 0 } },
    { kind: 'replied', ok: true, result: { first: 3 } },
    { kind: 'replied', ok: true, result: { key: 'k', from: 'rank-1' } },
    { kind: 'replied', ok: true, result: {} },
  ]);
  const [refusal] = answers.slice(4);
  assert.ok(refusal?.kind === 'replied' && !refusal.ok);
  assert.deepEqual([refusal.status, refusal.text], ['REFUSED_BY_PROCEDURE', 'not today']);
  assert.deepEqual(
    resultsIn(fixture.output).map(({ name, stdout }) => [name, stdout.text]),
    [0, 1, 2, 3].map((index) => [`${index}.txt`, `INPUT ${index}\n`]),
  );
  const { argv, environment, name } = pools.flatMap(({ assigned }) => assigned)[0] ?? {};
  assert.deepEqual(argv, ['cat', environment?.['FLOCKSTEP_INPUT']]);
  assert.match(name ?? '', /^\d\.txt$/);
});

/** The program that each of the two members runs. */
const takePart = async (cluster: Cluster): Promise<string[]> => {
  const { rank } = cluster;
  const other = 1 - rank;
  cluster.hold(true);
  await cluster.barrier({ deadlineMs: 60_000 });
  assert.deepEqual(await cluster.exchange({ rank }), [{ rank: 0 }, { rank: 1 }]);
  assert.equal(await cluster.broadcast(rank === 1 ? 'b' : '', 1), 'b');
  assert.deepEqual(await cluster.gather(rank), rank === 0 ? [0, 1] : null);
  assert.equal(await cluster.allreduce(rank + 1, (left, right) => left + right), 3);
  const world = cluster.communicator();
  assert.deepEqual([world.rank, world.size], [rank, 2]);
  await world.send(other, 1, { hello: rank });
  await world.send(other, 2, Uint8Array.of(0, 255));
  const bytes = await world.receive({ from: other, tag: 2 });
  assert.deepEqual(bytes, { from: other, tag: 2, data: Uint8Array.of(0, 255) });
  const waiting = await world.probe({ from: other });
  assert.deepEqual([waiting?.from, waiting?.tag], [other, 1]);
  assert.deepEqual((await world.receive()).data, { hello: other });
  const answer = await cluster.call(other, 'greet', { n: 1 }, { deadlineMs: 60_000 });
  assert.deepEqual(answer, {
    kind: 'replied',
    ok: true,
    result: { n: 1, from: `rank-${rank}` },
  });
  const { item, added } = await cluster.publish({ name: `by ${rank}`, content: `brought ${rank}` });
  assert.deepEqual([item.length, added], [64, true]);
  cluster.hold(null);
  const names: string[] = [];
  for await (const item of cluster) {
    const content = Buffer.from(await item.read());
    assert.equal(readFileSync(item.path, 'utf8'), content.toString());
    await item.write('copy', content);
    assert.equal(await item.complete({ stdout: content, exitStatus: 0 }), 'published');
    await assert.rejects(
      item.complete(),
      (error) => isFlockstepError(error) && error.code === 'E_LEASE',
    );
    names.push(item.name ?? '');
  }
  assert.deepEqual(await cluster.ended, { exitCode: 0, error: null });
  return names;
};

test('two members use items, collectives, messages and calls through the released join API', async (context) => {
  const fixture = makeFixture(context, 3);
  const clusters = await Promise.all([0, 1].map((rank) => join(joinOptions(fixture, 2, rank))));
  context.after(() => Promise.all(clusters.map((each) => each.stop('now').catch(() => null))));
  const names = await Promise.all(clusters.map(takePart));
  const expected = ['0.txt', '1.txt', '2.txt', 'by 0', 'by 1'];
  assert.deepEqual(names.flat().toSorted(), expected);
  assert.deepEqual(
    resultsIn(fixture.output).map(({ name, files }) => [name, files.map((file) => file.name)]),
    expected.map((name) => [name, ['copy']]),
  );
});

test('startCluster reassigns the item of a killed member to another member', async (context) => {
  const cluster = await startCluster({
    masters: 2,
    clients: 2,
    seed: 7,
    inputs: { a: 'one' },
    options: { memberTtlMs: 4_000 },
    memberOf: () => ({}),
    faults: { drawn: { visibilityMsMax: 100, budget: 5 } },
  });
  context.after(() => cluster.close());
  const [first, second] = cluster.members;
  assert.ok(first !== undefined && second !== undefined);
  const held = await second.claim();
  const next = first.claim();
  second.kill();
  const again = await next;
  assert.deepEqual([again?.id, again?.token], [held?.id, 2]);
  assert.equal(await again?.complete(), 'published');
  assert.ok(cluster.now > 4_000);
});

test('startCluster supports joining members on a real directory', async (context) => {
  const fixture = makeFixture(context, 0);
  const cluster = await startCluster({
    masters: 1,
    join: true,
    directory: joinPath(fixture.path, 'cluster'),
    options: { renewIntervalMs: 0 },
  });
  context.after(() => cluster.close());
  const [first] = cluster.members;
  assert.ok(first !== undefined);
  assert.equal(cluster.world, null);
  await first.publish({ content: 'x' });
  const item = await first.claim();
  await item?.fail('not yet');
  const again = await first.claim();
  assert.deepEqual([again?.id, again?.token], [item?.id, 2]);
  assert.equal(await again?.release(), 'released');
  assert.deepEqual((await first.stop('drain')).exitCode, 75);
});

test('simulated masters finish with a working lock and exit with status 65 with a client-local lock', async () => {
  const exitCodes = async (mode: 'honest' | 'client-local'): Promise<unknown[]> => {
    let codes: unknown[] = [];
    await simulate({ seed: 3, clients: 2, faults: { locks: [{ mode }] } }, async (world) => {
      world.files.put('input/a', Buffer.from('a'));
      const exits = await Promise.all(
        [0, 1].map((client) =>
          world
            .createMaster({
              client,
              workers: 2,
              command: (input) => ({ stdout: input, files: { copy: input }, durationMs: 10 }),
            })
            .run((ports) => runMaster(masterOptions(2, client), ports, control())),
        ),
      );
      codes = exits.map((exit) => {
        assert.ok(exit.kind === 'returned');
        return [exit.value.exitCode, exit.value.error?.code];
      });
    });
    return codes;
  };
  assert.deepEqual(await exitCodes('honest'), [
    [0, undefined],
    [0, undefined],
  ]);
  assert.deepEqual(await exitCodes('client-local'), [
    [65, 'E_NOT_QUALIFIED'],
    [65, 'E_NOT_QUALIFIED'],
  ]);
});
