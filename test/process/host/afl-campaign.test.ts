/**
 * Tests `--afl-sync` and `--fuzzers` with real masters. The first test runs the real `afl-fuzz` on
 * the hybrid example. The supervision tests use a stub script, because a real fuzzer occupies a
 * whole CPU.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { golden } from '../../support/golden.ts';
import { command } from '../../support/command.ts';
import { flockstep, makeFixture, type Running } from '../cli-helpers.ts';
import { missingPrograms, repository } from '../targets/support.ts';
import { isRunning, processesWith, signalEach } from '../../support/processes.ts';

const skip = missingPrograms({ 'afl-fuzz': 'afl++', 'afl-clang-fast': 'afl++', clang: 'clang' });

const example = join(repository, 'docs/examples/hybrid');

const until = async (what: string, isSo: () => boolean): Promise<void> => {
  for (const deadline = performance.now() + 150_000; !isSo(); await sleep(200))
    assert.ok(performance.now() < deadline, `waited in vain for ${what}`);
};

const orEmpty = <T>(read: () => T[]): T[] => {
  try {
    return read();
  } catch {
    return [];
  }
};

const prepare = (t: TestContext, executor: string) => {
  const masters: Running[] = [];
  // Register this hook first, so that it runs before the directory is removed. It uses SIGKILL
  // because a suspended master cannot handle SIGTERM.
  t.after(async () => {
    for (const { child } of masters) child.kill('SIGKILL');
    await until('the fuzzers to end', () => fuzzers().length === 0);
  });
  const fixture = makeFixture(t, 0);
  const path = (name: string): string => join(fixture.path, name);
  for (const folder of ['bin', 'tmp']) fs.mkdirSync(path(folder));
  const script = (name: string, text: string): void =>
    fs.writeFileSync(path(name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  script('executor', executor);
  fs.writeFileSync(path('in/seed'), 'seed');
  const environment = {
    TMPDIR: path('tmp'),
    PATH: `${path('bin')}:${process.env['PATH'] ?? ''}`,
    AFL_I_DONT_CARE_ABOUT_MISSING_CRASHES: '1',
  };
  const optionsWith = (more: Record<string, string>) => ({
    cwd: fixture.path,
    environment: { ...environment, ...more },
  });
  const start = (line: string): Running => {
    masters.push(flockstep(t, line.split(' '), optionsWith({})));
    return masters.at(-1) as Running;
  };
  const list = (folder: string): string[] => orEmpty(() => fs.readdirSync(path(folder)).toSorted());
  const read = (name: string): string => fs.readFileSync(path(name), 'latin1');
  /**
   * Lists the running fuzzers of this directory. `role` is -M or -S, followed by the suffix of the
   * instance name.
   */
  const fuzzers = (): { pid: number; role: string }[] =>
    fs.readdirSync('/proc').flatMap((pid) => {
      const line = orEmpty(() => fs.readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0'));
      const at = line.indexOf(`${fixture.path}/out/afl`);
      if (at <= 0) return [];
      const role = `${line[at + 1]} ${line[at + 2]?.replace(/^fuzzer-\w+-/, '')}`;
      // Until it calls exec, a fuzzer's child has the same command line. Exclude it by counting
      // only session leaders.
      const stat = orEmpty(() => fs.readFileSync(`/proc/${pid}/stat`, 'utf8').split(' '));
      return stat[5] === pid ? [{ pid: Number(pid), role }] : [];
    });
  return {
    path,
    script,
    start,
    list,
    read,
    fuzzers,
    roles: (): string =>
      fuzzers()
        .map(({ role }) => role)
        .toSorted()
        .join(),
    instance: (start: string): string =>
      `out/afl/${list('out/afl').find((name) => name.startsWith(start))}`,
    call: async (status: number, line: string, more: Record<string, string> = {}) => {
      const ended = await command(line.split(' '), optionsWith(more));
      assert.equal(ended.status, status, ended.stderr);
      return ended;
    },
    build: (): void => {
      const source = join(example, 'target.c');
      const env = { ...process.env, AFL_QUIET: '1' };
      execFileSync('afl-clang-fast', ['-O0', '-o', path('magic'), source], { env });
    },
  };
};

const JOB = '--input in --output out --workers 1 --progress none';
const COMMAND = '-- ./executor {} {out}';
const HYBRID = `${JOB} --coverage ./magic --hang-timeout 60`;

test(
  'afl-fuzz and explore exchange inputs, and the fuzzer queue is preserved when the run is stopped or killed @gate',
  { skip },
  async (t) => {
    const job = prepare(t, `exec "${example}/solve.sh" "$@"`);
    job.build();
    // -s fixes the seed of the fuzzer's mutations.
    const line = `explore ${HYBRID} --fuzzers 1 --fuzzer-options=-s1 ${COMMAND}`;
    const first = job.start(line);
    const isQueued = (start: string, pattern: RegExp): boolean => {
      const queue = `${job.instance(start)}/queue`;
      const names = job.list(queue).filter((name) => name.startsWith('id:'));
      return names.some((name) =>
        orEmpty(() => [job.read(`${queue}/${name}`)]).some((text) => pattern.test(text)),
      );
    };
    await until("the fuzzer's find", () => isQueued('fuzzer-', /^[\x80-\xff]/));
    // Suspend the fuzzer until the solution exists. It imports new inputs only between cycles,
    // which grow longer while it finds nothing.
    const pids = job.fuzzers().map(({ pid }) => pid);
    signalEach(pids, 'SIGSTOP');
    await until('the solution', () => isQueued('flockstep-', /^MGICIGAMa/));
    signalEach(pids, 'SIGCONT');
    await until('a crash to be reported', () => job.list('out/crashes').length > 0);
    assert.match((await job.call(0, 'status out')).stdout, /fuzz +1 of 1 fuzzer running/);
    await job.call(0, 'stop out');
    assert.equal((await first.ended).status, 75);
    assert.match(
      (await job.call(1, 'status out')).stdout,
      /to resume\n.* 0 left of[^]*fuzz +0 of 1 fuzzer running, [1-9]\d+ executions/,
    );
    assert.deepEqual([job.fuzzers(), job.list('tmp')], [[], []]);

    const instance = job.instance('fuzzer-');
    const entries = (): string[] =>
      job.list(`${instance}/queue`).filter((name) => name !== '.state');
    const contents = (): string[] => entries().map((name) => job.read(`${instance}/queue/${name}`));
    const synced = entries().filter((name) => name.includes(',sync:flockstep-'));
    assert.deepEqual(
      synced.map((name) => job.read(`${instance}/queue/${name}`)),
      ['MGICIGAMa'],
    );
    assert.match((await job.call(0, 'results out --jsonl')).stdout, /"fuzzer-[^"]*\/queue\/id:/);
    const { stdout } = await job.call(0, 'results out --findings --jsonl');
    const finding = JSON.parse(stdout) as { signal: string; path: string };
    assert.equal(finding.signal, 'SIGABRT');
    assert.match(fs.readFileSync(finding.path, 'latin1'), /^MGICIGAM[\x80-\xff]/);
    await job.call(0, 'verify out');

    // Add an entry that the fuzzer cannot rediscover, to prove that the queue was preserved rather
    // than rebuilt.
    fs.writeFileSync(job.path(`${instance}/queue/id:000900,own`), 'found by nobody else');
    const before = contents();
    const resumed = async (): Promise<void> => {
      await until('the fuzzer to resume', () => job.list(instance).includes('fuzzer_stats'));
      for (const content of before) assert.ok(contents().includes(content), `${content} is kept`);
    };
    // Simulate a kill before the first statistics were written. In that state, AFL_AUTORESUME would
    // erase the queue.
    fs.rmSync(job.path(`${instance}/fuzzer_stats`));
    const second = job.start(line);
    await resumed();
    second.child.kill('SIGKILL');
    await until('the orphan to end', () => job.fuzzers().length === 0);

    // Simulate a kill while afl-fuzz was deleting the old queue that it had resumed from.
    fs.rmSync(job.path(`${instance}/fuzzer_stats`));
    fs.mkdirSync(job.path(`${instance}/_resume`));
    fs.writeFileSync(job.path(`${instance}/_resume/id:000000,left`), 'seed');
    const third = job.start(line);
    await resumed();
    third.child.kill('SIGTERM');
    assert.equal((await third.ended).status, 75);
    assert.deepEqual([job.fuzzers(), job.list('out/afl').length], [[], 2]);

    const wrong = `explore ${HYBRID} --fuzzers 1 --fuzzer-options=-pnone ${COMMAND}`;
    golden(t, /afl-fuzz cannot start.*/.exec((await job.call(69, wrong)).stderr)?.[0]);
    for (const content of before) assert.ok(contents().includes(content));
  },
);

const CHAIN = 12;
const CHILDREN = 20;
/**
 * For input N, this executor writes the child N + 1 and several children that have none of their
 * own. Each child's `.features` file reports new coverage, so that the child is kept. The executor
 * waits while the file `hold-N` exists.
 */
const BREEDER = `
n=$(cat "$1"); [ "$n" = seed ] && n=0
case $n in leaf*|${CHAIN}) exit 0;; esac
while [ -e "hold-$n" ]; do sleep 0.1; done
for child in $((n + 1)) $(seq -f "leaf-$n-%g" 2 ${CHILDREN}); do
  printf "$child" >"$2/$child"; echo "feature $child" >"$2/$child.features"
done`;

test('P-254: the exported AFL queue has no gaps after one exporting master is killed and the next one stalls', async (t) => {
  const job = prepare(t, BREEDER);
  const line = `master --join --create --member-ttl 5 ${JOB} --afl-sync out/afl ${COMMAND}`;
  for (const step of [0, 4, 8]) fs.writeFileSync(job.path(`hold-${step}`), '');
  const first = job.start(line);
  await until('the queue', () => job.list(job.instance('flockstep-')).includes('queue'));
  const queue = `${job.instance('flockstep-')}/queue`;
  const appeared: string[] = [];
  let onEntry = (): void => undefined;
  const watcher = fs.watch(job.path(queue), (event, name) => {
    // Ignore duplicates. A master that was suspended just before renaming an exported file installs
    // the same file again when it wakes up.
    if (appeared.includes(`${event} ${name}`)) return;
    appeared.push(`${event} ${name}`);
    onEntry();
  });
  t.after(() => watcher.close());
  const signalAmidExport = async (root: Running, signal: NodeJS.Signals, step: number) => {
    const count = step * CHILDREN + 5;
    onEntry = () => {
      if (appeared.length === count) root.child.kill(signal);
    };
    fs.rmSync(job.path(`hold-${step}`));
    await until(`entry ${count}`, () => appeared.length >= count);
  };
  const second = job.start(line);
  await signalAmidExport(first, 'SIGKILL', 0);
  await until('the second exporter', () => job.list(queue).length >= 4 * CHILDREN + 1);
  const third = job.start(line);
  await signalAmidExport(second, 'SIGSTOP', 4);
  await until('the third exporter', () => job.list(queue).length >= 8 * CHILDREN + 1);
  second.child.kill('SIGCONT');
  fs.rmSync(job.path('hold-8'));
  const all = CHAIN * CHILDREN + 1;
  await until('all entries', () => appeared.length >= all);
  await job.call(0, 'stop out');
  await Promise.all([second.ended, third.ended]);

  const names = job.list(queue);
  const numbers = names.map((name) => Number(name.slice(3, 9)));
  assert.deepEqual(
    numbers,
    Array.from({ length: all }, (_, number) => number),
  );
  assert.equal(new Set(names.map((name) => job.read(`${queue}/${name}`))).size, all);
  assert.deepEqual(
    appeared,
    names.map((name) => `rename ${name}`),
    'whole and in order',
  );
});

/**
 * An afl-fuzz stub. It appends its instance name to `shared` if another process is using the same
 * instance directory.
 */
const STUB = `
cd "$4/../.." || exit
[ -z "$REFUSAL" ] || { printf '\\033[1;91m[-] PROGRAM ABORT : \\033[0m%s\\n' "$REFUSAL"; exit 1; }
exec 9>"lock-$6"; flock -n 9 || echo "$6" >>shared
mkdir -p "$4/$6/queue"; echo seed >"$4/$6/queue/id:000000,orig:seed"
[ "$5" = -S ] || : >"$4/$6/is_main_node"
echo '[+] All set and ready to roll!'
echo "$2" >"began-$6"
while sleep 0.2 9>&-; do :; done`;

test(
  'P-255: a killed fuzzer is restarted, pause stops all fuzzers, and another master takes over the main fuzzer when its master stalls',
  { skip },
  async (t) => {
    const job = prepare(t, 'true');
    job.build();
    job.script('bin/afl-fuzz', STUB);
    const line = `master --join --create --member-ttl 6 --leave-idle 1 ${HYBRID} --fuzzers 2 ${COMMAND}`;
    const expect = (roles: string): Promise<void> => until(roles, () => job.roles() === roles);
    const first = job.start(line);
    await expect('-M 0-0,-S 0-1');
    const second = job.start(line);
    await expect('-M 0-0,-S 0-1,-S 1-0,-S 1-1');
    await until(
      'all to fuzz',
      () => job.list('.').filter((name) => name.startsWith('began')).length === 4,
    );

    const { pid = 0 } = job.fuzzers().find(({ role }) => role === '-S 1-1') ?? {};
    process.kill(pid, 'SIGKILL');
    await until('the warning', () => /1-1 exited \(SIGKILL\); restarting in/.test(second.words()));
    await expect('-M 0-0,-S 0-1,-S 1-0,-S 1-1');

    await job.call(0, 'pause out');
    await expect('');
    await job.call(0, 'resume out');
    await expect('-M 0-0,-S 0-1,-S 1-0,-S 1-1');

    const old = job.fuzzers();
    first.child.kill('SIGSTOP');
    await until('all to be replaced', () => !old.some((fuzzer) => isRunning(fuzzer.pid)));
    await expect('-M 0-0,-S 0-1');
    first.child.kill('SIGCONT');
    await expect('-M 0-0,-S 0-1,-S 1-0,-S 1-1');
    const began = (): string[] =>
      job.list('.').flatMap((name) => (name.startsWith('began') ? [job.read(name)] : []));
    await until('each to resume', () => began().join('') === '-\n'.repeat(4));
    await job.call(0, 'stop out');
    await Promise.all([first.ended, second.ended]);
    assert.deepEqual([job.roles(), job.list('.').includes('shared')], ['', false]);
  },
);

test(
  '--fuzzers is shared among the masters of a host, and --plateau stops the fuzzers',
  { skip },
  async (t) => {
    const job = prepare(t, 'true');
    job.build();
    job.script('bin/afl-fuzz', STUB);
    const run = job.start(`explore ${HYBRID} --masters 2 --fuzzers 3 ${COMMAND}`);
    await until(
      'three fuzzers',
      () => job.list('.').filter((name) => name.startsWith('began')).length >= 3,
    );
    await job.call(0, 'stop out');
    assert.equal((await run.ended).status, 75);
    const instances = job.list('out/afl').filter((name) => name.startsWith('fuzzer-'));
    assert.deepEqual([instances.length, job.roles()], [3, '']);
    assert.equal(
      instances.filter((name) => job.list(`out/afl/${name}`).includes('is_main_node')).length,
      1,
    );
    const { stderr } = await job.call(75, `explore ${HYBRID} --fuzzers 1 --plateau 2 ${COMMAND}`);
    assert.match(stderr, /--plateau/);
    assert.equal(job.roles(), '');
  },
);

test('a fuzzer that cannot start produces a one-line error', { skip }, async (t) => {
  const job = prepare(t, 'true');
  job.build();
  job.script('bin/afl-fuzz', STUB);
  const said = async (status: number, options: string, more = {}): Promise<string> => {
    const { stderr } = await job.call(status, `explore --quiet ${options} ${COMMAND}`, more);
    assert.match(stderr, /^[^\n]+\n/);
    // On a busy machine, a shutdown step may miss its deadline. Ignore the resulting message.
    const late =
      /^flockstep: during shutdown, .*(?:before the deadline|timed out after [\d.]+ s)\n/gm;
    return stderr.replaceAll(late, '').replaceAll(job.path(''), '');
  };
  const REFUSAL = "Pipe at the beginning of 'core_pattern'";
  golden(t, await said(69, `${HYBRID} --fuzzers 2`, { REFUSAL }));
  golden(t, await said(2, `${JOB} --fuzzers 1`));
  golden(t, await said(2, `${HYBRID} --fuzzers 1 --fuzzer-options=-Mmine`));
  golden(t, await said(69, `${JOB} --afl-sync no/mount`));
  assert.match(await said(2, `${JOB} --coverage /bin/true --fuzzers 1`), /build it with afl-cc/);
  fs.rmSync(job.path('bin/afl-fuzz'));
  fs.symlinkSync(
    execFileSync('sh', ['-c', 'command -v afl-showmap']).toString().trim(),
    job.path('bin/afl-showmap'),
  );
  golden(t, await said(2, `${HYBRID} --fuzzers 1`, { PATH: job.path('bin') }));
});

test('a stopped harness outlives neither its fuzzer nor its master', { skip }, async (t) => {
  const job = prepare(t, 'true');
  job.build();
  // Like a persistent-mode harness between two inputs, this is stopped and in a session of its own.
  const harness = `setsid sh -c 'kill -STOP $$' "$4/harness" >/dev/null &`;
  job.script('bin/afl-fuzz', `${harness}${STUB}`);
  const harnesses = (): number[] => processesWith(job.path('out/afl/harness'));
  const master = job.start(`master --join --create ${HYBRID} --fuzzers 1 ${COMMAND}`);
  try {
    for (const killsMaster of [false, true]) {
      await until('a harness', () => harnesses().length === 1);
      const [pid = 0] = harnesses();
      // The master looks for fork servers twice a second.
      await sleep(3_000);
      if (killsMaster) master.child.kill('SIGKILL');
      signalEach(
        job.fuzzers().map((fuzzer) => fuzzer.pid),
        'SIGKILL',
      );
      await until('the harness to end', () => !isRunning(pid));
    }
  } finally {
    signalEach(harnesses(), 'SIGKILL');
  }
});
