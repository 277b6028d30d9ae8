/**
 * Tests that files declared with `--makes` always end up as a run from scratch would leave them.
 */
import assert from 'node:assert/strict';
import { chmodSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Shell } from '../pipeline-helpers.ts';

/** Runs a flockstep command line, and returns the items that its commands logged in `ran`. */
const ranBy = async (shell: Shell, ...line: Parameters<Shell['start']>): Promise<string[]> => {
  shell.remove('ran');
  await shell.expect(0, ...line);
  return shell.lines('ran');
};

const treeOf = (shell: Shell, name: string): Record<string, string> => {
  const root = join(shell.path, name);
  const files = readdirSync(root, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name: leaf }) => join(parentPath, leaf));
  return Object.fromEntries(
    files.map((path) => [path.slice(root.length + 1), readFileSync(path, 'utf8')]),
  );
};

const CONVERT = 'echo {rel} >>ran; tr a-z A-Z <{} >thumbs/{rel.}.jpg';
const MIRROR = 'run --input photos --rerun changed --makes ran --makes thumbs/{rel.}.jpg';

test('a mirrored output tree stays correct as sources change and outputs are deleted or edited @gate', async (context) => {
  const shell = new Shell(context);
  const expect = async (ran: string[], tree: Record<string, string>): Promise<void> => {
    assert.deepEqual(await ranBy(shell, MIRROR, CONVERT), ran);
    assert.deepEqual(treeOf(shell, 'thumbs'), tree);
  };
  shell.write('photos/a.png', 'one');
  await expect(['a.png'], { 'a.jpg': 'ONE' });
  shell.write('photos/day one/a.png', 'two');
  const both = { 'a.jpg': 'ONE', 'day one/a.jpg': 'TWO' };
  await expect(['day one/a.png'], both);
  shell.write('photos/a.png', 'new');
  await expect(['a.png'], { ...both, 'a.jpg': 'NEW' });
  shell.write('photos/a.png', 'one');
  await expect(['a.png'], both);
  shell.remove('thumbs/day one');
  shell.write('thumbs/a.jpg', 'OWN');
  const lost =
    /1 result was edited: a.png \(thumbs\/a.jpg has changed\).*1 result is lost: day one\/a.png \(.* is missing\)/s;
  assert.match((await shell.expect(1, 'why')).stdout.replaceAll('\n', ' '), lost);
  const listed = await shell.expect(1, 'results --csv --columns state');
  assert.match(listed.stdout, /^lost\s+lost\s/m);
  assert.match(listed.stderr, lost);
  assert.match((await shell.expect(0, `${MIRROR} --dry-run`, CONVERT)).stderr, /2 would run/);
  const withCopy = { ...both, 'a.jpg.yours': 'OWN' };
  await expect(['a.png', 'day one/a.png'], withCopy);
  await expect([], withCopy);
  await shell.expect(0, 'gc --replaced --files --yes');
  await shell.expect(0, 'gc --retire --yes');
  assert.deepEqual(treeOf(shell, 'thumbs'), withCopy);
});

test('an attempt fails unless it writes every --makes path', async (context) => {
  const shell = new Shell(context);
  shell.write('made/stale', 'half');
  const script = `[ {} = unstaged ] || touch {out}/sub/f; [ {} = absent -o -e made/{} ] || echo whole >made/{}`;
  const line = 'run --max-attempts 1 --makes made/{} --makes {out}/sub/f --makes common.log';
  await shell.expect(1, line, script, ':::', 'absent', 'right', 'stale', 'unstaged');
  const { stdout } = await shell.expect(0, 'results --failed --jsonl');
  const reasons = stdout
    .trim()
    .split('\n')
    .map((row) => (JSON.parse(row) as { reason: string }).reason);
  assert.deepEqual(reasons, [
    'did not make made/absent (--makes)',
    'did not make made/stale (--makes); if the command skips existing output, move it aside',
    'did not make {out}/sub/f (--makes)',
  ]);
});

test('an item is rerun if its master dies after the command writes the --makes path', async (context) => {
  const shell = new Shell(context);
  shell.before = 'export MASTER=$$; exec "$@"';
  const script =
    'echo {} >>ran; echo whole >made/{}; [ -e died ] || { touch died; kill -9 $MASTER; }';
  const words = ['run --makes made/{} --member-ttl 2', script, ':::', 'a'] as const;
  await shell.start(...words).ended;
  assert.deepEqual(await ranBy(shell, ...words), ['a']);
});

test('deleting a file in a --makes directory reruns its item and then the downstream step', async (context) => {
  const shell = new Shell(context);
  shell.write('sheet.csv', 'sample,rel\na,x\nb,y\n');
  const first = [
    'run --output first --table sheet.csv --rerun changed --makes runs/{rel}/',
    'echo {sample} >>ran; mkdir -p runs/{rel}/deep; echo {sample} >runs/{rel}/deep/f',
  ] as const;
  const last = [
    'run --output last --from first --gather --rerun changed --makes all.txt',
    'echo all >>ran; cat runs/*/deep/f >all.txt',
  ] as const;
  assert.deepEqual(await ranBy(shell, ...first), ['a', 'b']);
  assert.deepEqual(await ranBy(shell, ...last), ['all']);
  shell.remove('runs/y/deep/f');
  assert.match(
    (await shell.expect(1, ...last)).stderr,
    /earlier step 'first', .*runs\/y has changed/,
  );
  assert.deepEqual(await ranBy(shell, ...first), ['b']);
  assert.deepEqual(await ranBy(shell, ...last), ['all']);
  shell.remove('all.txt');
  assert.deepEqual(await ranBy(shell, ...last), ['all']);
  assert.deepEqual(shell.lines('all.txt'), ['a', 'b']);
});

test('a downstream item does not run if a --makes path of its upstream item is missing @gate', async (context) => {
  const shell = new Shell(context);
  const script = 'echo {} >made/{}; [ {} = silent ] || echo done';
  const names = [':::', 'kept', 'loud', 'silent'] as const;
  const first = ['run --output a --rerun changed --makes made/{}', script, ...names] as const;
  const second = ['run --output b --from a', 'echo {1} >>ran'] as const;
  await shell.expect(0, ...first);
  for (const name of ['loud', 'silent']) shell.remove(`made/${name}`);
  const { stderr } = await shell.expect(1, ...second);
  assert.match(stderr, /earlier step 'a', 2 results are lost: .*made\/silent is missing/);
  assert.deepEqual(shell.lines('ran'), ['kept']);
  await shell.expect(1, 'run --output all --from a --gather', 'true');
  await shell.expect(0, ...first);
  assert.deepEqual(await ranBy(shell, ...second), ['loud', 'silent']);
  // The second step's items are now done, so it succeeds once the deletion has been accepted.
  shell.remove('made');
  await shell.expect(1, ...second);
  await shell.expect(0, 'run --output a --touch --only * --makes made/{}', script, ...names);
  assert.deepEqual(await ranBy(shell, ...second), []);
});

test('a run warns about outputs written to the input directory and suggests a --makes pattern to exclude them', async (context) => {
  const shell = new Shell(context);
  for (const name of ['a', 'deep/b']) shell.write(`ligands/${name}.pdbqt`, name);
  shell.write('dock.sh', 'echo "$1" >>ran; cp "$1" "${1%.pdbqt}_out.pdbqt"');
  const line = 'run --input ligands --include *.pdbqt --rerun changed --quiet';
  const { stderr } = await shell.expect(0, line, 'sh dock.sh {}');
  const [, remedy] =
    /a_out.pdbqt and 1 other file appeared .* with --makes '(.*)'/.exec(stderr) ?? [];
  assert.equal(remedy, '{.}_out.pdbqt', stderr);
  assert.deepEqual(await ranBy(shell, `${line} --makes ${remedy}`, 'sh dock.sh {}'), []);
  shell.write('ligands/c.pdbqt', 'c');
  assert.equal((await shell.expect(0, `${line} --makes ${remedy}`, 'sh dock.sh {}')).stderr, '');
  assert.equal(shell.lines('ran').length, 1);
});

test('an item owns its --makes path across runs, unless an edited table row takes the path over', async (context) => {
  const shell = new Shell(context);
  for (const day of ['monday', 'tuesday']) shell.write(`${day}/s1`, day);
  const batch = (day: string): string => `run --input ${day} --makes out/{/}`;
  const owned = /out\/s1 is the output of monday\/s1/;
  await shell.expect(0, batch('monday'), 'cp {} out/{/}');
  shell.write('out/s1', 'with a note');
  assert.match(
    (await shell.expect(1, `${batch('tuesday')} --dry-run`, 'cp {} out/{/}')).stderr,
    owned,
  );
  assert.match(
    (await shell.expect(1, `${batch('tuesday')} --clean`, 'cp {} out/{/}')).stderr,
    owned,
  );
  assert.deepEqual(treeOf(shell, 'out'), { s1: 'with a note' });
  shell.remove('out/s1');
  await shell.expect(0, `${batch('tuesday')} --retry-failed`, 'cp {} out/{/}');
  await shell.expect(0, `${batch('tuesday')} --rerun all`, 'cp {} out/{/}');

  const rows = 'run --output rows --table sheet.csv --makes fits/{sample}';
  const fit = (rate: number, more = '') => {
    shell.write('sheet.csv', `sample,rate\nann,${rate}\n`);
    return shell.expect(0, rows + more, 'echo {rate} >fits/{sample}');
  };
  await fit(1);
  await fit(2);
  await fit(3, ' --name {sample}');
  await fit(4, ' --name {sample}');
  assert.deepEqual(treeOf(shell, 'fits'), { ann: '4\n' });
});

test('--clean removes neither the input nor the output of another item', async (context) => {
  const shell = new Shell(context);
  const run = async (status: number, ...values: string[]): Promise<string> =>
    (await shell.expect(status, 'run --clean --makes out/{}', 'mkdir -p out/{}', ':::', ...values))
      .stderr;
  await run(0, 'a/b');
  assert.match(await run(1, 'a'), /out\/a\/b is the output of a\/b/);
  for (const values of [
    ['c', 'out/c/x'],
    ['out/c/x', 'c'],
  ])
    assert.match(
      await run(2, ...values),
      /input of item out\/c\/x when it clears the output of item c/,
    );
});

test('an item keeps its {#} across reruns and edits, and a new item gets an unused one', async (context) => {
  const shell = new Shell(context);
  const run = (options: string) =>
    shell.expect(
      0,
      `run --input in --makes out/{#} ${options}`,
      'cat {} >out/{#} 2>{#}.log; echo {#}',
    );
  for (const name of ['m', 'n']) shell.write(`in/${name}`, name);
  await run('--quiet');
  for (const name of ['a', 'b', 'z']) shell.write(`in/${name}`, name);
  shell.write('in/m', 'edited');
  assert.match((await run('--dry-run')).stdout, /in\/a >out\/3 /);
  await run('--touch');
  await run('--masters 2');
  const tree = { 1: 'edited', 2: 'n', 3: 'a', 4: 'b', 5: 'z' };
  assert.deepEqual(treeOf(shell, 'out'), tree);
  assert.equal((await run('--rerun all -k')).stdout, '3\n4\n1\n2\n5\n');
  shell.remove('in/a');
  shell.write('in/c', 'c');
  assert.equal((await run('-k')).stdout, '4\n7\n1\n2\n5\n');
  assert.deepEqual(treeOf(shell, 'out'), { ...tree, 7: 'c' });
});

test('a new group does not take the {#} of another @mutants', async (context) => {
  const shell = new Shell(context);
  for (const rows of ['m,1', 'a,2\nm,1']) {
    shell.write('sheet.csv', `kind,size\n${rows}\n`);
    await shell.expect(0, 'run --output each --table sheet.csv --makes out/log', 'echo {size}');
    await shell.expect(0, 'run --output all --from each --group-by kind', 'echo {kind} >out/{#}');
  }
  assert.deepEqual(treeOf(shell, 'out'), { 1: 'm\n', 2: 'a\n' });
});

test('a run is refused if two items would overwrite one regular file with > @mutants', async (context) => {
  const shell = new Shell(context);
  for (const name of ['in/x/a', 'in/y/a']) shell.write(name, name);
  const refusal = /x\/a and y\/a would both overwrite a\.out; /;
  for (const line of ['run --input in --dry-run', 'run --input in --masters 2'])
    assert.match((await shell.expect(2, line, 'cat {} >{/}.out')).stderr, refusal);
  assert.equal(treeOf(shell, '.')['a.out'], undefined);
  symlinkSync('/dev/null', join(shell.path, 'a.out'));
  await shell.expect(0, 'run --input in', 'cat {} >{/}.out');
});

test("a reverted input's result is lost if the command redirects outside {out}", async (context) => {
  const shell = new Shell(context);
  const script = 'cat {} >{/}.out; echo done';
  for (const [content, status] of [
    ['one', 0],
    ['two', 0],
    ['one', 1],
    ['one', 1],
  ] as const) {
    shell.write('in/a', content);
    await shell.expect(status, 'run --input in', script);
  }
  await shell.expect(0, 'run --input in --rerun changed', script);
  await shell.expect(0, 'run --input in', script);
  assert.equal(treeOf(shell, '.')['a.out'], 'one');
});

test('a retry that appends to partial output fails, and --clean removes that output first', async (context) => {
  const shell = new Shell(context);
  const script = 'echo part >>out/{}; [ "$FLOCKSTEP_ATTEMPT" = 2 ]';
  const { stderr } = await shell.expect(1, 'run --makes out/{}', script, ':::', 'a', 'b');
  assert.match(stderr, /appended to old output in out\/a \(--makes\); pass --clean --retry-failed/);
  await shell.expect(0, 'run --makes out/{} --touch --only a', script, ':::', 'a', 'b');
  await shell.expect(0, 'run --makes out/{} --clean --retry-failed', script, ':::', 'a', 'b');
  assert.deepEqual(treeOf(shell, 'out'), { a: 'part\npart\n', b: 'part\n' });
  assert.match(
    (await shell.expect(2, 'run --makes log --clean', script, ':::', 'c')).stderr,
    /no placeholder/,
  );
});

test('messages about a --makes path do not suggest --clean if the path has no placeholder, which --clean requires', async (context) => {
  const shell = new Shell(context);
  await shell.expect(0, 'run --output a', 'echo {}', ':::', 'x');
  const gather = 'run --from a --gather --output b --makes total --rerun all';
  await shell.expect(0, gather, 'cat {}/*/stdout >>total');
  assert.match(
    (await shell.expect(1, gather, 'cat {}/*/stdout >>total')).stderr,
    /appended to old output in total \(--makes\); move it aside/,
  );
  assert.doesNotMatch((await shell.expect(1, gather, 'true {}')).stderr, /--clean/);
});

test("a changed --makes path may overwrite the output of the row's former version", async (context) => {
  const shell = new Shell(context);
  const fit = (rate: number, path: string) => {
    shell.write('sheet.csv', `sample,rate\nann,${rate}\n`);
    return shell.expect(
      0,
      `run --table sheet.csv --makes ${path} --rerun all`,
      `echo {rate} >${path}`,
    );
  };
  await fit(1, 'x/{sample}');
  await fit(2, 'y/{sample}');
  await fit(2, 'x/{sample}');
  assert.deepEqual(treeOf(shell, 'x'), { ann: '2\n' });
});

test('edits are detected in an output that was declared with --makes after it was written', async (context) => {
  const shell = new Shell(context);
  const work = ['echo {} >>ran; seq 9 >{}.txt', ':::', 'a', 'b'] as const;
  const declared = 'run --rerun changed --makes {}.txt';
  await shell.expect(0, 'run', ...work);
  assert.deepEqual(await ranBy(shell, declared, ...work), []);
  shell.write('b.txt', 'cut');
  assert.deepEqual(await ranBy(shell, declared, ...work), ['b']);
});

test('two items with the same --makes path are rejected, even with multiple masters', async (context) => {
  const shell = new Shell(context);
  for (const name of ['a.gif', 'a.png', 'a.tif']) shell.write(`photos/${name}`, name);
  const { stderr } = await shell.expect(2, `${MIRROR} --masters 2`, CONVERT);
  assert.match(stderr, /a.gif and a.png would both write thumbs\/a.jpg/);
  assert.deepEqual(shell.lines('ran'), []);
});

test('a run fails for stale undeclared output, and adding --makes also remakes missing output @mutants', async (context) => {
  const shell = new Shell(context);
  const [line, script] = ['run --input in --rerun changed', 'echo {/} >>ran; cp {} made/{/}'];
  for (const name of ['in/restored', 'in/deleted', 'in/kept', 'made/other'])
    shell.write(name, 'first');
  for (const content of ['first', 'second']) {
    shell.write('in/restored', content);
    assert.doesNotMatch((await shell.expect(0, line, script)).stderr, /--makes/);
  }
  shell.write('in/restored', 'first');
  shell.remove('made/deleted');
  const { stderr } = await shell.expect(1, 'run --input in', script);
  assert.match(stderr, /restored .*written for another version of the input/);
  assert.deepEqual(await ranBy(shell, `${line} --makes made/{/}`, script), ['deleted', 'restored']);
  assert.equal(treeOf(shell, 'made')['restored'], 'first');
});

test('adding --makes remakes a file that was written, unnamed, for another version of the input @mutants', async (context) => {
  const shell = new Shell(context);
  const [line, script] = ['run --input in --rerun changed', 'cp -v {} made'];
  shell.write('made/other', '');
  for (const content of ['first', 'second']) {
    shell.write('in/a', content);
    await shell.expect(0, line, script);
  }
  shell.write('in/a', 'first');
  await shell.expect(0, `${line} --makes made/{/}`, script);
  assert.equal(treeOf(shell, 'made')['a'], 'first');
});

test('each combination of file and value has its own --makes path, which is recreated if lost', async (context) => {
  const shell = new Shell(context);
  shell.write('in/a.txt', 'one');
  const line = 'run --input in --rerun changed --makes ran --makes made/{rel.}-{1}';
  const words = [line, 'echo {rel} {1} >>ran; cat {} >made/{rel.}-{1}', ':::', '1', '2'] as const;
  assert.deepEqual(await ranBy(shell, ...words), ['a.txt 1', 'a.txt 2']);
  shell.remove('made/a-2');
  assert.deepEqual(await ranBy(shell, ...words), ['a.txt 2']);
  for (const text of ['two', 'one']) {
    shell.write('in/a.txt', text);
    assert.deepEqual(await ranBy(shell, ...words), ['a.txt 1', 'a.txt 2']);
    assert.deepEqual(treeOf(shell, 'made'), { 'a-1': text, 'a-2': text });
  }
});

test('a run detects changes in a directory added to --makes later, and keeps the results of a missing input @gate', async (context) => {
  const shell = new Shell(context);
  const line = 'run --rerun changed --table cases.csv --makes ran';
  const script = 'echo {case} >>ran; cat ref.txt && ./solve {case}';
  shell.write('cases.csv', 'case,size\na,1\nb,1\n');
  shell.write('solve', '#!/bin/sh\ncat $1/INPUT >>$1/OUTPUT\n');
  chmodSync(join(shell.path, 'solve'), 0o755);
  for (const name of ['ref.txt', 'a/INPUT', 'a/OUTPUT', 'b/INPUT', 'b/OUTPUT'])
    shell.write(name, 'one');
  assert.match(
    (await shell.expect(0, line, script)).stderr,
    /a\/OUTPUT, b\/OUTPUT changed .* in doubt/,
  );
  shell.write('b/INPUT', 'other');
  assert.deepEqual(await ranBy(shell, `${line} --makes {case}`, script), ['b']);
  shell.remove('ref.txt');
  symlinkSync('nowhere', join(shell.path, 'ref.txt'));
  const { stderr } = await shell.expect(0, `${line} --makes {case}`, script);
  assert.match(stderr, /^flockstep: all 2 items done already .*\n$/);
});

test("--clean preserves the user's own files and the results of upstream steps @mutants", async (context) => {
  const shell = new Shell(context);
  shell.write('runs/l/INPUT', 'by hand');
  shell.write('items', 'abcdefghijkl'.replaceAll(/./g, '$&\n'));
  const line = 'run --output first --each-line items --makes runs/{}';
  const script = 'mkdir -p runs/{}; echo $$ >runs/{}/OUTPUT';
  assert.doesNotMatch((await shell.expect(0, line, script)).stderr, /warning|--clean/);
  const again = `${line} --clean --rerun all --quiet`;
  const { stderr: plan } = await shell.expect(0, `${again} --dry-run`, script);
  assert.match(
    plan,
    /would delete: runs\/a, .* and 2 more .*\n.*would move: runs\/l\/INPUT to .runs.yours\/l\/INPUT:/,
  );
  const failsOnce = `${script}; [ {} != l -o $FLOCKSTEP_ATTEMPT = 2 ]`;
  assert.match((await shell.expect(0, again, failsOnce)).stderr, /kept as .runs.yours\/l\/INPUT\n/);
  const tree = treeOf(shell, 'runs');
  assert.deepEqual(
    Object.keys(tree).filter((name) => name.includes('yours')),
    [],
  );
  assert.deepEqual(Object.keys(treeOf(shell, '.runs.yours')), ['l/INPUT']);
  const later = 'run --output second --from first --clean --makes runs/{1}';
  assert.match((await shell.expect(1, later, 'true')).stderr, /a result of first/);
  assert.deepEqual(treeOf(shell, 'runs'), tree);
});

test('an edited input inside a --makes directory is detected once --makes is narrowed to the output file @mutants', async (context) => {
  const shell = new Shell(context);
  shell.write('cases/a/INPUT', 'by hand');
  const run = async (options: string): Promise<string> =>
    (
      await shell.expect(
        0,
        `run --rerun changed ${options}`,
        'cd cases/{}; date >OUTPUT',
        ':::',
        'a',
      )
    ).stderr;
  await run('--makes cases/{}');
  assert.match(await run('--dry-run'), /cases\/a\/ is not compared .* was not tracked/);
  const narrowed = '--makes cases/{}/OUTPUT --dry-run';
  assert.doesNotMatch(await run(narrowed), /not compared|1 would run/);
  shell.write('cases/a/INPUT', 'edited');
  assert.match(await run(narrowed), /would run: a: cases\/a has changed/);
});

test('a step that modifies an upstream result in place fails, and backups do not accumulate', async (context) => {
  const shell = new Shell(context);
  for (let day = 1; day <= 3; day += 1) {
    await shell.expect(
      0,
      'run --output draw --rerun changed --makes img/{}',
      'echo {} >img/{}',
      ':::',
      'a',
    );
    const tag = await shell.expect(
      1,
      'run --output tag --rerun changed --from draw',
      'echo tagged >>img/{1}',
    );
    assert.match(tag.stderr, /img\/a, a result of draw, changed while the command ran/);
  }
  assert.deepEqual(Object.keys(treeOf(shell, 'img')), ['a', 'a.yours']);
});

test('user files backed up by a killed master survive even if their item is no longer selected @gate', async (context) => {
  const shell = new Shell(context);
  const line = 'run --output out --member-ttl 2 --clean --makes res/{}';
  const script = 'if [ {} = a ]; then echo >>begun; sleep 60; fi; echo new >res/{}';
  shell.write('res/a', 'mine');
  const run = shell.start(line, script, ':::', 'a');
  await shell.untilLines('begun', 1);
  run.child.kill('SIGKILL');
  await run.ended;
  assert.match((await shell.expect(0, line, script, ':::', 'b')).stderr, /kept as .res.yours\/a/);
  assert.deepEqual(treeOf(shell, 'res'), { b: 'new\n' });
  assert.deepEqual(treeOf(shell, '.res.yours'), { a: 'mine' });
});

test('the old files of a --makes directory survive a killed master and a failed rerun @gate', async (context) => {
  const shell = new Shell(context);
  const line = 'run --member-ttl 2 --max-attempts 1 --rerun changed --makes out/{}';
  const run = (status: number, script: string) => shell.expect(status, line, script, ':::', 'a');
  const oldFiles = () => Object.values(treeOf(shell, 'out')).filter((text) => text === 'old\n');
  await run(0, 'mkdir out/{}; for i in 1 2 3; do echo old >out/{}/$i; done');
  const killed = shell.start(line, 'echo >>begun; sleep 60; : {}', ':::', 'a');
  await shell.untilLines('begun', 1);
  killed.child.kill('SIGKILL');
  await killed.ended;
  assert.deepEqual([treeOf(shell, 'out/a'), oldFiles().length], [{}, 3]);
  await run(1, 'echo half >out/{}/1; false');
  assert.deepEqual([treeOf(shell, 'out/a'), oldFiles().length], [{ 1: 'half\n' }, 3]);
  await run(0, 'echo new >out/{}/1');
  assert.deepEqual(treeOf(shell, 'out'), { 'a/1': 'new\n' });
});
