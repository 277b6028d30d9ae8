/**
 * Tests that on a simulated file server, a master makes no blocking file calls per item, and waits
 * for files to be recalled from tiered storage.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { packageFile } from '../../../src/host/process/package-files.ts';
import { poolVariables } from '../../../src/host/process/thread-pool.ts';
import { Shell } from '../pipeline-helpers.ts';

const DISTANT = new URL('../../support/distant-files.js', import.meta.url).href;
const ITEMS = 100;

const distantShell = (context: TestContext): Shell => {
  const shell = new Shell(context);
  shell.before = `node=$1; shift; exec "$node" --import='${DISTANT}' "$@"`;
  return shell;
};

/**
 * Asserts that no blocking call is made per item. Calls in the coordination directory are excluded:
 * they occur per poll or transaction, so their number depends on timing.
 */
const assertNoneForEachItem = (shell: Shell): void => {
  const all = shell.lines('blocking');
  assert.ok(
    all.some((call) => call.includes('/registers/')),
    'the calls of the master are listed',
  );
  const counts = new Map<string, number>();
  for (const call of all.filter((each) => !/\/\.flockstep(\/|$|-probe)/.test(each))) {
    const kind = call.replaceAll(/\b[0-9a-f]{2}\b|[0-9a-f]{8,}|\d+/g, '#');
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
  }
  assert.deepEqual(
    [...counts].filter(([, count]) => count >= ITEMS / 2),
    [],
  );
};

test('on a file server, a master makes no blocking per-item calls for inputs, declared files or results @gate', async (context) => {
  const shell = distantShell(context);
  const names = Array.from({ length: ITEMS }, (_, index) => `in/sample ${index}`);
  for (const [index, name] of names.entries())
    shell.write(name, `${index}\n`.repeat(index % 2 ? 3000 : 1));
  for (const name of ['reference', 'shared/index']) shell.write(name, name);
  shell.write('list', names.join('\n'));
  const copy = 'cat reference {} >{out}/f; ln -s f {out}/link';
  const runs: Parameters<Shell['start']>[] = [
    ['run --input in --output files', copy],
    ['run --input in --output files', copy],
    ['run --input list --output listed', 'true'],
    ['run --input in --output mirror --makes made/{rel}/f', 'cp {} made/{rel}/f'],
    ['run --input in --output mirror --makes made/{rel}/f', 'cp {} made/{rel}/f'],
    ['run --with shared=shared --output named', 'cat reference {}', ':::', ...names],
    ['run --from files --output step', 'cat {}/link >{out}/g'],
  ];
  for (const [line, ...rest] of runs) {
    await shell.expect(0, `${line} --workers 8`, ...rest);
    assertNoneForEachItem(shell);
  }
});

test('a file being recalled from tiered storage delays only the item that uses it @gate', async (context) => {
  const shell = distantShell(context);
  for (const name of ['offline.ref', 'online.ref']) shell.write(name, name);
  const script = 'echo {} >>ran; cat {}.ref; touch recalled';
  await shell.expect(0, 'run --workers 2 --output out', script, ':::', 'offline', 'online');
  assert.deepEqual(shell.lines('ran'), ['offline', 'online']);
});

test('a run waits for a file that every command uses to be recalled from tiered storage', async (context) => {
  const shell = distantShell(context);
  shell.write('offline.ref', 'reference');
  const run = shell.start('run --output out', 'cat offline.ref; echo {}', ':::', 'a');
  await shell.untilLines('awaited', 1);
  shell.write('recalled');
  assert.equal((await run.ended).status, 0);
});

test('a slow read of an input does not block the master, even on a file system that appears to be local @gate', async (context) => {
  const shell = distantShell(context);
  shell.before = `export LOCAL_MOUNTS=1; ${shell.before}`;
  shell.write('in/offline', 'small');
  const run = shell.start('run --input in --output out', 'cat {}');
  await shell.untilLines('awaited', 1);
  shell.write('recalled');
  assert.equal((await run.ended).status, 0);
});

test('later inputs of any size run while an earlier one is being recalled from tiered storage @gate', async (context) => {
  const shell = distantShell(context);
  for (const name of ['offline', 'the-large']) shell.write(`in/${name}`, name.repeat(200_000));
  shell.write('in/the-small', 'small');
  const script = 'echo {/} >>ran; [ $(wc -l <ran) -lt 2 ] || touch recalled';
  await shell.expect(0, 'run --workers 1 --input in --output out', script);
  assert.deepEqual(shell.lines('ran'), ['offline', 'the-large', 'the-small']);
});

test(
  'flockstep enlarges its thread pool, but commands inherit UV_THREADPOOL_SIZE only if the user set it @gate',
  {
    skip: Object.keys(poolVariables()).length === 0 && 'the pool keeps its size under these limits',
  },
  async (context) => {
    const shell = new Shell(context);
    /**
     * Runs a job. Returns the thread pool variables visible to the command, and the number of
     * processes with a large thread pool.
     */
    const seen = async (
      name: string,
      setting: string,
      masters: number,
    ): Promise<[string[], number]> => {
      shell.before = `export TOP=$$ ${setting}; shift 2; exec '${packageFile('main')}' "$@"`;
      const script = `env | grep -E '^(UV_|FLOCKSTEP_SIZED)' >${name}.variables
        for pid in $TOP $(cat /proc/$TOP/task/$TOP/children); do ls /proc/$pid/task | wc -l; done >${name}.threads`;
      await shell.expect(0, `run --masters ${masters} --output ${name}`, script, ':::', 'a');
      const threads = shell.lines(`${name}.threads`).map(Number);
      return [shell.lines(`${name}.variables`), threads.filter((count) => count > 64).length];
    };
    assert.deepEqual(await seen('alone', '', 1), [[], 1]);
    assert.deepEqual(await seen('two', '', 2), [[], 3]);
    assert.deepEqual(await seen('own', 'UV_THREADPOOL_SIZE=7', 2), [['UV_THREADPOOL_SIZE=7'], 0]);
  },
);
