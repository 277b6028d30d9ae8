/**
 * Tests how arguments and environment variables become settings: what is accepted, and the one-line
 * error for what is rejected.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Environment } from '../../../src/base/records/environment.ts';
import { isFlockstepError, ERRORS } from '../../../src/base/errors/errors.ts';
import { EXIT_STATUSES, mostSevere } from '../../../src/frontends/terminal/exit-statuses.ts';
import {
  FLAGS,
  type FlagName,
  type FlagSpec,
  environmentName,
} from '../../../src/library/options/flags.ts';
import { parse, type Parsed } from '../../../src/library/options/parse.ts';
import { COMMANDS } from '../../../src/library/options/table.ts';
import { placementOf } from '../../../src/jobs/site/launcher.ts';
import {
  masterArguments,
  settingsOf,
  type Settings,
} from '../../../src/library/options/settings.ts';
import { golden } from '../../support/golden.ts';

const HOST = { directory: '/there', processors: 8, randomRun: 'abcd' };

const command = (words: readonly string[], environment: Environment = {}): Parsed => {
  const result = parse(words, environment);
  assert.equal(result.kind, 'command');
  if (result.kind !== 'command') throw new Error('not reached');
  return result.parsed;
};

const settings = (words: readonly string[], environment: Environment = {}): Settings =>
  settingsOf(command(words, environment), placementOf(environment), HOST);

const refused = (words: readonly string[], environment: Environment = {}, status = 2): string => {
  try {
    settings(words, environment);
  } catch (error) {
    if (!isFlockstepError(error)) throw error;
    assert.ok(!error.message.includes('\n'), 'one line');
    assert.equal(error.exitCode, status, error.message);
    return `${error.exitCode} ${error.message}`;
  }
  return assert.fail(`accepted: ${words.join(' ')}`);
};

const RUN = ['run', '--input', 'in', '--'];

test('run has the expected default settings', () => {
  const { master, ...rest } = settings([...RUN, 'cmd', '--flag', '{}']);
  assert.deepEqual(master, {
    run: 'local-abcd',
    size: 1,
    rank: 0,
    epoch: null,
    workers: 8,
    command: ['cmd', '--flag', '{}'],
    feedback: false,
    retryFailed: false,
    enforceMemory: false,
    oncePerContent: false,
    timeoutMs: 0,
    maxAttempts: 3,
    acceptExit: [0],
    shards: null,
    snapshotEvery: 1024,
    maxInterruptions: 3,
    failFast: false,
    joinTimeoutMs: 60_000,
    memberTtlMs: 30_000,
    carrier: 'auto',
    lock: 'auto',
    clusterTimeoutMs: 30_000,
    shutdownGraceMs: 30_000,
    renewIntervalMs: 60_000,
    renewJitter: 0.1,
    renewWhole: false,
  });
  assert.equal(rest.input, '/there/in');
  assert.equal(rest.output, '/there/flockstep-out');
  assert.equal(rest.dir, '/there/flockstep-out/.flockstep');
  assert.equal(rest.create, true);
  assert.equal(rest.localMasters, 1);
});

const secondsIn = (words: readonly string[], name: FlagName): unknown => {
  const [value] = [command(words).values[name]].flat();
  return typeof value === 'number' ? value / 1000 : value;
};

test('--timeout is off by default, including for masters started by run', () => {
  const plain = settings([...RUN, 'c']);
  assert.equal(plain.master.timeoutMs, 0);
  const words = masterArguments(plain, { rank: 0, parent: 7, progress: 'none' });
  assert.equal(settings(words).master.timeoutMs, 0);
  assert.equal(settings(['agent', '--size', '1']).master.timeoutMs, 0);
  assert.equal(secondsIn(['run', '--timeout', '0', '--', 'c'], 'timeout'), 0);
  assert.equal(settings([...RUN, 'c'], { FLOCKSTEP_TIMEOUT: '10m' }).master.timeoutMs, 600_000);
});

test('every option that takes seconds takes 90, 1.5, 30s, 10m, 2h and 1d', () => {
  const times = {
    '90': 90,
    '2.5': 2.5,
    '30s': 30,
    '1.5m': 90,
    '10m': 600,
    '2h': 7200,
    '1d': 86_400,
  };
  const timed = COMMANDS.flatMap(({ name, flags, operands }) =>
    flags
      .filter((flag) => {
        const spec: FlagSpec = FLAGS[flag];
        return spec.value?.placeholder === 'S';
      })
      .map((flag) => ({ name, flag, rest: operands === '' ? [] : ['operand'] })),
  );
  const names = new Set(timed.map(({ flag }) => flag));
  for (const flag of Object.keys(FLAGS) as FlagName[])
    if (/timeout|ttl|interval|grace|idle|seconds/.test(flag)) assert.ok(names.has(flag), flag);
  for (const { name, flag, rest } of timed)
    for (const [text, seconds] of Object.entries(times)) {
      const accepts = FLAGS[flag].value?.accepts ?? '';
      const most = Number(/ to ([0-9]+)/.exec(accepts)?.[1]);
      if (seconds > most) continue;
      const read = secondsIn([name, `--${flag}`, text, ...rest], flag);
      assert.equal(read, seconds, `${name} --${flag} ${text}`);
    }
});

test('options after the command name are passed to the command, even without --', () => {
  const parsed = command(['run', '--input', 'x', 'node', '--json', '-e', '1']);
  assert.deepEqual(parsed.operands, ['node', '--json', '-e', '1']);
  assert.equal(parsed.values.json, false);
});

test('every flag is read from the environment, and the command line wins', () => {
  const environment = { FLOCKSTEP_WORKERS: '3', FLOCKSTEP_FEEDBACK: '1', FLOCKSTEP_QUIET: 'no' };
  const parsed = command([...RUN, 'c'], environment);
  assert.equal(parsed.values.workers, 3);
  assert.equal(parsed.values.feedback, true);
  assert.equal(parsed.values.quiet, false);
  assert.ok(parsed.given.has('workers') && !parsed.given.has('timeout'));
  assert.equal(command(['run', '--workers', '4', '--', 'c'], environment).values.workers, 4);
  for (const name of Object.keys(FLAGS)) assert.match(environmentName(name), /^FLOCKSTEP_[A-Z_]+$/);
});

test("a nested flockstep does not read its item's FLOCKSTEP_INPUT as the --input option", () => {
  const environment = { FLOCKSTEP_INPUT: '/some/item', FLOCKSTEP_ITEM: 'a'.repeat(64) };
  assert.equal(command(['run', '--', 'c'], environment).values.input, undefined);
  assert.equal(command(['run', '--', 'c'], { FLOCKSTEP_INPUT: '/i' }).values.input, '/i');
});

test('repeated --input options are all passed to every local master', (t) => {
  const inputs = (words: readonly string[]) => settings(['run', ...words, '--', 'c']);
  const several = inputs(['--input', 'a', '--input', '/b', '--input', '/dev/stdin']);
  assert.deepEqual(several.input, ['a', '/b', '-'], 'as typed: names begin so');
  const child = masterArguments(several, { rank: 0, parent: 1, progress: 'none' });
  assert.deepEqual(settings(child).input, several.input);
  assert.equal(inputs(['--input', 'a']).input, '/there/a');
  assert.equal(settings(['run', '--', 'c'], { FLOCKSTEP_INPUT: 'a b' }).input, '/there/a b');
  const watched = ['run', '--watch', '--input', '-', '--'];
  golden(t, refused([...watched, 'c']));
});

test('::: defines items for all local masters, unless the command is GNU parallel', () => {
  const words = [
    'run',
    '--masters',
    '2',
    '--null',
    '--',
    'c',
    '{1}',
    ':::',
    'a',
    'b',
    '::::',
    '/dev/stdin',
  ];
  const parent = settings(words);
  assert.deepEqual(parent.master.command, ['c', '{1}']);
  assert.deepEqual(parent.values, {
    kind: 'combinations',
    sources: [
      { isLinked: false, from: { words: ['a', 'b'] } },
      { isLinked: false, from: { file: '-' } },
    ],
    endsWithNul: true,
  });
  const child = settings(masterArguments(parent, { rank: 1, parent: 7, progress: 'none' }));
  assert.deepEqual([child.values, child.master.command], [parent.values, ['c', '{1}']]);
  for (const source of ['--input', '--each-line', '--table']) {
    const given = settings(['run', source, 'x', '--', 'c', ':::', 'a']);
    assert.deepEqual([given.master.command, given.combinations], [['c'], [':::', 'a']], source);
    for (const start of [
      ['parallel'],
      ['nice', '/bin/parallel'],
      ['sh', '-c', 'parallel "$@"', 'sh'],
    ]) {
      const line = [...start, 'c', ':::', 'a'];
      assert.deepEqual(settings(['run', source, 'x', '--', ...line]).master.command, line, source);
    }
  }
});

test('--each-line and --table are passed unchanged to local masters', () => {
  for (const [flag, kind] of [
    ['--each-line', 'lines'],
    ['--table', 'table'],
  ] as const) {
    const parent = settings(['run', '--masters', '2', flag, 'a b', '--', 'c']);
    assert.equal(parent.input, null);
    const child = settings(masterArguments(parent, { rank: 0, parent: 7, progress: 'none' }));
    assert.deepEqual(child.values, parent.values);
    assert.equal(child.values?.kind, kind);
  }
});

test('table options are passed to every local master', () => {
  for (const [words, options] of [
    [['--no-header', '--sheet', 'Runs'], { header: 'none', sheet: 'Runs' }],
    [['--header-line', '3'], { header: 3 }],
    [['--skip-hidden-rows'], { skipsHiddenRows: true }],
    [[], {}],
  ] as const) {
    const parent = settings(['run', '--masters', '2', '--table', 't', ...words, '--', 'c']);
    const child = settings(masterArguments(parent, { rank: 0, parent: 7, progress: 'none' }));
    assert.deepEqual(child.values, { kind: 'table', file: 't', ...options });
  }
});

const REFUSALS: readonly (readonly [name: string, words: readonly string[], status?: number])[] = [
  ['unknown flag', ['run', '--workrs', '2', '--', 'c']],
  ['unknown command', ['rum']],
  ['no command to run', ['run', '--input', 'in']],
  ['--sheet without --table', ['run', '--input', 'in', '--sheet', '1', '--', 'c']],
  [
    '--no-header with --header-line',
    ['run', '--table', 't', '--no-header', '--header-line', '2', '--', 'c'],
  ],
  ['--all without --help', ['status', '--all']],
  ['no input', ['run', '--', 'c']],
  ['--each-line with --input', ['run', '--each-line', 'a', '--input', 'b', '--', 'c']],
  ['::: without values', ['run', '--', 'c', ':::', 'a', ':::']],
  ['--watch with --each-line', ['run', '--watch', '--each-line', 'a', '--', 'c']],
  ['--watch with :::', ['run', '--watch', '--', 'c', ':::', 'a']],
  ['missing value', ['run', '--masters']],
  ['no masters', ['run', '--masters', '0', '--', 'c']],
  ['too many masters', ['run', '--masters', '1025', '--', 'c']],
  ['no workers', ['run', '--workers', '0', '--', 'c']],
  ['too many workers', ['run', '--workers', '1025', '--', 'c']],
  ['fraction of a worker', ['run', '--workers', '1.5', '--', 'c']],
  ['a number with a leading zero', ['run', '--workers', '010', '--', 'c']],
  ['time in weeks', ['run', '--timeout', '1w', '--', 'c']],
  ['time below 0', ['run', '--timeout', '-5', '--', 'c']],
  ['a --timeout above the maximum', ['run', '--timeout', '8d', '--', 'c']],
  ['time as 1e9', ['run', '--timeout', '1e9', '--', 'c']],
  ['a --member-ttl below the minimum', ['run', '--member-ttl', '1', '--', 'c']],
  ['exit status 256', ['run', '--accept-exit', '1,256', '--', 'c']],
  ['an empty --output path', ['run', '--output', '', '--', 'c']],
  ['malformed run id', ['run', '--run-id', '../x', '--', 'c']],
  ['malformed epoch', ['run', '--epoch', 'E'.repeat(64), '--', 'c'], 64],
  ['short epoch', ['run', '--epoch', 'ab', '--', 'c'], 64],
  ['master without --size', ['master', '--input', 'i', '--', 'c']],
  [
    'a --rank that is not less than --size',
    ['master', '--input', 'i', '--size', '2', '--rank', '2', '--', 'c'],
  ],
  ['--rank without --size', ['master', '--input', 'i', '--rank', '0', '--', 'c']],
  ['too many items for logs', ['logs', 'a', 'b', 'c']],
];

for (const [name, words, status] of REFUSALS)
  test(`rejects an invalid command line: ${name}`, (t) => golden(t, refused(words, {}, status)));

test('the error for a malformed environment variable names that variable', (t) => {
  golden(t, refused([...RUN, 'c'], { FLOCKSTEP_WORKERS: 'x' }));
  golden(t, refused([...RUN, 'c'], { FLOCKSTEP_JSON: 'x' }));
});

const TASK = { PMI_RANK: '1', PMI_SIZE: '3', PMI_JOBID: 'j' };

test('under a multi-task launcher, each run invocation starts one master', (t) => {
  const { master, localMasters } = settings([...RUN, 'c'], TASK);
  assert.deepEqual([localMasters, master.rank, master.size, master.run], [1, 1, 3, 'j']);
  golden(t, refused(['run', '--masters', '2', ...RUN.slice(1), 'c'], TASK));
  const alone = settings(['run', '--masters', '2', ...RUN.slice(1), 'c'], {
    PMI_RANK: '0',
    PMI_SIZE: '1',
  });
  assert.equal(alone.localMasters, 2);
});

test("separately launched tasks use their batch job's ID as the run ID", () => {
  const step = { SLURM_JOB_ID: '4', SLURM_STEP_ID: '0', SLURM_PROCID: '0', SLURM_NTASKS: '1' };
  const words = ['master', '--input', 'i', '--size', '8', '--', 'c'];
  const { master } = settings(words, { ...step, SLURM_ARRAY_JOB_ID: '3' });
  assert.deepEqual([master.rank, master.size, master.run], [null, 8, '3']);
});

test("--size, --rank and --run-id override the launcher's environment", () => {
  const words = ['master', '--input', 'i', '--size', '5', '--'];
  // If `--size` differs from the launcher's size, the launcher's rank does not apply, and the
  // masters race for ranks.
  assert.deepEqual(
    (({ rank, size, run }) => [rank, size, run])(settings([...words, 'c'], TASK).master),
    [null, 5, 'default'],
  );
  const given = [
    'master',
    '--input',
    'i',
    '--size',
    '2',
    '--rank',
    '0',
    '--run-id',
    'r',
    '--',
    'c',
  ];
  const { master } = settings(given, { PMI_RANK: 'broken' });
  assert.deepEqual([master.rank, master.size, master.run], [0, 2, 'r']);
  assert.match(
    refused(['master', '--input', 'i', '--rank', '1', '--', 'c'], { PMI_RANK: '0' }),
    /PMI/,
  );
});

test("a host's CPUs are divided among its masters", () => {
  assert.equal(settings(['run', '--masters', '3', ...RUN.slice(1), 'c']).master.workers, 2);
  assert.equal(settings(['run', '--masters', '99', ...RUN.slice(1), 'c']).master.workers, 1);
});

test('a master started by run inherits the same settings', () => {
  const words = [
    ...['run', '--masters', '2', '--input', '-', '--output', 'o', '--dir', '/d', '--feedback'],
    ...['--workers', '3', '--timeout', '0.5', '--accept-exit', 'any', '--max-item-bytes', '2k'],
    ...['--max-output', '3M', '--epoch', 'e'.repeat(64), '--shards', '4'],
    ...['--', 'cmd', '-x', '--', '{}'],
  ];
  const parent = settings(words);
  const child = settings(masterArguments(parent, { rank: 1, parent: 7, progress: 'lines' }));
  assert.deepEqual(child.master, { ...parent.master, rank: 1 });
  assert.equal(parent.maxItemBytes, 2048);
  assert.equal(parent.master.outputBytesMax, 3 * 2 ** 20);
  const { input, output, dir, maxItemBytes } = parent;
  assert.deepEqual(
    { input, output, dir, maxItemBytes },
    {
      input: child.input,
      output: child.output,
      dir: child.dir,
      maxItemBytes: child.maxItemBytes,
    },
  );
  assert.deepEqual([child.parent, child.progress, child.create], [7, 'lines', false]);
});

test('--help and --version require no other arguments', () => {
  assert.deepEqual(parse([], {}), { kind: 'help', command: null, isWhole: false });
  assert.deepEqual(parse(['--help', '--all'], {}), { kind: 'help', command: null, isWhole: true });
  const whole = parse(['run', '--help', '--all'], {});
  assert.ok(whole.kind === 'help' && whole.isWhole && whole.command?.name === 'run');
  assert.deepEqual(parse(['--version'], {}), { kind: 'version' });
  for (const words of [
    ['run', '--help'],
    ['run', '-h'],
    ['help', 'run'],
    ['run', '-h', '--', 'x'],
  ]) {
    const result = parse(words, {});
    assert.equal(result.kind === 'help' && result.command?.name, 'run', words.join(' '));
  }
});

test("every error's exit status is listed in EXIT_STATUSES, and mostSevere picks the most severe of several statuses", () => {
  const known = EXIT_STATUSES.map(({ code }) => code);
  for (const [code, { exitCode }] of Object.entries(ERRORS))
    assert.ok(known.includes(exitCode), `${code} ends with ${exitCode}`);
  assert.equal(new Set(known).size, known.length);
  assert.equal(mostSevere([0, 0]), 0);
  assert.equal(mostSevere([0, 1]), 1);
  assert.equal(mostSevere([1, 75, 0]), 75);
  assert.equal(mostSevere([75, 70]), 70);
  assert.equal(mostSevere([65, 75, 69]), 65);
  assert.equal(mostSevere([0, 134]), 134);
});

test('every command has an example that parses', () => {
  for (const { name, examples } of COMMANDS) {
    assert.ok(examples.length > 0, name);
    for (const { line } of examples) {
      const words = line
        .slice(line.indexOf('flockstep ') + 10)
        .replace(/[")]| [|>].*/g, '')
        .split(' ');
      assert.doesNotThrow(() => parse(words, {}), line);
    }
  }
});
