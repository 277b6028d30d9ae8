/**
 * Tests lost, damaged and freed results through the CLI. store-model.test.ts tests how they
 * interact.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { makeLargeJob } from '../../../bench/large-job.ts';
import { openCoordinationForReading, openForReading } from '../../../src/host/fs/open.ts';
import { removeWithinBudget } from '../../../src/host/fs/collect.ts';
import { checkIdle } from '../../../src/jobs/gc/removal.ts';
import { survey } from '../../../src/jobs/gc/survey.ts';
import { openJob, portsOf } from '../../../src/jobs/reader/open.ts';
import { readLosses } from '../../../src/jobs/reader/states/job-facts.ts';
import { readingProgress } from '../../../src/base/async/reading-progress.ts';
import type { Collection } from '../../../src/base/records/generated/collection.ts';
import { command } from '../../support/command.ts';

const project = (context: TestContext) => {
  const cwd = mkdtempSync(join(tmpdir(), 'flockstep-store-'));
  context.after(() => rmSync(cwd, { recursive: true, force: true }));
  /**
   * Runs flockstep and asserts its exit status. `line` is split at spaces, and the word SCRIPT
   * expands to `-- sh -c` followed by `script`.
   */
  const expect = async (status: number, line: string, script?: string) => {
    const words = line
      .split(' ')
      .flatMap((word) => (word === 'SCRIPT' ? ['--', 'sh', '-c', `${script}`] : word));
    const ended = await command(words, { cwd });
    assert.equal(ended.status, status, `${line}: ${ended.stdout}${ended.stderr}`);
    return ended;
  };
  return {
    cwd,
    expect,
    sh: (script: string) => execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8' }).trim(),
    states: async (job: string) =>
      (await expect(0, `results ${job} --columns state`)).stdout.trim().split('\n'),
  };
};

const WRITE = 'echo {} >{out}/f';

test('a result that verify --contents finds damaged is reported as lost everywhere, and only it is rerun @gate', async (context) => {
  const { expect, sh, states } = project(context);
  const run = (flags: string) => expect(0, `run ${flags} --output o SCRIPT ::: ann bob`, WRITE);
  await run('--quiet');
  sh('echo Bob >$(grep -rlx bob o/files)');
  await expect(0, 'verify o');
  assert.match((await expect(1, 'verify o --contents')).stdout, /bob: its file f is damaged/);
  assert.deepEqual(await states('o'), ['up-to-date', 'lost']);
  assert.match((await run('--quiet --dry-run')).stderr, /lost: bob \(its file f is damaged\)/);
  assert.match((await expect(1, 'why o')).stdout, /lost: bob/);
  assert.match((await expect(1, 'wait --quiet o')).stderr, /lost: bob/);
  await run('--rerun changed');
  assert.equal(sh('find o/history -type f | wc -l'), '1');
  await expect(0, 'verify o --contents');
});

test('after gc --files, downstream results stay valid, and a step that needs a deleted file prints how to rebuild it', async (context) => {
  const { expect, sh, states } = project(context);
  await expect(0, 'run --output a SCRIPT ::: ann', `${WRITE}; ln -s f {out}/link`);
  await expect(0, 'run --from a --output b -- cat {}/link');
  await expect(0, 'gc a --files');
  assert.deepEqual(await states('a'), ['up-to-date']);
  await expect(0, 'gc a --files --yes');
  assert.deepEqual(await states('a'), ['freed']);
  await expect(0, 'run --rerun changed --from a --output b -- cat {}/link');
  const needing = 'run --quiet --rerun changed --from a --output c -- cat {}/f';
  const advised = /run: flockstep (.*)/.exec((await expect(1, needing)).stderr)?.[1];
  sh(
    `'${process.execPath}' '${join(import.meta.dirname, '../../../src/cli/main.js')}' ${advised} 2>&1`,
  );
  await expect(0, needing);
  sh('echo Ann >$(grep -rlx ann a/files)');
  assert.match((await expect(1, 'run --from a --output d -- cat {}/f')).stderr, /is damaged/);
});

test('a result that was edited through an exported hard link is reported as lost', async (context) => {
  const { expect, sh } = project(context);
  await expect(0, 'run --output o --export mine SCRIPT ::: ann', 'seq 300000 >{out}/f');
  // The root user gets a copy, so make the link that other users get.
  sh('rm mine/ann/f; ln o/files/*/* mine/ann/f; chmod u+w mine/ann/f');
  sh('printf X 1<>mine/ann/f');
  for (const folder of ['mine', 'mine', 'fresh'])
    assert.match((await expect(1, `results o --export ${folder}`)).stderr, /ann is lost/);
});

test('an export restores deleted files, reports edited ones and survives a failed rerun @gate', async (context) => {
  const { expect, sh } = project(context);
  await expect(0, 'run --output o --export e SCRIPT ::: ann', WRITE);
  sh('find e -type f -delete');
  await expect(0, 'results o --export e');
  sh('echo Ann >e/ann/f');
  // This export omits the item. It must not prevent later exports from reporting the edit.
  await expect(0, 'results o --failed --export e');
  for (const line of ['results o --export e', 'run --quiet --output o --export e SCRIPT ::: ann'])
    assert.match((await expect(0, line, WRITE)).stderr, /you changed.*e\/ann\/f/);
  sh(': >e/ann/f');
  const mending = await expect(0, 'run --quiet --output o --export e SCRIPT ::: ann', WRITE);
  assert.match(mending.stderr, /1 truncated file rewritten\n$/);
  await expect(1, 'run --rerun all --max-attempts 1 --output o -- false ::: ann');
  await expect(1, 'results o --current --export e');
  assert.equal(sh('cat e/ann/f'), 'ann');
});

test("gc's inode counts match find, and gc keeps results that are merely outside the latest selection", async (context) => {
  const { cwd, expect, sh, states } = project(context);
  await expect(0, 'run --output o SCRIPT ::: ann bob', WRITE);
  await expect(0, 'run --rerun all --output o SCRIPT ::: ann', 'echo new >{out}/f');
  await command(['gc', 'o', '--yes'], {
    cwd,
    environment: { FLOCKSTEP_REPLACED: '1', FLOCKSTEP_FILES: '1' },
  });
  const { space } = JSON.parse((await expect(0, 'gc o --json')).stdout) as Required<Collection>;
  assert.equal(space.replaced.inodes, 2);
  assert.equal(space.current.inodes + 2, Number(sh('find o/* | wc -l')));
  assert.equal(
    space.logs.inodes + space.bookkeeping.inodes,
    Number(sh('find o/.flockstep | wc -l')),
  );
  await expect(0, 'gc o --replaced --yes');
  assert.equal(sh('cat o/files/*/* | sort'), 'bob\nnew');
  assert.deepEqual(await states('o --all'), ['up-to-date', 'outdated']);
});

test('P-280: gc removes nothing that a silent master or another job may need', async (context) => {
  const { cwd, expect, sh } = project(context);
  await expect(0, 'run --output o SCRIPT ::: ann', WRITE);
  const output = openForReading(join(cwd, 'o'));
  const ports = {
    ...portsOf(openCoordinationForReading(output.hostPath('.flockstep'))),
    output,
    removeTree: removeWithinBudget,
  };
  const found = await survey(ports, 0);
  await checkIdle(ports, found);
  await assert.rejects(checkIdle(ports, { ...found, registers: [] }), /did not exit cleanly/);
  await expect(0, 'run --dir other --output o SCRIPT ::: ann', 'echo other >{out}/f');
  await expect(69, 'gc o --replaced --yes');
  assert.equal(sh('cat o/files/*/* | sort'), 'ann\nother');
});

test('a committed but unpublished result can be exported, and verify and gc suggest a run to complete it', async (context) => {
  const { expect, sh } = project(context);
  sh('mkdir o; echo in the way >o/results');
  await expect(69, 'run --output o SCRIPT ::: ann', 'echo {} >{out}/f');
  sh('rm o/results');
  const item = (await expect(1, 'results o --columns item --csv')).stdout.trim().slice(-64);
  sh(`mkdir -p o/results/${item.slice(0, 2)}; : >o/results/${item.slice(0, 2)}/${item}.json`);
  await expect(1, 'results o --export e');
  assert.equal(sh('cat e/ann/f'), 'ann');
  const verified = await expect(1, 'verify o --contents');
  assert.match(verified.stdout, /json: empty; .* the next run/);
  assert.doesNotMatch(verified.stderr, /--rerun/);
  assert.match(
    (await expect(0, 'gc o --yes')).stdout,
    /unfinished attempts .* whose output a resumed run will store/,
  );
  await expect(0, 'run --output o SCRIPT ::: ann', 'echo {} >{out}/f');
  await expect(0, 'verify o --contents');
  assert.doesNotMatch((await expect(0, 'gc o --yes')).stdout, /unfinished attempts/);
});

test('gc keeps the files of a committed but unpublished result and removes uncommitted files', async (context) => {
  const { expect, sh } = project(context);
  const script = `echo {} >>ran; ${WRITE}`;
  sh('mkdir o; echo in the way >o/results');
  await expect(69, 'run --output o SCRIPT ::: ann', script);
  sh('rm -r o/results o/.flockstep-stage/*');
  sh(`mkdir -p o/files/00; echo uncommitted >o/files/00/${'0'.repeat(64)}`);
  // Simulate another job's staging directory. That job might be about to commit the unreferenced
  // file.
  const other = 'f'.repeat(12);
  sh(`mkdir -p o/.flockstep-stage/aa/${'a'.repeat(64)}-1.${other}`);
  assert.match((await expect(69, 'gc o --replaced --yes')).stderr, /may also be writing to/);
  sh('rm -r o/.flockstep-stage');
  await expect(0, 'gc o --replaced --files --yes');
  assert.equal(sh('cat o/files/*/*'), 'ann');
  await expect(0, 'run --output o SCRIPT ::: ann', script);
  await expect(0, 'verify o --contents');
  assert.equal(sh('cat ran o/files/*/*'), 'ann\nann');
});

test('gc removes staging directories in the layout of another release', async (context) => {
  const { expect, sh } = project(context);
  await expect(0, 'run --output o SCRIPT ::: ann', WRITE);
  const { epoch, item } = JSON.parse(sh('cat o/results/*/*')) as { epoch: string; item: string };
  const owner = epoch.slice(0, 12);
  const folder = `o/.flockstep-stage/${owner}-${'1'.repeat(16)}`;
  sh(`mkdir -p ${folder}/${item}-1.${owner}/out; touch ${folder}/made`);
  await expect(0, 'gc o --yes');
  assert.equal(sh('find o -path "o/.flockstep-stage/*"'), '');
});

test('gc treats a result as replaced only after a later success on the same input', async (context) => {
  const { expect, sh } = project(context);
  const line = 'run --max-attempts 1 --rerun all --input in --output o SCRIPT';
  sh('mkdir in; echo a >in/a; echo b >in/b');
  await expect(0, line, 'cp {} {out}');
  sh('echo broken >in/a');
  await expect(1, line, 'false {}');
  await expect(0, 'gc o --replaced --yes');
  assert.equal(sh('cat o/files/*/* | sort'), 'a\nb');
  for (const batch of ['one', 'two']) {
    await expect(0, `run --output ${batch} -- echo ${batch} ::: s`);
    await expect(0, `run --from ${batch} --output step -- cp {}/stdout {out}/f`);
  }
  await expect(0, 'gc step --replaced --yes');
  assert.equal(sh('cat step/files/*/* | sort'), 'one s\ntwo s');
});

test('the last line of long output is never read from a damaged file, and remains available after gc --files', async (context) => {
  const { expect, sh } = project(context);
  await expect(0, 'run --output o SCRIPT ::: 1 2', `seq 20000; printf '{"answer":%s}\\n' {}`);
  const answers = async () => (await expect(0, 'results o --columns answer,state')).stdout;
  sh(`sed -i 's/:2}/:7}/' o/files/*/*`);
  assert.equal(await answers(), '1\tup-to-date\n-\tlost\n');
  await expect(0, 'gc o --files --yes');
  assert.equal(await answers(), '1\tfreed\n-\tfreed\n');
  await expect(0, 'verify o --contents');
});

test('whether a result is outdated depends on the files in its own copy of the project, not on those in the current directory', async (context) => {
  const { cwd, sh, states } = project(context);
  sh('mkdir p; echo 1 >p/ref');
  await command(['run', '--output', 'o', '--', 'cat', ':::', 'ref'], { cwd: join(cwd, 'p') });
  sh('cp -a p q; echo other | tee ref >q/ref');
  assert.deepEqual([await states('p/o'), await states('q/o')], [['up-to-date'], ['outdated']]);
});

test('gc --files keeps output files that --feedback turned into inputs', async (context) => {
  const { expect, sh } = project(context);
  sh('mkdir in; echo seed >in/a');
  await expect(0, 'run --feedback --input in --output o SCRIPT', 'cat {}; echo child >{out}/f');
  await expect(0, 'gc o --replaced --files --yes');
  assert.equal(sh('cat o/files/*/*'), 'child');
});

test('after gc --retire, results --export writes the current results and reports deleted result records', async (context) => {
  const { expect, sh } = project(context);
  for (const content of ['first', 'other one', 'first']) {
    sh(`mkdir -p in; echo ${content} >in/a`);
    await expect(0, 'run --input in --output o -- cat');
  }
  await expect(0, 'gc o --retire --yes');
  await expect(0, 'results o --export e');
  assert.equal(sh('cat e/a/stdout'), 'first');
  await expect(0, 'verify o --contents');
  sh('rm $(grep -rl first o/results)');
  await expect(1, 'verify o --contents');
  assert.match(
    (await expect(1, 'results o --export f')).stderr,
    /is missing 1 result of this retired job/,
  );
});

test('a purged ledger is reported, the results stay readable, and removing .flockstep allows a new run', async (context) => {
  const { expect, sh } = project(context);
  await expect(0, 'run --output whole -- echo ::: ann');
  for (const pattern of ['*', '*/job.json', '*/ledger/*', '*/views/*']) {
    sh(`rm -rf o e; cp -a whole o; find o/.flockstep -type f -path '${pattern}' -delete`);
    assert.match((await expect(69, 'run --output o -- echo ::: ann')).stderr, /purge/);
    assert.match((await expect(1, 'results o --export e')).stderr, /purge/);
    assert.equal(sh('cat e/ann/stdout'), 'ann');
  }
  sh('rm -r o/.flockstep');
  await expect(0, 'run --output o -- echo ::: ann');
});

test('lost results are found from directory listings, without reading intact records', async (context) => {
  const { cwd, expect, sh } = project(context);
  const output = await makeLargeJob(cwd, { items: 257, hasFiles: true });
  const search = async (): Promise<[lost: number, reads: number]> => {
    let reads = 0;
    const onRead = (path: string): void => void (reads += Number(/\/results\/..\//.test(path)));
    readingProgress.listener = { onRead, onItems: () => undefined };
    const losses = await readLosses(await openJob(join(output, '.flockstep'), 'test'), output);
    readingProgress.listener = null;
    return [losses.size, reads];
  };
  assert.deepEqual(await search(), [0, 0]);
  sh(`rm $(grep -rlx 'file of 7' out/files) $(grep -rl '"name":"8"' out/results)`);
  assert.deepEqual(await search(), [2, 1]);
  sh(`echo damaged >$(grep -rl '"name":"9"' out/results)`);
  await expect(1, 'verify out --contents');
  assert.equal((await search())[0], 3);
});

test("a rerun that produces an identical file refreshes the stored file's modification time @gate", async (context) => {
  const { expect, sh } = project(context);
  await expect(0, 'run --output o SCRIPT ::: ann', WRITE);
  sh('find o/files -type f -exec touch -d "13 days ago" {} +');
  // The later `--rerun changed` must not override `--rerun all`.
  await expect(0, 'run --rerun all --rerun changed --output o SCRIPT ::: ann', WRITE);
  assert.equal(sh('find o/files -type f -mtime -1 | wc -l'), '1');
});

test('after gc --files, only the results that a downstream step needs are marked as lost and rerun @gate', async (context) => {
  const { expect, sh, states } = project(context);
  const first = 'run --rerun changed --output a SCRIPT ::: x y ::: 1 2';
  const script = 'echo {1}{2} | tee -a ran >{out}/f';
  await expect(0, first, script);
  await expect(0, 'gc a --files --yes');
  const reading = 'cat {}/*/f >>got';
  const group = 'run --rerun changed --from a --group-by 1 --output b SCRIPT';
  await expect(0, 'run --dry-run --from a --group-by 1 --output b SCRIPT', reading);
  assert.deepEqual(new Set(await states('a')), new Set(['freed']));
  await expect(0, first.replace('x y', 'x'), script);
  assert.match((await expect(1, group, reading)).stderr, /is lost.*--rerun changed --output a/);
  assert.deepEqual(await states('a --all'), ['lost', 'lost', 'freed', 'freed']);
  sh(': >ran');
  await expect(0, first, script);
  assert.equal(sh('sort ran | xargs'), 'x1 x2');
  await expect(0, first.replace('x y', 'x'), script);
  await expect(0, group, reading);
  assert.equal(sh('xargs <got'), 'x1 x2');
});

test('raising --max-output marks only truncated results as lost, even in an indexed job @gate', async (context) => {
  const { expect, sh } = project(context);
  const values = Array.from({ length: 260 }, (_, at) => at + 1).join(' ');
  const run = (options: string, status = 0) =>
    expect(status, `run ${options} --output o SCRIPT ::: 9999 ${values}`, 'echo {} >>ran; seq {}');
  await run('--max-output 1K');
  sh(': >ran');
  await run('--max-output 1K --rerun changed');
  assert.equal(sh('cat ran'), '');
  assert.match(
    (await run('--max-output 1M', 1)).stderr,
    /1 result is lost: 9999 \(its output was cut/,
  );
  await run('--max-output 1M --rerun changed');
  assert.equal(sh('cat ran'), '9999');

  // A directory listing cannot reveal an emptied record. The step that discovers it must therefore
  // flag it, so that the suggested rerun works.
  sh(`: >$(grep -rl '"name":"7"' o/results); : >ran`);
  const gather = 'run --from o --gather --output g -- true';
  assert.match((await expect(0, `run --dry-run ${gather.slice(4)}`)).stderr, /verify o --contents/);
  assert.match((await expect(1, gather)).stderr, /lost the results of 7 \(.*--rerun changed/);
  await run('--max-output 1M --rerun changed');
  assert.equal(sh('cat ran'), '7');
});

test('an item is rerun after a --with file that changed during its attempt is restored', async (context) => {
  const { expect, sh } = project(context);
  const line = 'run --rerun changed --with ref=genome --output o SCRIPT ::: ann';
  const script = ': {ref} {}; [ -e once ] || { : >once; sh edit; }';
  sh('echo old >genome; echo "echo mistake >genome" >edit');
  assert.match((await expect(1, line, script)).stderr, /again with --rerun changed/);
  sh('echo old >genome');
  await expect(0, line, script);
});
