/**
 * Tests Python and JavaScript programs that republish items, fail, fork or die, with a real agent.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { openJob, readResults, type EndedResult } from 'flockstep';
import { setUp } from '../submit-fixture.ts';
import { missingPrograms, repository } from '../targets/support.ts';

const skip = missingPrograms({ python3: 'python3' });

const PYTHON = `
import ctypes, os, sys, threading
sys.path.insert(0, ${JSON.stringify(join(repository, 'docs/examples/python'))})
from flockstep import FlockstepError, Master
def member(**more):
    return Master("out/.flockstep", "out", join=True, create=True, shards=1, max_attempts=1, **more)
`;

const JAVASCRIPT = `
import { join } from ${JSON.stringify(join(repository, 'dist/library/index.js'))};
const member = await join({ dir: 'out/.flockstep', output: 'out', create: true, maxAttempts: 1 });
`;

const programsIn = (context: TestContext) => {
  const { root, run } = setUp(context);
  const output = join(root, 'out');
  return {
    run,
    output,
    /**
     * Runs a Python program. This also waits for the agent to exit, because the agent inherits the
     * standard error pipe.
     */
    python: (text: string, status = 0): string => {
      writeFileSync(join(root, 'program.py'), PYTHON + text);
      const ran = run('python3 -B program.py; exit $?', status);
      assert.ifError(ran.error);
      return ran.stdout;
    },
    node: (text: string, status: number): void => {
      writeFileSync(join(root, 'program.mjs'), JAVASCRIPT + text);
      run(`setsid '${process.execPath}' program.mjs; exit $?`, status);
    },
    ended: async (wait = false): Promise<Record<string, EndedResult>> => {
      const results: Record<string, EndedResult> = {};
      const job = await openJob(output);
      if (wait) await job.wait();
      for await (const result of job.follow({ wait: false })) results[result.name ?? ''] = result;
      return results;
    },
  };
};

test(
  'the Python client passes long output, failure reasons and values intact, and rejects unsupported values',
  { skip },
  async (context) => {
    const { python, ended } = programsIn(context);
    const said = python(String.raw`
with member(serve={"unfit": lambda *_: {"seed": {1}}}) as m:
    for value in [{1}, {"a": [1j]}, range(2)] * 16:
        try:
            print("accepted", m.broadcast(value))
        except FlockstepError as error:
            assert error.code == "E_USAGE"
    exact = [2**53 - 1, 0.1, 1e300, '\\" 1152921504606846977', "\U0001F600"]
    assert m.broadcast(exact) == exact
    assert "is a set" in m.call(0, "unfit", {})["text"]
    m.publish("long", "1")
    m.claim().complete("y" * (2**20 - 3) + "END")
    m.publish("bad", "2")
    m.claim().fail("Traceback\n" + "frame\n" * 500 + "the cause")
`);
    assert.equal(said, '');
    const { long, bad } = await ended();
    assert.ok(String(await long?.stdout()) === `${'y'.repeat(2 ** 20 - 3)}END`, 'it is whole');
    assert.match(bad?.reason ?? '', /^Traceback.*the cause$/s);
    assert.equal(String(await bad?.stderr()), `Traceback\n${'frame\n'.repeat(500)}the cause`);
  },
);

test('members take their ranks from a torchrun inside the command, not from one that launched the master @gate', (context) => {
  const { root, run } = setUp(context);
  const options = `{ dir: 'job', output: 'sums', create: true, joinTimeoutMs: 30_000 }`;
  writeFileSync(
    join(root, 'member.mjs'),
    `import { join } from ${JSON.stringify(join(repository, 'dist/library/index.js'))};
    const member = await join(${options});
    console.log(member.rank, 'of', member.size);
    await member.barrier();
    await member.leave();`,
  );
  const member = `'${process.execPath}' member.mjs`;
  const torchrun = (id: string, rank: number): string =>
    `TORCHELASTIC_RUN_ID=${id} RANK=${rank} WORLD_SIZE=2`;
  writeFileSync(
    join(root, 'command.sh'),
    `${member} >inherited
    ${torchrun('inner', 0)} ${member} >first & ${torchrun('inner', 1)} ${member} >second; wait`,
  );
  run(`${torchrun('outer', 1)} flockstep run --output out --max-attempts 1 -- sh command.sh ::: a`);
  assert.equal(run('cat inherited first second').stdout, '0 of 1\n0 of 2\n1 of 2\n');
});

test(
  'the latest content published under a name is current, and republishing earlier content does not rerun it',
  { skip },
  async (context) => {
    const { python, run, output } = programsIn(context);
    const publish = (content: string): string =>
      python(`
with member(compare_code=False) as m:
    m.publish("p", "${content}")
    for item in m.items():
        print(item.fail("no") if item.read() == b"bad" else item.complete(item.read()), end=" ")
print(m.exit_code, end="")`);
    const current = async (): Promise<string[]> => {
      const lines = [];
      for await (const row of readResults({ output })) if (row.current) lines.push(row.lastLine);
      return lines;
    };
    assert.deepEqual(['one', 'bad', 'two'].map(publish), [
      'published 0',
      'failed 1',
      'published 0',
    ]);
    assert.deepEqual(await current(), ['two']);
    assert.equal(publish('one'), '0');
    assert.deepEqual(await current(), ['one']);
    python('with member() as m: m.publish("p", "left for the next run")');
    // An input option starts a new selection, in which the most recently published version must
    // remain current.
    run('mkdir none');
    python(
      'with member(input="none", compare_code=False) as m:\n  for item in m.items(): item.complete(item.read())',
    );
    assert.deepEqual(await current(), ['left for the next run']);
    assert.equal(
      run('flockstep results out --export x; cat x/p/stdout').stdout,
      'left for the next run',
    );
  },
);

// A fork from C code bypasses Python's fork handlers. With a wrapper script, the agent's parent
// process outlives the program.
for (const [how, fork, options] of [
  ['by C code', 'ctypes.PyDLL(None).fork()', ''],
  [
    'while the agent runs under a wrapper script',
    'os.fork()',
    `command=["sh", "-c", 'flockstep "$@"; :', "sh"]`,
  ],
])
  test(
    `a killed program fails its attempt even if a child forked ${how} is still alive`,
    { skip },
    async (context) => {
      const { python, ended } = programsIn(context);
      const program = `
m = member(${options})
m.publish("poison", "1")
m.claim()
if ${fork} == 0:
    os.closerange(1, 3)
    while os.path.exists("program.py"):
        ctypes.PyDLL(None).usleep(50000)
    os._exit(0)
os.kill(os.getpid(), 9)`;
      python(program, 137);
      assert.match((await ended())['poison']?.reason ?? '', /its program died/);
    },
  );

test(
  'an uncaught Python exception is stored with its traceback, and sys.exit does not fail the item',
  { skip },
  async (context) => {
    const { python, ended, run } = programsIn(context);
    python('with member() as m:\n  m.publish("a", "1")\n  m.claim()\n  sys.exit(3)', 3);
    assert.deepEqual(await ended(), {});
    const program = `
m = member()
thread = threading.Thread(target=lambda: m.claim() and {}["key"])
thread.start()
thread.join()
m.publish("b", "2")
m.claim()
if os.fork() == 0:
    sys.exit()
os.wait()
1 / 0`;
    python(program, 1);
    const { a, b } = await ended();
    assert.deepEqual(
      [a?.reason, b?.reason],
      ["KeyError: 'key'", 'ZeroDivisionError: division by zero'],
    );
    assert.match(run('flockstep logs --failed out 2>&1; :').stdout, /Traceback[^]*1 \/ 0/);
  },
);

test('in JavaScript, Ctrl-C costs no attempt, and an uncaught exception is stored with its causes', async (context) => {
  const { node, ended } = programsIn(context);
  const interrupted = `
    await member.publish({ name: 'a', content: '1' });
    await member.claim();
    process.kill(0, 'SIGINT');`;
  node(interrupted, 130);
  assert.deepEqual(await ended(true), {});
  const program = `
    for await (const item of member) throw new Error('outer', { cause: new RangeError('inner') });`;
  node(program, 1);
  const { a } = await ended(true);
  assert.equal(a?.reason, 'Error: outer');
  assert.match(String(await a?.stderr()), /program\.mjs[^]*caused by RangeError: inner/);
});
