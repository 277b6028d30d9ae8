/**
 * Tests that released Python programs work with the current package, and that their stored states
 * and the keys of executor calls are still valid.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { main } from '../process/agent-helpers.ts';
import { makeFixture } from '../process/cli-helpers.ts';
import { start } from '../process/targets/support.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { missingCloudpickle, PACKAGE_PATH, PYTHON } from '../support/python.ts';
import { folder, isPythonOfArchives, resultsIn, unpack } from './support.ts';

interface Said {
  readonly items: readonly (readonly [string, string])[];
  readonly failed?: string;
  readonly events: readonly string[];
  readonly [name: string]: unknown;
}

/** A member that misses a message or a membership change would wait forever. */
const OPTIONS = { skip: missingCloudpickle, timeout: 300_000 };

/** Runs a member's script, which gets the command of flockstep and `plan`, and returns its output. */
const runScript = async (
  context: TestContext,
  script: string,
  ...plan: unknown[]
): Promise<string> => {
  const words = [PYTHON, '-B', script, JSON.stringify([[process.execPath, main], ...plan])];
  const { status, stdout, stderr } = await start(context, words, { PYTHONPATH: PACKAGE_PATH })
    .ended;
  assert.equal(status, 0, stderr);
  return stdout;
};

const jobIn = (path: string): object => ({
  dir: join(path, 'coordination'),
  output: join(path, 'out'),
  create: true,
  renew_interval: 0,
});

test('a released program with items, calls and messages works', OPTIONS, async (context) => {
  const { path, input, output } = makeFixture(context, 3);
  const said = await Promise.all(
    [0, 1].map(async (rank) => {
      const options = { ...jobIn(path), input, output, size: 2, rank, max_attempts: 2 };
      return JSON.parse(await runScript(context, join(folder, 'agent.py'), options)) as Said;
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
});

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

test(
  'a released program with collectives, arrays and a recovery works',
  OPTIONS,
  async (context) => {
    const job = jobIn(temporaryDirectory(context));
    const printed = await Promise.all(
      PRINTED.map((_, rank) =>
        runScript(context, join(folder, 'group.py'), { ...job, size: 3, rank }),
      ),
    );
    assert.deepEqual(
      printed.map((text): unknown => JSON.parse(text)),
      PRINTED,
    );
  },
);

for (const release of ['d545acc', 'f7d93e7'])
  test(
    `iterate resumes from the state that the Python client of ${release} has stored`,
    {
      ...OPTIONS,
      skip: missingCloudpickle || (!isPythonOfArchives() && 'the stored step needs Python 3.11'),
    },
    async (context) => {
      const path = unpack(context, 'state-python-rounds.tgz', release);
      const printed = await runScript(
        context,
        join(path, 'rounds.py'),
        { ...jobIn(path), size: 1 },
        3,
      );
      assert.deepEqual(JSON.parse(printed), {
        ran: [2],
        total: 5,
        error: [0, true, 'ValueError', 'no'],
      });
    },
  );

for (const shaOnlyRank of [0, 1])
  test(
    `a client without readsCrc32 at rank ${shaOnlyRank} exchanges large values, and detects damage`,
    OPTIONS,
    async (context) => {
      const job = { ...jobIn(temporaryDirectory(context)), size: 2 };
      const script = join(folder, 'large-values.py');
      const printed = await Promise.all(
        [0, 1].map((rank) => runScript(context, script, { ...job, rank }, rank !== shaOnlyRank)),
      );
      assert.deepEqual(printed, ['E_RECORD\n', 'E_RECORD\n']);
    },
  );

test(
  'Executor calls keep the same keys and names across releases',
  { skip: missingCloudpickle },
  (context) => {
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
