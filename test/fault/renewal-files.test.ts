/** Real masters under whose feet the lock file, a root directory or a mount is exchanged. */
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

/** Another file with the same bytes under the same name. */
const replaceLock = (job: Job): void => {
  const path = job.lock;
  cpSync(path, `${path}.copy`);
  renameSync(`${path}.copy`, path);
};

const unlinkLock = (job: Job): void => unlinkSync(job.lock);

/**
 * A copy stands where the directory stood. The job is suspended meanwhile, because `cp` would
 * otherwise overwrite the register in which one master tells the others of its failure.
 */
const replaceDirectory = (job: Job, path: string): void => {
  const suspended = job.processes();
  signalEach(suspended, 'SIGSTOP');
  try {
    renameSync(path, `${path}.moved`);
    const copied = spawnSync('cp', ['-a', `${path}.moved`, path], { encoding: 'utf8' });
    // A command that had just begun may add or remove a file while it is copied.
    if (!readdirSync(path).length) throw new Error(`cp failed: ${copied.stderr}`);
  } finally {
    signalEach(suspended, 'SIGCONT');
  }
};

type FileBreak = Omit<Break, 'job'> & { masters: number; settings?: Settings; items?: number };

/** Commands that ignore TERM. That of the first item never ends, so the job outlasts any delay. */
const commandOf = (seconds: number): string[] => [
  'sh',
  '-c',
  `grep -qx 'input 0' "$1" && exec sleep 3600; trap "" TERM; sleep ${seconds}; cat "$1"`,
  'sh',
  '{}',
];

/**
 * Masters whose coordination directory is exchanged cannot reach each other, so only a timeout ends
 * them. A renewal gets a third of the TTL, which makes it as patient as every wait of the tests.
 */
const TIMEOUTS = { memberTtlMs: 180_000, clusterTimeoutMs: 60_000 };

/** Nothing of the job looks at a file while its commands run: the renewal alone notices. */
const QUIET = {
  isQuiet: true,
  items: 4,
  settings: { ...TIMEOUTS, command: ['sh', '-c', 'sleep 3600', 'sh', '{}'] },
};

/** Commands end all the time, so the work may notice before the renewal does. */
const BUSY = { items: 600, settings: { command: commandOf(0.4) } };

/** The message depends on the phase that a fault meets, so the masters wait for it at one point. */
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
  // The short form replaces the output directory of a busy job, and this one of a quiet job.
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
    name: 'coordination directory replaced by a copy, unnoticed by work',
    masters,
    strike: (job: Job) => replaceDirectory(job, job.dir),
    text: ROOT,
  })),
  {
    name: 'state root of the epoch replaced by a copy',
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

/** Mounts as the last master sees them, and nobody else. */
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

/** A mount that comes within a generation hides the proof's files, and its master reports that. */
const HIDDEN_ROOT = new RegExp(`${ROOT.source}|master \\d .* failed: .*ENOENT`);

/** Further combinations of the directory, the way to replace it, and who notices. */
const MORE_MOUNTS: readonly FileBreak[] = [
  {
    name: 'another directory mounted over the output',
    masters: 3,
    strike: (job) => bindOther(job, job.output),
    text: /publication root filesystem identity changed/,
  },
  {
    ...QUIET,
    name: 'another directory mounted over the coordination directory, unnoticed by work',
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
        // The last master lives in a mount namespace of its own, where `place` is a mount.
        const prefix = (rank: number, place: string): string[] =>
          rank === masters - 1
            ? [...UNSHARE, 'sh', '-c', 'mount --bind "$1" "$1" && shift && exec "$@"', 'sh', place]
            : [];
        const job = { masters, items, settings: { ...DEFAULTS, ...settings }, prefix };
        await breakJob(context, { ...broken, job });
      });
  });
});
