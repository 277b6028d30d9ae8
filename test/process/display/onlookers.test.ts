/**
 * Tests that `--metrics` files are always complete while a job runs, and that `--notify` reports
 * the end of the job once, with the right content.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Notifier } from '../../../src/display/monitoring/notify.ts';
import { golden } from '../../support/golden.ts';
import { parsePrometheus, valueOf, type Sample } from '../../support/prometheus.ts';
import {
  flockstep,
  makeFixture,
  otherHostsMissing,
  waitUntil,
  type Fixture,
  begun,
} from '../cli-helpers.ts';
import { CLI, processesWith, signalEach } from '../../support/processes.ts';

interface Reported {
  /** Returns the environment variables and the text of each notification. */
  readonly notices: () => readonly Readonly<Record<string, string>>[];
  readonly command: string;
}

const NAMES = ['EVENT', 'DONE', 'FAILED', 'LEFT', 'EXIT', 'JOB', 'MESSAGE'];

/** Creates a `--notify` command that saves each notification to a separate file. */
const keeping = ({ path }: Fixture): Reported => {
  const directory = join(path, 'notices');
  mkdirSync(directory);
  const variables = NAMES.map((name) => `echo "${name}=$FLOCKSTEP_${name}"`).join('; ');
  return {
    command: `file=$(mktemp '${directory}/XXXXXX'); { ${variables}; echo; cat; } >"$file"`,
    notices: () =>
      readdirSync(directory).map((name) => {
        const [head = '', ...text] = readFileSync(join(directory, name), 'utf8').split('\n\n');
        const pairs = head.split('\n').map((line): [string, string] => {
          const at = line.indexOf('=');
          return [line.slice(0, at), line.slice(at + 1)];
        });
        return { ...Object.fromEntries(pairs), text: text.join('\n\n') };
      }),
  };
};

const run = (t: TestContext, { input, output }: Fixture, words: readonly string[]) =>
  flockstep(t, ['run', '--input', input, '--output', output, '--progress', 'none', ...words]);

const checkByPrometheus = (text: string): void => {
  const checked = spawnSync('promtool', ['check', 'metrics'], { input: text, encoding: 'utf8' });
  if (checked.error === undefined) assert.equal(checked.status, 0, checked.stderr);
};

describe('--metrics and --notify', { concurrency: 3 }, () => {
  test('a run with two masters updates one metrics file atomically and sends one notification', async (t) => {
    const fixture = makeFixture(t, 24);
    const output = join(fixture.path, 'a "quoted" \\ name');
    const metrics = join(fixture.path, 'job.prom');
    const { command, notices } = keeping(fixture);
    const work = '"$0" "$1"; ! grep -q "input 7$" "$1"';
    const running = run(t, { ...fixture, output }, [
      ...['--masters', '2', '--workers', '1', '--max-attempts', '1', '--metrics', metrics],
      ...['--notify', command, '--', 'sh', '-c', work, fixture.patient, '{}'],
    ]);
    const seen: (readonly Sample[])[] = [];
    const look = (): readonly Sample[] => {
      if (existsSync(metrics)) seen.push(parsePrometheus(readFileSync(metrics, 'utf8')));
      return seen.at(-1) ?? [];
    };
    await waitUntil(() => begun(fixture) === 2, 'both to be at work');
    const heldFromMs = performance.now();
    await Promise.all([
      waitUntil(() => valueOf(look(), 'flockstep_workers_busy') === 2, 'two busy workers'),
      sleep(3_000),
    ]);
    const heldSeconds = Math.floor((performance.now() - heldFromMs) / 1000);
    fixture.allow();
    await waitUntil(() => valueOf(look(), 'flockstep_ended') === 1, 'the last metrics');
    await running.ended;
    const busy = seen.map((samples) => valueOf(samples, 'flockstep_workers_busy') ?? 0);
    assert.equal(Math.max(...busy), 2, 'the workers of both masters');
    assert.ok(
      seen.some((samples) => valueOf(samples, 'flockstep_masters') === 2),
      'both masters',
    );
    const text = readFileSync(metrics, 'utf8');
    checkByPrometheus(text);
    const last = parsePrometheus(text);
    const items = ['pending', 'running', 'done', 'failed'].map((state) =>
      valueOf(last, 'flockstep_items', { state, output, master: '0' }),
    );
    assert.deepEqual(items, [0, 0, 23, 1]);
    assert.equal(valueOf(last, 'flockstep_ended'), 1);
    assert.equal(valueOf(last, 'flockstep_exit_status'), 1);
    assert.equal(valueOf(last, 'flockstep_command_failures_total'), 1);
    assert.ok(
      (valueOf(last, 'flockstep_command_seconds_total') ?? 0) >= 2 * heldSeconds,
      'of both masters',
    );
    assert.deepEqual(
      readdirSync(fixture.path).filter((name) => name.startsWith('job.prom')),
      ['job.prom'],
      'nothing is left beside it',
    );

    const [notice, ...more] = notices();
    assert.deepEqual(more, []);
    const { EVENT, DONE, FAILED, LEFT, EXIT, JOB } = notice ?? {};
    assert.deepEqual([EVENT, DONE, FAILED, LEFT, EXIT], ['done', '23', '1', '0', '1']);
    assert.equal(JOB, output);
    assert.match(notice?.['MESSAGE'] ?? '', /^flockstep: 1 of 24 items failed/);
    assert.match(notice?.['text'] ?? '', /7\.txt: exit status 1/);
  });

  test('the notification for a job that stops early gives the reason @gate', async (t) => {
    const fixture = makeFixture(t, 12);
    const { command, notices } = keeping(fixture);
    const failures = ['--max-failures', '2', '--max-attempts', '1', '--workers', '1'];
    const work = (script: string): string[] => ['--notify', command, '--', 'sh', '-c', script];
    const failing = work('sleep 0.5; echo no licence >&2; exit 3');
    const { status, stderr } = await run(t, fixture, [...failures, ...failing]).ended;
    assert.equal(status, 75, stderr);
    assert.match(stderr, /failed permanently.*; .*exit status 3: no licence.*\[E_FAILURES\]/);
    const time = ['--max-time', '15', '--workers', '1', '--retry-failed'];
    const late = run(t, fixture, [...time, ...work('sleep 3600')]);
    assert.equal((await late.ended).status, 75);
    const reported = notices().map(({ EVENT, EXIT, LEFT }) => `${EVENT} ${EXIT} ${LEFT !== '0'}`);
    assert.deepEqual(new Set(reported), new Set(['failures 75 true', 'time 75 true']));
    assert.equal(reported.length, 2);
  });

  test('unwritable metrics fail the run at the end, but a failed --notify command only prints a warning', async (t) => {
    const fixture = makeFixture(t, 2);
    const metrics = join(fixture.path, 'nowhere', 'job.prom');
    const words = [
      '--metrics',
      metrics,
      '--notify',
      'echo no mail >&2; exit 3',
      '--',
      fixture.quick,
    ];
    const { status, stderr } = await run(t, fixture, words).ended;
    assert.equal(status, 69, stderr);
    assert.equal(fixture.executions().length, 2);
    assert.match(
      stderr,
      /^flockstep: cannot write the metrics to \S+job\.prom: ENOENT .*\[E_STORE\]\n$/m,
    );
    assert.ok(
      stderr.split('could not be written: cannot write the metrics').length <= 2,
      'at most one warning before',
    );
    assert.match(
      stderr,
      /^flockstep: warning: the --notify command exited with status 3: no mail$/m,
    );
  });

  test('a --notify command that times out is killed along with its child processes', async (t) => {
    const { path } = makeFixture(t, 0);
    const said: string[] = [];
    const places = { output: path, dir: path };
    // MARK puts the test's directory in the environment of `sleep`, so that the test can find it.
    const command = `MARK='${path}' sleep 600 & wait`;
    t.after(() => signalEach(processesWith(path), 'SIGKILL'));
    const notifier = new Notifier(command, places, (line) => said.push(line), 300);
    const counts = { done: 0, failed: 0, left: 0 };
    for (const message of ['first', 'again'])
      notifier.notify({ event: 'done', message, counts, exitStatus: 0 });
    await notifier.settled();
    assert.equal(said.length, 1, 'an event is told once');
    golden(t, said[0]);
    await waitUntil(() => processesWith(path).length === 0, 'the end of all that it started');
  });

  test('flockstep results works inside a --notify command, and does not mistake the FLOCKSTEP_* variables set for that command for options', async (t) => {
    const fixture = makeFixture(t, 2);
    const list = join(fixture.path, 'list');
    const ask = `'${process.execPath}' '${CLI}' results "$FLOCKSTEP_JOB" >'${list}'`;
    const { stderr } = await run(t, fixture, ['--notify', ask, '--', 'cat', '{}']).ended;
    assert.equal(readFileSync(list, 'utf8').trimEnd().split('\n').length, 2, stderr);
  });

  test('--notify fires once when all other hosts are lost, and again when the job finishes', async (t) => {
    if (otherHostsMissing !== false) return t.skip(otherHostsMissing);
    const fixture = makeFixture(t, 3);
    const { command, notices } = keeping(fixture);
    const words = (rank: number): string[] => [
      ...['master', '--create', '--size', '2', '--rank', `${rank}`, '--run-id', 'one'],
      ...[
        '--input',
        fixture.input,
        '--output',
        fixture.output,
        '--workers',
        '1',
        '--member-ttl',
        '10',
      ],
      ...['--progress', 'none', '--notify', command, '--', fixture.patient, '{}'],
    ];
    const [alpha, beta] = ['alpha', 'beta'].map((host, rank) =>
      flockstep(t, words(rank), { host }),
    );
    assert.ok(alpha !== undefined && beta !== undefined);
    await waitUntil(() => fixture.executions().length === 2, 'both to be at work');
    beta.child.kill('SIGKILL');
    await waitUntil(() => notices().length === 1, 'the notice');
    fixture.allow();
    const { status, stderr } = await alpha.ended;
    assert.equal(status, 0, stderr);
    const reported = notices().map(({ EVENT, EXIT }) => `${EVENT} ${EXIT}`);
    assert.deepEqual(new Set(reported), new Set(['alone ', 'done 0']));
    assert.equal(reported.length, 2);
    assert.match(notices().find(({ EVENT }) => EVENT === 'alone')?.['text'] ?? '', /beta/);
  });
});
