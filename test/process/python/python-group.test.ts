/**
 * Tests Python group members with real agents on one host. Their assertions are in
 * test/process/python/members.py.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test, type TestContext } from 'node:test';
import { join as joinCluster } from 'flockstep';
import { temporaryDirectory } from '../../support/fs.ts';
import { missingCloudpickle, missingNumpy, PACKAGE_PATH, PYTHON } from '../../support/python.ts';
import { main } from '../agent-helpers.ts';
import { repository, start } from '../targets/support.ts';

const MEMBERS = join(repository, 'test/process/python/members.py');
const SINGLE_FILE = join(repository, 'docs/examples/python');

interface Launch {
  readonly options?: object;
  readonly environment?: Readonly<Record<string, string>>;
  readonly status?: number | null;
}

/** Returns a function that runs one member of the program, and resolves to what it has printed. */
const membersOf = (context: TestContext, program: string) => {
  const root = temporaryDirectory(context);
  const run = async ({ options, environment, status = 0 }: Launch = {}): Promise<string> => {
    const plan = { command: [process.execPath, main], create: true, quiet: true, ...options };
    const words = ['env', '-C', root, PYTHON, '-B', MEMBERS, program, JSON.stringify(plan)];
    const ended = await start(context, words, { PYTHONPATH: SINGLE_FILE, ...environment }).ended;
    assert.equal(ended.status, status, ended.stderr);
    return ended.stdout;
  };
  return { root, run };
};

const SUITE = { skip: missingCloudpickle, concurrency: 2, timeout: 600_000 };

describe('members in Python', SUITE, () => {
  test(
    'Python and TypeScript members exchange 20 MB arrays, messages and calls',
    { skip: missingNumpy() },
    async (context) => {
      const { root, run } = membersOf(context, 'beside_typescript');
      const inTypeScript = async (): Promise<void> => {
        const twice = ({ numbers }: { numbers: Float64Array }) => numbers.map((each) => 2 * each);
        const cluster = await joinCluster({
          dir: join(root, 'coordination'),
          output: join(root, 'out'),
          create: true,
          size: 2,
          rank: 1,
          procedures: { twice: { effect: 'none', run: twice } },
        });
        context.after(() => cluster.leave().catch(() => undefined));
        const halves = new Float64Array(2_500_000).fill(0.5);
        const sum = await cluster.allreduce(halves, (a, b) =>
          a.map((each, at) => each + (b[at] ?? NaN)),
        );
        assert.ok(sum.length === halves.length && sum.every((each, at) => each === at + 0.5));
        const share = Float64Array.from({ length: 9000 }, (_, at) => at);
        assert.deepEqual(await cluster.scatter(null), share);
        await cluster.scatter([{ share: Buffer.of(0) }, null], 1);
        const communicator = cluster.communicator();
        const { ramp } = (await communicator.receive()).data as { ramp: Float64Array };
        assert.ok(ramp.length === 1_250_000 && ramp.every((each, at) => each === 2 * at));
        await communicator.send(0, 2, Buffer.alloc(100_000));
        const summed = await cluster.call(0, 'sumOf', share);
        assert.deepEqual(summed, { kind: 'replied', ok: true, result: (8999 * 9000) / 2 });
        assert.match(JSON.stringify(await cluster.call(0, 'always_fails', {})), /not today/);
        await cluster.broadcast(await cluster.broadcast(null), 1);
        await cluster.barrier();
        await cluster.leave();
      };
      const environment = { PYTHONPATH: PACKAGE_PATH };
      await Promise.all([run({ options: { size: 2, rank: 0 }, environment }), inTypeScript()]);
      const files = readdirSync(root, { recursive: true, encoding: 'utf8' });
      assert.deepEqual(
        files.filter((name) => name.endsWith('.value')),
        [],
      );
    },
  );

  test('if a member dies between collectives, the next collective fails and the survivors recover @gate', async (context) => {
    const { run } = membersOf(context, 'survive');
    await Promise.all(
      [0, null, 0].map((status, rank) => run({ options: { size: 3, rank }, status })),
    );
  });

  test('rank 0 reduces large values on behalf of all members, unless each member would compute a different result', async (context) => {
    const { run } = membersOf(context, 'reduce_large');
    await Promise.all([0, 1, 2].map((rank) => run({ options: { size: 3, rank } })));
  });

  test('a member does not read its own large values back from disk @gate', async (context) => {
    const { run } = membersOf(context, 'own_values');
    await Promise.all([0, 1].map((rank) => run({ options: { size: 2, rank } })));
  });

  test('a rejected value or Ctrl-C fails the round on all members until they recover', async (context) => {
    const { run } = membersOf(context, 'fail_rounds');
    await Promise.all([0, 1].map((rank) => run({ options: { size: 2, rank } })));
  });

  test('a receive from any rank keeps waiting when a member finishes, but not when a member fails', async (context) => {
    const { run } = membersOf(context, 'finish');
    await Promise.all(
      [0, 0, 3, 0].map((status, rank) => run({ options: { size: 4, rank }, status })),
    );
  });

  test('a client that reads only JSON gets large values as JSON, and an error for others @gate', async (context) => {
    const { run } = membersOf(context, 'beside_json_client');
    await Promise.all([0, 1].map((rank) => run({ options: { size: 2, rank } })));
  });

  test('status, why and gc track an iterate computation through failure, resume and replacement @gate', async (context) => {
    const { root, run } = membersOf(context, 'count_in_rounds');
    const both = (...rounds: number[]): Promise<string[]> => {
      const environment = { ROUNDS: JSON.stringify(rounds) };
      return Promise.all([0, 1].map((rank) => run({ options: { size: 2, rank }, environment })));
    };
    const said = async (...words: string[]): Promise<string> => {
      const line = ['env', '-C', root, process.execPath, main, ...words, 'out'];
      return (await start(context, line).ended).stdout;
    };
    const programs = (): number =>
      new Set(
        readdirSync(root, { recursive: true, encoding: 'utf8' }).flatMap(
          (path) => /iterations\/[^.]+/.exec(path) ?? [],
        ),
      ).size;
    writeFileSync(join(root, 'broken'), '');
    assert.deepEqual(await both(3, 1), ['1 KeyError False\n', '1 KeyError True\n']);
    rmSync(join(root, 'broken'));
    assert.match(await said('status'), /the state of round 2 was stored/);
    assert.match(await said('why'), /program\s+again,\s+it\s+will\s+resume\s+at\s+round\s+3/);
    await both(1, 7);
    await said('gc', '--yes', '--retire');
    assert.deepEqual([await both(3, 1), programs()], [['3\n', '3\n'], 2]);
    assert.deepEqual(await both(4, 1), ['4\n', '4\n']);
    assert.deepEqual(await both(2, 1), ['E_OUTDATED\n', 'E_OUTDATED\n']);
    assert.deepEqual(await both(4, 5), ['5\n', '5\n']);
    assert.equal(programs(), 3);
    await said('gc', '--yes', '--replaced');
    assert.equal(programs(), 1);
    assert.match(await said('status'), /the final state \(round 1\)/);
    const why = await said('why');
    assert.match(why, /^The job is finished\. Its last computation ran for 1 round\./);
    assert.doesNotMatch(why, /0 done/);
  });

  test('an iterate step function is identified by its code and default arguments', async (context) => {
    const { run } = membersOf(context, 'tell_steps_apart');
    for (const step of [0, 1, 2, 3])
      assert.equal(await run({ environment: { STEP: `${step}` } }), `${step + 1}\n`);
  });

  test('without a launcher, a member runs alone and its journal persists across runs @gate', async (context) => {
    const { root, run } = membersOf(context, 'keep_effects');
    assert.deepEqual([await run(), await run()], ['[1, 2]\n', '[3, 4]\n']);
    const marks = readdirSync(root).filter((name) => name.startsWith('mark-'));
    assert.deepEqual(
      marks.map((name) => readFileSync(join(root, name), 'utf8')),
      ['noted', 'noted'],
    );
  });

  test('an item is retried when an exception exits the loop that was processing it', async (context) => {
    await membersOf(context, 'leave_loop').run();
  });

  test('members take their ranks from the launcher, and fail fast when one is lost', async (context) => {
    const { run } = membersOf(context, 'fail_fast');
    await Promise.all(
      ['0', '1'].map((rank) =>
        run({
          status: rank === '0' ? 0 : null,
          environment: { OMPI_COMM_WORLD_RANK: rank, OMPI_COMM_WORLD_SIZE: '2' },
        }),
      ),
    );
  });
});
