/**
 * Tests complete runs on a file system that fills up. Every master must report the problem and exit
 * with status 75, and no partial result may be visible. Given more space, the next run must do each
 * remaining item once.
 *
 * The small file system holds the output and coordination directories. Inputs and scripts are
 * stored elsewhere.
 */
import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import {
  allEnded,
  assertComplete,
  assertRefused,
  master,
  masters,
  masterWords,
  visibleResults,
  type MasterWords,
} from '../process/bad-input-helpers.ts';
import {
  flockstep,
  makeFixture,
  waitUntil,
  type Ended,
  type Fixture,
} from '../process/cli-helpers.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { mountSmall, remount } from '../support/mounts.ts';
import { command as runCommand } from '../support/command.ts';
import { whyOf } from '../support/why-jobs.ts';

const ITEMS = 24;

interface Small {
  readonly fixture: Fixture;
  readonly mount: string;
  readonly words: MasterWords & { readonly size: number };
}

const smallWorld = (t: TestContext, options: string, command: readonly string[]): Small | null => {
  const mount = mountSmall(t, options);
  if (mount === null) return null;
  const fixture = makeFixture(t, ITEMS);
  const [dir, output] = [join(mount, 'dir'), join(mount, 'out')];
  for (const path of [dir, output]) mkdirSync(path);
  return { fixture, mount, words: { size: 2, dir, output, command } };
};

const assertNoSpace = (ends: readonly Ended[]): void => {
  for (const ended of ends) assertRefused(ended, 'E_NO_SPACE', /ENOSPC|no space|is full|left/i);
};

/** Resumes the job with one master. */
const resume = (fixture: Fixture, words: MasterWords): Promise<Ended> =>
  runCommand(masterWords(fixture, { ...words, size: 1 }));

/**
 * Runs the job until the disk is full, then enlarges the disk and resumes. Earlier results must
 * survive.
 */
const fillAndResume = async (
  t: TestContext,
  small: Small,
  room: string,
  whileFull?: () => Promise<void>,
): Promise<void> => {
  const { fixture, mount, words } = small;
  const output = join(mount, 'out');
  assertNoSpace(await allEnded(masters(t, fixture, words)));
  await whileFull?.();
  const before = visibleResults(output);
  assert.ok(before.length < ITEMS, `${before.length} fitted`);
  // Resuming without more space gives the same error, and still loses nothing.
  assertNoSpace([await resume(fixture, words)]);
  assert.equal(remount(mount, room), '');
  assertComplete(await resume(fixture, words), output, ITEMS);
  const after = visibleResults(output);
  for (const item of before) assert.ok(after.includes(item), 'what was published stays');
};

/** Writes 100 kB of item-specific data to {out}, and one line to standard output. */
const LARGE = ['sh', '-c', 'yes "$(cat "$1")" | head -c 100000 >"$2/large" && cat "$1"', 'sh'];

test('row 24: a run stops when its results fill the disk, and resumes once there is space @gate', async (t) => {
  const small = smallWorld(t, 'size=1200k', [...LARGE, '{}', '{out}']);
  if (small === null) return;
  await fillAndResume(t, { ...small, words: { ...small.words, size: 3 } }, 'size=64m');
});

test('flockstep why reports a full disk when small results, the ledger and logs have filled it', async (t) => {
  const talk = ['sh', '-c', 'cat "$1"; yes "$(cat "$1")" | head -c 20000 >&2', 'sh', '{}'];
  const small = smallWorld(t, 'size=600k', talk);
  if (small === null) return;
  await fillAndResume(t, small, 'size=64m', async () => {
    const [main] = (await whyOf(t, join(small.mount, 'dir'))).causes;
    assert.equal(main?.cause, 'disk-full');
    assert.ok(main.text.includes(small.mount), 'it names the directory');
  });
});

test('a run stops when it runs out of inodes, and resumes once there are more', async (t) => {
  const files = 'for n in 1 2 3 4; do echo "$n $(cat "$1")" >"$2/$n"; done; cat "$1"';
  const small = smallWorld(t, 'size=32m,nr_inodes=140', ['sh', '-c', files, 'sh', '{}', '{out}']);
  if (small !== null) await fillAndResume(t, small, 'nr_inodes=10000');
});

test('commands that fail on a full disk do not use up their attempts, and the job can be resumed', async (t) => {
  // The command removes its partial file, which leaves space for recording its failure.
  const command =
    'head -c 1000000 /dev/zero >"$2/large" && cat "$1" >>"$2/large" || { rm "$2/large"; exit 1; }';
  const small = smallWorld(t, 'size=4m', ['sh', '-c', command, 'sh', '{}', '{out}']);
  if (small === null) return;
  // Each item gets only one attempt. Commands run one at a time, so that no other command takes the
  // space needed to record a failure.
  const words = { ...small.words, size: 1, more: ['--max-attempts', '1'] };
  await fillAndResume(t, { ...small, words }, 'size=64m');
});

test('a run stops when unrelated files fill the disk, and resumes once they are removed', async (t) => {
  const mount = mountSmall(t, 'size=4m');
  if (mount === null) return;
  const fixture = makeFixture(t, ITEMS);
  const [dir, output] = [join(mount, 'dir'), join(mount, 'out')];
  for (const path of [dir, output]) mkdirSync(path);
  const filler = join(mount, 'filler');
  // The command line must not name the mount, or removing the filler would outdate the results.
  const script = join(temporaryDirectory(t), 'script');
  const fill = 'head -c 8000000 /dev/zero >filler; touch go';
  writeFileSync(script, `cat "$1"; cd '${mount}'; [ -e go ] || { ${fill}; } 2>/dev/null; true`);
  const words = { size: 2, dir, output, command: ['sh', script, '{}'] };
  assertNoSpace(await allEnded(masters(t, fixture, words)));
  rmSync(filler);
  writeFileSync(join(mount, 'go'), '');
  assertComplete(await resume(fixture, words), output, ITEMS);
});

test('a master that times out waiting for peers on a nearly full disk reports E_NO_SPACE', async (t) => {
  const small = smallWorld(t, 'size=2m', ['cat', '{}']);
  if (small === null) return;
  const { mount, fixture, words } = small;
  writeFileSync(join(mount, 'filler'), Buffer.alloc(1_800_000));
  const { ended } = master(t, fixture, { ...words, more: ['--join-timeout', '1'] });
  assertRefused(await ended, 'E_NO_SPACE', /1 of 2 masters .* KiB left/);
});

for (const [what, options] of [
  ['no disk space', 'size=256k'],
  ['no inode', 'size=4m,nr_inodes=24'],
] as const)
  test(`a run fails with E_NO_SPACE if ${what} is left at startup, and succeeds once there is space`, async (t) => {
    const small = smallWorld(t, options, ['cat', '{}']);
    if (small === null) return;
    const { mount, fixture, words } = small;
    const names: string[] = [];
    for (let number = 0; statfsSync(mount).bavail > 0 && statfsSync(mount).ffree > 0; number++) {
      names.push(join(mount, `filler-${number}`));
      try {
        writeFileSync(names.at(-1) as string, Buffer.alloc(4096));
      } catch {
        break;
      }
    }
    assertNoSpace(await allEnded(masters(t, fixture, words)));
    for (const name of names) rmSync(name, { force: true });
    assert.deepEqual(readdirSync(join(mount, 'out')), []);
    assert.equal(
      remount(mount, options.includes('nr_inodes') ? 'nr_inodes=10000' : 'size=64m'),
      '',
    );
    assertComplete(await resume(fixture, words), join(mount, 'out'), ITEMS);
  });

test('P-337: a full disk holds a finished result and starts nothing, but the running command continues @gate', async (t) => {
  const mount = mountSmall(t, 'size=32m');
  if (mount === null) return;
  const { path } = makeFixture(t, 0);
  const script = 'echo "$1" >>starts; until [ -e "go-$1" ]; do sleep 0.1; done; echo done';
  const run = flockstep(
    t,
    ['run', '-j', '2', '--output', join(mount, 'out'), '--', 'sh', '-c', script, 'sh', '{}'].concat(
      [':::', '1', '2', '3', '4'],
    ),
    { cwd: path },
  );
  const starts = () =>
    existsSync(join(path, 'starts'))
      ? readFileSync(join(path, 'starts'), 'utf8').trim().split('\n')
      : [];
  const release = (item: number) => writeFileSync(join(path, `go-${item}`), '');
  await waitUntil(() => starts().length === 2, 'two commands run');
  assert.throws(() => writeFileSync(join(mount, 'filler'), Buffer.alloc(33 * 2 ** 20)), /ENOSPC/);
  release(2);
  await waitUntil(() => /disk or quota is full/.test(run.words()), 'the warning');
  assert.equal(starts().length, 2);
  release(3);
  release(4);
  rmSync(join(mount, 'filler'));
  release(1);
  const { status, stderr } = await run.ended;
  assert.deepEqual([status, starts().toSorted()], [0, ['1', '2', '3', '4']], stderr);
});
