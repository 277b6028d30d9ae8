/**
 * Smoke tests on rigs: real shared file systems with two clients, started on this machine. Each
 * test proves the lock, renews the proof once, and runs a small job with `--feedback`, whose output
 * files become new items. A rig that lacks a program, a device or root privileges is reported as
 * skipped.
 *
 * Use `npm run test:rig` to test all rigs with the demo job, a killed master and injected faults.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { reasonToSkip, RIGS } from './catalogue.ts';
import { outcomeOf } from './faults.ts';
import { repository } from './jobs.ts';
import { launchRig } from './launch.ts';
import { waitFor } from './rig.ts';
import { command } from '../support/command.ts';
import { skipUnlessLong } from '../support/long.ts';
import { tagIf } from '../support/tags.ts';

/**
 * The real servers, plus one FUSE or overlay file system for each way in which the proof can fail.
 */
const IN_TESTS = [
  'moosefs',
  'nfs4.2',
  'glusterfs',
  'bindfs-no-forwarding',
  'one-lock-fuse',
  'overlay-twins',
];
const IN_LONG_FORM = ['bindfs', 'lying-fuse'];

// Rigs run concurrently, because each has its own namespaces and often waits for its server.
describe('real shared file systems', { concurrency: 2 }, () => {
  for (const spec of RIGS.filter(({ name }) => [...IN_TESTS, ...IN_LONG_FORM].includes(name))) {
    const skip = (IN_LONG_FORM.includes(spec.name) && skipUnlessLong) || reasonToSkip(spec);
    test(
      `${spec.name}: the lock proof ${spec.expected.kind === 'refused' ? 'rejects' : 'accepts'} ${spec.title}${tagIf(spec.name === 'moosefs', '@gate')}`,
      { skip },
      async () => {
        const { status, record } = await launchRig(spec.name, 'short');
        assert.equal(status, 0, record?.failed);
        if (spec.expected.kind === 'refused')
          assert.equal(record?.refusal?.status, spec.expected.status);
        else assert.equal(record?.qualification?.verified, true);
      },
    );
  }
});

test('the records in docs/evidence pass inspect and contain no machine-specific paths', async () => {
  const place = join(repository, 'docs', 'evidence');
  const kept = readdirSync(place).filter((name) => /^(?!.*\.run\.).*\.json$/.test(name));
  assert.ok(kept.length > 0);
  for (const name of kept) {
    const { status, stdout } = await command(['inspect', join(place, name), '--json']);
    assert.equal(status, 0, `${name}: ${stdout}`);
  }
  for (const name of readdirSync(place)) {
    // Match only absolute /tmp paths, not the `tmp` subdirectory of a coordination directory.
    const [, path] =
      /[ "'=:,(](\/tmp\/[^",: ]*)/.exec(readFileSync(join(place, name), 'utf8')) ?? [];
    assert.equal(path, undefined, `${name} names a directory of one machine`);
  }
});

test('the test rig records an injected fault as survived only if all masters exit with status 0 and no command restarts', () => {
  const outcome = (statuses: (number | null)[], executedAgain = 0, violations: string[] = []) => {
    const masters = statuses.map((status) => ({ client: 'a', status, seconds: 1, words: '' }));
    return outcomeOf({ masters, executedAgain, violations });
  };
  assert.equal(outcome([0, 0]), 'survived');
  assert.equal(outcome([0, 0], 1), 'finished');
  assert.equal(outcome([null, 0]), 'finished');
  assert.equal(outcome([70, 137]), 'resumed');
  assert.equal(outcome([0, 0], 0, ['two results']), 'failed');
});

const namespaceOf = (pid: string): string => readlinkSync(`/proc/${pid}/ns/pid`);

/**
 * Finds the processes with `mark` in their command line, and all others in their private PID
 * namespaces.
 */
const processesOf = (mark: string): string[] => {
  const pids = readdirSync('/proc').filter((pid) => /^\d+$/.test(pid));
  const quietly = (of: (pid: string) => boolean) => (pid: string) => {
    try {
      return of(pid);
    } catch {
      return false;
    }
  };
  const marked = pids.filter(
    quietly((pid) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(mark)),
  );
  const ours = namespaceOf('self');
  const theirs = new Set(
    marked.filter(quietly((pid) => namespaceOf(pid) !== ours)).map((pid) => {
      try {
        return namespaceOf(pid);
      } catch {
        return '';
      }
    }),
  );
  return pids.filter(quietly((pid) => marked.includes(pid) || theirs.has(namespaceOf(pid))));
};

const [quick] = RIGS.filter(({ name }) => name === 'bindfs');
assert.ok(quick !== undefined);

test(
  'killing the process that launched a test rig leaves no processes or mounts behind',
  { skip: reasonToSkip(quick) },
  async (context) => {
    const scratch = mkdtempSync(join(tmpdir(), 'flockstep-starter-'));
    const launcher = join(import.meta.dirname, 'launch.js');
    const script = `import('${launcher}').then((it) => it.launchRig('bindfs', 'full'))`;
    const starter = spawn(process.execPath, ['-e', script], {
      stdio: 'ignore',
      env: { ...process.env, TMPDIR: scratch },
    });
    context.after(async () => {
      starter.kill('SIGKILL');
      // Killing a namespace's init process also kills every other process in it.
      for (const pid of processesOf(scratch)) process.kill(Number(pid), 'SIGKILL');
      await waitFor(() => processesOf(scratch).length === 0, 'its processes to be killed');
      rmSync(scratch, { recursive: true, force: true });
    });
    // Expect the rig's main process, two mount daemons and at least one program using the mounts.
    await waitFor(() => processesOf(scratch).length >= 4, 'the rig and its mounts');
    starter.kill('SIGKILL');
    await waitFor(() => processesOf(scratch).length === 0, 'its processes to be gone');
    assert.ok(!readFileSync('/proc/mounts', 'utf8').includes(scratch), 'no mount is left');
  },
);
