/** Tests hosts whose mounts, programs or kernel differ from a typical Linux system. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { standaloneLauncher } from '../../../src/host/process/shell-launcher.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { cleanEnvironment, CLI } from '../../support/processes.ts';
import { isRoot } from '../batch/ordinary-user.ts';
import { missingPrograms } from '../targets/support.ts';

const skip = isRoot
  ? missingPrograms({ unshare: 'util-linux', bindfs: 'bindfs', busybox: 'busybox' })
  : 'needs root';

/**
 * Runs a script in new namespaces, so that its mounts and processes disappear when it exits. In the
 * script, `$@` is flockstep.
 */
const inNamespaces = (cwd: string, lines: string) =>
  spawnSync(
    'unshare',
    ['--pid', '--fork', '--kill-child', '--mount-proc', 'sh', '-ec', lines, 'sh', CLI],
    { cwd, env: cleanEnvironment, encoding: 'utf8', timeout: 120_000, input: 'typed\n' },
  );

test(
  'run rejects output on a mount that ignores file modes and suggests a working alternative',
  { skip },
  (t) => {
    const lines = `mkdir disk drive; bindfs --perms=a+rwx --chmod-ignore disk drive
    "$@" run --output drive/out -- echo ::: a || echo $?
    echo b >drive/input; "$@" run --quiet --output out --print -- cat ::: drive/input`;
    const { stdout, stderr } = inNamespaces(temporaryDirectory(t), lines);
    assert.equal(stdout, '69\nb\n', stderr);
    assert.match(stderr, /mount ignores file modes.*on a Linux file system/);
  },
);

test('without a writable temporary directory, --setup asks for TMPDIR', { skip }, (t) => {
  const lines = `mount --bind "$PWD" "$PWD"; cd "$PWD"
    for path in /tmp /var/tmp; do mount --rbind $path $path; mount -o remount,bind,ro $path; done
    env -u TMPDIR "$@" run --setup 'export A=1' -- echo ::: a || echo $?
    TMPDIR=$PWD "$@" run --quiet --setup 'export A=1' --print -- printenv ::: A`;
  const { stdout, stderr } = inNamespaces(temporaryDirectory(t), lines);
  assert.equal(stdout, '69\n1\n', stderr);
  assert.match(stderr, /set TMPDIR/);
});

test('the launcher script works with only BusyBox installed, even as PID 1', { skip }, (t) => {
  const cwd = temporaryDirectory(t);
  mkdirSync(join(cwd, 'a=b/bin'), { recursive: true });
  writeFileSync(join(cwd, 'a=b/bin/start'), standaloneLauncher('sh', 'main'), { mode: 0o755 });
  // This stands in for Node, and so skips its option.
  writeFileSync(join(cwd, 'a=b/sh'), '#!/bin/sh\nshift; . "$1"', { mode: 0o755 });
  writeFileSync(join(cwd, 'a=b/main'), 'read line; echo "$line $2"; exit 7');
  const lines = `mkdir -p root/bin root/usr/bin root/dev root/proc; cp -a a=b root
    for file in $(ldd $(command -v busybox) | grep -o '/[^ ]*'); do cp --parents $file root; done
    cp $(command -v busybox) root/bin; touch root/dev/null
    for name in bin/sh usr/bin/env usr/bin/readlink; do ln -s /bin/busybox root/$name; done
    exec chroot root /a=b/bin/start 'one word'`;
  const { status, stdout, stderr } = inNamespaces(cwd, lines);
  assert.deepEqual([status, stdout], [7, 'typed one word\n'], stderr);
});

test('run fails with E_PLATFORM on systems other than Linux', (t) => {
  const imitate = `data:text/javascript,Object.defineProperty(process,'platform',{value:'darwin'})`;
  const words = ['--import', imitate, CLI, 'run', '--', 'echo', ':::', 'a'];
  const options = { cwd: temporaryDirectory(t), env: cleanEnvironment, encoding: 'utf8' } as const;
  const { status, stderr } = spawnSync(process.execPath, words, options);
  assert.equal(status, 69);
  assert.match(stderr, /only on Linux.*\[E_PLATFORM\]/);
});
