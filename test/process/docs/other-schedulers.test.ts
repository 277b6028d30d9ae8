/**
 * Tests the container and HTCondor recipes in docs/how-to/other-schedulers.md. Linux namespaces
 * stand in for the container.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { linesIn, temporaryDirectory } from '../../support/fs.ts';
import { amount, skipUnlessLong } from '../../support/long.ts';
import {
  capture,
  childrenOf,
  cleanEnvironment,
  CLI,
  type Running,
} from '../../support/processes.ts';
import { waitUntil } from '../../support/wait.ts';
import { isRoot, readableCopy } from '../batch/ordinary-user.ts';
import { missingPrograms, publishedResults, repository } from '../targets/support.ts';

const page = readFileSync(join(repository, 'docs/how-to/other-schedulers.md'), 'utf8');
const recipe = (language: string): string =>
  new RegExp(`^\`\`\`${language}\n([^]*?)^\`\`\``, 'm').exec(page)?.[1] ?? assert.fail(language);

/**
 * This script creates an orphan process and waits until it is reaped. It then runs until it
 * receives SIGTERM or the file `go` exists.
 */
const SOLVE = `#!/bin/sh
orphan=$(sleep 0.1 >/dev/null & echo $!)
while kill -0 $orphan 2>/dev/null; do sleep 0.1; done
trap 'echo "saved $FLOCKSTEP_ATTEMPT" >>log; [ -e slow ] || exit 1' TERM
echo "began $FLOCKSTEP_ATTEMPT" >>log
until [ -e go ]; do sleep 0.1; done
cat "$1"
`;

const jobIn = (context: TestContext, items: number) => {
  const cwd = temporaryDirectory(context);
  mkdirSync(join(cwd, 'corpus'));
  for (let item = 0; item < items; item++) writeFileSync(join(cwd, `corpus/${item}`), `${item}\n`);
  writeFileSync(join(cwd, 'solve'), SOLVE, { mode: 0o755 });
  const log = (): string[] => linesIn(join(cwd, 'log'));
  return {
    cwd,
    log,
    touch: (name: string) => writeFileSync(join(cwd, name), ''),
    untilLogged: (count: number) => waitUntil(() => log().length >= count, 'the command', 180_000),
  };
};

/**
 * Runs a script in new namespaces with a loopback-only network. All processes in them are killed
 * when `unshare` exits.
 */
const inNamespaces = (cwd: string, lines: string, words: readonly string[] = []): Running => {
  const own = ['--pid', '--fork', '--kill-child', '--mount-proc', '--net', '--uts'];
  const env = { ...cleanEnvironment, PATH: `${cwd}/flockstep/bin:${process.env['PATH']}` };
  return capture(spawn('unshare', [...own, 'bash', '-ec', lines, 'bash', ...words], { cwd, env }));
};

const missingRoot = isRoot ? missingPrograms({ unshare: 'util-linux' }) : 'needs root';

const CONTAINER = `echo pod-$RANDOM >/proc/sys/kernel/hostname
  mount --bind "$PWD" "$PWD"; cd "$PWD"; mount -o remount,bind,ro /; exec "$@"`;

test(
  'as PID 1 in a container, flockstep reaps orphans, forwards SIGTERM and loses no attempts to evictions',
  { skip: missingRoot },
  async (t) => {
    const pods: Running[] = [];
    t.after(() => pods.forEach(({ child }) => child.kill('SIGKILL')));
    const { cwd, log, touch, untilLogged } = jobIn(t, 1);
    mkdirSync(join(cwd, 'flockstep/bin'), { recursive: true });
    symlinkSync(CLI, join(cwd, 'flockstep/bin/flockstep'));
    const words = [...recipe('yaml').matchAll(/(?:command|args): \[(.*)\]/g)]
      .flatMap(([, list = '']) => list.replaceAll("'", '').split(', '))
      .toSpliced(2, 0, '--member-ttl=2', '--max-attempts=1', '--max-interruptions=1');
    const start = (): Running =>
      pods[pods.push(inNamespaces(cwd, CONTAINER, words)) - 1] as Running;
    const evictions = amount('FLOCKSTEP_TEST_EVICTIONS', 2, 10);
    const expected: string[] = [];
    for (let attempt = 1; attempt <= evictions; attempt++) {
      // From the second attempt on, the command keeps running after SIGTERM. The test then kills
      // the container, as a scheduler would when the grace period of an eviction expires.
      if (attempt === 2) touch('slow');
      const { child, ended } = start();
      await untilLogged(expected.push(`began ${attempt}`));
      const [first] = childrenOf(child.pid ?? -1);
      assert.ok(first !== undefined);
      process.kill(first, 'SIGTERM');
      await untilLogged(expected.push(`saved ${attempt}`));
      if (attempt > 1) process.kill(first, 'SIGKILL');
      const { status, stderr } = await ended;
      if (attempt === 1) assert.equal(status, 75, stderr);
    }
    touch('go');
    const { status, stderr } = await start().ended;
    assert.equal(status, 0, stderr);
    assert.deepEqual(log(), [...expected, `began ${evictions + 1}`]);
    assert.equal(publishedResults(join(cwd, 'out')).length, 1);
    assert.ok(existsSync(join(cwd, 'out/.flockstep/requires.announced-stops')));
  },
);

/**
 * Returns the configuration of a single-user HTCondor pool. It may declare more CPUs than this
 * machine has.
 */
const poolIn = (directory: string): string => `
LOCAL_DIR = ${directory}
LOG = $(LOCAL_DIR)
LOCK = $(LOCAL_DIR)
RUN = $(LOCAL_DIR)
SPOOL = $(LOCAL_DIR)/spool
EXECUTE = $(LOCAL_DIR)/execute
RELEASE_DIR = /usr
LIBEXEC = /usr/libexec/condor
DAEMON_LIST = MASTER COLLECTOR NEGOTIATOR SCHEDD STARTD
CONDOR_HOST = 127.0.0.1
NETWORK_INTERFACE = 127.0.0.1
BIND_ALL_INTERFACES = false
NO_DNS = true
DEFAULT_DOMAIN_NAME = test
CONDOR_DEVELOPERS_COLLECTOR = NONE
SEC_DEFAULT_AUTHENTICATION_METHODS = FS
use SECURITY : host_based
ALLOW_WRITE = *
NUM_CPUS = 4
MEMORY = 4096
RUNBENCHMARKS = false
STARTD_DETECT_GPUS =
BASE_CGROUP =
NEGOTIATOR_INTERVAL = 2
NEGOTIATOR_CYCLE_DELAY = 1
UPDATE_INTERVAL = 2
SCHEDD_INTERVAL = 2
`;

const ON_CONDOR = `export CONDOR_CONFIG=$PWD/pool/configuration
  mkdir pool/spool pool/execute
  condor_master -f &
  until condor_q >/dev/null 2>&1; do sleep 1; done
  condor_submit masters.sub
  until [ -e evict ]; do sleep 0.5; done
  condor_vacate_job 1.0
  until [ "$(condor_history -af ExitCode | wc -l)" = 2 ]; do sleep 1; done
  condor_history -af ProcId NumJobStarts ExitCode | sort`;

test(
  'masters on HTCondor fill their slots and let commands save their state on eviction',
  {
    skip:
      skipUnlessLong || missingRoot || missingPrograms({ condor_master: 'condor', ip: 'iproute2' }),
  },
  async (t) => {
    let pool: Running | undefined = undefined;
    t.after(() => pool?.child.kill('SIGKILL'));
    const { cwd, log, touch, untilLogged } = jobIn(t, 8);
    symlinkSync(readableCopy(), join(cwd, 'flockstep'));
    mkdirSync(join(cwd, 'pool'));
    writeFileSync(join(cwd, 'pool/configuration'), poolIn(join(cwd, 'pool')));
    writeFileSync(join(cwd, 'masters.sub'), recipe('ini').replace('/shared', cwd));
    chmodSync(cwd, 0o755);
    const asUser = `ip link set lo up; chown -hR nobody: .
      exec setpriv --reuid=nobody --regid=nogroup --clear-groups bash -ec "$1"`;
    pool = inNamespaces(cwd, asUser, [ON_CONDOR]);
    await untilLogged(4);
    touch('evict');
    await untilLogged(8);
    const saved = ['saved 1', 'saved 1'];
    assert.deepEqual(log().slice(0, 6), [...Array(4).fill('began 1'), ...saved]);
    touch('go');
    const { status, stdout, stderr } = await pool.ended;
    assert.equal(status, 0, stderr);
    assert.match(stdout, /^0 2 0\n1 1 0$/m);
    assert.equal(publishedResults(join(cwd, 'out')).length, 8);
  },
);
