/**
 * Tests which files a resumed Python script reads and writes for calls that are already done, and
 * which results are listed afterwards.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { missingCloudpickle as skip, PACKAGE_PATH, PYTHON } from '../../support/python.ts';
import { setUp } from '../submit-fixture.ts';

const CALLS = 200;
const WATCHER = new URL('../targets/executor-opens.js', import.meta.url).href;
/**
 * Runs flockstep with WATCHER preloaded, to log the files that it opens. The test cannot set
 * NODE_OPTIONS itself, because the Python package removes preloads from Node's environment.
 */
const WATCHED_COMMAND = `#!/bin/sh
NODE_OPTIONS='--import ${WATCHER}' exec "\${0%/*}/flockstep" "$@"`;

/**
 * The script takes three arguments: the executor's keyword arguments, the numbers to process, and a
 * statement to run at the end.
 */
const SCRIPT = `
import os, signal, subprocess, sys, time, flockstep

def double(number):
    with open(f"in/{number % 50}") as file:
        return int(file.read()) * number

def talk():
    print("x" * 200_000)

def check(pool, function, argument, text):
    # After a wait between these calls, the executor could store its request early, with one key more.
    failing, talking = pool.submit(function, argument), pool.submit(talk)
    assert text in repr(failing.exception())
    talking.result()

def current():
    return len(subprocess.check_output(["flockstep", "results", "--current", "--columns", "input"]).split())

def begin(batch_job, call):
    while subprocess.run(["grep", "-rqF", call, "--include=*.json", "--exclude-dir=additions", "flockstep-out"]).returncode:
        time.sleep(0.2)
    subprocess.run(["begin", str(batch_job)], check=True)

def outlast_batch_job(pool):
    for name in "abc":
        pool.submit(os.system, f"[ -e again ] || warn-master # {name}")

def main(options, numbers, ending="pass"):
    pool = flockstep.Executor(workers=2, **eval(options))
    results = pool.map(double, eval(numbers))
    exec(ending)
    if "nodes" not in options:
        assert list(results) == [2 * number for number in eval(numbers)]

main(*sys.argv[1:])
`;

const scriptIn = (context: TestContext) => {
  const fixture = setUp(context);
  const { root } = fixture;
  writeFileSync(join(root, 'script.py'), SCRIPT);
  writeFileSync(join(root, 'bin/watched'), WATCHED_COMMAND, { mode: 0o755 });
  for (let number = 0; number < 50; number++) writeFileSync(join(root, `in/${number}`), '2');
  const records = (): string[] =>
    readdirSync(root, { recursive: true, encoding: 'utf8' })
      .filter((name) => /\/(ledger|additions|requests|summaries)\/.*\.\w+$/.test(name))
      .map((name) => join(root, name))
      .filter((path) => statSync(path).isFile());
  const python = (words: string, command = 'flockstep'): string =>
    `FLOCKSTEP=$PWD/bin/${command} PYTHONPATH='${PACKAGE_PATH}' '${PYTHON}' -B script.py ${words}`;
  return {
    ...fixture,
    python,
    watched: (words: string): string => python(words, 'watched'),
    /**
     * Runs a bash script. Returns the record files that existed beforehand, and the item keys in
     * the new records.
     */
    observe: (lines: string, status = 0): { old: string[]; keys: Set<string> } => {
      const old = records();
      fixture.run(lines, status);
      const added = records().filter((path) => !old.includes(path) && path.endsWith('.json'));
      const text = added.map((path) => readFileSync(path, 'utf8')).join('');
      const lists = text.match(/"item":"\w+"|"(keys|except)":\[.*?\]/g) ?? [];
      return { old, keys: new Set(lists.join().match(/[0-9a-f]{64}/g)) };
    },
    opens: (kind: string): string[] =>
      fixture.lines('opens').flatMap((line) => new RegExp(`^${kind} (.*)`).exec(line)?.[1] ?? []),
    current: async (): Promise<number[]> => {
      const { stdout } = await fixture.call('flockstep results --current --columns input');
      return (stdout.match(/\d+/g) ?? []).map(Number).toSorted((a, b) => a - b);
    },
  };
};

const assertReadOnce = (records: readonly string[], opened: readonly string[]): void => {
  const read = opened.filter(
    (path) => records.includes(path) && /\/(ledger|summaries)\//.test(path),
  );
  assert.ok(read.length > 0);
  assert.deepEqual(read, [...new Set(read)]);
};

const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from }, (_, index) => from + index);

test(
  'a resumed Python script reads the ledger only once, and writes records only for calls that changed @gate',
  { skip },
  async (t) => {
    const { run, python, watched, observe, opens, current, call, lines } = scriptIn(t);
    const failing = `'check(pool, int, "x", "ValueError")'`;
    run(watched(`{} 'range(${CALLS})' ${failing}`));
    const isOfCall = (path: string): boolean =>
      /\/(results|failures|files)\/.|\/in\/\d+$/.test(path);
    assert.deepEqual(opens('blocking').filter(isOfCall), []);

    run(`printf '#!/bin/sh\\necho >>ran; exit 1' >bin/mkfifo; chmod +x bin/mkfifo`);
    const unchanged = observe(`${watched(`{} 'range(${CALLS})' ${failing}`)} && rm bin/mkfifo`);
    assert.deepEqual(lines('ran'), [], 'no worker host has started');
    assert.equal(unchanged.keys.size, 1, 'only the failed call is named');
    assertReadOnce(unchanged.old, opens('\\w+'));
    assert.deepEqual(opens('blocking').filter(isOfCall), []);
    assert.ok(new Set(opens('pooled').filter(isOfCall)).size > 50);
    assert.deepEqual(await current(), range(0, CALLS));

    // The ledger shows that the failed call had a record file, so deleting that file makes the call
    // run again.
    run('rm -r flockstep-out/failures');
    const changed = observe(python(`{} 'range(2, ${CALLS + 3})' ${failing}`));
    assert.equal(changed.keys.size, 2 + 3 + 1, 'the dropped, the new and the failed calls');
    assert.deepEqual(await current(), range(2, CALLS + 3));

    // The request that selects the reused calls must be stored while the script is still running,
    // and even if it is killed immediately.
    const wait = `while current() != ${CALLS}: time.sleep(1)`;
    assert.equal(observe(python(`{} 'range(${CALLS})' '${wait}'`)).keys.size, 3 + 2 + 2);
    const kill = 'list(results); os.kill(os.getpid(), signal.SIGKILL)';
    run(`${python(`{} 'range(1, ${CALLS})' '${kill}'`)} | cat`);
    assert.deepEqual(await current(), range(1, CALLS));
    await call('flockstep verify');
  },
);

test(
  'a resumed Python script that uses batch nodes submits only new calls, and finished calls stay current @gate',
  { skip },
  async (t) => {
    const { run, python, watched, observe, opens, current, call } = scriptIn(t);
    run(python(`'dict(results="files")' 'range(${CALLS})'`));
    const options = `'dict(results="files", nodes=1, time="10m", leave_idle=1)'`;

    assert.equal(observe(watched(`${options} 'range(1, ${CALLS})'`)).keys.size, 0);
    const isRecord = (path: string): boolean => /\/results\/..\/\w+\.json$/.test(path);
    assert.deepEqual(
      [opens('blocking'), opens('pooled')].map((paths) => paths.filter(isRecord).length),
      [0, CALLS - 1],
    );

    const submitted = observe(`${watched(`${options} 'range(1, ${CALLS + 1})'`)} && begin 1`);
    assert.equal(submitted.keys.size, 1 + 1);
    assertReadOnce(submitted.old, opens('\\w+'));
    assert.deepEqual(await current(), range(1, CALLS + 1));

    // The script submits these already completed calls after the batch jobs have ended.
    const late = `begin(2, "double(${CALLS + 1})"); list(pool.map(double, range(${CALLS - 1})))`;
    run(python(`${options} '[${CALLS + 1}]' '${late}'`));
    assert.deepEqual(await current(), [...range(0, CALLS - 1), CALLS + 1]);

    // Before a requeued batch job restarts, run another script that makes one of the completed
    // calls and one new call.
    run(python(`${options} 'range(${CALLS - 1})' 'outlast_batch_job(pool); list(results)'`));
    run('echo $$ >pid; exec begin 3', 75);
    run(python(`'dict(results="files")' '[1, ${2 * CALLS}]'`));
    run('touch again; begin 3');
    assert.deepEqual(await current(), range(0, CALLS - 1));
    await call('flockstep verify');
  },
);
