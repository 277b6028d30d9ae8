/** Tests the notices that a run prints about output that `--makes` does not declare. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';
import { overwrittenFilesOf, redirectsByItem } from '../../../src/runner/template/redirections.ts';
import { put } from '../support/inputs.ts';
import { enterNewDirectory, itemOf, Line } from '../support/line.ts';

const noticesOf = async (line: Line): Promise<string> =>
  (await (await line.judge()).findNotCompared()).join('\n');

test('edited or deleted undeclared output is reported, even beyond the first ten items', async (t) => {
  enterNewDirectory(t);
  const script =
    'echo >{}.txt; echo >{}.tmp; rm {}.tmp; mkdir -p out; : out/{}; echo {} | xargs -I@ touch out/@.bam';
  const line = new Line({ command: ['sh', '-c', script] });
  await line.run('a b c d e f g h i j k l'.split(' '));
  assert.equal(await noticesOf(line), '');
  put('.', { 'l.txt': 'edited' });
  rmSync('b.txt');
  assert.match(await noticesOf(line), /job last ran: b\.txt, l\.txt\. Your command redirects/);
});

test('an edit is not reported for output that no redirection names', async (t) => {
  put(enterNewDirectory(t), { 'out/README': '', tool: 'touch "$1"' });
  const line = new Line({ command: ['sh', 'tool', 'out/{}.bam'] });
  await line.run(['a']);
  put('.', { 'out/a.bam': 'edited' });
  assert.equal(await noticesOf(line), '');
});

test('a redirection counts as overwriting only if it certainly replaces a known file', () => {
  const sharedIn = (script: string): string | undefined => {
    const overwritten = overwrittenFilesOf({ command: ['sh', '-c', script] }, {});
    const paths = ['a x', 'b x', 'b y'].flatMap((name) => overwritten?.by(itemOf(name)) ?? []);
    return paths.find((path, at) => paths.indexOf(path) < at);
  };
  assert.equal(sharedIn('f {} >result.txt'), 'result.txt');
  assert.equal(sharedIn('f {} | tee log'), 'log');
  assert.equal(sharedIn('f {2} >out/{1}.txt'), 'out/b.txt');
  for (const script of [
    'f >{1}-{2}.txt 2>&1',
    'f {} >>all.txt 2>/dev/null',
    'f {} | tee -a log >/dev/stderr',
    'cd {1}/{2} && f >log',
    'cd "$(mktemp -d)" && f {} >log',
    'f {} >tmp.$$',
    'if [ {1} = a ]; then f >header; fi',
    'case {1} in a) f >header;; esac',
    'f {} >{out}/r 2>{scratch}/e',
    '(flock 9; f {}) 9>lock',
  ])
    assert.equal(sharedIn(script), undefined, script);
});

test("a revision's text shows whether its command redirects to an item's file outside {out}", () => {
  for (const script of ['f {} >{/}.out', 'f 2> "logs/{sample}"', 'f &>o{#}'])
    assert.ok(redirectsByItem(`sh -c ${script}`), script);
  for (const script of ['f >{out}/{/}', 'f >"{scratch}"/x', 'f >>ran; g {}', 'awk $1>3{print} {}'])
    assert.ok(!redirectsByItem(`sh -c ${script}`), script);
});

test('a wildcard with brace expansion gets a notice that it is not checked for changes, but a sed pattern does not', async (t) => {
  put(enterNewDirectory(t), { 'a/1.fq': '', 'b/1.fq': '' });
  const line = new Line({ command: ['bash', '-c', 'sed s/[0-9]/x/ {a,b}/*.fq; : {}'] });
  await line.run(['item']);
  assert.match(
    await noticesOf(line),
    /^\{a,b\}\/\*\.fq is not compared .* a wildcard is compared only[^\n]*$/,
  );
});
