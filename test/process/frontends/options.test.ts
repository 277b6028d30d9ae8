/**
 * Checks that no command accepts an option and then silently ignores it. The test runs sample
 * command lines, and records which of the parsed flags each command reads.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test, type TestContext } from 'node:test';
import { FLAGS, type FlagName } from '../../../src/library/options/flags.ts';
import { COMMANDS } from '../../../src/library/options/table.ts';
import { capture } from '../../support/processes.ts';
import { command as inProcess } from '../../support/command.ts';
import { AgentProcess, agentOptions, workOff } from '../agent-helpers.ts';
import { flockstep, makeFixture, waitUntil, type Ended } from '../cli-helpers.ts';

const RECORDER = resolve(import.meta.dirname, '../../support/flags-read.js');

const JOB = '--input in --output out -- true {} {out}';
/**
 * The exploration options are read only if at least one is given, so the first command line
 * includes --keep.
 */
const OF_JOBS = [`--dry-run --keep new ${JOB}`, JOB];

/**
 * Command lines that together exercise every use of a flag. `out` contains a job that `run` has
 * finished.
 */
const LINES: Readonly<Record<string, readonly string[]>> = {
  run: [...OF_JOBS, `--notify true ${JOB}`],
  explore: ['--input in --output explored --notify true -- true {} {out}'],
  master: [...OF_JOBS, `--notify true ${JOB}`].map((line) => `--size 1 ${line}`),
  submit: [`--dry-run ${JOB}`],
  agent: ['--join --create --output agents'],
  qualify: ['--create --dir check --output probed --lock flock --size 1'],
  doctor: ['in'],
  logs: ['--output out --failed'],
  results: ['--output out', '--output out --print'],
  findings: ['--output explored'],
  inspect: ['out/.flockstep/views/1.json'],
  leases: ['list --output out'],
  cancel: ['--output out 0.txt'],
  add: ['--output out --input in'],
  gc: ['--output out --member-ttl 6s'],
  why: ['--output out --dir out/.flockstep'],
  explain: [''],
  completion: ['bash'],
};

/**
 * Flags that are expected to stay unread. `top` needs `--cluster-key` only when a key press sends a
 * request.
 */
const UNREAD = { top: ['cluster-key'] };

/** `submit` need not read these flags, because its batch script passes them to the masters. */
const OF_MASTERS = COMMANDS.find(({ name }) => name === 'master')?.flags ?? [];

/** `lock` has its own parser, which unit/frontends/lock-arguments tests. */
const PARSED_COMMANDS = COMMANDS.filter(({ name }) => name !== 'lock');

const linesOf = (name: string): string[] =>
  (LINES[name] ?? ['--output out']).map((line) => `${name} ${line}`.trim());

const flagsRead = async (t: TestContext, cwd: string, lines: string[]) => {
  const file = join(cwd, 'read.json');
  const child = spawn(process.execPath, [RECORDER, file, ...lines], { cwd, stdio: 'pipe' });
  t.after(() => child.kill());
  child.stdin.end();
  const { status, stderr } = await capture(child).ended;
  assert.equal(status, 0, stderr);
  return JSON.parse(readFileSync(file, 'utf8')) as Record<string, string[]>;
};

test('no flockstep command accepts a flag whose value it never reads, apart from known exceptions', async (t) => {
  const { path: cwd } = makeFixture(t, 1);
  // `agent` takes over the standard streams of its process, so it runs separately.
  const others = PARSED_COMMANDS.flatMap(({ name }) => (name === 'agent' ? [] : linesOf(name)));
  const byLine = {
    ...(await flagsRead(t, cwd, others)),
    ...(await flagsRead(t, cwd, linesOf('agent'))),
  };
  const unread: Record<string, readonly FlagName[]> = {};
  for (const { name, flags } of PARSED_COMMANDS) {
    const read = new Set<string>(name === 'submit' ? OF_MASTERS : []);
    for (const line of linesOf(name)) for (const flag of byLine[line] ?? []) read.add(flag);
    const missing = flags.filter((flag) => !read.has(flag) && FLAGS[flag].hidden !== true);
    if (missing.length > 0) unread[name] = missing;
  }
  assert.deepEqual(unread, UNREAD);
});

test('an agent honours --watch and --results table', async (t) => {
  const fixture = makeFixture(t, 1);
  const options = ['--join', '--input', fixture.input, '--watch', '--results', 'table'];
  const agent = new AgentProcess(t, agentOptions(fixture, options));
  agent.hello();
  agent.say({ type: 'join' });
  let worked = 0;
  const done = workOff(agent, () => ({ stdout: `result ${(worked += 1)}\n` }));
  await waitUntil(() => worked === 1, 'the first item');
  writeFileSync(join(fixture.input, 'late.txt'), 'late\n');
  await waitUntil(() => worked === 2 || agent.child.exitCode !== null, 'the late item');
  agent.say({ type: 'stop', kind: 'drain' });
  assert.equal((await done).length, 2);
  await agent.ended;
  const names = readdirSync(join(fixture.output, 'results'), { recursive: true }).join(' ');
  assert.match(names, /\.jsonl\b/);
  assert.doesNotMatch(names, /\.json\b/);
  const listed = await inProcess(['results', fixture.output, '--columns', 'last']);
  assert.deepEqual(listed.stdout.trimEnd().split('\n').toSorted(), ['result 1', 'result 2']);
});

test('FLOCKSTEP_WATCH does not prevent an agent from exiting', async (t) => {
  const fixture = makeFixture(t, 0);
  const words = ['agent', ...agentOptions(fixture, ['--join', '--input', fixture.input])];
  const { child, ended } = flockstep(t, words, {
    stdin: null,
    environment: { FLOCKSTEP_WATCH: '1' },
  });
  child.stdin?.write('{"type":"hello","v":1}\n{"type":"join"}\n{"type":"claim","count":1}\n');
  await waitUntil(() => child.exitCode !== null, 'the end of the agent');
  assert.equal((await ended).status, 0);
});

const sayIn =
  (cwd: string) =>
  (line: string): Promise<Ended> =>
    inProcess(line.split(' '), { cwd });

test('an option that has no effect produces one warning, and the command continues', async (t) => {
  const { path } = makeFixture(t, 0);
  const say = sayIn(path);
  const named = async (line: string, text: RegExp): Promise<void> => {
    const { status, stderr } = await say(line);
    assert.equal(status, 0, stderr);
    assert.equal(stderr.split('\n').filter((each) => text.test(each)).length, 1, stderr);
  };
  await named('run --masters 2 --output out --include x -- echo ::: a', /--include has no effect/);
  for (const command of ['run --masters 2', 'run --dry-run', 'submit --dry-run'])
    await named(`${command} --output out --once-per-content -- echo ::: a a`, /content has no/);
  await named('run --dry-run --output out --shards 1 -- echo ::: a', /refused.*--shards 4/);
  await named(`run --dry-run --output out --epoch ${'0'.repeat(64)} -- echo ::: a`, /--epoch/);
  symlinkSync('out', join(path, 'latest'));
  await named('run --dry-run --output latest -- echo ::: a', /fail to start.*symbolic link/);
  rmSync(join(path, 'out/.flockstep'), { recursive: true });
  await named('results out --current', /--current has no effect/);
  for (let run = 0; run < 2; run += 1)
    assert.doesNotMatch((await say('run --once-per-content -- echo ::: a a')).stderr, /warning/);
});

test('--dry-run with --json prints one object', async (t) => {
  const say = sayIn(makeFixture(t, 0).path);
  await say('run --max-attempts 1 -- test good = {} ::: good bad');
  const dry = await say('run --dry-run --json -- test good = {} ::: good bad new');
  assert.deepEqual(JSON.parse(dry.stdout), {
    schema: 'flockstep-dry-run-v1',
    exitCode: 0,
    items: 3,
    done: 1,
    failed: 1,
    toRun: 1,
    refused: [],
    paths: [],
    commands: [{ name: 'new', reason: 'it has not run yet', argv: ['test', 'good', '=', 'new'] }],
  });
  const submitted = await say('submit --dry-run --json -- echo ::: a');
  const { script, submitted: ids } = JSON.parse(submitted.stdout) as Record<string, unknown>;
  assert.deepEqual(ids, []);
  assert.match(String(script), /^#!/);
});
