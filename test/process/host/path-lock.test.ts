/** Tests what the command, Python and JavaScript have in common when they take the lock on a path. */
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { hostname, userInfo } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { procFile, signalEach, withDescendants } from '../../support/processes.ts';
import { waitUntil } from '../../support/wait.ts';
import {
  holder,
  js,
  LANGUAGES,
  lockCommand,
  lockProject,
  onOtherHost,
  python,
  skipWithoutOtherHost,
} from '../lock-helpers.ts';
import { missingPrograms, repository } from '../targets/support.ts';

const HOUR = 3600;
const stateIn = (cwd: string): string[] =>
  fs
    .readdirSync(join(cwd, 'a.lock'))
    .find((name) => name.startsWith('v1,'))
    ?.split(',') ?? [];
const beatIn = (cwd: string): number => Number(stateIn(cwd)[4]);
const isRoot = process.getuid?.() === 0;

const isKeeper = (pid: number): boolean => {
  const words = procFile(pid, 'cmdline');
  return words.includes('keeper') && !words.startsWith('/bin/sh\0');
};

/** A keeper starts as a shell, and /proc shows no arguments or environment during its exec. */
const keeperAmong = async (pids: () => number[]): Promise<number> => {
  let keeper: number | undefined;
  await waitUntil(() => (keeper = pids().find(isKeeper)) !== undefined, 'a keeper');
  return keeper!;
};

for (const [index, language] of LANGUAGES.entries()) {
  const other = LANGUAGES[(index + 1) % LANGUAGES.length]!;
  describe(language, { concurrency: 3 }, () => {
    test(`excludes ${other}, which is told who holds the lock @gate`, async (context) => {
      const { cwd, start, run } = lockProject(context);
      const first = start(holder(language, { ttl: HOUR }), { env: { SLURM_JOB_ID: '90210' } });
      const token = await first.acquired();
      const who = `held by ${userInfo().username} on ${hostname().slice(0, 48)} (process ${first.pid}, batch job 90210)`;
      const tried = await run(holder(other, { deadline: 0 }));
      assert.ok(tried.stderr.includes(who) && tried.stderr.includes('[E_EXCHANGE]'), tried.stderr);
      const shown = (await run(lockCommand('a.lock'))).stdout;
      assert.equal(shown.replace(/\d+ s ago/, 'N s ago'), `${who}; last heartbeat N s ago\n`);
      const second = start(holder(other));
      await waitUntil(() => second.words().includes(who), 'the notice');
      assert.equal((await first.finish()).status, 0);
      assert.equal(await second.acquired(), token + 1);
      assert.equal((await second.finish()).status, 0);
      assert.deepEqual(fs.readdirSync(cwd).toSorted(), ['a.lock', 'node_modules']);
      assert.equal(fs.readdirSync(join(cwd, 'a.lock')).length, 1);
    });

    test('a keeper is replaced, beats for a suspended holder and frees a dead one @gate', async (context) => {
      const { cwd, start, survivors } = lockProject(context);
      // Only the default TTL has a standby, which the next test covers.
      const first = start(holder(language, { ttl: 3 }));
      await first.acquired();
      const killed = await keeperAmong(survivors);
      process.kill(killed, 'SIGKILL');
      await keeperAmong(() => survivors().filter((pid) => pid !== killed));
      process.kill(-first.pid, 'SIGSTOP');
      const beat = beatIn(cwd);
      await waitUntil(() => beatIn(cwd) > beat + 2, "the keeper's heartbeats");
      process.kill(-first.pid, 'SIGKILL');
      await waitUntil(() => stateIn(cwd)[1] === 'free', 'the release');
      await waitUntil(() => survivors().length === 0, 'the keeper to exit');
    });

    test(
      'a single try recovers the lock of a silent host, whose holder is told @gate',
      { skip: skipWithoutOtherHost },
      async (context) => {
        const { start, run } = lockProject(context);
        const first = start(onOtherHost(holder(other, { ttl: 2 })));
        const token = await first.acquired();
        const host = withDescendants(first.pid);
        signalEach(host, 'SIGSTOP');
        const tried = await run(holder(language, { deadline: 0, ttl: HOUR }));
        assert.deepEqual([tried.status, tried.stdout], [0, `${token + 1}\n`]);
        assert.match(tried.stderr, /took over lock .*a\.lock from /);
        signalEach(host, 'SIGCONT');
        assert.match((await first.ended).stderr, /was lost: another process took .*\[E_LOCK\]/);
      },
    );

    test('a standby beats for a suspended holder, and frees a dead one', async (context) => {
      const { cwd, start, survivors } = lockProject(context);
      const first = start(holder(language));
      await first.acquired();
      process.kill(-first.pid, 'SIGSTOP');
      const beat = beatIn(cwd);
      await waitUntil(() => beatIn(cwd) > beat + 1, "the keeper's heartbeats");
      process.kill(-first.pid, 'SIGKILL');
      await waitUntil(() => stateIn(cwd)[1] === 'free' && survivors().length === 0, 'the release');
    });

    test('a holder that is suspended with its keeper keeps the lock on its own host', async (context) => {
      const { start, run, survivors } = lockProject(context);
      const first = start(holder(other, { ttl: 1 }));
      await first.acquired();
      await keeperAmong(survivors);
      const job = survivors();
      signalEach(job, 'SIGSTOP');
      const tried = await run(holder(language, { deadline: 3 }));
      assert.match(tried.stderr, /still exists on this host.*\[E_EXCHANGE\]/);
      signalEach(job, 'SIGCONT');
      assert.equal((await first.finish()).status, 0);
    });

    test('a merged copy gives no second holder, and the next token exceeds its own', async (context) => {
      const { cwd, start, run } = lockProject(context);
      const first = start(holder(other));
      const copied = (await first.acquired()) + 100;
      fs.writeFileSync(join(cwd, `a.lock/v1,free,${copied},`), '');
      assert.match((await run(holder(language, { deadline: 0 }))).stderr, /\[E_EXCHANGE\]/);
      assert.equal((await first.finish()).status, 0);
      assert.equal((await run(holder(language))).stdout, `${copied + 1}\n`);
      assert.equal(fs.readdirSync(join(cwd, 'a.lock')).length, 1);
    });

    test('waits that are shorter than the TTL add up', async (context) => {
      const { cwd, run } = lockProject(context);
      fs.mkdirSync(join(cwd, 'a.lock'));
      fs.writeFileSync(
        join(cwd, 'a.lock/v1,held,7,,3,0,3000,ada,gone,,9,9,,process,0123456789ab'),
        '',
      );
      const statuses: (number | null)[] = [];
      while (statuses.at(-1) !== 0 && statuses.length < 30)
        statuses.push((await run(holder(language, { deadline: 1 }))).status);
      assert.ok(statuses.at(-1) === 0 && statuses.length >= 3, statuses.join());
    });

    test('the holder is told that its lock was deleted, and tokens keep rising', async (context) => {
      const { cwd, start, run } = lockProject(context);
      const first = start(holder(language, { ttl: 2 }));
      const token = await first.acquired();
      fs.rmSync(join(cwd, 'a.lock'), { recursive: true, maxRetries: 5 });
      const { status, stderr } = await first.ended;
      assert.match(stderr, /was lost: it was deleted.*\[E_LOCK\]/);
      assert.equal(status, language === 'command' ? 70 : 1);
      assert.ok(Number((await run(holder(language))).stdout) > token);
    });

    test('a bad path is refused, and nothing is deleted @gate', async (context) => {
      const { cwd, run } = lockProject(context);
      for (const name of ['full', 'newer', 'empty']) fs.mkdirSync(join(cwd, name));
      for (const name of ['file', 'full/data', 'newer/v2,free,1'])
        fs.writeFileSync(join(cwd, name), 'x');
      fs.symlinkSync('nowhere', join(cwd, 'dangling'));
      const tree = (): string[] =>
        ['.', 'full', 'newer'].flatMap((name) => fs.readdirSync(join(cwd, name)));
      const before = tree();
      for (const [path, message] of Object.entries({
        file: /is a file.*E_DIRECTORY/,
        dangling: /is a file.*E_DIRECTORY/,
        full: /contains other files.*E_DIRECTORY/,
        newer: /newer release.*E_RECORD/,
        'missing/a.lock': /parent directory does not exist.*E_DIRECTORY/,
      })) {
        const { status, stderr } = await run(holder(language, { path }));
        assert.match(stderr, message);
        if (language === 'command') assert.deepEqual([status, stderr.split('\n').length], [69, 2]);
      }
      assert.deepEqual(tree(), before);
      const inside = await run(holder(language, { path: '.' }), { cwd: join(cwd, 'empty') });
      assert.match(inside.stderr, /working directory.*E_DIRECTORY/);
      assert.equal((await run(holder(language, { path: 'empty/' }))).status, 0);
    });

    const skip = (!isRoot && 'needs root') || missingPrograms({ bindfs: 'bindfs' });
    test('an unsafe mount is refused', { skip }, async (context) => {
      const { cwd, run } = lockProject(context);
      for (const name of ['store', 'bucket']) fs.mkdirSync(join(cwd, name));
      const script = 'bindfs -o subtype=s3fs store bucket && "$@"; umount bucket';
      const program = holder(language, { path: 'bucket/a.lock' });
      const { stderr } = await run(['unshare', '--mount', 'sh', '-c', script, 'sh', ...program]);
      assert.match(stderr, /it is on an object store.*\[E_NOT_QUALIFIED\]/);
      assert.deepEqual(fs.readdirSync(join(cwd, 'store')), []);
    });

    test("a new lock gets its parent's permissions, unless that is sticky", async (context) => {
      const { cwd, run } = lockProject(context);
      for (const [parent, lock] of [
        [0o2775, 0o2775],
        [0o700, 0o700],
        [0o1777, 0o755],
      ] as const) {
        const directory = join(cwd, `${parent}`);
        fs.mkdirSync(directory);
        fs.chmodSync(directory, parent);
        if (isRoot && parent === 0o2775) fs.chownSync(directory, 4001, 4242);
        await run(holder(language, { path: `${parent}/a.lock` }));
        const [model, made] = [fs.statSync(directory), fs.statSync(join(directory, 'a.lock'))];
        assert.deepEqual([made.mode & 0o7777, made.uid, made.gid], [lock, model.uid, model.gid]);
      }
    });

    const skipAcl = (!isRoot && 'needs root') || missingPrograms({ setfacl: 'acl' });
    test("a new lock keeps its parent's default ACL", { skip: skipAcl }, async (context) => {
      const { cwd, run } = lockProject(context);
      fs.mkdirSync(join(cwd, 'team'), 0o750);
      fs.chownSync(join(cwd, 'team'), 0, 4242);
      await run(['setfacl', '-m', 'g:4343:rwx,d:g:4343:rwx', 'team']);
      // Without this capability, root cannot give the lock its parent's group.
      const outsider = ['setpriv', '--bounding-set=-chown'];
      await run([...outsider, ...holder(language, { path: 'team/a.lock' })]);
      assert.match((await run(['getfacl', 'team/a.lock'])).stdout, /^mask::rwx$/m);
    });

    test('a lock cannot be taken inside a command that holds it', async (context) => {
      const { stderr } = await lockProject(context).run(
        lockCommand('a.lock', '--', ...holder(language)),
      );
      assert.match(stderr, /not reentrant.*\[E_USAGE\]/);
    });
  });
}

const MANY_LOCKS = {
  python: python(`import flockstep, sys
for number in range(100): flockstep.Lock(f"{number}.lock").acquire()
print(100, flush=True)
sys.stdin.read()`),
  js: js(`import { withLock } from 'flockstep/lock';
for (let number = 0; number < 100; number += 1)
  await new Promise((resolve) => withLock(number + '.lock', () => new Promise(() => resolve())));
console.log('100');`),
};

for (const [language, program] of Object.entries(MANY_LOCKS))
  test(`one keeper frees the 100 locks of a killed ${language} program, and exits @gate`, async (context) => {
    const { cwd, start, survivors } = lockProject(context);
    const { pid, acquired } = start(program);
    await acquired();
    assert.ok(survivors().length <= 4);
    const threads = (): number => fs.readdirSync(`/proc/${pid}/task`).length;
    await waitUntil(() => threads() < 20, 'the threads of the waits to end');
    process.kill(pid, 'SIGKILL');
    // The locks come first, because `survivors` misses the shell while it turns into the keeper.
    const isFree = (lock: string): boolean => fs.readdirSync(lock).join().startsWith('v1,free,');
    const locks = Array.from({ length: 100 }, (_, number) => join(cwd, `${number}.lock`));
    await waitUntil(() => locks.every(isFree), 'the release of all locks');
    await waitUntil(() => survivors().length === 0, 'the keeper to exit');
  });

test("Python's FileLock has filelock's interface, and excludes its users @gate", async (context) => {
  const program = fs.readFileSync(join(repository, 'test/process/python/file_lock.py'), 'utf8');
  const { status, stderr } = await lockProject(context).run(python(program));
  assert.equal(status, 0, stderr);
});

test("Python's Lock works with threads, tasks, forks, interrupts and failing calls @gate", async (context) => {
  const program = fs.readFileSync(join(repository, 'test/process/python/path_lock.py'), 'utf8');
  const { status, stderr } = await lockProject(context).run(python(program));
  assert.equal(status, 0, stderr);
});
