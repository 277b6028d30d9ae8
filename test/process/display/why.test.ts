/**
 * Sets up various problems and checks that `flockstep why` names the cause of each, or reports that
 * nothing is wrong.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, lstatSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { findLockedFile } from '../../../src/host/process/process-facts.ts';
import type { Why } from '../../../src/base/records/generated/why.ts';
import { shimForSuite, shimMissing } from '../../fault/shim.ts';
import {
  areBoth,
  busy,
  dirOf,
  haveBegun,
  lockFilesIn,
  pidOf,
  staged,
  startJob,
  whyOf,
  whyOnce,
} from '../../support/why-jobs.ts';
import { allEnded } from '../bad-input-helpers.ts';
import { flockstep, makeFixture, otherHostsMissing, waitUntil } from '../cli-helpers.ts';
import { CLI } from '../../support/processes.ts';
import { skipUnlessLong } from '../../support/long.ts';
import { Shell } from '../pipeline-helpers.ts';
import { command } from '../../support/command.ts';

/**
 * Prevents an unresponsive master from being evicted before `why` has observed it, even on a slow
 * machine.
 */
const NEVER_DROPPED = ['--member-ttl', '600', '--fail-fast'];

const first = ({ causes }: Why): Why['causes'][number] => {
  const [main] = causes;
  assert.ok(main !== undefined);
  return main;
};

/** Lists the paths below a directory, each with the attributes that a write would change. */
const stateOf = (root: string): string[] =>
  readdirSync(root, { recursive: true, encoding: 'utf8' }).map((name) => {
    const { mtimeMs, ctimeMs, size, mode } = lstatSync(join(root, name));
    return [name, mtimeMs, ctimeMs, size, mode].join(' ');
  });

describe('why', { concurrency: 3 }, () => {
  staged('it goes well; a master is dead; nobody works on it; it is finished', async (t) => {
    const fixture = makeFixture(t, 4);
    const dir = dirOf(fixture);
    const job = { command: [fixture.patient, '{}'], more: NEVER_DROPPED };
    const [root, victim] = startJob(t, fixture, job);
    assert.ok(root !== undefined && victim !== undefined);
    await haveBegun(fixture, 2);
    const well = await whyOnce(t, dir, 'goes-well');
    assert.deepEqual([first(well).cause, well.causes.length, well.exitCode], ['goes-well', 1, 0]);
    assert.ok(well.readMs !== null && well.readMs > 0, 'the file system is measured');

    victim.child.kill('SIGKILL');
    const dead = first(await whyOnce(t, dir, 'dead-master'));
    assert.deepEqual([dead.cause, dead.master], ['dead-master', 1]);
    assert.match(
      dead.text,
      new RegExp(`\\(pid ${pidOf(victim)}\\) is dead: there is no such process`),
    );
    assert.match(dead.text, /has 1 item, which other masters will take over in about \d/);

    root.child.kill('SIGKILL');
    await Promise.all([root.ended, victim.ended]);
    const nobody = await whyOf(t, dir);
    assert.equal(first(nobody).cause, 'nobody-works');
    assert.equal(nobody.exitCode, 1);
    fixture.allow();
    await allEnded(startJob(t, fixture, { ...job, masters: 1 }));
    const done = await whyOf(t, dir);
    assert.deepEqual([first(done).cause, done.exitCode, done.items?.done], ['finished', 0, 4]);
  });

  staged('one item that takes much longer than the others', async (t) => {
    const fixture = makeFixture(t, 8);
    const work = '"$0" "$1"; grep -q "input 5" "$1" && sleep 3600; cat "$1"';
    startJob(t, fixture, { command: ['sh', '-c', work, fixture.quick, '{}'] });
    await waitUntil(() => fixture.executions().length === 8, 'all commands to begin');
    // `why` reports a command as long-running only after this time.
    await sleep(10_000);
    const long = await whyOnce(t, dirOf(fixture), 'long-item');
    assert.deepEqual([first(long).cause, first(long).item], ['long-item', '5.txt']);
    assert.equal(long.exitCode, 0, 'nothing is wrong');
  });

  staged('a program that is missing on one host', async (t) => {
    const fixture = makeFixture(t, 200);
    const tools = join(fixture.path, 'tools');
    mkdirSync(tools);
    const { PATH = '' } = process.env;
    writeFileSync(join(tools, 'solver'), '#!/bin/sh\nsleep 1; cat "$1"\n', { mode: 0o755 });
    startJob(t, fixture, {
      command: ['sh', '-c', '"$0" "$1"; solver "$1"', fixture.quick, '{}'],
      environments: [{ PATH: `${tools}:${PATH}` }, {}],
    });
    await waitUntil(() => fixture.executions().length >= 10, 'several commands');
    const failing = first(await whyOnce(t, dirOf(fixture), 'failing-host'));
    assert.deepEqual([failing.cause, failing.master], ['failing-host', 1]);
    assert.match(failing.text, /solver: not found/);
  });

  staged('no new files for a watched input; inputs that have not come', async (t) => {
    const fixture = makeFixture(t, 2);
    const watching = { masters: 1, more: ['--watch'], command: [fixture.quick, '{}'] };
    const [watcher] = startJob(t, fixture, watching);
    await waitUntil(() => fixture.executions().length === 2, 'the inputs there are');
    assert.equal(first(await whyOnce(t, dirOf(fixture), 'no-new-files')).cause, 'no-new-files');
    watcher?.child.kill('SIGKILL');
    await watcher?.ended;
    const killed = await whyOf(t, dirOf(fixture));
    assert.deepEqual([first(killed).cause, killed.exitCode], ['nobody-works', 1]);
    const status = await command(['status', '--json', dirOf(fixture)]);
    assert.equal((JSON.parse(status.stdout) as { state: string }).state, 'resumable');

    const waiting = makeFixture(t, 0);
    const run = flockstep(
      t,
      ['run', '--input', '-', '--output', waiting.output, '--progress', 'none', '--', 'cat', '{}'],
      { stdin: null },
    );
    await waitUntil(() => existsSync(join(waiting.output, '.flockstep/views/1.json')), 'a view');
    const { cause } = first(await whyOnce(t, waiting.output, 'waits-for-inputs'));
    assert.equal(cause, 'waits-for-inputs');
    run.child.stdin?.end();
    await run.ended;
  });

  staged('masters that have not come', async (t) => {
    const fixture = makeFixture(t, 2);
    startJob(t, fixture, { started: 1, more: ['--join-timeout', '3600'], command: ['cat', '{}'] });
    await waitUntil(() => existsSync(join(dirOf(fixture), 'roster')), 'the master to start');
    const missing = first(await whyOnce(t, dirOf(fixture), 'masters-missing'));
    assert.equal(missing.cause, 'masters-missing');
    assert.match(missing.text, /1 of 2/);
    const status = await flockstep(t, ['status', dirOf(fixture)]).ended;
    assert.match(status.stderr, /1 of 2 have arrived/);
  });

  staged('a colleague who may only read; nothing is written', async (t) => {
    const COLLEAGUE = 54_321;
    const as = (words: string[]) =>
      spawnSync(process.execPath, [CLI, ...words], {
        uid: COLLEAGUE,
        gid: COLLEAGUE,
        encoding: 'utf8',
      });
    if (
      process.getuid?.() !== 0 ||
      spawnSync('test', ['-r', CLI, '-a', '-x', process.execPath], {
        uid: COLLEAGUE,
        gid: COLLEAGUE,
      }).status !== 0
    )
      return t.skip('needs root, and a checkout that others may read');
    const fixture = makeFixture(t, 2);
    chmodSync(fixture.path, 0o755);
    await allEnded(startJob(t, fixture, { masters: 1, command: ['cat', '{}'] }));
    const before = stateOf(fixture.path);
    const { status, stdout, stderr } = as(['why', dirOf(fixture)]);
    assert.equal(status, 0, stderr);
    assert.match(stdout, /^The job is finished: 2 done, 0 failed\.\n/);
    assert.deepEqual(stateOf(fixture.path), before);
    const nothing = flockstep(t, ['why', fixture.input]);
    assert.equal((await nothing.ended).status, 69);
    assert.match(nothing.words(), /^flockstep: \S+ holds no job: .*\[E_DIRECTORY\]\n$/);
  });

  staged('a master of another host gives no sign of life', async (t) => {
    if (otherHostsMissing !== false) return t.skip(otherHostsMissing);
    const fixture = makeFixture(t, 4);
    const job = { command: [fixture.patient, '{}'], hosts: ['alpha', 'beta'], more: NEVER_DROPPED };
    const [, victim] = startJob(t, fixture, job);
    await haveBegun(fixture, 2);
    victim?.child.kill('SIGKILL');
    // `why` reports a master as silent only after this time.
    await sleep(8_000);
    const silent = first(await whyOnce(t, dirOf(fixture), 'silent-master'));
    assert.deepEqual([silent.cause, silent.master], ['silent-master', 1]);
    assert.match(silent.text, /^Master 1 on beta .* cannot tell whether it is dead/);
  });
});

describe('under the fault shim', { skip: shimMissing, concurrency: true }, () => {
  const shim = shimForSuite();

  staged('a master that sleeps with a lock', async (t) => {
    const fixture = makeFixture(t, 200);
    const dir = dirOf(fixture);
    // A master holds a ledger lock for the duration of a transaction, so delaying the transaction
    // keeps the lock held.
    const rules = shim.alone(join(fixture.path, 'rules'), []);
    const job = { command: busy(fixture), environments: [{}, rules], more: NEVER_DROPPED };
    const [, sleeper] = startJob(t, fixture, job);
    assert.ok(sleeper !== undefined);
    await areBoth(fixture);
    shim.alone(join(fixture.path, 'rules'), ['link delay 3600000 * /ledger/ main.js']);
    const pid = pidOf(sleeper);
    await waitUntil(() => shim.struck(join(fixture.path, 'rules')).length > 0, 'a transaction');
    await waitUntil(() => findLockedFile(pid, lockFilesIn(dir)) !== null, 'a lock');
    process.kill(pid, 'SIGSTOP');
    await sleep(2_000);
    const asleep = first(await whyOnce(t, dir, 'sleeping-master'));
    assert.deepEqual([asleep.cause, asleep.master], ['sleeping-master', 1]);
    assert.match(asleep.text, /lock taken by this master is still held/);
  });

  staged('a file call of a master that does not return', async (t) => {
    const fixture = makeFixture(t, 200);
    const rules = shim.alone(join(fixture.path, 'rules'), []);
    startJob(t, fixture, { command: busy(fixture), environments: [{}, rules] });
    await areBoth(fixture);
    // Hang only one call. A hung call in every shard could occupy all threads, leaving none to
    // record the hang for `why`.
    shim.alone(join(fixture.path, 'rules'), ['link hang - 1 /ledger/ main.js']);
    await sleep(5_000);
    const hanging = first(await whyOnce(t, dirOf(fixture), 'hanging-call'));
    assert.deepEqual([hanging.cause, hanging.master], ['hanging-call', 1]);
    assert.match(hanging.text, /ledger/);
  });

  staged('a proof that takes long', async (t) => {
    const fixture = makeFixture(t, 4);
    shim.set(['link delay 3600000 * /evidence/ main.js']);
    const { environment } = shim;
    startJob(t, fixture, {
      command: ['cat', '{}'],
      environments: [environment, environment],
      more: [...NEVER_DROPPED, '--cluster-timeout', '3600'],
    });
    await waitUntil(() => shim.struck().length > 0, 'the end of the proof to hang');
    assert.equal(first(await whyOnce(t, dirOf(fixture), 'slow-proof')).cause, 'slow-proof');
  });

  staged('a file system that never answers `why` itself', async (t) => {
    const fixture = makeFixture(t, 1);
    await allEnded(startJob(t, fixture, { masters: 1, command: ['cat', '{}'] }));
    const rules = shim.alone(join(fixture.path, 'rules'), ['open hang - * /registers why']);
    const hanging = await whyOf(t, dirOf(fixture), rules);
    assert.equal(first(hanging).cause, 'hanging-files');
  });
});

test(
  'flockstep why does not mistake a slow CPU for a hung file system',
  { skip: skipUnlessLong },
  async (t) => {
    const shell = new Shell(t);
    await shell.expect(0, 'run', 'true', ':::', 'a');
    const isChild = "process.argv.some((word) => word.startsWith('--parent'))";
    shell.write('busy.cjs', `while (${isChild} && process.uptime() < 17);`);
    shell.before = `export NODE_OPTIONS='--require ./busy.cjs'; exec "$@"`;
    const { stdout } = await shell.expect(0, 'why --json');
    assert.equal((JSON.parse(stdout) as Why).causes[0]?.cause, 'finished');
  },
);
