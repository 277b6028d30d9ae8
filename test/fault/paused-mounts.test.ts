/**
 * Tests real masters on bindfs mounts whose daemons are paused, which simulates a file server
 * outage. The TTL is shortened to save time; rig/server-pauses uses the default options.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { processState } from '../../src/host/process/process-table.ts';
import { bindfsMissing, MountFixture } from '../support/mounts.ts';
import {
  capture,
  cleanEnvironment,
  CLI,
  isRunning,
  processesWith,
  signalEach,
  withDescendants,
  type Running,
} from '../support/processes.ts';
import { waitUntil } from '../support/wait.ts';
import { tagIf } from '../support/tags.ts';

const TIMING = '--member-ttl 12 --outage-timeout 1h';
const WAIT_MS = 120_000;

/**
 * Sets up two hosts with their own mounts. Each command logs its pid and item on the local disk,
 * then waits for its host's file `go-HOST`.
 */
const siteOf = (t: TestContext) => {
  const daemons = new Map<string, number[]>();
  const started: Running[] = [];
  t.after(async () => {
    signalEach([...daemons.values()].flat(), 'SIGCONT');
    for (const { child } of started)
      if (child.pid !== undefined && child.exitCode === null && child.signalCode === null)
        signalEach(withDescendants(child.pid), 'SIGKILL');
    await Promise.all(started.map(({ ended }) => ended));
  });
  const fixture = new MountFixture(t);
  const { root } = fixture;
  mkdirSync(`${root}/disk`);
  for (const host of ['a', 'b']) {
    const point = fixture.bindfs('disk', host, ['--multithreaded', '--enable-lock-forwarding']);
    daemons.set(host, processesWith(point));
  }
  writeFileSync(
    `${root}/work.sh`,
    `echo $$ $1 >>${root}/starts
     until [ -e ${root}/go-$HOST ] || [ ! -d ${root} ]; do sleep 0.2; done
     echo whole >$1.txt`,
  );
  const starts = (): string[] =>
    existsSync(`${root}/starts`) ? readFileSync(`${root}/starts`, 'utf8').trim().split('\n') : [];
  return {
    root,
    starts,
    command: `-- sh ${root}/work.sh {}`,
    start: (host: string, line: string): Running => {
      const options = { cwd: `${root}/${host}`, env: { ...cleanEnvironment, HOST: host } };
      const running = capture(
        spawn('sh', ['-c', `exec ${process.execPath} ${CLI} ${line}`], options),
      );
      started.push(running);
      return running;
    },
    awaitStarts: async (count: number) => {
      const hasEnded = () => started.some(({ child }) => child.exitCode !== null);
      await waitUntil(() => starts().length >= count || hasEnded(), `${count} starts`, WAIT_MS);
      assert.ok(starts().length >= count, started.map(({ words }) => words()).join(''));
    },
    signalServer: (host: string, signal: NodeJS.Signals) =>
      signalEach(daemons.get(host) ?? [], signal),
    release: (host: string) => writeFileSync(`${root}/go-${host}`, ''),
  };
};

const awaitWarning = ({ words }: Running): Promise<void> =>
  waitUntil(() => words().includes('not responding'), 'the warning', WAIT_MS);

describe('a paused mount', { skip: bindfsMissing, concurrency: true, timeout: 300_000 }, () => {
  it('the only master lets its command run on a paused mount, and both run and why report the outage', async (t) => {
    const site = siteOf(t);
    const run = site.start('a', `run --quiet ${TIMING} ${site.command} ::: x`);
    await site.awaitStarts(1);
    site.signalServer('a', 'SIGSTOP');
    await awaitWarning(run);
    // With other masters, the permit would have expired within a second of the warning.
    await sleep(3_000);
    const pid = Number.parseInt(site.starts().join());
    assert.ok(withDescendants(pid).every((each) => processState(each)?.isStopped !== true));
    site.signalServer('a', 'SIGCONT');
    site.release('a');
    const { status, stderr } = await run.ended;
    assert.deepEqual([status, site.starts().length], [0, 1], stderr);
    assert.match(stderr, /^.*not responding \(\w+ on \/.*up to 59 min.*\n.*responding again .*\n$/);
    const why = await site.start('a', 'why --json').ended;
    assert.equal(why.status, 0);
    assert.match(why.stdout, /"cause":"outage","text":"[^"]*outage of \d/);
  });

  it('a second Ctrl-C ends the run even while the mount is paused', async (t) => {
    const site = siteOf(t);
    const run = site.start('a', `run ${TIMING} ${site.command} ::: x`);
    await site.awaitStarts(1);
    site.signalServer('a', 'SIGSTOP');
    await awaitWarning(run);
    run.child.kill('SIGINT');
    await sleep(3_000);
    assert.doesNotMatch(run.words(), /SIGKILL/);
    run.child.kill('SIGINT');
    await waitUntil(
      () => /stopped on request while waiting|a stop was requested, but/.test(run.words()),
      'the end of the run',
    );
    await waitUntil(
      () => !isRunning(Number.parseInt(site.starts().join())),
      'the end of the command',
    );
  });

  it('commands are killed at the outage timeout, even if the log is on the paused mount', async (t) => {
    const site = siteOf(t);
    const run = site.start('a', `run --outage-timeout 15 ${site.command} ::: x 2>log`);
    await site.awaitStarts(1);
    site.signalServer('a', 'SIGSTOP');
    await waitUntil(
      () => !isRunning(Number.parseInt(site.starts().join())),
      'the end of the command',
      WAIT_MS,
    );
    site.signalServer('a', 'SIGCONT');
    await run.ended;
    assert.equal(run.child.signalCode, 'SIGKILL');
  });

  for (const when of ['after', 'before'])
    it(`P-334: output is repaired if a dropped master overwrites it ${when} the other host has finished${tagIf(when === 'after', '@mutants')}`, async (t) => {
      const site = siteOf(t);
      const line = `master --create --join --output out ${TIMING} --makes {}.txt ${site.command} ::: x`;
      const cutOff = site.start('a', line);
      await site.awaitStarts(1);
      const other = site.start('b', line);
      await waitUntil(() => cutOff.words().includes('lock verified'), 'the join', WAIT_MS);
      site.signalServer('a', 'SIGSTOP');
      site.release('a');
      await site.awaitStarts(2);
      if (when === 'after') {
        site.release('b');
        await other.ended;
        // The dropped master reruns any item that finished less than 5 s (an allowance for clock
        // skew) before it reconnected. Wait longer than that, so that only a comparison of file
        // metadata can reveal the late write.
        await sleep(6_000);
      }
      site.signalServer('a', 'SIGCONT');
      if (when === 'before') {
        await waitUntil(() => other.words().includes('lock verified'), 'the return', WAIT_MS);
        site.release('b');
      }
      for (const { ended, words } of [cutOff, other])
        assert.equal((await ended).status, 0, words());
      assert.equal(readFileSync(`${site.root}/disk/x.txt`, 'utf8'), 'whole\n');
      assert.equal(site.starts().length, 3);
    });
});
