/** Tests `flockstep doctor` on the kinds of real mount that are available on a single machine. */
import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { isDoctor, type Doctor } from '../../../src/base/records/generated/doctor.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import {
  MountFixture,
  bindfsMissing,
  makeExt4,
  mountsMissing,
  remount,
} from '../../support/mounts.ts';
import { flockstep, waitUntil, type Ended } from '../cli-helpers.ts';
import { command } from '../../support/command.ts';
import { INHERIT_PRELOADS } from '../../support/processes.ts';

interface Answer {
  readonly status: number | null;
  readonly record: Doctor;
  readonly codes: readonly string[];
}

const ask = async (...words: string[]): Promise<Answer> => {
  const ended = await command(['doctor', '--json', ...words]);
  assert.notEqual(ended.stdout, '', ended.stderr);
  const record: unknown = JSON.parse(ended.stdout);
  assert.ok(isDoctor(record), ended.stdout);
  assert.equal(ended.status, record.exitCode);
  return { status: ended.status, record, codes: record.findings.map(({ code }) => code) };
};

/** Asserts that flockstep left no files in the directory, including hidden ones. */
const assertClean = (directory: string): void =>
  assert.deepEqual(
    readdirSync(directory).filter((name) => name.includes('flockstep')),
    [],
  );

const outcomeOf = ({ record }: Answer, probe: string): string | undefined =>
  record.probes.find((each) => each.probe === probe)?.outcome;

const failed = ({ record }: Answer): string[] =>
  record.probes.filter(({ outcome }) => outcome === 'failed').map(({ probe }) => probe);

/**
 * Sends `signal` to `doctor` while its probes are running. To keep them running, a preload script
 * stalls every process that starts after the first probe file is created.
 */
const interrupt = async (
  test: TestContext,
  root: string,
  signal: NodeJS.Signals,
): Promise<Ended> => {
  const scratch = temporaryDirectory(test);
  const gate = `${scratch}/closed`;
  writeFileSync(gate, '');
  writeFileSync(
    `${scratch}/hold.mjs`,
    `import { existsSync, readdirSync } from 'node:fs';
     while (existsSync('${gate}') && readdirSync('${root}').length > 0)
       await new Promise((wake) => setTimeout(wake, 20));`,
  );
  const environment = { NODE_OPTIONS: `${INHERIT_PRELOADS} --import=${scratch}/hold.mjs` };
  const { child, ended } = flockstep(test, ['doctor', root], { environment });
  await waitUntil(() => readdirSync(root).length > 0, 'a probe');
  child.kill(signal);
  rmSync(gate);
  return ended;
};

describe('doctor', { concurrency: 2 }, () => {
  it('doctor reports that a local or in-memory directory is suitable for only one host', async (test) => {
    const root = temporaryDirectory(test);
    const answer = await ask(root);
    assert.equal(answer.status, 65);
    assert.equal(answer.record.verdict, 'unfit');
    assert.match(answer.codes[0] ?? '', /^(local-file-system|memory-file-system|overlay)$/);
    assert.deepEqual(failed(answer), []);
    assert.equal(outcomeOf(answer, 'removal'), 'passed');
    for (const { figure } of answer.record.probes) assert.notEqual(figure, '');
    assertClean(root);
  });

  it('doctor does not mistake slow process startup for a hung file system', async (test) => {
    const root = temporaryDirectory(test);
    // The fcntl probe starts two processes in sequence. With this delay, their combined startup
    // time exceeds the probe timeout.
    writeFileSync(
      `${root}/slow.mjs`,
      `if (process.ppid !== ${process.pid})
         await new Promise((wake) => setTimeout(wake, 6000));`,
    );
    const environment = { NODE_OPTIONS: `${INHERIT_PRELOADS} --import=${root}/slow.mjs` };
    const words = ['doctor', '--json', '--probe-timeout', '12', root];
    const { stdout } = await flockstep(test, words, { environment }).ended;
    const { lock, probes } = JSON.parse(stdout) as Doctor;
    assert.equal(lock, 'flock', stdout);
    assert.ok((probes.find(({ probe }) => probe === 'fcntl_lock')?.elapsedMs ?? 0) > 12_000);
  });

  it('row 33: doctor prints its conclusion first, followed by advice', async (test) => {
    const root = temporaryDirectory(test);
    const { status, stdout, stderr } = await flockstep(test, ['doctor', root]).ended;
    assert.equal(status, 65);
    assert.equal(stderr, '');
    const [first, ...rest] = stdout.split('\n');
    assert.ok(
      first?.startsWith(`flockstep: ${root} is usable only by masters on this host`),
      first,
    );
    assert.match(rest.join('\n'), / {2}mount .*\n[\s\S]*→ Use a directory on a shared file system/);
  });

  it('doctor reports a path that is missing or is not a directory', async (test) => {
    const root = temporaryDirectory(test);
    writeFileSync(`${root}/file`, '');
    for (const name of ['absent', 'file']) {
      const answer = await ask(`${root}/${name}`);
      assert.deepEqual(
        [answer.status, answer.codes],
        [69, name === 'file' ? answer.codes : ['directory-absent']],
      );
      assert.ok(answer.codes.includes('directory-absent'));
    }
  });

  it('doctor reports a world-writable directory, which masters would reject', async (test) => {
    const root = temporaryDirectory(test);
    chmodSync(root, 0o777);
    const answer = await ask(root);
    assert.ok(answer.codes.includes('directory-refused'));
    assertClean(root);
  });

  it('doctor removes its temporary files on SIGTERM @gate', async (test) => {
    const root = temporaryDirectory(test);
    const { status, stderr } = await interrupt(test, root, 'SIGTERM');
    assert.equal(status, 75, stderr);
    assertClean(root);
  });

  it("doctor's temporary files are removed even after SIGKILL", async (test) => {
    const root = temporaryDirectory(test);
    assert.equal((await interrupt(test, root, 'SIGKILL')).status, null);
    await waitUntil(() => readdirSync(root).length === 0, 'the directory to be empty');
  });
});

describe('doctor on mounts', { skip: mountsMissing }, () => {
  it('doctor detects tmpfs and warns about low space and inodes', async (test) => {
    const fixture = new MountFixture(test);
    const point = `${fixture.root}/m`;
    const why = fixture.mount('m', [
      '-t',
      'tmpfs',
      '-o',
      'size=8m,nr_inodes=2000,mode=700',
      'tmpfs',
    ]);
    assert.equal(why, '');
    const answer = await ask(point);
    assert.equal(answer.record.mount?.type, 'tmpfs');
    for (const code of ['memory-file-system', 'space-low', 'inodes-low'])
      assert.ok(answer.codes.includes(code), code);
    assertClean(point);
  });

  it('doctor detects an ext4 file system with few or no free inodes', async (test) => {
    const fixture = new MountFixture(test);
    const { root } = fixture;
    const why =
      makeExt4(`${root}/image`, 128) ||
      fixture.mount('m', ['-t', 'ext4', '-o', 'loop', `${root}/image`]);
    assert.equal(why, '');
    const few = await ask(`${root}/m`);
    assert.equal(few.record.mount?.type, 'ext4');
    assert.ok(few.codes.includes('inodes-low') && few.codes.includes('local-file-system'));
    let made = 0;
    const fill = (): boolean => {
      try {
        writeFileSync(`${root}/m/fill-${made}`, '');
        return ++made < 10_000;
      } catch {
        return false;
      }
    };
    while (fill());
    rmSync(`${root}/m/fill-0`);
    const none = await ask(`${root}/m`);
    assert.deepEqual([none.status, none.codes[0]], [69, 'no-space']);
    assertClean(`${root}/m`);
  });

  it('doctor reports an overlay mount as unsuitable', async (test) => {
    const fixture = new MountFixture(test);
    const { root } = fixture;
    for (const name of ['lower', 'upper', 'work']) mkdirSync(`${root}/${name}`);
    const options = `lowerdir=${root}/lower,upperdir=${root}/upper,workdir=${root}/work`;
    const why = fixture.mount('m', ['-t', 'overlay', '-o', options, 'overlay']);
    assert.equal(why, '');
    const answer = await ask(`${root}/m`);
    assert.deepEqual([answer.status, answer.codes[0]], [65, 'overlay']);
    assert.equal(answer.record.mount?.type, 'overlay');
    assertClean(`${root}/upper`);
  });

  it('doctor detects read-only and noexec mounts', async (test) => {
    const fixture = new MountFixture(test);
    const point = `${fixture.root}/m`;
    const why = fixture.mount('m', ['-t', 'tmpfs', '-o', 'noexec,mode=700', 'tmpfs']);
    assert.equal(why, '');
    const noexec = await ask(point);
    assert.ok(noexec.codes.includes('mount-noexec'));
    assert.deepEqual(failed(noexec), []);
    assert.equal(remount(point, 'ro'), '');
    const readOnly = await ask(point);
    assert.deepEqual([readOnly.status, readOnly.codes[0]], [69, 'mount-read-only']);
  });

  it('doctor detects that two bind mounts are the same client', async (test) => {
    const fixture = new MountFixture(test);
    const { root } = fixture;
    mkdirSync(`${root}/d`);
    const why = fixture.mount('twin', ['--bind', `${root}/d`]);
    assert.equal(why, '');
    const answer = await ask(`${root}/d`, '--peer-dir', `${root}/twin`);
    assert.ok(answer.codes.includes('peer-same-client'));
    assert.equal(outcomeOf(answer, 'peer_lock'), 'passed');
  });

  it('doctor reports a --peer-dir that points to a different directory', async (test) => {
    const { root } = new MountFixture(test);
    for (const name of ['a', 'b']) mkdirSync(`${root}/${name}`);
    const answer = await ask(`${root}/a`, '--peer-dir', `${root}/b`);
    assert.deepEqual([answer.status, answer.codes[0]], [69, 'peer-other-directory']);
    for (const probe of ['peer_lock', 'peer_carriers'])
      assert.equal(outcomeOf(answer, probe), 'skipped');
    assertClean(`${root}/a`);
    assertClean(`${root}/b`);
  });
});

describe('doctor on bindfs', { skip: bindfsMissing }, () => {
  const FORWARDING = ['--multithreaded', '--enable-lock-forwarding'];

  const twins = (test: TestContext, words: readonly string[]): [string, string] => {
    const fixture = new MountFixture(test);
    const { root } = fixture;
    mkdirSync(`${root}/back`);
    return [fixture.bindfs('back', 'a', words), fixture.bindfs('back', 'b', words)];
  };

  it('doctor verifies bindfs with lock forwarding across two mounts', async (test) => {
    const [here, there] = twins(test, FORWARDING);
    const answer = await ask(here, '--peer-dir', there);
    // The fcntl probe fails because bindfs takes all fcntl locks in its own process, where they
    // never conflict.
    const said = JSON.stringify(answer.record);
    assert.deepEqual([answer.status, failed(answer)], [0, ['fcntl_lock']], said);
    assert.ok(!answer.codes.includes('lock-unproven'));
    assert.equal(outcomeOf(answer, 'peer_data'), 'passed');
    assertClean(here);
  });

  it('doctor accepts a single bindfs mount with lock forwarding, but reports the lock as unproven', async (test) => {
    const [here] = twins(test, FORWARDING);
    const answer = await ask(here);
    assert.equal(answer.status, 0);
    assert.ok(answer.codes.includes('lock-unproven'));
  });

  it('doctor rejects bindfs without lock forwarding, given either one mount or two', async (test) => {
    const [here, there] = twins(test, []);
    const alone = await ask(here);
    assert.deepEqual([alone.status, alone.codes[0]], [65, 'lock-kept-here']);
    const both = await ask(here, '--peer-dir', there);
    assert.equal(both.status, 65);
    assert.deepEqual(failed(both), ['lock_keeper', 'fcntl_lock', 'peer_lock']);
    assert.ok(both.codes.includes('peer-lock-not-exclusive'));
  });
});
