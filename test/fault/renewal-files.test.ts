/** Tests real masters whose lock file, job directory or mount is replaced while they run. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, renameSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { signalEach } from '../support/processes.ts';
import { breakJob, NO_TIMEOUTS, type Break } from '../support/renewal-failure.ts';
import { ITEMS, Job, type Settings } from '../support/renewal-job.ts';
import { inLongForm, isLong } from '../support/long.ts';
import { waitUntil } from '../support/wait.ts';

/** Replaces the lock file with an identical copy. */
const replaceLock = (job: Job): void => {
  const path = job.lock;
  cpSync(path, `${path}.copy`);
  renameSync(`${path}.copy`, path);
};

const unlinkLock = (job: Job): void => unlinkSync(job.lock);

/**
 * Replaces a directory with a copy. The job is suspended meanwhile, because `cp` could otherwise
 * overwrite the state file in which a master reports its failure to the others.
 */
const replaceDirectory = (job: Job, path: string): void => {
  const suspended = job.processes();
  signalEach(suspended, 'SIGSTOP');
  try {
    renameSync(path, `${path}.moved`);
    const copied = spawnSync('cp', ['-a', `${path}.moved`, path], { encoding: 'utf8' });
    // Tolerate a partial copy, because a command that has just started may add or remove a file
    // during it.
    if (!readdirSync(path).length) throw new Error(`cp failed: ${copied.stderr}`);
  } finally {
    signalEach(suspended, 'SIGCONT');
  }
};

type FileBreak = Omit<Break, 'job'> & { masters: number; settings?: Settings; items?: number };

/**
 * Builds a command that ignores TERM. For the first item it never exits, so the job outlasts any
 * delay.
 */
const commandOf = (seconds: number): string[] => [
  'sh',
  '-c',
  `grep -qx 'input 0' "$1" && exec sleep 3600; trap "" TERM; sleep ${seconds}; cat "$1"`,
  'sh',
  '{}',
];

/**
 * Once the coordination directory is replaced, the masters cannot reach each other, so only a
 * timeout stops them. A renewal times out after a third of the TTL, which here matches the tests'
 * other timeouts.
 */
const TIMEOUTS = { memberTtlMs: 180_000, clusterTimeoutMs: 60_000 };

/** A job that accesses no files while its commands run, so only a renewal can detect the fault. */
const QUIET = {
  isQuiet: true,
  items: 4,
  settings: { ...TIMEOUTS, command: ['sh', '-c', 'sleep 3600', 'sh', '{}'] },
};

/**
 * A job whose commands finish constantly, so item processing may detect the fault before a renewal
 * does.
 */
const BUSY = { items: 600, settings: { command: commandOf(0.4) } };

/**
 * The error message depends on the proof phase in which the fault occurs, so the masters pause at a
 * fixed point until it is injected.
 */
const DEFAULTS: Settings = { ...NO_TIMEOUTS, command: commandOf(2), pause: 'at the start' };

const ROOT =
  /state root filesystem identity changed|directories of the job cannot be read|timed out waiting|did not begin in time/;

const FILES: readonly FileBreak[] = [
  ...inLongForm<FileBreak>({
    name: 'lock file replaced by a copy, between generations',
    masters: isLong ? 3 : 2,
    strike: replaceLock,
    text: /cluster lock path identity changed between generations/,
  }),
  {
    name: 'lock file unlinked, between generations',
    masters: 2,
    strike: unlinkLock,
    text: /cluster lock file was missing or empty between generations/,
  },
  // By default, the tests replace only the output directory of a busy job, and the coordination
  // directory of a quiet one.
  ...inLongForm(2, 3).map((masters) => ({
    ...BUSY,
    settings: { ...BUSY.settings, ...TIMEOUTS },
    name: 'coordination directory replaced by a copy',
    masters,
    strike: (job: Job) => replaceDirectory(job, job.dir),
    text: ROOT,
  })),
  ...[3, ...inLongForm(2)].map((masters) => ({
    ...QUIET,
    name: 'coordination directory replaced by a copy while the job is quiet',
    masters,
    strike: (job: Job) => replaceDirectory(job, job.dir),
    text: ROOT,
  })),
  {
    name: 'state directory of the job replaced by a copy',
    masters: 2,
    strike: (job) => replaceDirectory(job, job.state('')),
    text: /cluster lock root (identity changed|cannot be opened)/,
  },
  {
    ...BUSY,
    name: 'output directory replaced by a copy',
    masters: isLong ? 3 : 2,
    strike: (job) => replaceDirectory(job, job.output),
    text: /publication root filesystem identity changed|directories of the job cannot be read/,
  },
  {
    name: 'lock file replaced by a copy, within a generation @gate',
    masters: 2,
    settings: { pause: 'at the end' },
    strike: replaceLock,
    text: /cluster lock path identity changed(?! between)/,
  },
  ...inLongForm<FileBreak>({
    name: 'lock file unlinked, within a generation',
    masters: 2,
    settings: { pause: 'at the end' },
    strike: unlinkLock,
    text: /ENOENT/,
  }),
];

const UNSHARE = ['unshare', '--mount', '--propagation', 'private'];

function namespacesMissing(): string | false {
  for (const program of ['unshare', 'nsenter', 'mount'])
    if (spawnSync(program, ['--version']).error !== undefined)
      return `${program} is not installed (Debian package util-linux or mount)`;
  const [program = '', ...rest] = UNSHARE;
  const script = 'd=$(mktemp -d) && mount --bind "$d" "$d" && umount "$d"; rmdir "$d"';
  const tried = spawnSync(program, [...rest, 'sh', '-c', script], { encoding: 'utf8' });
  return tried.status === 0 ? false : `no mounts of one's own here: ${tried.stderr.trim()}`;
}

/** Runs `mount` in the last master's private mount namespace. */
const mount = (job: Job, ...words: string[]): void => {
  const pid = String(job.masters.at(-1)?.child.pid);
  const done = spawnSync('nsenter', ['--target', pid, '--mount', 'mount', ...words], {
    encoding: 'utf8',
  });
  if (done.status !== 0) throw new Error(`mount ${words.join(' ')}: ${done.stderr}`);
};

const bindOther = (job: Job, over: string): void => {
  const other = join(job.scratch, 'other');
  mkdirSync(other);
  mount(job, '--bind', other, over);
};

/**
 * A mount that appears during a proof hides the proof's files, so the affected master may report
 * ENOENT instead.
 */
const HIDDEN_ROOT = new RegExp(`${ROOT.source}|master \\d .* failed: .*ENOENT`);

/**
 * More combinations of which directory is replaced, how it is replaced, and which check detects it.
 */
const MORE_MOUNTS: readonly FileBreak[] = [
  {
    name: 'another directory mounted over the output',
    masters: 3,
    strike: (job) => bindOther(job, job.output),
    text: /publication root filesystem identity changed/,
  },
  {
    ...QUIET,
    name: 'another directory mounted over the coordination directory while the job is quiet',
    masters: 3,
    strike: (job) => bindOther(job, job.dir),
    text: HIDDEN_ROOT,
  },
  {
    name: 'another file system mounted over the coordination directory',
    masters: 3,
    settings: TIMEOUTS,
    strike: (job) => mount(job, '-t', 'tmpfs', 'none', job.dir),
    text: HIDDEN_ROOT,
  },
];

const MOUNTS: readonly FileBreak[] = [
  ...(isLong ? MORE_MOUNTS : []),
  {
    name: 'another directory mounted over the coordination directory',
    masters: 2,
    settings: { ...TIMEOUTS, pause: 'at the end' },
    strike: (job) => bindOther(job, job.dir),
    text: HIDDEN_ROOT,
  },
  {
    name: 'remounted with other options',
    masters: 2,
    strike: (job) => mount(job, '-o', 'remount,bind,noatime', join(job.scratch, 'place')),
    text: /state root was mounted anew: had .*, has .*noatime/,
  },
];

describe('files replaced during a run', { concurrency: 3 }, () => {
  for (const { masters, settings, items = ITEMS, ...broken } of FILES)
    it(`${masters} masters exit with 70 and report matching counts after a file is replaced: ${broken.name}`, async (context) => {
      const job = { masters, items, settings: { ...DEFAULTS, ...settings } };
      await breakJob(context, { ...broken, job });
    });

  it('a master whose directory was replaced exits with 70 instead of dropping a silent peer', async (context) => {
    const settings = { ...QUIET.settings, memberTtlMs: 60_000, renewIntervalMs: 3_600_000 };
    const job = new Job(context, { masters: 2, items: QUIET.items, settings });
    const [root, other] = job.masters;
    assert.ok(root && other);
    await waitUntil(
      () => job.masters.every((each) => each.events('progress').some(({ event }) => event.active)),
      'commands on both masters',
    );
    replaceDirectory(job, job.dir);
    root.child.kill('SIGKILL');
    assert.equal(await other.exit, 70, job.tell());
    assert.match(other.outcome.error?.message ?? '', /state root filesystem identity changed/);
    assert.equal(other.outcome.summary?.masters, 2, 'it has made no view of its own');
    assert.equal(other.renewals.metrics.failures, 1);
  });

  describe('mounts that change for only one master', { skip: namespacesMissing() }, () => {
    for (const { masters, settings, items = ITEMS, ...broken } of MOUNTS)
      it(`${masters} masters exit with 70 and report matching counts after a mount changes: ${broken.name}`, async (context) => {
        // The last master runs in its own mount namespace, where `place` is a mount point.
        const prefix = (rank: number, place: string): string[] =>
          rank === masters - 1
            ? [...UNSHARE, 'sh', '-c', 'mount --bind "$1" "$1" && shift && exec "$@"', 'sh', place]
            : [];
        const job = { masters, items, settings: { ...DEFAULTS, ...settings }, prefix };
        await breakJob(context, { ...broken, job });
      });
  });
});
