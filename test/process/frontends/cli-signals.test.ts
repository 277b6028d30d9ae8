/** Tests how `run` exits when it receives a signal or its processes are killed. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { flockstep, makeFixture, masterOf, reportIn, waitUntil } from '../cli-helpers.ts';
import { untilListed } from '../../support/listed.ts';
import { isLong } from '../../support/long.ts';
import { childrenOf, isRunning } from '../../support/processes.ts';
import { command } from '../../support/command.ts';

test('a signal to the whole process group counts as one request: the run drains and exits with 75 @gate', async (t) => {
  const fixture = makeFixture(t, 12);
  const words = ['run', '--input', fixture.input, '--output', fixture.output, '--masters', '2'];
  const run = [...words, '--workers', '1', '--json', '--', fixture.patient, '{}'];
  // Only the first run has --timeout, because a job may be resumed with a different timeout or
  // none.
  const running = flockstep(t, [...words, '--timeout', '90', ...run.slice(words.length)]);
  await waitUntil(() => fixture.executions().length >= 2, 'two commands to begin');
  await untilListed(fixture.output);
  process.kill(-(running.child.pid ?? 0), 'SIGTERM');
  await waitUntil(() => /stopping: finishing/.test(running.words()), 'the drain');
  fixture.allow();
  const ended = await running.ended;
  assert.equal(ended.status, 75, ended.stderr);
  const report = reportIn(ended);
  assert.equal(report.error?.code, 'E_INTERRUPTED');
  assert.equal(report.published, report.attempts, 'what ran was finished');
  assert.ok(report.published >= 2 && report.remaining > 0, JSON.stringify(report));
  assert.match(ended.stderr, /^ {2}Run the same command again to resume/m);
  const resumed = await command(run);
  assert.equal(resumed.status, 0, resumed.stderr);
  const whole = reportIn(resumed);
  assert.deepEqual([whole.epoch, whole.published, whole.resumed], [report.epoch, 12, true]);
  assert.equal(whole.attempts, 12 - report.published);
});

/**
 * A preload script that signals the process as soon as it installs its signal handlers, before it
 * has loaded its other modules.
 */
const FIRST_MOMENT = `const on = process.on.bind(process); process.on = (name, ...rest) => {
  on(name, ...rest);
  if (name === 'SIGHUP' && !process.sent) {
    process.sent = true;
    if (process.argv[2] === 'run' && !/holdStopSignals/.test(new Error().stack)) process.exit(99);
    process.kill(process.pid, process.env.SIGNAL);
  }
  return process; };`;

test('a run that is signalled during startup exits with 75 and explains how to resume', async (t) => {
  const fixture = makeFixture(t, 12);
  const runOf = (name: string, masters: string): string[] => [
    ...['run', '--input', fixture.input, '--output', join(fixture.path, name)],
    ...['--masters', masters, '--workers', '1', '--json', '--', fixture.patient],
  ];
  const moments = ['SIGINT', 'SIGTERM', 'SIGHUP'].map((signal) => {
    const preload = `--import=data:text/javascript,${encodeURIComponent(FIRST_MOMENT)}`;
    const environment = { NODE_OPTIONS: preload, SIGNAL: signal };
    return flockstep(t, runOf(signal, signal === 'SIGTERM' ? '2' : '1'), { environment });
  });
  // Signal the whole process group, as a terminal does, while the probe processes or the masters
  // are still loading.
  for (const [masters, signal] of [
    ['1', 'SIGINT'],
    ['2', 'SIGINT'],
    ['2', 'SIGTERM'],
  ] as const) {
    const running = flockstep(t, runOf(`${masters}-${signal}`, masters));
    const pid = running.child.pid ?? 0;
    await waitUntil(() => childrenOf(pid).length >= Number(masters), 'what it starts');
    process.kill(-pid, signal);
    moments.push(running);
  }
  fixture.allow();
  for (const { ended } of moments) {
    const { status, stdout, stderr } = await ended;
    assert.equal(status, 75, stderr);
    assert.match(stderr, /\[E_INTERRUPTED\]/);
    assert.match(stderr, /run the same command again/i);
    assert.doesNotMatch(stderr, /mount|lost|bug/);
    const { exitCode, error } = reportIn({ status, stdout, stderr });
    assert.deepEqual([exitCode, error?.code], [75, 'E_INTERRUPTED']);
  }
  const again = await command(runOf('2-SIGINT', '1'));
  assert.equal(again.status, 0, again.stderr);
});

test('a second SIGINT kills the running commands and exits with 75 @gate', async (t) => {
  const fixture = makeFixture(t, 4);
  const running = flockstep(t, [
    ...['run', '--input', fixture.input, '--output', fixture.output, '--masters', '2'],
    ...['--workers', '1', '--json', '--', fixture.patient, '{}'],
  ]);
  await waitUntil(() => fixture.executions().length >= 2, 'two commands to begin');
  await untilListed(fixture.output);
  const commands = fixture.executions().map((line) => Number(line.replace('begin ', '')));
  running.child.kill('SIGINT');
  await waitUntil(() => /stopping: finishing/.test(running.words()), 'the drain');
  running.child.kill('SIGINT');
  const ended = await running.ended;
  assert.equal(ended.status, 75, ended.stderr);
  const report = reportIn(ended);
  assert.deepEqual([report.published, report.failed, report.remaining], [0, 0, 4]);
  for (const pid of commands) assert.ok(!isRunning(pid), `command ${pid} was ended`);
});

describe('killed processes', { concurrency: 3 }, () => {
  test('when one master is killed, the run reports it and the other master completes the job', async (t) => {
    // Rank 0 is killed only with FLOCKSTEP_TEST_LONG=1. test/process/coordinator/views.test.ts also
    // covers that case.
    for (const rank of isLong ? [1, 0] : [1]) {
      const fixture = makeFixture(t, 6);
      const words = ['run', '--input', fixture.input, '--output', fixture.output, '--masters', '2'];
      const running = flockstep(t, [
        ...words,
        // The survivor can see that the killed process is gone from this host, so it does not wait
        // for the TTL (P-172).
        ...['--workers', '1', '--member-ttl', '3600', '--json', '--', fixture.patient],
      ]);
      await waitUntil(() => fixture.executions().length >= 2, 'two commands to begin');
      const pid = masterOf(running.child, rank);
      assert.ok(pid !== undefined);
      process.kill(pid, 'SIGKILL');
      await waitUntil(() => /was lost/.test(running.words()), 'the others to go on without it');
      fixture.allow();
      const ended = await running.ended;
      assert.equal(ended.status, 0, ended.stderr);
      const report = reportIn(ended);
      assert.deepEqual([report.published, report.failed, report.masters], [6, 0, 1], ended.stderr);
      assert.match(ended.stderr, new RegExp(`\\[master ${rank}\\] was killed by SIGKILL`));
    }
  });

  test('--fail-fast: killing one master ends the run with status 75 and a message that names it', async (t) => {
    const fixture = makeFixture(t, 6);
    const words = ['run', '--input', fixture.input, '--output', fixture.output, '--masters', '2'];
    const options = ['--workers', '1', '--member-ttl', '8', '--fail-fast', '--json'];
    const run = [...words, ...options, '--', fixture.patient];
    for (const rank of isLong ? [1, 0] : [0]) {
      const before = fixture.executions().length;
      const running = flockstep(t, run);
      await waitUntil(() => fixture.executions().length >= before + 2, 'two commands to begin');
      const pid = masterOf(running.child, rank);
      assert.ok(pid !== undefined);
      process.kill(pid, 'SIGKILL');
      const ended = await running.ended;
      assert.equal(ended.status, 75, ended.stderr);
      const report = reportIn(ended);
      assert.deepEqual([report.exitCode, report.error?.code], [75, 'E_MEMBER_LOST'], ended.stderr);
      assert.match(ended.stderr, new RegExp(`\\[master ${rank}\\] was killed by SIGKILL`));
      assert.equal(report.published, 0);
    }
    fixture.allow();
    const resumed = await command(run);
    assert.equal(resumed.status, 0, resumed.stderr);
    assert.deepEqual([reportIn(resumed).published, reportIn(resumed).failed], [6, 0]);
  });

  test('when all masters are killed, run exits with 75 and reports the kills in its JSON output', async (t) => {
    const fixture = makeFixture(t, 4);
    const running = flockstep(t, [
      ...['run', '--input', fixture.input, '--output', fixture.output, '--masters', '2'],
      ...['--workers', '1', '--json', '--', fixture.patient],
    ]);
    await waitUntil(() => fixture.executions().length >= 2, 'two commands to begin');
    for (const pid of childrenOf(running.child.pid ?? 0)) process.kill(pid, 'SIGKILL');
    const ended = await running.ended;
    assert.equal(ended.status, 75, ended.stderr);
    const report = reportIn(ended);
    assert.deepEqual([report.exitCode, report.error?.code], [75, 'E_MEMBER_LOST']);
    assert.match(
      report.error?.message ?? '',
      /master 0 was killed by SIGKILL; master 1 was killed/,
    );
  });

  test('masters drain and exit when their parent process is killed', async (t) => {
    const fixture = makeFixture(t, 10);
    const running = flockstep(t, [
      ...['run', '--input', fixture.input, '--output', fixture.output, '--masters', '2'],
      ...['--workers', '1', '--', fixture.patient],
    ]);
    await waitUntil(() => fixture.executions().length >= 2, 'two commands to begin');
    const masters = childrenOf(running.child.pid ?? 0);
    assert.equal(masters.length, 2);
    running.child.kill('SIGKILL');
    await running.ended;
    const registers = join(fixture.output, '.flockstep', 'registers');
    const areDraining = (): boolean =>
      readdirSync(registers)
        .filter((name) => name.endsWith('.json'))
        .every((name) =>
          readFileSync(join(registers, name), 'utf8').includes('"lifecycle":"draining"'),
        );
    await waitUntil(areDraining, 'the masters to drain');
    fixture.allow();
    await waitUntil(() => masters.every((pid) => !isRunning(pid)), 'the masters to end');
    const finished = fixture.executions().filter((line) => line.startsWith('input'));
    assert.equal(finished.length, 2, 'what ran was finished, and nothing else was begun');
  });
});
