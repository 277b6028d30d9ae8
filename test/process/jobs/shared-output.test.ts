/** Tests an output directory to which the owner's umask gives a colleague read-only access. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, existsSync, lstatSync, readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test, type TestContext } from 'node:test';
import { makeFixture, type Fixture } from '../cli-helpers.ts';
import { CLI } from '../../support/processes.ts';

const COLLEAGUE = 54_321;
const skip = process.getuid?.() === 0 ? false : 'needs root, to be two users';
const asUser = resolve(import.meta.dirname, '../../support/as-user.js');

const say = (fixture: Fixture, ...words: string[]) =>
  spawnSync(process.execPath, words, { cwd: fixture.path, encoding: 'utf8' });

/**
 * `report` loads its HTML template from this checkout, which the colleague may be unable to read.
 */
const page = resolve(import.meta.dirname, '../../../src/report/page.html');
const isPageOpen = (): boolean => {
  const look = `process.setuid(${COLLEAGUE}); require('fs').accessSync(process.argv[1])`;
  return spawnSync(process.execPath, ['-e', look, page]).status === 0;
};

const jobWithMask = (context: TestContext, mask: number): Fixture => {
  const fixture = makeFixture(context, 3);
  chmodSync(fixture.path, 0o755);
  const before = process.umask(mask);
  const words = ['run', '--input', fixture.input, '--output', fixture.output, '--', fixture.quick];
  const { status, stderr } = say(fixture, CLI, ...words, '{}');
  process.umask(before);
  assert.equal(status, 0, stderr);
  return fixture;
};

/** Lists the files and directories below `root` whose mode has any of `bits` set. */
const withBits = (root: string, bits: number): string[] =>
  readdirSync(root, { recursive: true, encoding: 'utf8' }).filter(
    (name) => (lstatSync(join(root, name)).mode & bits) !== 0,
  );

test("another user can read a job's results and status but cannot run it", { skip }, (context) => {
  const fixture = jobWithMask(context, 0o022);
  const { output } = fixture;
  assert.equal(lstatSync(output).mode & 0o777, 0o755);
  const dir = join(output, '.flockstep');
  for (const words of [
    ['status', dir],
    ['verify', dir],
    ['leases', 'list', dir],
    ['logs', '--output', output, '0.txt'],
    ...(isPageOpen() ? [['report', output, '-o', '-']] : []),
  ]) {
    const { status, stdout, stderr } = say(fixture, asUser, String(COLLEAGUE), ...words);
    assert.equal(status, 0, `${words.join(' ')}: ${stderr}`);
    assert.notEqual(stdout + stderr, '');
  }
  const run = ['run', '--input', fixture.input, '--output', output, '--', 'cat', '{}'];
  const refused = say(fixture, asUser, String(COLLEAGUE), ...run);
  assert.equal(refused.status, 69, refused.stderr);
  assert.match(refused.stderr, /belongs to another user \(uid 0; yours is 54321\)/);
});

test(
  'gc, leases release and cancel reject another user, even one with write permission',
  { skip },
  (context) => {
    const fixture = jobWithMask(context, 0o002);
    const { output } = fixture;
    execFileSync('chgrp', ['-R', String(COLLEAGUE), output]);
    const leftover = join(output, '.flockstep', 'tmp', 'f'.repeat(32));
    writeFileSync(leftover, '');
    const asColleague = (...words: string[]) => {
      const { status, stderr } = say(fixture, asUser, String(COLLEAGUE), ...words);
      return { status, stderr };
    };
    const refusal = asColleague('cancel', output, '0.txt');
    assert.equal(refusal.status, 69);
    assert.match(refusal.stderr, /belongs to another user/);
    assert.deepEqual(asColleague('gc', output, '--yes'), refusal);
    assert.deepEqual(asColleague('gc', output, '--yes', '--retire'), refusal);
    assert.deepEqual(asColleague('leases', 'release', output, '--all', '--yes'), refusal);
    assert.equal(asColleague('gc', output).status, 0, 'a dry run only reads');
    assert.ok(existsSync(leftover));
  },
);

test('job files follow the umask but are never world-writable', { skip }, (context) => {
  const open = jobWithMask(context, 0);
  assert.deepEqual(withBits(open.output, 0o002), []);
  assert.ok(withBits(open.output, 0o020).length > 10);
  const closed = jobWithMask(context, 0o077);
  assert.equal(lstatSync(closed.output).mode & 0o777, 0o700);
  assert.deepEqual(withBits(closed.output, 0o077), []);
});

test(
  'an unreadable stored file is not called lost, and no rerun is advised',
  { skip },
  (context) => {
    const fixture = makeFixture(context, 0);
    const asColleague = (...words: string[]) => say(fixture, asUser, String(COLLEAGUE), ...words);
    say(fixture, CLI, 'run', '--output', 'out', '--', 'sh', '-c', 'echo {} >{out}/f', ':::', 'ann');
    execFileSync('sh', ['-c', 'chmod -R a+rwX .; find out/files -type f -exec chmod 0 {} +'], {
      cwd: fixture.path,
    });
    for (const line of ['results out --export named', 'verify out --contents']) {
      const { status, stderr } = asColleague(...line.split(' '));
      assert.notEqual(status, 0, line);
      assert.match(stderr, /permissions/);
      assert.doesNotMatch(stderr, /--rerun|lost/);
    }
  },
);
