/**
 * Tests group members created with the library's `join`, on a real directory. Each coordinates
 * through a separate agent process.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join as joinPath } from 'node:path';
import { test, type TestContext } from 'node:test';
import { join, type Cluster, type FlockstepError, type JoinOptions } from 'flockstep';
import { outputLayout } from '../../../src/base/records/output-layout.ts';
import { openResult } from '../../../src/base/records/result.ts';
import { startCluster } from 'flockstep/testing';
import { makeFixture, type Fixture } from '../cli-helpers.ts';
import { command } from '../../support/command.ts';
import { parsePrometheus, valueOf } from '../../support/prometheus.ts';
import { isLong } from '../../support/long.ts';

const optionsOf = (fixture: Fixture, size: number, rank: number): JoinOptions => ({
  dir: joinPath(fixture.path, 'coordination'),
  output: fixture.output,
  create: true,
  size,
  rank,
  renewIntervalMs: 0,
});

const members = async (
  context: TestContext,
  fixture: Fixture,
  size: number,
  more: Partial<JoinOptions> = {},
): Promise<Cluster[]> => {
  const clusters = await Promise.all(
    Array.from({ length: size }, (_, rank) => join({ ...optionsOf(fixture, size, rank), ...more })),
  );
  context.after(() => Promise.all(clusters.map((cluster) => cluster.stop('now').catch(() => {}))));
  return clusters;
};

test('two members share inputs, exchange values, and end together @gate', async (context) => {
  const fixture = makeFixture(context, 6);
  const handlers = process.listenerCount('SIGTERM') + process.listenerCount('SIGINT');
  const clusters = await members(context, fixture, 2, { input: fixture.input });
  assert.equal(process.listenerCount('SIGTERM') + process.listenerCount('SIGINT'), handlers);
  const [first] = clusters;
  assert.ok(first !== undefined);
  const sums = await Promise.all(
    clusters.map((cluster) => cluster.allreduce(cluster.rank + 1, (a, b) => a + b)),
  );
  assert.deepEqual(sums, [3, 3]);
  const done = await Promise.all(
    clusters.map(async (cluster) => {
      const ids: string[] = [];
      for await (const item of cluster) {
        await item.write('copy', await item.read());
        assert.equal(await item.complete({ stdout: Uint8Array.of(0xff) }), 'published');
        ids.push(item.id);
      }
      return ids;
    }),
  );
  const ids = done.flat();
  assert.equal(new Set(ids).size, 6);
  for (const id of ids) {
    const opened = openResult(readFileSync(joinPath(fixture.output, outputLayout.result(id))));
    assert.ok(opened.ok);
    assert.deepEqual(
      opened.value.files.map(({ name, sha256 }) => [name, sha256]),
      [['copy', id]],
    );
    assert.equal(opened.value.stdout.base64, '/w==');
  }
  assert.deepEqual(
    (await Promise.all(clusters.map((cluster) => cluster.ended))).map(({ exitCode }) => exitCode),
    [0, 0],
  );
});

test('a member writes its RPC metrics to the metrics file', async (context) => {
  const fixture = makeFixture(context, 0);
  const metrics = joinPath(fixture.path, 'member.prom');
  const [member] = await members(context, fixture, 1, { metrics });
  const end = await member?.leave();
  assert.deepEqual(end, { exitCode: 0, error: null });
  const samples = parsePrometheus(readFileSync(metrics, 'utf8'));
  const names = ['exit_status', 'calls_resent_total', 'reply_cache_max_bytes'];
  assert.deepEqual(
    names.map((name) => valueOf(samples, `flockstep_${name}`)),
    [0, 0, 2 ** 30],
  );
});

test('a program that blocks its event loop for longer than the TTL stays a member', async (context) => {
  const fixture = makeFixture(context, 2);
  const blockedMs = isLong ? 60_000 : 12_000;
  const memberTtlMs = 10_000;
  const [first, second] = await members(context, fixture, 2, { input: fixture.input, memberTtlMs });
  assert.ok(first !== undefined && second !== undefined);
  const item = await first.claim();
  assert.ok(item !== null);
  // Blocking this thread must be harmless, because both members' heartbeats come from their agents.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockedMs);
  assert.equal(await item.complete(), 'published');
  assert.deepEqual(
    await Promise.all([first, second].map((cluster) => cluster.exchange(cluster.view))),
    [
      [first.view, first.view],
      [first.view, first.view],
    ],
  );
  const last = await second.claim();
  assert.equal(await last?.complete(), 'published');
  assert.deepEqual(await Promise.all([first.claim(), second.claim()]), [null, null]);
  context.diagnostic(`blocked for ${blockedMs} ms with a member TTL of ${memberTtlMs} ms`);
});

test('a failed join rejects with the error code of the agent', async (context) => {
  const fixture = makeFixture(context, 0);
  const code = (expected: string) => (error: FlockstepError) => {
    assert.equal(error.code, expected, error.message);
    return true;
  };
  const options = optionsOf(fixture, 1, 0);
  await assert.rejects(join({ ...options, create: false }), code('E_DIRECTORY'));
  await assert.rejects(join({ ...options, rank: 4 }), code('E_USAGE'));
  await assert.rejects(
    join({ ...options, procedures: { 'flockstep.stop': { effect: 'none', run: () => ({}) } } }),
    code('E_USAGE'),
  );
  await assert.rejects(
    join({ ...options, signal: AbortSignal.abort(new Error('no more')) }),
    /no more/,
  );
  await assert.rejects(join({ ...options, size: 2, joinTimeoutMs: 500 }), code('E_RENDEZVOUS'));
});

test('members of a startCluster test cluster can exchange messages and process items in a directory on disk', async (context) => {
  const fixture = makeFixture(context, 0);
  const cluster = await startCluster({
    masters: 2,
    inputs: { a: 'a', b: 'b' },
    directory: joinPath(fixture.path, 'cluster'),
    options: { renewIntervalMs: 0 },
  });
  context.after(() => cluster.close());
  const [first, second] = cluster.members;
  assert.ok(first !== undefined && second !== undefined);
  const from = first.communicator();
  await from.send(1, 3, ['hello']);
  assert.deepEqual(await second.communicator().receive(), { from: 0, tag: 3, data: ['hello'] });
  const done = await Promise.all(
    [first, second].map(async (member) => {
      let count = 0;
      for await (const item of member) {
        await item.complete({ stdout: await item.read() });
        count += 1;
      }
      return count;
    }),
  );
  assert.equal(
    done.reduce((sum, count) => sum + count),
    2,
  );
});

test('two members allreduce 20 MB arrays, and gc removes an unread value file', async (context) => {
  const fixture = makeFixture(context, 0);
  const clusters = await members(context, fixture, 2);
  const length = 2_500_000;
  const numbers = (factor: number) => Float64Array.from({ length }, (_, index) => index * factor);
  const add = (left: Float64Array, right: Float64Array) =>
    left.map((each, index) => each + (right[index] ?? NaN));
  const sums = await Promise.all(
    clusters.map((each) => each.allreduce<Float64Array>(numbers(each.rank + 1), add)),
  );
  for (const sum of sums) assert.deepEqual(sum, numbers(3));
  // This message is too large for the sender's state file (its register), so it goes through a
  // mailbox directory.
  await clusters[0]?.communicator().send(1, 0, 'x'.repeat(20_000));
  const dir = joinPath(fixture.path, 'coordination');
  const [id, epoch] = [clusters[0]?.id, clusters[0]?.epoch ?? ''];
  const ends = await Promise.all(clusters.map((each) => each.leave()));
  assert.deepEqual(
    ends.map(({ exitCode }) => exitCode),
    [0, 0],
  );
  const values = () =>
    readdirSync(joinPath(dir, 'payloads')).filter((name) => name.includes('.value'));
  const mailboxes = () => readdirSync(joinPath(dir, 'epochs', epoch, 'calls'));
  assert.deepEqual([values(), mailboxes().length], [[], 1]);
  writeFileSync(joinPath(dir, 'payloads', `${id}.9.value`), 'unread');
  const collect = async () => (await command(['gc', '--yes', fixture.output])).status;
  assert.deepEqual([await collect(), readdirSync(joinPath(dir, 'payloads'))], [0, []]);
  await (await join(optionsOf(fixture, 1, 0))).leave();
  assert.deepEqual([await collect(), mailboxes()], [0, []]);
});

test('the argument and result types of a remote call are inferred from its procedure, and an await using declaration closes the member', async (context) => {
  const fixture = makeFixture(context, 0);
  const run = async () => {
    await using cluster = await join({
      ...optionsOf(fixture, 1, 0),
      procedures: {
        square: { effect: 'none', run: async ({ side }: { side: number }) => side * side },
        take: {
          effect: 'journal',
          initialState: 1,
          decide: (next: number) => ({ outcome: { ok: true, result: `${next}` }, effect: 1 }),
          reduce: (next: number, taken: number) => next + taken,
        },
      },
    });
    const area = await cluster.call(0, 'square', { side: 7 });
    assert.equal(area.kind === 'replied' && area.ok && area.result.toFixed(1), '49.0');
    // @ts-expect-error The procedure takes a number.
    await cluster.call(0, 'square', { side: '7' });
    const ticket = await cluster.call(0, 'take', {});
    const untyped: Cluster = cluster;
    return { ticket: ticket.kind === 'replied' && ticket.ok && ticket.result.trim(), untyped };
  };
  const { ticket, untyped } = await run();
  assert.deepEqual([ticket, await untyped.ended], ['1', { exitCode: 0, error: null }]);
  assert.equal((await run()).ticket, '2');
});

test('members take rank and size from a launcher unless their options override them', async (context) => {
  const under = (variables: Record<string, string>, options: JoinOptions): Promise<Cluster> => {
    // `join` starts its agent synchronously, so the variables can be removed as soon as it returns.
    Object.assign(process.env, variables);
    const joined = join(options);
    for (const name of Object.keys(variables)) delete process.env[name];
    context.after(async () => (await joined).leave());
    return joined;
  };
  const place = (): JoinOptions => {
    const { path, output } = makeFixture(context, 0);
    return { dir: joinPath(path, 'coordination'), output, create: true };
  };
  const task = (rank: number) => ({ OMPI_COMM_WORLD_RANK: `${rank}`, OMPI_COMM_WORLD_SIZE: '2' });
  const script = { SLURM_JOB_ID: '7', SLURM_PROCID: '0', SLURM_NTASKS: '4' };
  const shared = { ...place(), failFast: true };
  const clusters = await Promise.all([
    under(task(1), shared),
    under(task(0), shared),
    under(task(1), { ...place(), size: 1 }),
    under(task(1), { ...place(), join: true }),
    under(script, place()),
  ]);
  const places = clusters.map(({ rank, size }) => `${rank} of ${size}`);
  assert.deepEqual(places, ['1 of 2', '0 of 2', '0 of 1', '0 of 1', '0 of 1']);
  await clusters[0].leave();
  assert.deepEqual(
    await clusters[1].ended,
    { exitCode: 0, error: null },
    'failFast ends the other',
  );
  await Promise.all(clusters.map((each) => each.leave()));
});

test("concurrent operations beyond the agent's limit do not deadlock", async (context) => {
  const procedures = { echo: { effect: 'none', run: (args: object) => args } } as const;
  const clusters = await members(context, makeFixture(context, 0), 2, { procedures });
  const many = <T>(operation: (index: number) => Promise<T>): Promise<T[]> =>
    Promise.all(Array.from({ length: 300 }, (_, index) => operation(index)));
  await Promise.all(
    clusters.map(async (each) => {
      const answers = await many((index) => each.call(1 - each.rank, 'echo', { index }));
      assert.ok(answers.every((answer) => answer.kind === 'replied' && answer.ok));
      const values = await many((index) => each.broadcast(Int16Array.of(index)));
      assert.deepEqual(values.at(-1), Int16Array.of(299));
    }),
  );
});

test('map, iterate and claim refuse a program whose module was edited @gate', (context) => {
  const { path } = makeFixture(context, 0);
  const write = (name: string, text: string): void => writeFileSync(joinPath(path, name), text);
  write(
    'main.mjs',
    `import { join } from '${import.meta.resolve('flockstep/group')}';
    import { model } from './model.mjs';
    const uses = [
      (cluster) => cluster.iterate(0, (sum) => sum + model(1), { until: (sum) => sum > 1 }),
      (cluster) => cluster.map([1, 2], model),
      async (cluster) => {
        await cluster.publish({ content: 'input ' + Math.random() });
        return (await cluster.claim())?.complete();
      },
    ];
    for (const [at, use] of uses.entries()) {
      const cluster = await join({ dir: 'job' + at, output: 'made' + at, create: true });
      console.log(await use(cluster).then(String, (error) => error.code));
      await cluster.leave();
    }`,
  );
  write(
    'model.mjs',
    `import { gain } from '#values/gain';
    export const model = (x) => gain * x * (process.env.SCALE ?? 1);
    console.error(process.env.SLURM_JOB_NAME);`,
  );
  const aliasTo = (target: string): void =>
    write('package.json', JSON.stringify({ imports: { '#values/*': { import: target } } }));
  aliasTo('./*.mjs');
  const run = (gain: number, variables = {}): string[] => {
    write('gain.mjs', `export const gain = ${gain};`);
    const env = { ...process.env, ...variables };
    const options = { cwd: path, env, encoding: 'utf8', stdio: 'pipe' } as const;
    return execFileSync(process.execPath, ['main.mjs'], options).trim().split('\n');
  };
  assert.deepEqual(run(1), ['2', '1,2', 'published']);
  assert.deepEqual(run(100), ['E_OUTDATED', 'E_OUTDATED', 'E_OUTDATED']);
  for (const variables of [{ FLOCKSTEP_COMPARE_CODE: '0' }, { SLURM_JOB_NAME: 'other' }])
    assert.deepEqual(run(100, variables), ['2', '1,2', 'published']);
  // A job of items is open to other users, so it stores no digest of a variable.
  assert.deepEqual(run(100, { SCALE: '5' }), ['E_OUTDATED', 'E_OUTDATED', 'published']);
  write('gain.v2.mjs', 'export const gain = 7;');
  aliasTo('./*.v2.mjs');
  assert.deepEqual(run(100), ['E_OUTDATED', 'E_OUTDATED', 'E_OUTDATED']);
});
