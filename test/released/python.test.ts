/**
 * Tests the copies of released Python clients in this directory against the current agent. Also
 * checks that the keys of executor calls are unchanged.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { copyFileSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { main } from '../process/agent-helpers.ts';
import { makeFixture } from '../process/cli-helpers.ts';
import { missingPrograms, start } from '../process/targets/support.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { inLongForm, skipUnlessLong } from '../support/long.ts';
import { missingCloudpickle, PACKAGE_PATH, PYTHON } from '../support/python.ts';
import { folder, resultsIn } from './support.ts';

interface Said {
  readonly items: readonly (readonly [string, string])[];
  readonly failed?: string;
  readonly events: readonly string[];
  readonly [name: string]: unknown;
}

const skip = missingPrograms({ python3: 'python3' });

const runTwoMembers = async (context: TestContext, client: string): Promise<void> => {
  const fixture = makeFixture(context, 3);
  const { path, input, output } = fixture;
  copyFileSync(join(folder, client), join(path, 'flockstep.py'));
  copyFileSync(join(folder, 'agent.py'), join(path, 'agent.py'));
  const said = await Promise.all(
    [0, 1].map(async (rank) => {
      const options = { dir: join(path, 'coordination'), input, output, create: true };
      const more = { size: 2, rank, renew_interval: 0, max_attempts: 2 };
      const plan = [[process.execPath, main], { ...options, ...more }];
      const words = ['python3', join(path, 'agent.py'), JSON.stringify(plan)];
      const { status, stdout, stderr } = await start(context, words).ended;
      assert.equal(status, 0, stderr);
      return JSON.parse(stdout) as Said;
    }),
  );
  for (const [rank, { items: _items, failed: _failed, events, ...rest }] of said.entries()) {
    assert.deepEqual(rest, {
      place: [rank, 2],
      sum: 3,
      broadcast: 1,
      gathered: rank === 0 ? [0, 1] : null,
      answer: { hello: 'n', source: `rank-${rank}` },
      bytes: [0, 255],
      data: { from: 1 - rank },
      probed: null,
      late: ['E_EXCHANGE', 'deadline'],
      end: [0, null],
    });
    for (const event of ['joined', 'qualified', 'ended']) assert.ok(events.includes(event), event);
  }
  const names = ['0.txt', '1.txt', '2.txt', 'by 0', 'by 1'];
  assert.deepEqual(
    Object.fromEntries(said.flatMap(({ items }) => items)),
    Object.fromEntries(names.map((name) => [name, 'published'])),
  );
  assert.deepEqual(
    said.flatMap(({ failed }) => failed ?? []),
    ['retried'],
  );
  assert.deepEqual(
    resultsIn(output).map(({ name, files }) => [name, files[0]?.name]),
    names.map((name) => [name, 'copy']),
  );
};

const GROUP_CLIENTS = ['flockstep-399451b.py', ...inLongForm('flockstep-d545acc.py')];

for (const client of ['flockstep.py', 'flockstep-eefef21.py', ...GROUP_CLIENTS])
  test(`two Python members using ${client} work with the current agent`, { skip }, (context) =>
    runTwoMembers(context, client),
  );

/**
 * A timeout is needed because a member that misses a message or a membership change would wait
 * forever.
 */
const GROUP_TIMEOUT_MS = 300_000;

const PRINTED_BY_ALL = {
  exchanged: '[(0, 1.0), (1, 1.0), (2, 1.0)]',
  sum: '6',
  ramp: "('d', True)",
  tickets: '[1, 2, 3]',
  large: 'True',
  empty: 'None',
};

const PRINTED_BY_SURVIVORS = {
  failure: "('E_EXCHANGE', 'view')",
  gone: '[(1, True)]',
  survivors: '[0, 2]',
};

/** What `group.py` prints on each rank. */
const PRINTED = [
  {
    ...PRINTED_BY_ALL,
    ...PRINTED_BY_SURVIVORS,
    place: '(0, 3, True)',
    gathered: 'None',
    share: String.raw`b'\xff'`,
    probed: '(2, 1)',
    received: "(2, 1, {'from': array('B', [2])}, True)",
    group: '(0, 2, True, ())',
    last: 'None',
  },
  {
    ...PRINTED_BY_ALL,
    place: '(1, 3, True)',
    gathered: 'None',
    share: "{1: 'a'}",
    probed: '(0, 1)',
    received: "(0, 1, {'from': array('B', [0])}, True)",
  },
  {
    ...PRINTED_BY_ALL,
    ...PRINTED_BY_SURVIVORS,
    place: '(2, 3, True)',
    gathered: "[array('h', [0, -1]), array('h', [1, -1]), array('h', [2, -1])]",
    share: 'None',
    probed: '(1, 1)',
    received: "(1, 1, {'from': array('B', [1])}, True)",
    group: '(1, 2, True, ())',
    last: "'last words'",
  },
];

/**
 * Runs group.py on three members. A client file in `path`, if any, takes precedence over the
 * package.
 */
const runGroup = async (context: TestContext, python: string, path: string): Promise<void> => {
  copyFileSync(join(folder, 'group.py'), join(path, 'group.py'));
  const options = { dir: join(path, 'coordination'), output: join(path, 'out'), create: true };
  const printed = await Promise.all(
    PRINTED.map(async (_, rank) => {
      const plan = [[process.execPath, main], { ...options, size: 3, rank, renew_interval: 0 }];
      const words = [python, join(path, 'group.py'), JSON.stringify(plan)];
      const member = start(context, words, { PYTHONPATH: PACKAGE_PATH });
      const { status, stdout, stderr } = await member.ended;
      assert.equal(status, 0, stderr);
      return JSON.parse(stdout) as unknown;
    }),
  );
  assert.deepEqual(printed, PRINTED);
};

for (const client of GROUP_CLIENTS)
  test(
    `three members using ${client} run collectives, exchange arrays and messages, and recover`,
    { skip, timeout: GROUP_TIMEOUT_MS },
    (context) => {
      const path = temporaryDirectory(context);
      copyFileSync(join(folder, client), join(path, 'flockstep.py'));
      return runGroup(context, 'python3', path);
    },
  );

test(
  'the released three-member group program works with the current Python package',
  { skip: skipUnlessLong || missingCloudpickle, timeout: GROUP_TIMEOUT_MS },
  (context) => runGroup(context, PYTHON, temporaryDirectory(context)),
);

test(
  'the current Python package resumes iterate from state saved by flockstep-d545acc.py',
  { skip: missingCloudpickle, timeout: GROUP_TIMEOUT_MS },
  async (context) => {
    const path = temporaryDirectory(context);
    copyFileSync(join(folder, 'rounds.py'), join(path, 'rounds.py'));
    const options = { dir: join(path, 'coordination'), output: join(path, 'out'), create: true };
    const run = async (size: number, rank: number, last: number): Promise<unknown> => {
      const plan = [[process.execPath, main], { ...options, size, rank, renew_interval: 0 }, last];
      const words = [PYTHON, '-B', join(path, 'rounds.py'), JSON.stringify(plan)];
      const member = start(context, words, { PYTHONPATH: PACKAGE_PATH });
      const { status, stdout, stderr } = await member.ended;
      assert.equal(status, 0, stderr);
      return JSON.parse(stdout) as unknown;
    };
    const error = [0, true, 'ValueError', 'no'];
    copyFileSync(join(folder, 'flockstep-d545acc.py'), join(path, 'flockstep.py'));
    for (const printed of await Promise.all([run(2, 0, 2), run(2, 1, 2)]))
      assert.deepEqual(printed, { ran: [0, 1], total: 4, error });
    rmSync(join(path, 'flockstep.py'));
    assert.deepEqual(await run(1, 0, 3), { ran: [2], total: 5, error });
  },
);

for (const releasedRank of [0, 1])
  test(
    `an older SHA-256-only client at rank ${releasedRank} exchanges large values with the current package`,
    { skip: missingCloudpickle, timeout: GROUP_TIMEOUT_MS },
    async (context) => {
      const path = temporaryDirectory(context);
      const options = { dir: join(path, 'coordination'), output: join(path, 'out'), create: true };
      const run = async (rank: number): Promise<void> => {
        const own = temporaryDirectory(context);
        copyFileSync(join(folder, 'large-values.py'), join(own, 'member.py'));
        if (rank === releasedRank)
          copyFileSync(join(folder, 'flockstep-f7d93e7.py'), join(own, 'flockstep.py'));
        const plan = [[process.execPath, main], { ...options, size: 2, rank, renew_interval: 0 }];
        const words = [PYTHON, '-B', join(own, 'member.py'), JSON.stringify(plan)];
        const member = start(context, words, { PYTHONPATH: PACKAGE_PATH });
        const { status, stdout, stderr } = await member.ended;
        assert.equal(status, 0, stderr);
        assert.equal(stdout, 'E_RECORD\n');
      };
      await Promise.all([run(0), run(1)]);
    },
  );

test(
  'Executor calls keep the same keys and names across releases',
  { skip: missingCloudpickle },
  (context) => {
    // Pass the script on standard input. If run as a file, it would import the old client in its
    // directory.
    const said = execFileSync(PYTHON, ['-B', '-'], {
      input: readFileSync(join(folder, 'calls.py')),
      cwd: temporaryDirectory(context),
      env: { ...process.env, FLOCKSTEP: main, PYTHONPATH: PACKAGE_PATH },
      encoding: 'utf8',
    });
    const [version = '', ...lines] = said.trimEnd().split('\n');
    const stored = JSON.parse(readFileSync(join(folder, 'calls.json'), 'utf8')) as Record<
      string,
      string[]
    >;
    if (version in stored) return assert.deepEqual(lines, stored[version]);
    // On other Python versions, compare only the parts of the keys that do not depend on bytecode.
    // This excludes each call's version, and the last call's identity.
    const identities = (all: string[] = []): string[] =>
      all.slice(0, -1).map((line) => line.slice(12, 44));
    assert.deepEqual(identities(lines), identities(stored['3.11']));
  },
);

test(
  "pickles that refer to flockstep's internal modules can be loaded without importing the executor first",
  { skip: missingCloudpickle },
  () => {
    for (const name of ['_job\\nJob', '_outcome\\nparse']) {
      const code = `import pickle; print(pickle.loads(b"cflockstep.${name}\\n.").__module__)`;
      const env = { ...process.env, PYTHONPATH: PACKAGE_PATH };
      const said = execFileSync(PYTHON, ['-B', '-c', code], { env, encoding: 'utf8' });
      assert.equal(said, `flockstep.${name.split('\\')[0]}\n`);
    }
  },
);
